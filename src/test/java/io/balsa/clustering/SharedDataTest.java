package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.clustering.TestNodes.TestNode;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SharedDataTest {
  private static final List<String> NAMES =
      List.of(
          "", "a", "a/", "a/b", "a%2Fb", "a b,c=d", "\ud800", "?", "\u4e2d\n", "x".repeat(1_000));

  @TempMember(small = true)
  private static TestMember member;

  // For a test of the revision, which the expiring keys of other tests would raise.
  @TempMember(small = true)
  private static TestMember quiet;

  @TempVertx private static Vertx vertx;
  @RegisterExtension final TestNodes nodes = new TestNodes();

  private TestNode a;

  @BeforeEach
  void join() {
    a = nodes.client(member.url());
  }

  @Test
  void anyTextNamesAMapALockAndACounterOfItsOwn() {
    for (String name : NAMES) {
      await(a.map(name).put("k", name));
      await(a.lock(name, 0));
      assertThat(await(a.vertx().sharedData().getCounter(name).compose(Counter::incrementAndGet)))
          .isOne();
    }
    await(a.map("a").clear());

    for (String name : NAMES) {
      assertThat(await(a.map(name).entries()))
          .isEqualTo(name.equals("a") ? Map.of() : Map.of("k", name));
    }
  }

  @Test
  void countsEntriesWithAndWithoutATimeToLive() {
    AsyncMap<String, String> map = a.map("\u4e2d");
    await(a.map("\u4e2d/other").put("k", "v", 86_400_000));
    assertThat(await(map.size())).isZero();
    await(map.put("one", "v"));
    await(map.put("two", "v"));
    assertThat(await(map.size())).isEqualTo(2);

    await(map.put("day", "v", 86_400_000));
    await(map.put("brief", "v", 1));
    until("it has expired", () -> await(map.get("brief")) == null);

    assertThat(await(map.size())).isEqualTo(3);
  }

  @Test
  @Tag("extended")
  void hidesAnExpiredEntryFromEveryOperationAndDeletesItLater() {
    AsyncMap<String, String> map = a.map("m");
    for (String key : List.of("absent", "gone", "kept")) {
      await(map.put(key, "old", 50));
    }
    await(map.put("kept", "new"));
    await(map.put("far", "new", Long.MAX_VALUE - 1));
    await(map.put("day", "new", 86_400_000));

    until("it has expired", () -> await(map.get("gone")) == null);

    assertThat(await(map.replace("gone", "new"))).isNull();
    assertThat(await(map.removeIfPresent("gone", "old"))).isFalse();
    assertThat(await(map.putIfAbsent("absent", "new"))).isNull();
    assertThat(await(map.size())).isEqualTo(4);
    await(a.vertx().close());
    String prefix = nodes.keys().map("m");
    until("it is deleted", () -> await(member.client().get(prefix + "string:gone")) == null);
    assertThat(await(nodes.client(member.url()).map("m").keys()))
        .containsOnly("absent", "kept", "far", "day");
  }

  @Test
  @Tag("extended")
  void aRemovedEntryLeavesNoLease() {
    await(a.map("m").put("k", "v", 86_400_000));
    String lease = await(member.client().get(nodes.keys().map("m") + "string:k")).leaseId();

    await(a.map("m").remove("k"));

    until(
        "the lease is dropped",
        () -> Http.get(member.port(), "/v1/leases/" + lease).statusCode() == 404);
    await(a.map("m").put("k", "again", 86_400_000));
    assertThat(await(a.map("m").get("k"))).isEqualTo("again");
  }

  @Test
  void entriesShareLeasesAndOutliveOneThatWasRevoked() {
    AsyncMap<Integer, String> map = a.map("m");
    await(Future.all(IntStream.range(0, 100).mapToObj(i -> map.put(i, "v", 600_000 + i)).toList()));
    Set<String> leases =
        await(
            member
                .client()
                .scan(nodes.keys().map("m"))
                .collect(Collectors.mapping(KeyValue::leaseId, Collectors.toSet())));
    assertThat(leases).hasSize(1);

    Http.send("DELETE", member.url() + "/v1/leases/" + leases.iterator().next(), "");
    await(map.put(0, "again", 600_000));

    assertThat(await(map.entries())).isEqualTo(Map.of(0, "again"));
  }

  @Test
  @Tag("extended")
  void takesABurstAndKeepsTheOrderOfEachKey() {
    AsyncMap<Integer, Integer> map = a.map("m");
    List<Future<Integer>> reads = new ArrayList<>();
    for (int i = 0; i < 6_000; i++) {
      map.put(i % 2_000, i);
      reads.add(map.get(i % 2_000));
    }

    assertThat(await(Future.all(reads)).<Integer>list())
        .isEqualTo(IntStream.range(0, 6_000).boxed().toList());
  }

  @Test
  void clearTakesEffectInTheOrderOfTheCalls() {
    AsyncMap<String, Integer> map = a.map("m");
    for (int i = 0; i < 10; i++) {
      map.put("twice", 1);
      map.put("twice", 2);
      map.put("expiring", 3, 60_000);
      map.clear();
      await(map.put("after", 4));
      assertThat(await(map.keys())).containsExactly("after");
    }
  }

  @Test
  void conditionalWritesOfTwoNodesHaveOneWinner() {
    List<AsyncMap<Integer, Integer>> maps =
        List.of(a.map("m"), nodes.client(member.url()).map("m"));
    for (int key = 0; key < 50; key++) {
      Future<Integer> one = maps.get(0).putIfAbsent(key, 1);
      Future<Integer> other = maps.get(1).putIfAbsent(key, 2);
      int winner = await(one) == null ? 1 : 2;
      assertThat(Arrays.asList(await(one), await(other))).containsExactlyInAnyOrder(null, winner);

      Future<Boolean> replaced = maps.get(0).replaceIfPresent(key, winner, 3);
      Future<Boolean> removed = maps.get(1).removeIfPresent(key, winner);
      assertThat(await(replaced)).isNotEqualTo(await(removed));
    }
  }

  @Test
  void incrementsCountOnceThroughCutConnections() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.port());
    Counter counter = await(nodes.client(proxy.url()).vertx().sharedData().getCounter("c"));
    await(member.client().watch(WatchOptions.ofKey(nodes.keys().counter("c"))))
        .handler(applied -> proxy.cut());

    for (long i = 0; i < 30; i++) {
      assertThat(await(counter.getAndIncrement())).isEqualTo(i);
    }
  }

  @Test
  void comparesJsonWhateverTheOrderOfItsFields() {
    AsyncMap<JsonObject, JsonObject> map = a.map("m");
    JsonObject one =
        new JsonObject().put("x", 1).put("y", JsonArray.of(JsonObject.of("p", 1, "q", 2)));
    JsonObject same =
        new JsonObject().put("y", JsonArray.of(JsonObject.of("q", 2, "p", 1))).put("x", 1L);
    await(map.put(one, one));

    assertThat(await(map.removeIfPresent(same, same))).isTrue();
  }

  @Test
  void refusesWhatItCannotStoreOrReadAndChangesNothing() {
    AsyncMap<String, Object> map = a.map("m");
    await(
        nodes
            .client(member.url(), nodes.options().allowClasses("java.util.Locale"))
            .map("m")
            .put("k", Locale.ITALY));

    List<Future<?>> calls =
        List.of(
            map.get("k"),
            map.values(),
            map.put("k", Locale.JAPAN),
            map.removeIfPresent("k", Locale.ITALY));
    calls.forEach(
        call ->
            assertThat(failure(call))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("java.util.Locale", "allowClasses"));
    assertThat(failure(map.put("k", "v", 0))).hasMessage("ttl: found 0, expected 1 ms or more");
    assertThat(failure(map.put("k".repeat(50_000), "v")))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("4096");
    assertThat(failure(map.put("k", new byte[1 << 20])))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("100000");

    assertThat(await(map.keys())).containsExactly("k");
    assertThat(await(map.remove("k"))).as("a value that does not decode").isNull();
    assertThat(await(map.size())).isZero();
  }

  @Test
  void completesOnTheContextOfTheCallerAndRefusesAfterLeaving() {
    Context context = a.vertx().getOrCreateContext();
    AsyncMap<String, String> map = a.map("m");
    Promise<Context> completed = Promise.promise();
    context.runOnContext(
        none -> map.get("k").map(value -> Vertx.currentContext()).onComplete(completed));
    assertThat(await(completed.future())).isSameAs(context);

    await(Future.<Void>future(a.manager()::leave));

    assertThat(failure(map.get("k"))).hasMessage("this node has left the cluster");
    assertThat(failure(a.lock("job", 0))).hasMessage("this node has left the cluster");
  }

  @Test
  void aLockTimesOutIsNotReentrantAndCanBeTakenRightAfterItsRelease() {
    TestNode b = nodes.client(member.url());
    for (int i = 0; i < 50; i++) {
      await(a.lock("job", 0)).release();
    }
    Lock held = await(a.lock("job", Long.MAX_VALUE));

    assertThat(failure(a.lock("job", 0)))
        .hasMessage("Timed out waiting to get lock job after 0 ms");
    assertThat(failure(b.lock("job", 20)))
        .hasMessage("Timed out waiting to get lock job after 20 ms");
    Future<Lock> waiter = b.lock("job", 30_000);
    held.release();
    await(waiter);
    held.release();
    assertThat(failure(a.lock("job", 20))).hasMessageStartingWith("Timed out");
  }

  @Test
  void anAttemptAtAHeldLockWritesNothing() {
    TestNode node = nodes.client(quiet.url());
    await(node.lock("job", 0));
    long revision = await(quiet.client().put("before", "")).revision();

    assertThat(failure(node.lock("job", 0))).hasMessageStartingWith("Timed out");

    assertThat(await(quiet.client().put("after", "")).revision()).isEqualTo(revision + 1);
  }

  @Test
  void holdsManyLocksOnOneLease() {
    await(Future.all(IntStream.range(0, 1_000).mapToObj(i -> a.lock("job" + i, 30_000)).toList()));

    assertThat(
            await(
                member
                    .client()
                    .scan("balsa/vertx/" + nodes.keys().cluster() + "/locks/")
                    .collect(Collectors.toList())))
        .hasSize(1_000)
        .extracting(KeyValue::leaseId)
        .containsOnly(await(member.client().get(nodes.keys().nodes() + a.id())).leaseId());
  }
}
