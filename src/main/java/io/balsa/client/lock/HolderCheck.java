package io.balsa.client.lock;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lease.KeptLease;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells the holders on one lease when their keys are gone. One linearizable read of the lease twice
 * a second covers all of them, and also finds a revocation or a restore. A hold that is shorter
 * than that costs nothing.
 */
final class HolderCheck {
  private static final long INTERVAL_MILLIS = 500;

  private final Scheduler scheduler;
  private final KeptLease lease;
  private final Set<QueueKey> held = new LinkedHashSet<>();
  private boolean isRunning;

  HolderCheck(Scheduler scheduler, KeptLease lease) {
    this.scheduler = scheduler;
    this.lease = lease;
  }

  void add(QueueKey key) {
    held.add(key);
    if (!isRunning) {
      isRunning = true;
      scheduler.after(INTERVAL_MILLIS, this::check);
    }
  }

  void remove(QueueKey key) {
    held.remove(key);
  }

  private void check() {
    if (held.isEmpty() || lease.isOver()) {
      isRunning = false;
      return;
    }
    List<QueueKey> expected = List.copyOf(held); // A later key may be missing from the answer.
    Deadline next = Deadline.in(INTERVAL_MILLIS, scheduler);
    lease
        .readKeys()
        .onSuccess(
            found -> {
              for (QueueKey key : expected) {
                if (held.contains(key) && !found.contains(key.name())) {
                  key.lose();
                }
              }
            })
        .onComplete(answer -> scheduler.after(next.remainingMillis(), this::check));
  }
}
