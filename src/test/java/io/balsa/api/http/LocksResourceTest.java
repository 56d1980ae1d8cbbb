package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.Scope;
import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the HTTP resources {@code /v1/locks} and {@code /v1/partitions} on one member. */
class LocksResourceTest {
  @TempMember private static TestMember member;

  @AfterEach
  void cleanUp() {
    await(member.client().deletePrefix(Buffer.buffer("balsa/")));
  }

  @Test
  void theOldestKeysHoldAsFarAsTheirNamesAllow() {
    put("balsa/semaphore/pool/z-of-2", "first");
    put("balsa/semaphore/pool/y-of-2", "second");
    put("balsa/semaphore/pool/x-of-2", "third");

    JsonObject pool = firstLock("?kind=semaphore");

    assertThat(field(pool, "holders", "value")).containsExactly("first", "second");
    assertThat(field(pool, "waiters", "value")).containsExactly("third");
    assertThat(get("/v1/locks").getJsonArray("locks")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "lock, lock/orders%2F42/1, orders/42",
    "lock, lock/50%/1, 50%",
    "lock, lock/a%41/1, a%41",
    "election, election/50%25%20off/1, 50% off",
    "job, job/a%2Fb/lock/1, a%2Fb"
  })
  void aNameIsSpeltAsItsUserWroteIt(String kind, String key, String name) {
    put("balsa/job/a/record", "no lock");
    put("balsa/" + key, "");

    assertThat(firstLock("?kind=" + kind).getString("name")).isEqualTo(name);
  }

  @Test
  void aLongQueueIsCountedWholeAndListedInPart() {
    put("balsa/lock/busy/z", "€".repeat(1_000));
    await(
        Future.all(
            IntStream.range(0, 1_100)
                .mapToObj(i -> member.client().put("balsa/lock/busy/" + i, ""))
                .toList()));
    put("balsa/lock/a/1", "");

    JsonObject page = get("/v1/locks");
    JsonObject busy = firstLock("?after=" + page.getString("next"));

    assertThat(field(page, "locks", "name")).containsExactly("a");
    assertThat(field(busy, "holders", "value")).containsExactly("€".repeat(341));
    assertThat(busy.getInteger("waiterCount")).isEqualTo(1_100);
    assertThat(busy.getJsonArray("waiters")).hasSize(100);
  }

  @Test
  void partitionsWithTheSameOwnerAndAssigneeShareAnElement() {
    PutOptions leased = new PutOptions().setLeaseId(Http.grantLease(member.url()));
    for (String key : List.of("group/4096/a", "owner/4096/7/a", "group/8/b")) {
      String instance = key.endsWith("a") ? "web-1" : "web-2";
      await(member.client().put("balsa/partitions/mail%2Fout/" + key, instance, leased));
    }

    assertThat(get("/v1/partitions").getJsonArray("names"))
        .isEqualTo(
            new JsonArray(
                """
                [{"name": "mail/out", "count": 4096,
                  "shares": [{"partitions": "0-6,8-4095", "owner": null, "assignee": "web-1"},
                             {"partitions": "7", "owner": "web-1", "assignee": "web-1"}],
                  "standby": [{"instance": "web-2", "count": 8}]}]
                """));
  }

  @Test
  void twoClientsInOneProcessAreTwoOwners() {
    BalsaClientOptions options = new BalsaClientOptions().setEndpoints(List.of(member.url()));
    List<BalsaClient> clients =
        Stream.generate(() -> BalsaClient.create(member.vertx(), options)).limit(2).toList();

    clients.forEach(client -> client.partitions("feed", 2).whileOwning(Scope::cancelled));

    until("two owners", () -> shares("owner").filter(Objects::nonNull).distinct().count() == 2);
    assertThat(shares("owner")).allMatch(owner -> owner.matches(".*pid \\d+ client [0-9a-f]{6}"));
    clients.forEach(client -> await(client.close()));
  }

  @Test
  void verticlesThatShareAClientAreDifferentOwners() {
    Deployable worker =
        context ->
            Future.succeededFuture(
                member.client().partitions("feed", 2).whileOwning(Scope::cancelled));

    String first = await(member.vertx().deployVerticle(worker));
    String second = await(member.vertx().deployVerticle(worker));

    until("two owners", () -> shares("owner").filter(Objects::nonNull).distinct().count() == 2);
    List<String> owners = shares("owner").sorted().toList();
    assertThat(owners.getLast()).isEqualTo(owners.getFirst() + " #2");
    await(Future.all(member.vertx().undeploy(first), member.vertx().undeploy(second)));
  }

  /** The SHA-256 of b's key begins with a larger signed number than that of a's key. */
  @Test
  void theAssigneeOfARemainderFollowsAFixedHashWhateverPlanIsStored() {
    PutOptions leased = new PutOptions().setLeaseId(Http.grantLease(member.url()));
    String group = "balsa/partitions/feed/group/";
    await(member.client().put(group + "1/a", "web-1", leased));
    await(member.client().put(group + "1/b", "web-2", leased));
    assertThat(shares("assignee")).containsExactly("web-2");

    put(group + "plan", "{\"count\":1,\"shares\":{\"1/a\":\"0\"}}");

    assertThat(shares("assignee")).containsExactly("web-2");
  }

  private static Stream<String> shares(String field) {
    return get("/v1/partitions").getJsonArray("names").stream()
        .flatMap(name -> ((JsonObject) name).getJsonArray("shares").stream())
        .map(share -> ((JsonObject) share).getString(field));
  }

  @Test
  void theListAndThePageAreServedWhileAllWorkersOfTheApplicationWait() {
    put("balsa/lock/stuck/1", "");
    CountDownLatch release = new CountDownLatch(1);
    CountDownLatch busy = new CountDownLatch(VertxOptions.DEFAULT_WORKER_POOL_SIZE);
    Callable<Void> wait =
        () -> {
          busy.countDown();
          release.await();
          return null;
        };
    try {
      for (int i = 0; i < VertxOptions.DEFAULT_WORKER_POOL_SIZE; i++) {
        member.vertx().executeBlocking(wait, false);
      }
      until("all workers wait", () -> busy.getCount() == 0);

      assertThat(firstLock("").getString("name")).isEqualTo("stuck");
      assertThat(Http.get(member.port(), "/page/locks.js").statusCode()).isEqualTo(200);
    } finally {
      release.countDown();
    }
  }

  @Test
  void refusesAnUnknownKind() {
    assertThat(Http.get(member.port(), "/v1/locks?kind=latch").statusCode()).isEqualTo(400);
  }

  private static void put(String key, String value) {
    await(member.client().put(key, value));
  }

  private static JsonObject get(String path) {
    HttpResponse<String> answer = Http.get(member.port(), path);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return new JsonObject(answer.body());
  }

  private static JsonObject firstLock(String query) {
    return get("/v1/locks" + query).getJsonArray("locks").getJsonObject(0);
  }

  private static List<String> field(JsonObject parent, String list, String name) {
    return parent.getJsonArray(list).stream()
        .map(each -> ((JsonObject) each).getString(name))
        .toList();
  }
}
