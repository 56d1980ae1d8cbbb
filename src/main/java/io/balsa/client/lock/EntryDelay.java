package io.balsa.client.lock;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * Briefly delays a client's next request for an exclusive lock, so that the lock passes between
 * holders faster.
 *
 * <p>Requesting a lock creates a key, and releasing it deletes the key. Each write needs an fsync.
 * If a request reaches the leader just before a release, the release waits for the request's fsync
 * and then for its own. The request cannot get the lock before that release anyway, so it is
 * delayed in two cases:
 *
 * <ul>
 *   <li>This client holds the lock. The request waits to be sent with the release, so that both
 *       writes share one commit.
 *   <li>This client has just released a contended lock. The next holder may finish quickly, so the
 *       request waits to let that holder's release go first.
 * </ul>
 *
 * <p>Both delays are at most 10 ms, because other clients can overtake a delayed request.
 */
final class EntryDelay {
  private static final long MILLIS_MAX = 10;
  // The delay is the duration of the release divided by this number. The new key must still arrive
  // in time for the following fsync.
  private static final int DELAYS_PER_RELEASE = 3;

  private final Scheduler scheduler;
  private final Runnable onChange;
  private QueueKey held; // The exclusive key last granted to this client; null once it has ended.
  private Deadline end; // The end of the current delay; null if there is none.
  private Scheduler.Pending timer; // Fires at the end of the delay; null until needed.

  /**
   * Creates an instance with no delay in effect.
   *
   * @param onChange runs when a delay may have ended, or the lock may have been released
   */
  EntryDelay(Scheduler scheduler, Runnable onChange) {
    this.scheduler = scheduler;
    this.onChange = onChange;
  }

  /**
   * Notes that a key has acquired the exclusive lock, which is contended if the key had to wait.
   */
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
    if (key.equals(held)) { // Otherwise the key was lost, and a later key holds the lock.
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

  /** Returns whether a new key must wait. If so, {@code onChange} will run later. */
  boolean isActive() {
    if (end == null || end.remainingNanos() <= 0) {
      return false;
    }
    if (timer == null) {
      timer = scheduler.forSteps().after(end.remainingMillis(), this::expire);
    }
    return true;
  }

  private void expire() {
    endIn(0);
    onChange.run();
  }

  /**
   * Returns whether a future request may still be delayed. If so, {@code onChange} will run later.
   */
  boolean isNeeded() {
    return held != null || isActive();
  }
}
