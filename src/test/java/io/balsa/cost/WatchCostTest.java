package io.balsa.cost;

import static io.balsa.cost.Calls.VALUE;
import static io.balsa.cost.Calls.concurrently;
import static io.balsa.cost.Calls.countChanges;
import static io.balsa.cost.Calls.fill;
import static io.balsa.cost.Calls.inTurn;
import static io.balsa.cost.Calls.key;
import static io.balsa.cost.Setup.EMBEDDED;
import static io.balsa.cost.Setup.HTTP;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;

import io.balsa.client.BalsaClient;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Event;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rows for watches and mirrors. */
class WatchCostTest extends GrowthBenchmark {
  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED", "EVENT_BUS", "HTTP"})
  void oneWatchCatchesUp(Setup setup) throws Exception {
    linear(
        setup,
        500,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          long from = await(client.put("other", VALUE)).revision();
          concurrently(n, i -> cluster.local().put(key(i), VALUE));
          return () -> catchUp(client, 1, i -> WatchOptions.ofPrefix("k/").setFrom(from), n);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED", "THREE_MEMBERS"})
  void watchesOfKeysResume(Setup setup) throws Exception {
    linear(setup, 50, resumeAfterOneChangeEach(WatchOptions::ofKey));
  }

  @Test
  void watchesOfPrefixesResume() throws Exception {
    linear(EMBEDDED, 50, resumeAfterOneChangeEach(WatchOptions::ofPrefix));
  }

  /** Each of n watches has missed one change among 40n. */
  private static Scenario resumeAfterOneChangeEach(Function<String, WatchOptions> watchOf) {
    return (cluster, n) -> {
      BalsaClient client = cluster.client();
      long from = await(client.put("other", VALUE)).revision();
      fill(cluster.local(), 40 * n);
      return () -> catchUp(client, n, i -> watchOf.apply(key(40 * i)).setFrom(from), 1);
    };
  }

  /** Each of n watches has missed 300 changes of one key, among 300n changes of other keys. */
  @Test
  void watchesOfAHotKeyResume() throws Exception {
    linear(
        EMBEDDED,
        20,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          long from = await(client.put("other", VALUE)).revision();
          for (int i = 0; i < 300; i++) {
            fill(client, n);
            await(client.put("hot", VALUE));
          }
          return () -> catchUp(client, n, i -> WatchOptions.ofKey("hot").setFrom(from), 300);
        });
  }

  /** Opens all watches at once, as after an outage, and waits for the changes of each. */
  private static void catchUp(
      BalsaClient client, int watches, IntFunction<WatchOptions> options, int changesEach) {
    AtomicInteger changes = new AtomicInteger();
    List<Future<WatchStream>> opened =
        IntStream.range(0, watches)
            .mapToObj(options)
            .map(client::watch)
            .map(
                opening ->
                    opening.map(
                        watch -> watch.handler(event -> changes.addAndGet(event.changes().size()))))
            .toList();
    await(Future.all(opened));
    until(() -> changes.get() == watches * changesEach);
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED", "EVENT_BUS", "HTTP"})
  void watchesOpenAndClose(Setup setup) throws Exception {
    linear(
        setup,
        120,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          return () -> {
            List<WatchStream> watches =
                concurrently(n, i -> client.watch(WatchOptions.ofKey(key(i))));
            concurrently(n, i -> watches.get(i).close());
          };
        });
  }

  @Test
  void putsBesideManyWatches() throws Exception {
    flat(
        HTTP,
        80,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          concurrently(n, i -> client.watch(WatchOptions.ofPrefix(key(i))));
          return () -> inTurn(50, i -> client.put("other", VALUE));
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "THREE_MEMBERS"})
  void changesReachManyClients(Setup setup) throws Exception {
    linear(
        setup,
        15,
        (cluster, n) -> {
          List<AtomicInteger> counts =
              cluster.clients(n).stream()
                  .map(client -> countChanges(client, WatchOptions.ofPrefix("k/")))
                  .toList();
          return () -> {
            inTurn(20, i -> cluster.local().put(key(i), VALUE));
            counts.forEach(changes -> until(() -> changes.get() == 20));
          };
        });
  }

  @Test
  void mirrorLoads() throws Exception {
    linear(
        HTTP,
        2_000,
        (cluster, n) -> {
          BalsaStore store = cluster.store();
          fill(cluster.local(), n);
          return () -> store.mirror("k/").close();
        });
  }

  @Test
  void changesOfALargeMirror() throws Exception {
    flat(
        HTTP,
        2_000,
        (cluster, n) -> {
          fill(cluster.local(), n);
          AtomicInteger updates = new AtomicInteger();
          // A new member writes revisions of its own, at any time. So a revision cannot tell the
          // mirror's initial load from the updates, but the value can.
          cluster.store().mirror("k/", event -> updates.addAndGet(countChanged(event)));
          return () -> {
            inTurn(50, i -> cluster.local().put(key(i), "changed"));
            until(() -> updates.get() == 50);
          };
        });
  }

  private static int countChanged(Event event) {
    return (int)
        event.changes().stream().filter(change -> change.item().text().equals("changed")).count();
  }
}
