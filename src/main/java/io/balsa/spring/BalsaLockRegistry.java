package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.FencedLock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

/**
 * A {@code LockRegistry} of Balsa's locks, for Spring Integration 6.5 and 7. It is auto-configured
 * if {@code spring-integration-core} is on the class path. The registry caches nothing, and a held
 * lock is renewed in the background. Thread-safe.
 *
 * <p>It also provides leader election through {@code LockRegistryLeaderInitiator}, which publishes
 * {@code OnGrantedEvent}, and {@code OnRevokedEvent} when the lock is lost. In a synchronous
 * listener of the former, {@code obtain(role).fencingToken()} is the token of that leadership. A
 * partitioned leader loses its lock a tenth of the TTL before its successor can acquire it. Spring
 * notices that at its next heartbeat, so keep {@code heartBeatMillis} (500 ms by default) below
 * that margin.
 */
public final class BalsaLockRegistry implements LockRegistry {
  private final Function<String, FencedLock> locks;

  /**
   * Creates a registry whose locks have a TTL of 10 s.
   *
   * @param balsa the member or client, which the registry does not close
   */
  public BalsaLockRegistry(BalsaStore balsa) {
    locks = balsa::lock;
  }

  /**
   * Creates a registry whose locks have the given TTL.
   *
   * @param balsa the member or client, which the registry does not close
   * @param ttl how long a lock outlives a holder that crashes or pauses; must be positive, or
   *     {@link #obtain} throws {@link IllegalArgumentException}
   */
  public BalsaLockRegistry(BalsaStore balsa, Duration ttl) {
    Objects.requireNonNull(balsa, "balsa");
    Objects.requireNonNull(ttl, "ttl");
    locks = name -> balsa.lock(name, ttl);
  }

  /**
   * Returns the lock for a key, without acquiring it. Keys are compared by their string form, so
   * {@code 42L} and {@code "42"} are one lock, and a key's {@code toString} must be the same in
   * every process. Keys whose class does not override {@code toString} are compared by their
   * serialized form.
   *
   * <p>The lock's name is that string, with percent signs and the characters that names may not
   * have escaped: {@code orders/7} is {@code orders%2F7}. A name that would be empty or too long
   * ends in a SHA-256 digest. The key {@code orders/7} therefore gives the same lock as {@code
   * BalsaStore.lock("orders/7")}. A valid name with a percent sign is an exception: the key {@code
   * 50%} gives the lock {@code 50%25}, not the lock {@code 50%}.
   *
   * @param lockKey any key
   * @return a reentrant lock with a fencing token
   * @throws IllegalArgumentException if the key neither overrides {@code toString} nor can be
   *     serialized, so that other processes could not identify it
   */
  @Override
  public FencedLock obtain(Object lockKey) {
    return locks.apply(LockNames.of(lockKey));
  }

  /**
   * Runs the work under the key's lock, as {@link FencedLock#run} does. Closing the store waits for
   * the work, and so does not release the lock under it.
   */
  @Override
  public <E extends Throwable> void executeLocked(Object lockKey, CheckedRunnable<E> work)
      throws E, InterruptedException {
    executeLocked(lockKey, withoutResult(work));
  }

  /** Works like {@link #executeLocked(Object, CheckedRunnable)}, and returns the work's result. */
  @Override
  public <T, E extends Throwable> T executeLocked(Object lockKey, CheckedCallable<T, E> work)
      throws E, InterruptedException {
    FencedLock lock = obtain(lockKey);
    LockedWork<T, E> locked = new LockedWork<>(work);
    locked.execute(
        () -> {
          lock.run(locked);
          return true;
        });
    return locked.result();
  }

  /**
   * Works like {@link #executeLocked(Object, CheckedRunnable)}, but throws {@link TimeoutException}
   * if the lock is not acquired in time.
   */
  @Override
  public <E extends Throwable> void executeLocked(
      Object lockKey, Duration wait, CheckedRunnable<E> work)
      throws E, InterruptedException, TimeoutException {
    executeLocked(lockKey, wait, withoutResult(work));
  }

  /**
   * Works like {@link #executeLocked(Object, Duration, CheckedRunnable)}, and returns the work's
   * result.
   */
  @Override
  public <T, E extends Throwable> T executeLocked(
      Object lockKey, Duration wait, CheckedCallable<T, E> work)
      throws E, InterruptedException, TimeoutException {
    FencedLock lock = obtain(lockKey);
    LockedWork<T, E> locked = new LockedWork<>(work);
    if (!locked.execute(() -> lock.tryRun(wait, locked))) {
      throw new TimeoutException("The lock [" + lockKey + "] was not acquired in time: " + wait);
    }
    return locked.result();
  }

  private static <E extends Throwable> CheckedCallable<Void, E> withoutResult(
      CheckedRunnable<E> work) {
    return () -> {
      work.run();
      return null;
    };
  }
}
