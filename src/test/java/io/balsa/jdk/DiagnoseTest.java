package io.balsa.jdk;

import static io.balsa.jdk.Finding.Severity.CRITICAL;
import static io.balsa.jdk.Finding.Severity.WARNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.data.Sha256;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestUsers;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class DiagnoseTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempVertx private static Vertx vertx;
  @TempDir private Path directory;
  private final List<String> peerUrls = Stream.generate(Ports::freeUrl).limit(3).toList();
  private final List<BalsaMember> members = new ArrayList<>();

  @AfterEach
  void closeAll() {
    members.stream().map(BalsaMember::closeAsync).toList().forEach(Stores::done);
  }

  private void startThree(IntFunction<MemberSettings> settings) {
    IntStream.range(0, 3)
        .mapToObj(place -> BalsaMember.startAsync(settings.apply(place)))
        .toList()
        .forEach(started -> members.add(Stores.done(started)));
  }

  private MemberSettings settings(int place) {
    return Stores.settings(directory.resolve("n" + place))
        .listenPeerUrl(peerUrls.get(place))
        .set("election-timeout", "300ms");
  }

  private MemberSettings founder(int place) {
    return settings(place)
        .name("n" + place)
        .initialCluster("n0=%s,n1=%s,n2=%s".formatted(peerUrls.toArray()));
  }

  private MemberSettings managed(int place) {
    return settings(place)
        .name("vm")
        .managed(peerUrls.toArray(String[]::new))
        .listenClientUrls("none");
  }

  /** Returns the findings except for the slow-disk notice, which a busy machine may cause. */
  private static List<Finding> problems(BalsaStore store) {
    return store.diagnose().stream().filter(each -> !each.name().equals("fsync-slow")).toList();
  }

  private static Finding awaitOnly(BalsaStore store, String name) {
    List<Finding> last = new ArrayList<>();
    try {
      Await.until(
          name,
          LIMIT,
          () -> {
            last.clear();
            last.addAll(problems(store));
            return last.size() == 1 && last.get(0).name().equals(name);
          });
    } catch (AssertionError e) {
      throw new AssertionError("found " + last, e);
    }
    return last.get(0);
  }

  private static void awaitHealth(BalsaStore store) {
    Await.until("no finding", LIMIT, () -> problems(store).isEmpty());
  }

  @Test
  void aMemberWithoutPortsIsHealthyUntilItIsClosed() {
    members.add(BalsaMember.startTemporary());
    awaitHealth(members.get(0));
    members.get(0).close();

    assertThat(Stores.failure(members.get(0).diagnoseAsync())).hasMessageContaining("closed");
  }

  /**
   * Imitates members on different hosts that all advertise the default loopback URL, which reaches
   * no other member.
   */
  @Test
  void membersWithUsersAndOneClientUrlAreAskedThroughTheirPeers() {
    String nowhere = Ports.freeUrl();
    startThree(
        place ->
            founder(place)
                .set("advertise-client-urls", nowhere)
                .set("quota-backend-bytes", place == 2 ? "1MiB" : "64MiB"));
    BalsaMember first = members.get(0);
    awaitHealth(first);
    String url = new TestUsers(Stores.url(first)).enable().url();
    try (BalsaStore user = Stores.as("u", Duration.ofSeconds(3), url);
        BalsaStore nobody = BalsaStore.connect(url)) {
      first.put("large", new byte[1 << 20]);
      assertThat(awaitOnly(first, "over-quota").summary()).startsWith("n2: the store has reached");
      assertThat(awaitOnly(user, "over-quota")).isEqualTo(awaitOnly(first, "over-quota"));
      assertThatThrownBy(nobody::diagnose).isInstanceOf(RefusedException.class);

      members.get(2).close();
      assertThat(problems(first)).extracting(Finding::name).containsExactly("member-down");
      Finding down = awaitOnly(user, "member-down");
      assertThat(down.severity()).isEqualTo(WARNING);
      Await.until( // The finding has the URL only once a peer has failed to reconnect.
          "the finding names the peer URL",
          LIMIT,
          () ->
              awaitOnly(user, "member-down")
                  .summary()
                  .startsWith("n2 is down: " + peerUrls.get(2)));

      members.get(1).close();
      Finding lost = awaitOnly(first, "majority-lost");
      assertThat(lost.severity()).isEqualTo(CRITICAL);
      assertThat(lost.advice()).last().asString().contains("membership=managed");
      assertThat(awaitOnly(user, "majority-lost")).isEqualTo(lost);
    }
    try (BalsaStore late = Stores.as("root", Duration.ofSeconds(3), url)) {
      assertThat(awaitOnly(late, "no-quorum").summary()).contains("nobody can log in");
    }
  }

  @Test
  @Tag("slow")
  void anotherSecretIsNamedOnBothSidesAndIsNoLostMajority() {
    startThree(place -> founder(place).set("cluster-secret", secret(1)));
    awaitHealth(members.get(0));
    members.get(2).close();
    BalsaMember odd = BalsaMember.start(founder(2).set("cluster-secret", secret(2)));
    members.add(odd);

    Finding mismatch = awaitOnly(members.get(0), "peer-tls");
    assertThat(mismatch.summary()).startsWith("n2 is running").contains("cluster secret");
    Await.until(
        "both others refuse it",
        LIMIT,
        () ->
            problems(odd).stream()
                .map(Finding::name)
                .toList()
                .equals(List.of("peer-tls", "peer-tls")));
  }

  private static String secret(int number) {
    return Base64.getEncoder().encodeToString(Sha256.digest().digest(new byte[number]));
  }

  @Test
  @Tag("slow")
  void managedMembersWithoutClientPortsPassTheirWarningOn() {
    startThree(place -> managed(place).set("found", LocalDate.now(ZoneOffset.UTC).plusDays(1)));
    BalsaMember first = members.get(0);
    awaitHealth(first);
    Await.until(() -> first.status().failuresTolerated().orElse(0) == 1);

    members.get(1).close();
    members.get(2).close();

    String step = "The warning of vm (" + first.status().id() + "): ";
    Await.until(
        "a step with the setting",
        LIMIT,
        () ->
            awaitOnly(first, "majority-lost").advice().stream()
                .anyMatch(each -> each.startsWith(step) && each.contains(" recover=")));
  }

  @Test
  void aMemberThatWaitsSaysWhy() {
    members.add(BalsaMember.start(managed(0)));

    Finding waiting = awaitOnly(members.get(0), "waiting");

    assertThat(waiting.severity()).isEqualTo(CRITICAL);
    assertThat(waiting.summary()).startsWith("vm is waiting: ");
  }

  @Test
  @Tag("slow")
  void anEndpointThatIsDownOrHangsIsAFinding() {
    members.add(BalsaMember.start(settings(0)));
    FaultyProxy proxy = FaultyProxy.start(vertx, members.get(0).clientPorts().get(0));
    String nowhere = Ports.freeUrl();
    proxy.freeze();

    try (BalsaStore store = BalsaStore.connect(nowhere, proxy.url())) {
      assertThat(store.diagnose())
          .extracting(Finding::summary)
          .containsExactly(
              nowhere + " does not respond: cannot connect",
              proxy.url() + " does not respond: request timed out");
    }
    proxy.stop();
  }
}
