package io.balsa.client.lock;

import static io.balsa.protocol.RequestKind.DELETE;
import static io.balsa.protocol.RequestKind.LEASE_REVOKE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.WatchOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LockTest {
  private static final LockOptions HOURS = new LockOptions().setTtlSeconds(10_000);

  private final long seed = Seed.of(LockTest.class);
  private final ClientCluster cluster = new ClientCluster(seed);
  private final BalsaClient client = cluster.client();

  private String kind(Future<?> future) {
    return ((RefusedException) cluster.failure(future)).kind();
  }

  private long waiting(String name) {
    return cluster
        .await(
            client.range(new RangeOptions().setPrefix(Buffer.buffer("balsa/lock/" + name + "/"))))
        .count();
  }

  /** Waits until the lock's queue has {@code count} waiters. */
  private void untilWaiting(String name, int count) {
    cluster.until(count + " wait for " + name, () -> waiting(name) == count);
  }

  @Test
  void noTwoHoldersWritesInterleaveThoughLeasesAreLost() {
    List<Long> tokens = new ArrayList<>();
    Promise<Void> last = Promise.promise();
    cluster
        .await(client.watch(WatchOptions.ofKey("balsa/audit")))
        .handler(
            event -> {
              long token = Long.parseLong(event.changes().get(0).item().text());
              if (token == Long.MAX_VALUE) {
                last.complete();
              } else {
                tokens.add(token);
              }
            });
    List<Contender> contenders = new ArrayList<>();
    List<Future<Void>> done = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Contender contender = new Contender(i);
      contenders.add(contender);
      done.add(contender.rounds(12));
    }

    cluster.await(Future.join(done));
    cluster.await(client.put("balsa/audit", Buffer.buffer(Long.toString(Long.MAX_VALUE))));
    cluster.await(last.future());

    // The tokens are sorted because each holder's writes are consecutive, and later holders have
    // larger tokens.
    assertThat(tokens).isSorted();
    assertThat(tokens.stream().distinct().count()).isGreaterThan(20);
    assertThat(contenders.stream().mapToInt(each -> each.rejected).sum()).isPositive();
    for (Contender contender : contenders) {
      cluster.await(contender.own.close());
    }
  }

  /** Takes the lock, writes under it, and loses its lease now and then without knowing. */
  private final class Contender {
    private final Random random;
    private final FaultyLink link;
    private final BalsaClient own;
    private int rejected;

    Contender(int number) {
      random = new Random(seed + number);
      link = cluster.faultyLink();
      link.setWriteFaults(0.1);
      own = cluster.client(link);
    }

    Future<Void> rounds(int count) {
      if (count == 0) {
        return Future.succeededFuture();
      }
      return own.lock("fenced")
          .compose(lock -> write(lock, 6).eventually(lock::unlock))
          // A waiter can lose its queue entry too, and then queues again.
          .transform(none -> rounds(count - 1));
    }

    private Future<Void> write(BalsaLock lock, int count) {
      if (count == 0) {
        return Future.succeededFuture();
      }
      Future<Void> loss = Future.succeededFuture();
      if (random.nextInt(12) == 0) {
        String lease =
            lock.key().substring(lock.key().lastIndexOf('/') + 1, lock.key().lastIndexOf('-'));
        loss = link.expire(lease).otherwiseEmpty();
      }
      Buffer token = Buffer.buffer(Long.toString(lock.fencingToken()));
      Txn txn = new Txn().when(lock.held()).then(Operation.put("balsa/audit", token));
      return loss.compose(none -> own.txn(txn))
          .transform(
              answer -> {
                if (answer.succeeded() && !answer.result().succeeded()) {
                  rejected++;
                }
                return write(lock, count - 1);
              });
    }
  }

  @Test
  void isHadInTheOrderOfAsking() {
    List<Integer> order = new ArrayList<>();
    BalsaLock first = cluster.await(client.lock("order"));
    List<Future<Void>> turns = new ArrayList<>();
    List<Long> tokens = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      int number = i;
      turns.add(
          client
              .lock("order")
              .compose(
                  lock -> {
                    order.add(number);
                    tokens.add(lock.fencingToken());
                    return lock.unlock();
                  }));
    }
    cluster.advance(1_000);
    assertThat(waiting("order")).isEqualTo(2); // The others wait in the client.
    assertThat(order).isEmpty();

    cluster.await(first.unlock());
    cluster.await(Future.all(turns));

    assertThat(order).isEqualTo(IntStream.range(0, 10).boxed().toList());
    assertThat(tokens).isSorted().allMatch(token -> token > first.fencingToken());
    assertThat(waiting("order")).isZero();
  }

  @Test
  void aCrowdOfWaitersTakesOnePlaceAndHoldsUpNoOtherCall() {
    BalsaLock first = cluster.await(client.lock("crowd", HOURS));
    List<Future<Void>> turns =
        Stream.generate(() -> client.lock("crowd", HOURS).compose(BalsaLock::unlock))
            .limit(1_100) // More than a client may have in flight.
            .toList();
    cluster.advance(1_000);
    assertThat(cluster.heldWaits()).isEqualTo(2); // This includes the holder's watch.

    cluster.await(client.put("balsa/other", "call"));
    cluster.await(first.unlock());

    cluster.await(Future.all(turns));
  }

  @Test
  void aWaiterKeepsItsPlaceThroughManyRequestTimeouts() {
    BalsaLock first = cluster.await(client.lock("long"));
    Future<BalsaLock> second = cluster.client().lock("long");
    untilWaiting("long", 2);

    cluster.advance(60_000);

    assertThat(second.isComplete()).isFalse();
    cluster.await(first.unlock());
    assertThat(cluster.await(second).fencingToken()).isEqualTo(first.fencingToken() + 1);
  }

  @Test
  void oneWhoLeavesTheQueueLetsNobodyPass() {
    BalsaLock first = cluster.await(client.lock("leave"));
    FaultyLink link = cluster.faultyLink();
    BalsaClient leaver = cluster.client(link);
    Future<BalsaLock> second = leaver.lock("leave");
    untilWaiting("leave", 2);
    Future<BalsaLock> third = client.lock("leave");
    untilWaiting("leave", 3);

    cluster.await(link.expire(link.memory().leases().get(0)));

    cluster.advance(1_000);
    assertThat(waiting("leave")).isEqualTo(2);
    assertThat(third.isComplete()).isFalse();
    cluster.await(first.unlock());
    cluster.await(cluster.await(third).unlock());
    assertThat(kind(second)).isEqualTo("lock-lost");
    cluster.await(leaver.close());
  }

  @Test
  void aWaitThatTakesTooLongGivesThePlaceUp() {
    BalsaLock first = cluster.await(client.lock("timeout"));
    FaultyLink link = cluster.faultyLink();
    Future<BalsaLock> late =
        cluster.client(link).lock("timeout", new LockOptions().setWaitMillis(100));

    assertThat(cluster.millisUntil("it leaves the queue", () -> link.sent(DELETE) > 0))
        .isEqualTo(100);

    RefusedException failure = (RefusedException) cluster.failure(late);
    assertThat(failure.kind()).isEqualTo("lock-timeout");
    assertThat(failure.status()).isEqualTo(423);
    assertThat(failure).hasMessageContaining("100 ms");
    assertThat(waiting("timeout")).isEqualTo(1);
    cluster.await(first.unlock());
    BalsaLock second =
        cluster.await(client.lock("timeout", new LockOptions().setWaitMillis(10_000)));
    cluster.await(second.unlock());
    assertThat(waiting("timeout")).isZero();
  }

  @Test
  void tellsItsHolderWhenItIsLost() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient holder = cluster.client(link);
    BalsaLock lock = cluster.await(holder.lock("lost", new LockOptions().setTtlSeconds(2)));

    cluster.await(link.expire(link.memory().leases().get(0)));

    assertThat(kind(lock.ended())).isEqualTo("lease-not-found");
    cluster.await(lock.unlock());
    BalsaLock next = cluster.await(client.lock("lost"));
    assertThat(next.fencingToken()).isGreaterThan(lock.fencingToken());
    Txn late = new Txn().when(lock.held()).then(Operation.put("balsa/late", Buffer.buffer()));
    assertThat(cluster.await(holder.txn(late)).succeeded()).isFalse();
    cluster.await(next.unlock());
    cluster.await(next.ended());
    cluster.await(holder.close());
  }

  @Test
  void isGivenUpATenthOfItsTimeToLiveEarlyWhenRenewalsFail() {
    FaultyLink link = cluster.faultyLink();
    link.renewals = FaultyLink.Fault.NOT_SENT;
    Future<Void> ended = cluster.client(link).lock("margin").compose(BalsaLock::ended);

    assertThat(cluster.millisUntil(ended)).isBetween(8_999L, 9_000L);

    assertThat(((BalsaException) ended.cause()).kind()).isEqualTo("lease-lost");
    assertThat(cluster.millisUntil("a revocation", () -> link.sent(LEASE_REVOKE) > 0))
        .isEqualTo(1_000);
  }

  @Test
  void goesToTheNextWaiterOneTimeToLiveAfterItsHolderFallsSilent() {
    FaultyLink link = cluster.faultyLink();
    link.renewals = FaultyLink.Fault.NOT_SENT;
    cluster.await(cluster.client(link).lock("silent"));
    link.allWrites(FaultyLink.Fault.NOT_SENT); // So the holder cannot revoke its lease either.

    assertThat(cluster.millisUntil(client.lock("silent"))).isBetween(9_900L, 10_200L);
  }

  @Test
  void isFreeAtOnceWhenTheHolderOfAClosingClientLetsGo() {
    BalsaClient holder = cluster.client();
    BalsaLock lock = cluster.await(holder.lock("closed", HOURS));
    lock.ended().onFailure(closing -> lock.unlock());
    Future<BalsaLock> alsoHolders = holder.lock("closed", HOURS);
    untilWaiting("closed", 2);
    Future<BalsaLock> next = client.lock("closed");
    untilWaiting("closed", 3);

    cluster.await(holder.close());

    assertThat(waiting("closed")).isEqualTo(1);
    cluster.await(cluster.await(next).unlock());
    assertThat(kind(alsoHolders)).isEqualTo("client-closed");
    assertThat(kind(holder.lock("closed"))).isEqualTo("client-closed");
  }

  @Test
  void isTakenThoughAnswersAreLost() {
    FaultyLink link = cluster.faultyLink();
    BalsaClient holder = cluster.client(link);
    link.nextWrites(
        FaultyLink.Fault.NO_ANSWER, FaultyLink.Fault.NOT_SENT, FaultyLink.Fault.REFUSED);

    BalsaLock lock = cluster.await(holder.lock("answers"));

    assertThat(cluster.await(client.get(lock.key())).createRevision())
        .isEqualTo(lock.fencingToken());
    assertThat(cluster.await(client.get(lock.key())).version()).isEqualTo(1);
    cluster.await(holder.close());
  }

  @Test
  void waitsAtAnOldMemberThroughTheEndsOfItsWatch() {
    FaultyLink link = cluster.faultyLink();
    link.refusesLongPolls = true;
    BalsaClient waiter = cluster.client(link);
    BalsaLock first = cluster.await(client.lock("watch"));
    Future<BalsaLock> second = waiter.lock("watch");
    untilWaiting("watch", 2);
    cluster.until("it watches", () -> link.openWatches() > 0);
    link.refusesWatches = true;
    link.endWatches(false);
    cluster.await(first.unlock());
    link.refusesWatches = false;

    cluster.await(second);

    cluster.await(waiter.close());
  }

  @Test
  void belongsToTheSessionOfItsClientToo() {
    BalsaClient session = cluster.await(client.exactlyOnce(10));
    BalsaLock lock = cluster.await(session.lock("session"));
    lock.ended().onFailure(closing -> lock.unlock());

    cluster.await(session.close());

    assertThat(cluster.await(client.get(lock.key()))).isNull();
    cluster.await(cluster.await(client.lock("session")).unlock());
  }

  @Test
  void refusesNamesAndTimesThatBreakTheRules() {
    assertThat(kind(client.lock(""))).isEqualTo("invalid");
    assertThat(cluster.failure(client.lock(""))).hasMessageContaining("lock name: found ''");
    assertThat(kind(client.lock("a", new LockOptions().setWaitMillis(-1)))).isEqualTo("invalid");
    assertThat(kind(client.lock("a", new LockOptions().setTtlSeconds(0)))).isEqualTo("invalid");
  }
}
