package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.scope.Acquisition;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a lock behaves when its key is deleted, its holder misuses it, or its callers share
 * threads.
 */
class TrustedLockTest {
  private static final Duration HOURS = Duration.ofHours(2); // No test lasts until a renewal.
  private static final AtomicInteger NAMES = new AtomicInteger();

  @TempVertx private static Vertx vertx;
  private static BalsaMember member;
  private static BalsaStore remote;

  private final String name = "n" + NAMES.incrementAndGet();
  private final FencedLock lock = remote.lock(name, HOURS);

  @BeforeAll
  static void start(@TempDir Path directory) {
    member = BalsaMember.start(Stores.settings(directory));
    remote = BalsaStore.connect(Stores.url(member));
  }

  @AfterAll
  static void stop() {
    remote.close();
    member.close();
  }

  private List<Item> keys() {
    return member.list("balsa/lock/" + name + "/");
  }

  @Test
  void aHolderLearnsThatItsKeyWasDeleted() {
    Hold other = done(remote.lock(name + "-other", HOURS).lockAsync());
    lock.lock();

    member.delete(keys().get(0).key());

    assertThat(done(lock.lost()).kind()).isEqualTo(ErrorKinds.LOCK_LOST);
    assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    assertThat(other.isHeld()).isTrue();
    other.close();
  }

  @Test
  void unlockFindsALossThatWasNotKnownYet() {
    lock.lock();
    member.delete(keys().get(0).key());

    assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
  }

  @Test
  void aFailedTryLockChangesNothing() {
    try (Hold hold = done(member.lock(name).lockAsync())) {
      assertThat(lock.tryLock()).isFalse();
      assertThat(member.put("after", "")).isEqualTo(hold.fencingToken() + 1);
    }
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void aBlockedCallRunsNoOtherTaskOfItsPool() {
    ForkJoinPool pool = new ForkJoinPool(1);
    AtomicBoolean isHolding = new AtomicBoolean();
    CompletableFuture<Boolean> ranInside = new CompletableFuture<>();
    Runnable holder =
        () -> {
          lock.lock();
          try {
            isHolding.set(true);
            assertThat(ranInside.completeAsync(isHolding::get, pool)).isNotDone();
            for (int i = 0; i < 20; i++) {
              remote.put(name, "value");
            }
            isHolding.set(false);
          } finally {
            lock.unlock();
          }
        };

    done(CompletableFuture.runAsync(holder, pool));

    assertThat(done(ranInside)).isFalse();
    pool.shutdown();
  }

  @Test
  void blockedCallbacksDelayNoOtherCall() {
    CountDownLatch release = new CountDownLatch(1);
    AtomicInteger blocked = new AtomicInteger();
    List<Hold> ahead =
        IntStream.range(0, 20)
            .mapToObj(i -> done(member.lock(name + "-" + i).lockAsync()))
            .toList();
    List<CompletionStage<Void>> jobs = new ArrayList<>();
    for (int i = 0; i < ahead.size(); i++) {
      jobs.add(
          remote
              .lock(name + "-" + i)
              .lockAsync()
              .thenAccept(
                  hold -> {
                    blocked.incrementAndGet();
                    until(() -> release.getCount() == 0);
                    hold.close();
                  }));
    }
    ahead.forEach(Hold::close);

    until("all callbacks block", () -> blocked.get() == jobs.size());
    assertThat(done(remote.getAsync(name))).isEmpty();
    release.countDown();
    jobs.forEach(Stores::done);
  }

  @Test
  void theLockOfAThreadThatHasEndedStaysHeldAndItsLossIsTold() throws InterruptedException {
    try (LogLines log = LogLines.of(Acquisition.class.getPackage())) {
      Stores.Running<CompletionStage<BalsaException>> main =
          Stores.run(
              () -> {
                lock.lock();
                return lock.lost();
              });
      CompletionStage<BalsaException> lost = done(main.result());
      main.thread().join();

      until(() -> log.count("WARN", "thread has ended", "name=" + name) == 1);

      assertThat(member.lock(name).tryLock()).isFalse();
      assertThat(lost).isNotDone();
      member.delete(keys().get(0).key());
      assertThat(done(lost).kind()).isEqualTo(ErrorKinds.LOCK_LOST);
    }
  }

  @Test
  @Tag("extended")
  void aHoldThatItsCallerHasDroppedStaysHeldWithAWarning() {
    try (LogLines log = LogLines.of(Acquisition.class.getPackage())) {
      done(lock.lockAsync().thenAccept(dropped -> {}));

      until(
          "the hold is collected",
          () -> {
            System.gc();
            return log.count("WARN", "unreachable", "name=" + name) == 1;
          });

      assertThat(member.lock(name).tryLock()).isFalse();
      member.delete(keys().get(0).key());
    }
  }

  @Test
  void closingAClientTellsOfItsLeasesAndLocksBeforeItRevokesThem() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.clientPorts().get(0));
    ClientSettings patient = new ClientSettings().endpoints(proxy.url()).requestTimeout(HOURS);
    BalsaStore closing = BalsaStore.connect(patient);
    Lease lease = closing.lease(HOURS);
    Hold hold = done(closing.lock(name, HOURS).lockAsync());
    proxy.freeze();

    CompletionStage<Void> closed = closing.closeAsync();

    assertThat(done(hold.lost()).kind()).isEqualTo(ErrorKinds.CLIENT_CLOSED);
    var _ = hold.closeAsync();
    assertThat(done(lease.lost()).kind()).isEqualTo(ErrorKinds.CLIENT_CLOSED);
    proxy.thaw();
    done(closed);
    assertThat(keys()).isEmpty();
  }

  @Test
  @Tag("extended")
  void tryLockFailsIfItsLeaseIsLostWhileTheNetworkStalls() {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.clientPorts().get(0));
    try (BalsaStore stalled = BalsaStore.connect(proxy.url())) {
      FencedLock free = stalled.lock(name, Duration.ofSeconds(2));
      done(free.lockAsync()).close(); // The lock's lease stays alive.
      proxy.freeze();

      assertThatThrownBy(free::tryLock).isInstanceOf(RefusedException.class);
      proxy.thaw();
    }
  }

  @Test
  void tryLockFailsOnAFullStore(@TempDir Path directory) {
    try (BalsaMember full =
        BalsaMember.start(Stores.settings(directory).set("quota-backend-bytes", "1MiB"))) {
      full.lock("keeps-the-lease", HOURS).lock();
      for (int i = 0, bytes = 1 << 18; bytes > 0; i++) {
        if (done(
            full.putAsync("b" + i, "x".repeat(bytes)).handle((put, refusal) -> refusal != null))) {
          bytes /= 2;
        }
      }

      assertThat(Stores.failure(full.lock(name, HOURS).tryLockAsync(Duration.ZERO)))
          .isInstanceOfSatisfying(
              RefusedException.class,
              refusal -> assertThat(refusal.kind()).isEqualTo(ErrorKinds.SPACE_EXCEEDED));
    }
  }
}
