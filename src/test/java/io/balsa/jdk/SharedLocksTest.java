package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests semaphores, read-write locks and latches that a member shares with a remote client. */
class SharedLocksTest {
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static BalsaMember member;
  private static BalsaStore remote;

  private final String name = "n" + NAMES.incrementAndGet();

  @BeforeAll
  static void start() {
    member =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
    remote = BalsaStore.connect(Stores.url(member));
  }

  @AfterAll
  static void stop() {
    remote.close();
    member.close();
  }

  @Test
  void aWaiterGetsWhicheverPermitIsReturnedAndNobodyOvertakesIt() throws Exception {
    Hold first = member.semaphore(name, 2).acquire();
    Hold second = remote.semaphore(name, 2).acquire();
    CompletableFuture<Hold> third = queued(remote.semaphore(name, 2).acquireAsync(), 3);
    CompletableFuture<Hold> fourth = queued(member.semaphore(name, 2).acquireAsync(), 4);

    first.close(); // This holder's key is not directly before the waiter's key.

    assertThat(done(third).fencingToken()).isGreaterThan(second.fencingToken());
    assertThat(member.txn(new Txn().when(done(third).held())).succeeded()).isTrue();
    assertThat(member.txn(new Txn().when(first.held())).succeeded()).isFalse();
    assertThat(remote.semaphore(name, 2).tryAcquire(Duration.ofMillis(50))).isEmpty();
    assertThat(fourth).isNotDone();
    done(third).close();
    done(fourth).close();
    second.close();
    assertThat(keys()).isZero();
  }

  @Test
  void attemptsAtOnceTakeAllPermitsAndThenWriteNothing() {
    List<CompletionStage<Optional<Hold>>> attempts =
        IntStream.range(0, 30)
            .mapToObj(i -> remote.semaphore(name, 10).tryAcquireAsync(Duration.ZERO))
            .toList();
    List<Hold> permits = attempts.stream().flatMap(each -> done(each).stream()).toList();
    long revision = member.put("before", "");

    assertThat(permits).hasSize(10);
    assertThat(member.semaphore(name, 10).tryAcquire()).isEmpty();
    assertThat(member.put("after", "")).isEqualTo(revision + 1);
    permits.forEach(Hold::close);
  }

  @Test
  void theLowestNumberOfPermitsAppliesWhileClientsDisagree() throws Exception {
    Hold strict = member.semaphore(name, 2).acquire();
    Hold lenient = remote.semaphore(name, 5).acquire();
    assertThat(remote.semaphore(name, 5).tryAcquire()).isEmpty();

    strict.close();

    List<Hold> more =
        Stream.generate(() -> remote.semaphore(name, 5).tryAcquire())
            .limit(5)
            .flatMap(Optional::stream)
            .toList();
    assertThat(more).hasSize(4);
    more.forEach(Hold::close);
    lenient.close();
  }

  @Test
  void aPermitWhoseKeyIsDeletedIsLostAndAWaiterWhoseKeyIsDeletedQueuesAgain() throws Exception {
    Hold lost = remote.semaphore(name, 2).acquire();
    Hold alsoLost = remote.semaphore(name, 2).acquire();
    CompletableFuture<Hold> waiter = queued(member.semaphore(name, 2).acquireAsync(), 3);

    member.deletePrefix("balsa/semaphore/" + name + "/");

    assertThat(done(lost.lost()).kind()).isEqualTo("lock-lost");
    assertThat(done(alsoLost.lost()).kind()).isEqualTo("lock-lost");
    assertThat(member.txn(new Txn().when(done(waiter).held())).succeeded()).isTrue();
    done(waiter).close();
  }

  @Test
  void refusesPermitsOutOfRange() {
    for (int permits : List.of(0, -1, 10_001)) {
      assertThatThrownBy(() -> remote.semaphore(name, permits).tryAcquire())
          .isInstanceOf(RefusedException.class)
          .hasMessage("permits: found " + permits + ", expected 1 to 10000");
    }
  }

