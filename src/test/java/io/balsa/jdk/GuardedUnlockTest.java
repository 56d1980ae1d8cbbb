package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spring.BalsaLockRegistry;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a thread can lock again after losing a lock, if its code unlocks only while it still
 * holds the lock.
 */
class GuardedUnlockTest {
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static BalsaMember balsa;

  private final String name = "n" + NAMES.incrementAndGet();

  enum Kind {
    PLAIN,
    READ,
    REGISTRY
  }

  @BeforeAll
  static void start() {
    balsa = BalsaMember.startTemporary();
  }

  @AfterAll
  static void stop() {
    balsa.close();
  }

  private FencedLock lock(Kind kind) {
    return switch (kind) {
      case PLAIN -> balsa.lock(name);
      case READ -> balsa.readWriteLock(name).readLock();
      case REGISTRY -> new BalsaLockRegistry(balsa).obtain(name);
    };
  }

  private void lose(FencedLock lock) {
    balsa.deletePrefix("balsa/lock/" + name + "/");
    done(lock.lost());
  }

  private static void assertCannotLock(FencedLock lock) {
    assertThatThrownBy(lock::tryLock).isInstanceOf(LockLostException.class);
  }

  @ParameterizedTest
  @EnumSource
  @SuppressWarnings("LockNotBeforeTry") // The test makes this mistake on purpose.
  void theThreadLocksAgainOnceAllUnlocksAreMadeOrExcused(Kind kind) {
    FencedLock lock = lock(kind);
    lock.lock();
    lock.lock();
    lock.lock();
    long token = lock.fencingToken();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    lose(lock);

    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertCannotLock(lock);
    lock.unlock();
    assertCannotLock(lock);
    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertThat(lock.call(Hold::fencingToken)).isGreaterThan(token);
    assertThatThrownBy(lock::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void anExcusedUnlockStillReportsTheLoss() {
    FencedLock lock = lock(Kind.PLAIN);
    lock.lock();
    lose(lock);
    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    assertThatThrownBy(lock::unlock).isExactlyInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void workInRunNeverGetsAFreshToken() {
    FencedLock lock = lock(Kind.PLAIN);
    Work<Hold, RuntimeException> work =
        hold -> {
          lock.lock();
          lose(lock);
          for (int i = 0; i < 3; i++) {
            assertThat(lock.isHeldByCurrentThread()).isFalse();
          }
          assertCannotLock(lock);
          assertCannotLock(lock(Kind.READ));
        };

    assertThatThrownBy(() -> lock.run(work)).isInstanceOf(LockLostException.class);
    assertThat(lock.call(Hold::isHeld)).isTrue();
  }

  @Test
  void aWriterThatAlsoReadsOwesBothUnlocks() {
    FencedLock write = lock(Kind.PLAIN);
    FencedLock read = lock(Kind.READ);
    write.lock();
    read.lock();
    lose(write);

    assertThat(read.isHeldByCurrentThread()).isFalse();
    assertCannotLock(read);
    assertThat(write.isHeldByCurrentThread()).isFalse();

    assertThat(write.call(Hold::isHeld)).isTrue();
    assertThat(read.holdCount()).isZero();
  }
}
