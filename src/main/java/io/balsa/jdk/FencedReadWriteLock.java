package io.balsa.jdk;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A fair read-write lock across processes. Any number of readers hold it together, or one writer.
 * Requests are served in order, so a reader waits behind a waiting writer, and neither starves.
 *
 * <p>Both locks are reentrant, and can be lost, as any {@link FencedLock}.
 *
 * <p>A writer can downgrade: it acquires the read lock, which succeeds at once, and then unlocks
 * the write lock. No other writer gets in between. The hold goes on with the same token and {@link
 * FencedLock#held} condition, so wait for the outcomes of guarded writes first. A reader cannot
 * acquire the write lock: that throws {@link IllegalMonitorStateException}.
 *
 * <p>A writer's fencing token is larger than that of every earlier reader and writer, and smaller
 * than that of every later one. So a resource should reject a write whose token is lower than any
 * that it has seen, and a read whose token is lower than the last writer's.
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