  @Test
  void readersShareAndALaterReaderWaitsBehindAWriter() {
    Hold first = done(member.readWriteLock(name).readLock().lockAsync());
    FencedLock reentrant = remote.readWriteLock(name).readLock();
    assertThat(reentrant.tryLock()).isTrue();
    CompletableFuture<Hold> writer = queued(member.lock(name).lockAsync(), 3);
    assertThat(done(reentrant.tryLockAsync(Duration.ZERO))).isEmpty();
    CompletableFuture<Hold> late = queued(reentrant.lockAsync(), 4);

    assertThat(reentrant.tryLock()).as("in spite of the writer, which waits for it").isTrue();
    long token = reentrant.fencingToken();
    first.close();
    reentrant.unlock();
    assertThat(writer).isNotDone();
    reentrant.unlock();

    assertThat(done(writer).fencingToken()).isGreaterThan(token);
    assertThat(late).isNotDone();
    done(writer).close();
    assertThat(done(late).fencingToken()).isGreaterThan(done(writer).fencingToken());
    assertThat(member.readWriteLock(name).writeLock().tryLock()).isFalse();
    done(late).close();
  }

  @Test
  void aReaderCannotWaitForItself() {
    FencedReadWriteLock lock = remote.readWriteLock(name);
    assertThat(lock.readLock().tryLock()).isTrue();
    assertThatThrownBy(lock.writeLock()::lock)
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining("holds the read lock '" + name + "'");
    lock.readLock().unlock();
  }

  @Test
  void aWriterDowngradesWithoutLettingAnotherWriterIn() {
    FencedReadWriteLock lock = remote.readWriteLock(name);
    assertThat(lock.writeLock().tryLock()).isTrue();
    long token = lock.writeLock().fencingToken();
    CompletableFuture<Hold> reader = queued(member.readWriteLock(name).readLock().lockAsync(), 2);
    CompletableFuture<Hold> writer = queued(member.lock(name).lockAsync(), 2);

    assertThat(lock.readLock().tryLock()).isTrue();
    assertThat(reader).isNotDone();
    lock.writeLock().unlock();

    done(reader).close();
    assertThat(lock.writeLock().isHeldByCurrentThread()).isFalse();
    assertThat(lock.readLock().fencingToken()).isEqualTo(token);
    assertThat(member.txn(new Txn().when(lock.readLock().held())).succeeded()).isTrue();
    assertThat(writer).isNotDone();
    lock.readLock().unlock();
    done(writer).close();
    assertThat(keys()).isZero();
  }

  @Test
  void aWriterThatOnlyReadsMeanwhileStaysAWriter() {
    FencedReadWriteLock lock = remote.readWriteLock(name);
    assertThat(lock.writeLock().tryLock()).isTrue();

    lock.readLock().run(hold -> assertThat(hold.isHeld()).isTrue());

    assertThat(member.readWriteLock(name).readLock().tryLock()).isFalse();
    lock.writeLock().unlock();
    assertThat(keys()).isZero();
  }

  @Test
  void aLatchOpensForAllAndAWaitThatEndsLeavesNoWatch() throws Exception {
    Latch latch = remote.latch(name);
    assertThat(latch.await(Duration.ZERO)).isTrue();
    assertThat(latch.trySet(2)).isTrue();
    assertThat(member.latch(name).trySet(5)).isFalse();
    assertThat(latch.await(Duration.ZERO)).isFalse();
    assertThat(latch.await(Duration.ofMillis(50))).isFalse();
    CompletableFuture<Void> cancelled = latch.awaitAsync().toCompletableFuture();
    until("it watches", () -> watches() == 1);
    cancelled.cancel(false);
    until("it has stopped", () -> watches() == 0);

    CompletionStage<Void> open = member.latch(name).awaitAsync();
    CompletionStage<Boolean> inTime = latch.awaitAsync(Duration.ofMinutes(1));
    assertThat(latch.countDown()).isOne();
    assertThat(member.latch(name).count()).isOne();
    assertThat(member.latch(name).countDown()).isZero();

    done(open);
    assertThat(done(inTime)).isTrue();
  }

  private static int watches() {
    return new JsonObject(member.status().toString()).getInteger("watches");
  }

  private CompletableFuture<Hold> queued(CompletionStage<Hold> request, int place) {
    until("it is in the queue", () -> keys() == place);
    return request.toCompletableFuture();
  }

  private long keys() {
    return member.list("balsa/").stream().filter(key -> key.key().contains(name + "/")).count();
  }
}
