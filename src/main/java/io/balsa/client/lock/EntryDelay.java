package io.balsa.client.lock;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the creation of a client's next key from delaying a hand-over of an exclusive lock. If it
 * reached the leader just before a release, the release would wait for a second fsync. That key
 * would have to wait anyway, so it can be created later:
 *
 * <ul>
 *   <li>While this client holds the lock, it is sent with the release, and shares its commit.
 *   <li>After the release of a contended lock, it lets a quick successor's release go first.
 * </ul>
 *
 * <p>Both delays are short, because other clients' requests can overtake a delayed one.
 */
final class EntryDelay {
  private static final long MILLIS_MAX = 10;
  // Of the time that the release took. The key must still be in time for the following fsync.
  private static final int DELAYS_PER_RELEASE = 3;

  private final Scheduler scheduler;
  private final Runnable onChange;
  private QueueKey held; // The last exclusive key of this client, until it has ended; else null.
  private Deadline end; // Null for no delay.
  private Scheduler.Pending timer; // For the end; null until somebody waits for that.

  /**
   * Without a delay.
   *
   * @param onChange runs when a delay or a hold may have ended
   */
  EntryDelay(Scheduler scheduler, Runnable onChange) {
    this.scheduler = scheduler;
    this.onChange = onChange;
  }

  /** An exclusive key has its turn. The lock counts as contended if the key had to wait. */
  void granted(QueueKey key, boolean hasWaited) {
    held = key;
    endIn(MILLIS_MAX);
    key.leaving().onComplete(none -> leaving(key, hasWaited));
  }

  private void leaving(QueueKey key, boolean hasWaited) {
    long sentNanos = scheduler.nanos();
    delay(key, 0);
    key.ended()
        .onComplete(
            released -> {
              long tookMillis = TimeUnit.NANOSECONDS.toMillis(scheduler.nanos() - sentNanos);
              long millis = Math.min(tookMillis / DELAYS_PER_RELEASE, MILLIS_MAX);
              delay(key, hasWaited && released.succeeded() ? millis : 0);
            });
  }

  private void delay(QueueKey key, long millis) {
    if (key.equals(held)) { // Else it was lost, and a later key holds.
      held = key.ended().isComplete() ? null : key;
      endIn(millis);
      onChange.run();
    }
  }

  private void endIn(long millis) {
    end = millis == 0 ? null : Deadline.in(millis, scheduler);
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  /** Whether a new key must wait. If so, {@code onChange} will run. */
  boolean isActive() {
    if (end == null || end.remainingNanos() <= 0) {
      return false;
    }
    if (timer == null) {
      timer = scheduler.after(end.remainingMillis(), this::expire);
    }
    return true;
  }

  private void expire() {
    endIn(0);
    onChange.run();
  }

  /** Whether it may delay a later request. If so, {@code onChange} will run. */
  boolean isNeeded() {
    return held != null || isActive();
  }
}
