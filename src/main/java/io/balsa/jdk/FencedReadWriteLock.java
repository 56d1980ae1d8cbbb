package io.balsa.jdk;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A fair read-write lock across processes. Either any number of readers or one writer can hold it.
 * Requests are served in order, so a reader waits behind a waiting writer, and neither starves.
 *
 * <p>Like any {@link FencedLock}, both locks are reentrant and can be lost while held. So each
 * holder gets a fencing token, a number with which a protected resource can recognize a former
 * holder. A writer's token is larger than the tokens of all earlier holders, and smaller than those
 * of all later holders. The resource should reject:
 *
 * <ul>
 *   <li>a write whose token is lower than the highest token it has seen;
 *   <li>a read whose token is lower than the last writer's.
 * </ul>
 *
 * <p>A reader cannot acquire the write lock: trying throws {@link IllegalMonitorStateException}.
 * But a writer can downgrade to a reader. It acquires the read lock, which succeeds at once, and
 * then unlocks the write lock. No other writer gets in between.
 *
 * <p>Wait for your pending writes to finish before you downgrade. After a downgrade, the read lock
 * has the writer's fencing token, and the writer's transaction condition ({@link FencedLock#held})
 * is still true. A delayed write would therefore be accepted while others are reading.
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
