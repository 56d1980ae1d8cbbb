package io.balsa.jdk;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A fair read-write lock across processes. Either any number of readers or one writer can hold it.
 * Requests are served in order, so a reader waits behind a waiting writer, and neither starves.
 *
 * <p>Like any {@link FencedLock}, both locks are reentrant and can be lost while held.
 *
 * <p>A writer can downgrade: it acquires the read lock, which succeeds at once, and then unlocks
 * the write lock. No other writer gets in between. The read lock keeps the same fencing token and
 * {@link FencedLock#held} condition, so wait for the outcomes of guarded writes before you
 * downgrade. A reader cannot acquire the write lock: trying throws {@link
 * IllegalMonitorStateException}.
 *
 * <p>A writer's fencing token is larger than the tokens of all earlier holders, and smaller than
 * the tokens of all later holders. A protected resource should therefore reject a write whose token
 * is lower than any token it has seen, and a read whose token is lower than the last writer's.
 */
public class FencedReadWriteLock implements ReadWriteLock {
  private final FencedLock read;
  private final FencedLock write;

  FencedReadWriteLock(FencedLock read, FencedLock write) {
    this.read = read;
    this.write = write;
  }

  /**
   * Returns the read lock. Its {@code tryLock()} succeeds unless a writer holds the lock or is
   * waiting.
   */
  @Override
  public FencedLock readLock() {
    return read;
  }

  /**
   * Returns the write lock, which is the same as {@link BalsaStore#lock(String)} with this name.
   */
  @Override
  public FencedLock writeLock() {
    return write;
  }

  @Override
  public String toString() {
    return "FencedReadWriteLock[" + write.name() + "]";
  }
}
