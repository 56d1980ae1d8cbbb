package io.balsa.cost;

import static io.balsa.cost.Calls.VALUE;
import static io.balsa.cost.Calls.concurrently;
import static io.balsa.cost.Calls.countChanges;
import static io.balsa.cost.Calls.inTurn;
import static io.balsa.cost.Setup.EMBEDDED;
import static io.balsa.cost.Setup.HTTP;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.Election;
import io.balsa.client.Latch;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.WatchOptions;
import io.balsa.jdk.FencedSemaphore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rows for locks, semaphores, elections, latches and counters. */
class LockCostTest extends GrowthBenchmark {
  // A short TTL would add renewals to the counts of a slow run.
  private static final LockOptions LONG_TTL = new LockOptions().setTtlSeconds(600);

  @ParameterizedTest
  @EnumSource(names = {"EVENT_BUS", "HTTP", "THREE_MEMBERS"})
  void clientsQueueForALock(Setup setup) throws Exception {
    linear(setup, 20, queue((client, i) -> client.lock("name", LONG_TTL)));
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_BUS", "HTTP", "THREE_MEMBERS"})
  void clientsQueueForASemaphore(Setup setup) throws Exception {
    linear(setup, 20, queue((client, i) -> client.permit("name", 4, LONG_TTL)));
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_BUS", "HTTP", "THREE_MEMBERS"})
  void clientsQueueForAReadWriteLock(Setup setup) throws Exception {
    linear(
        setup,
        20,
        queue(
            (client, i) ->
                i % 5 == 0 ? client.lock("name", LONG_TTL) : client.readLock("name", LONG_TTL)));
  }

  /** Each of n clients requests a lock once. No holder unlocks before all requests are stored. */
  private static Scenario queue(BiFunction<BalsaClient, Integer, Future<BalsaLock>> request) {
    return (cluster, n) -> {
      List<BalsaClient> clients = cluster.clients(n);
      AtomicInteger stored = countChanges(cluster.local(), WatchOptions.ofPrefix("balsa/"));
      return () -> {
        List<Future<BalsaLock>> requests =
            IntStream.range(0, n).mapToObj(i -> request.apply(clients.get(i), i)).toList();
        until(() -> stored.get() >= n);
        await(Future.all(requests.stream().map(each -> each.compose(BalsaLock::unlock)).toList()));
      };
    };
  }

  @Test
  void oneClientQueuesForASemaphore() throws Exception {
    linear(
        HTTP,
        30,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          return () ->
              await(
                  Future.all(
                      Stream.generate(
                              () -> client.permit("name", 4, LONG_TTL).compose(BalsaLock::unlock))
                          .limit(n)
                          .toList()));
        });
  }

  @Test
  void locksBesideManyHeldLocks() throws Exception {
    flat(
        EMBEDDED,
        100,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          cluster.keepReachable(concurrently(n, i -> client.lock("held" + i, LONG_TTL)));
          return () ->
              concurrently(300, i -> client.lock("name" + i, LONG_TTL).compose(BalsaLock::unlock));
        });
  }

  @Test
  void theLivePageListsALongQueue() throws Exception {
    linear(
        HTTP,
        500,
        (cluster, n) -> {
          concurrently(n, i -> cluster.local().put("balsa/lock/name/" + i, "instance"));
          return () -> {
            JsonObject lock = cluster.get("/v1/locks").getJsonArray("locks").getJsonObject(0);
            assertThat(lock.getInteger("waiterCount")).isEqualTo(n - 1);
          };
        });
  }

  @Test
  void readLocksBesideManyReaders() throws Exception {
    flat(
        HTTP,
        30,
        (cluster, n) -> {
          cluster.keepReachable(concurrently(n, i -> cluster.local().readLock("name", LONG_TTL)));
          BalsaClient client = cluster.client();
          return () ->
              inTurn(50, i -> client.readLock("name", LONG_TTL).compose(BalsaLock::unlock));
        });
  }

  @Test
  void freePermitsBesideManyHolders() throws Exception {
    flat(
        HTTP,
        30,
        (cluster, n) -> {
          cluster.keepReachable(
              concurrently(n, i -> cluster.local().permit("name", n + 1, LONG_TTL)));
          FencedSemaphore semaphore = cluster.store().semaphore("name", n + 1);
          return () -> {
            for (int i = 0; i < 25; i++) {
              semaphore.acquire().close();
              semaphore.tryAcquire().orElseThrow().close();
            }
          };
        });
  }

  @Test
  void leaderAmongManyCandidates() throws Exception {
    flat(
        HTTP,
        15,
        (cluster, n) -> {
          campaign(cluster, cluster.clients(n));
          Election election = cluster.client().election("name");
          return () -> inTurn(50, i -> election.leader());
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_BUS", "HTTP", "THREE_MEMBERS"})
  void candidatesObserveChangesOfLeader(Setup setup) throws Exception {
    linear(
        setup,
        15,
        (cluster, n) -> {
          List<BalsaClient> clients = cluster.clients(n);
          Queue<Leadership> elected = campaign(cluster, clients);
          AtomicInteger notices = new AtomicInteger();
          clients.forEach(
              client ->
                  client.election("name").observe().handler(leader -> notices.incrementAndGet()));
          until(() -> notices.get() == n);
          return () -> {
            for (int i = 0; i < 5; i++) {
              until(() -> !elected.isEmpty());
              notices.set(0);
              await(elected.remove().resign());
              until(() -> notices.get() == n);
            }
          };
        });
  }

  /** Makes each client a candidate, and returns a queue that receives each leadership. */
  private static Queue<Leadership> campaign(Deployment cluster, List<BalsaClient> clients) {
    Queue<Leadership> elected = new ConcurrentLinkedQueue<>();
    AtomicInteger stored = countChanges(cluster.local(), WatchOptions.ofPrefix("balsa/election/"));
    for (BalsaClient client : clients) {
      client.election("name").campaign(Buffer.buffer(VALUE), LONG_TTL).onSuccess(elected::add);
    }
    until(() -> stored.get() >= clients.size());
    return elected;
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_BUS", "HTTP", "THREE_MEMBERS"})
  void clientsAwaitALatch(Setup setup) throws Exception {
    linear(setup, 20, (cluster, n) -> countDown(cluster, cluster.clients(n)));
  }

  @Test
  void oneClientAwaitsALatchManyTimes() throws Exception {
    linear(HTTP, 20, (cluster, n) -> countDown(cluster, Collections.nCopies(n, cluster.client())));
  }

  /** Counts a latch down once for each of its waiters. */
  private static Scenario.Work countDown(Deployment cluster, List<BalsaClient> waiters) {
    Latch latch = cluster.local().latch("name");
    await(latch.trySet(waiters.size()));
    return () -> {
      List<Future<Void>> waits = new ArrayList<>();
      for (BalsaClient waiter : waiters) {
        waits.add(waiter.latch("name").await());
        await(waiter.latch("name").countDown());
      }
      await(Future.all(waits));
    };
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "THREE_MEMBERS"})
  void clientsIncrementACounter(Setup setup) throws Exception {
    linear(
        setup,
        10,
        (cluster, n) -> {
          List<BalsaClient> clients = cluster.clients(n);
          return () -> {
            for (int round = 0; round < 10; round++) {
              concurrently(n, i -> clients.get(i).counter("name").increment());
            }
          };
        });
  }
}
