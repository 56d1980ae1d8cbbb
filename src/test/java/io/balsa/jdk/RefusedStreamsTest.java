package io.balsa.jdk;

import static io.balsa.jdk.Stores.next;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.MirrorStream;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.watch.Watches;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which streams outlast a time in which the cluster refuses their user, and which fail. */
@Tag("extended")
class RefusedStreamsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @TempVertx private static Vertx vertx;
  private static TestUsers users;
  private static BalsaStore root;

  private BalsaStore user;
  private LogLines log;

  @BeforeAll
  static void start(@TempDir Path directory) {
    users = new TestUsers(TestMember.start(vertx, TestMember.small(directory)).url()).make();
    users.permit(null, "READ", "balsa/", "balsa0");
    users.post(null, "auth/enable", "{}");
    root = Stores.as("root", TIMEOUT, users.url());
  }

  @AfterAll
  static void stop() {
    root.close();
  }

  @BeforeEach
  void connect() {
    grantRole();
    user = Stores.as("u", TIMEOUT, users.url());
    log = LogLines.of(Watches.class.getPackage());
  }

  @AfterEach
  void close() {
    log.close();
    user.close();
  }

  private static void administer(String path, String body) {
    users.post(users.token("root"), "auth/" + path, body);
  }

  private static void grantRole() {
    administer("user/grant", "{'user':'u','role':'r'}");
  }

  private static void revokeRole() {
    administer("user/revoke", "{'name':'u','role':'r'}");
  }

  private void awaitWarning(String... parts) {
    until("a warning with " + List.of(parts), () -> log.count("WARN", parts) > 0);
  }

  @Test
  void aMirrorWarnsWhileItsRoleIsRevokedAndThenGetsEachMissedChange() throws Exception {
    root.put("k1/colour", "blue");
    BlockingQueue<String> values = new LinkedBlockingQueue<>();
    Mirror mirror = user.mirror("k1/", event -> values.add(event.changes().get(0).item().text()));
    until(mirror::isCurrent);

    revokeRole();
    root.put("k1/colour", "green");
    root.put("k1/colour", "red");
    awaitWarning("the cluster refuses a mirror", "prefix=\"k1/\"", "permission denied");
    until(() -> !mirror.isCurrent());
    assertThat(mirror.get("k1/colour").orElseThrow().text()).isEqualTo("blue");
    grantRole();

    until(mirror::isCurrent);
    assertThat(values).containsExactly("blue", "green", "red");
    assertThat(log.count("WARN", "refuses")).isOne();
    assertThat(log.count("INFO", "mirror resumed prefix=\"k1/\"")).isOne();
  }

  @Test
  void aMirrorOutlastsTheRecreationOfItsUser() {
    Mirror mirror = user.mirror("k2/");
    until(mirror::isCurrent);

    administer("user/delete", "{'name':'u'}");
    root.put("k2/colour", "red");
    awaitWarning("the cluster refuses a mirror", "prefix=\"k2/\"");
    administer("user/add", "{'name':'u','password':'upw'}");
    grantRole();

    until(() -> mirror.isCurrent() && mirror.get("k2/colour").isPresent());
  }

  @Test
  void anObserverFindsTheLeaderThatWasElectedWhileItsRoleWasRevoked() throws Exception {
    Leadership first = root.election("scheduler").campaign("first");
    BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
    user.election("scheduler").observe(leader -> leaders.add(leader.text()));
    assertThat(next(leaders)).isEqualTo("first");

    revokeRole();
    first.close();
    Stores.untilClose(root.election("scheduler").campaign("second"));
    awaitWarning("the cluster refuses a leader observer", "scheduler");
    grantRole();

    assertThat(next(leaders)).isEqualTo("second");
  }

  @Test
  void firstLoadsAndPlainWatchesFail() {
    Subscription watch = user.watch(Watch.prefix("k3/"), event -> {});

    revokeRole();
    root.put("k3/colour", "red");

    assertThat(Stores.failure(watch.ended())).hasMessageContaining("permission denied");
    assertThatThrownBy(() -> user.mirror("k3/")).hasMessageContaining("permission denied");
    assertThat(Stores.failure(user.election("other").observe(leader -> {}).ended()))
        .hasMessageContaining("permission denied");
  }

  @Test
  void aVertxStreamFailsOnlyIfItHasAnExceptionHandler() throws Exception {
    BalsaClient client =
        BalsaClient.create(
            vertx,
            new BalsaClientOptions()
                .setEndpoints(List.of(users.url()))
                .setUser("u")
                .setPassword("upw"));
    Leadership leader = root.election("vertx").campaign("first");
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    MirrorStream handled = client.mirror(WatchOptions.ofPrefix("k4/"));
    MirrorStream unhandled = client.mirror(WatchOptions.ofPrefix("k4/"));
    reportingFailure(handled, seen).handler(event -> {});
    unhandled.endHandler(none -> seen.add("end")).handler(event -> seen.add("change"));
    reportingFailure(client.election("vertx").observe(), seen).handler(item -> seen.add("leader"));
    await(handled.synced());
    await(unhandled.synced());
    assertThat(next(seen)).isEqualTo("leader");

    revokeRole();
    root.put("k4/colour", "red");
    leader.close();
    assertThat(List.of(next(seen), next(seen))).containsOnly("permission-denied");
    awaitWarning("the cluster refuses a mirror", "prefix=\"k4/\"");
    grantRole();
    assertThat(next(seen)).isEqualTo("change");

    revokeRole();
    root.put("k4/colour", "green");
    until(() -> log.count("WARN", "the cluster refuses a mirror") == 2);
    await(client.close());
    assertThat(next(seen)).as("closing the client ends the refused mirror").isEqualTo("end");
  }

  private static <T> ReadStream<T> reportingFailure(
      ReadStream<T> stream, BlockingQueue<String> seen) {
    return stream.exceptionHandler(failure -> seen.add(((RefusedException) failure).kind()));
  }
}
