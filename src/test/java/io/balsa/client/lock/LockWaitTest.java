package io.balsa.client.lock;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.RangeOptions;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Holders;
import io.balsa.kit.Http;
import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.balsa.kit.TestVerticle;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Real members hold the waiters of a lock, over every transport and through its failures. */
class LockWaitTest {
  // No renewal falls into a test.
  private static final LockOptions HOURS = new LockOptions().setTtlSeconds(10_000);

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;

  private static long metric(TestMember member, String name) {
    // A scrape lacks the member's figures if the replica is too busy to respond in time.
    return Await.value(
        "a scrape with " + name,
        Duration.ofSeconds(30),
        () ->
            Http.get(member.port(), "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst());
  }

  /** Each holder watches its key after a while. */
  private static void untilHeld(TestMember member, int holders, int waits) {
    until(waits + " waits are held", () -> metric(member, "balsa_watches") == holders + waits);
  }

  private BalsaClient http(long timeoutMillis, String... urls) {
    return Holders.unawaited(
        BalsaClient.create(
            vertx,
            new BalsaClientOptions()
                .setEndpoints(List.of(urls))
                .setRequestTimeoutMillis(timeoutMillis)));
  }

  @Test
  void takingAndHandingOverCostOneEntryEach() {
    TestMember member = TestMember.start(vertx, TestMember.small(directory));
    int keepers = 0;
    for (BalsaClient client :
        List.of(http(7_000, member.url()), BalsaClient.onEventBus(vertx, 7_000), member.client())) {
      await(Holders.unawaited(client).lock("keeps-the-lease-" + ++keepers, HOURS));
      long entries = metric(member, "balsa_proposals_applied_total");

      BalsaLock first = await(client.lock("a", HOURS));
      Leadership leader = await(client.election("e").campaign(Buffer.buffer("1"), HOURS));
      Future<BalsaLock> second = client.lock("a", HOURS);
      Future<Leadership> next = client.election("e").campaign(Buffer.buffer("2"), HOURS);
      untilHeld(member, keepers + 2, 2);
      assertThat(metric(member, "balsa_proposals_applied_total")).isEqualTo(entries + 4);
      await(first.unlock());
      await(await(second).unlock());
      await(leader.resign());
      await(await(next).resign());

      assertThat(metric(member, "balsa_proposals_applied_total")).isEqualTo(entries + 8);
    }
  }

  @Test
  void theMemberDecidesForReadersLatchesAndLeadersOverEveryLink() {
    TestMember member = TestMember.start(vertx, TestMember.small(directory));
    for (BalsaClient client :
        List.of(http(7_000, member.url()), BalsaClient.onEventBus(vertx, 7_000), member.client())) {
      BalsaLock writer = await(client.lock("rw", HOURS));
      await(client.latch("l").trySet(1));
      Future<BalsaLock> first = client.readLock("rw", HOURS);
      Future<BalsaLock> second = client.readLock("rw", HOURS);
      Future<Void> opened =
          Future.all(client.latch("l").await(), client.latch("l").await()).mapEmpty();
      untilHeld(member, 1, 3); // With one watch for both readers, there would be one less.
      await(writer.unlock());
      await(Future.all(first, second));
      await(Future.all(first.result().unlock(), second.result().unlock()));
      await(client.latch("l").countDown());
      await(opened);

      assertThat(await(client.election("a%/ä").leader())).isNull();
      Leadership leader = await(client.election("a%/ä").campaign(Buffer.buffer("me"), HOURS));
      assertThat(await(client.election("a%/ä").leader()).text()).isEqualTo("me");
      await(leader.resign());
    }
  }

  @Test
  void theOldestKeyIsReadAtAnyRevisionAndWithAValueOfAnySize() {
    TestMember member = TestMember.start(vertx, TestMember.options(directory));
    String value = "v".repeat(1_100_000); // The member sends it in parts.
    await(member.client().put("q/z", Buffer.buffer(value)));
    long both = await(member.client().put("q/a", Buffer.buffer("next"))).revision();
    await(member.client().delete("q/z"));

    JsonObject then =
        new JsonObject(
            Http.get(member.port(), "/v1/locks/oldest?prefix=q/&revision=" + both).body());
    JsonObject now = new JsonObject(Http.get(member.port(), "/v1/locks/oldest?prefix=q/").body());

    assertThat(then.fieldNames()).containsExactly("revision", "items");
    assertThat(then.getLong("revision")).isEqualTo(both);
    assertThat(onlyValue(then)).isEqualTo(value);
    assertThat(onlyValue(now)).isEqualTo("next");
  }

  private static String onlyValue(JsonObject response) {
    assertThat(response.getJsonArray("items")).hasSize(1);
    return new KeyValue(response.getJsonArray("items").getJsonObject(0)).text();
  }

  @ParameterizedTest
  @OnEachThreadingModel
  @Tag("extended")
  void aWaiterKeepsItsPlaceThroughASilentMemberAndTheEndOfTheLeader(ThreadingModel model) {
    List<TestMember> members =
        TestMember.start(vertx, TestMember.cluster(3, directory, TestMember::small));
    TestMember leader =
        Await.value(
            "a leader",
            Duration.ofSeconds(30),
            () -> members.stream().filter(each -> metric(each, "balsa_is_leader") == 1).findAny());
    List<TestMember> others = members.stream().filter(each -> !each.equals(leader)).toList();
    FaultyProxy proxy = FaultyProxy.start(vertx, others.get(0).port());
    BalsaLock first = await(others.get(1).client().lock("job", HOURS));
    BalsaClient client = http(2_000, proxy.url(), leader.url(), others.get(1).url());
    Future<BalsaLock> second =
        TestVerticle.deploy(vertx, model).run(() -> client.lock("job", HOURS));
    until(() -> members.stream().mapToLong(each -> metric(each, "balsa_watches")).sum() == 2);
    long queued = await(others.get(1).client().range(new RangeOptions())).revision();

    proxy.freeze();
    until(() -> metric(leader, "balsa_watches") + metric(others.get(1), "balsa_watches") > 1);
    leader.stop();
    untilHeld(others.get(1), 1, 1);
    assertThat(second.isComplete()).isFalse();
    await(first.unlock());

    assertThat(await(second).fencingToken()).isEqualTo(queued);
  }

  @Test
  @Tag("extended")
  void cutConnectionsLeaveNoKeyBehind() {
    TestMember member = TestMember.start(vertx, TestMember.small(directory));
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    BalsaClient client = http(7_000, proxy.url());
    for (int round = 0; round < 10; round++) {
      BalsaLock first = await(member.client().lock("job", HOURS));
      Future<BalsaLock> second = client.lock("job", HOURS);
      proxy.cut();
      until(() -> metric(member, "balsa_watches") > 0);
      proxy.cut();
      await(first.unlock());
      Future<Void> released = await(second).unlock();
      proxy.cut();
      await(released);
      assertThat(await(member.client().deletePrefix(Buffer.buffer("balsa/lock/"))).deleted())
          .isZero();
    }
  }

  @Test
  @Tag("extended")
  void permissionForItsLocksIsEnoughAndLosingOneSparesTheOthers() {
    TestMember member = TestMember.start(vertx, TestMember.small(directory));
    TestUsers users = new TestUsers(member.url()).make();
    for (String name : List.of("a", "b")) {
      users.post(
          null,
          "auth/role/grant",
          "{'name':'r','perm':{'permType':'READWRITE',%s}}".formatted(keys(name)));
    }
    users.post(null, "auth/enable", "{}");
    BalsaClient client =
        BalsaClient.create(
            vertx,
            new BalsaClientOptions()
                .setEndpoints(List.of(member.url()))
                .setUser("u")
                .setPassword("upw"));
    Holders.unawaited(client);
    BalsaLock first = await(client.lock("a", HOURS));
    Future<BalsaLock> second = client.lock("a", HOURS);
    untilHeld(member, 1, 1);
    await(first.unlock());
    await(second);
    Future<BalsaLock> third = client.lock("a", HOURS);
    untilHeld(member, 1, 1);

    users.post(users.token("root"), "auth/role/revoke", "{'role':'r',%s}".formatted(keys("a")));

    assertThat(((BalsaException) failure(third)).status()).isEqualTo(403);
    BalsaLock other = await(client.lock("b", HOURS));
    assertThat(failure(client.lock("c", HOURS))).hasMessageEndingWith("prefix balsa/lock/c/");
    assertThat(other.ended().isComplete()).isFalse();
    await(other.unlock());
  }

  private static String keys(String lock) {
    return "'key':'%s','range_end':'%s'"
        .formatted(base64("balsa/lock/" + lock + "/"), base64("balsa/lock/" + lock + "0"));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
