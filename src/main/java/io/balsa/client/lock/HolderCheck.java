package io.balsa.client.lock;

import io.balsa.client.core.Backoff;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells the holders on one lease when their keys are gone. A linearizable read of the lease decides
 * that for all of them, and also finds a revocation or a restore.
 *
 * <p>The lease is read twice a second while a key is in doubt. A key is beyond doubt from a read
 * that began with its {@link KeyWatch} in place, until that watch ends. So a long hold costs no
 * requests but its renewals, and one that is shorter than the interval costs none at all.
 */
final class HolderCheck {
  private static final long INTERVAL_MILLIS = 500;
  // More keys share their reads: that is cheap for each, and leaves watches to the application.
  private static final int WATCHED_MAX = 16;

  private final Channel channel;
  private final Scheduler scheduler;
  private final KeptLease lease;
  private final Map<QueueKey, Holder> held = new LinkedHashMap<>();
  private Deadline nextRead;
  private boolean isRunning; // A timer is set, or a read is in flight.

  HolderCheck(Channel channel, KeptLease lease) {
    this.channel = channel;
    this.scheduler = channel.scheduler();
    this.lease = lease;
    this.nextRead = Deadline.in(0, scheduler);
  }

  void add(QueueKey key) {
    held.put(key, new Holder(key));
    scheduleCheck();
  }

  void remove(QueueKey key) {
    Holder holder = held.remove(key);
    if (holder != null && holder.watch != null) {
      holder.watch.close();
    }
  }

  private void scheduleCheck() {
    Holder oldest = isRunning || lease.isOver() ? null : oldestNeedingPoll();
    if (oldest != null) {
      isRunning = true;
      long millis = Math.max(oldest.firstRead.remainingMillis(), nextRead.remainingMillis());
      scheduler.after(millis, this::check);
    }
  }

  /** Null for none. */
  private Holder oldestNeedingPoll() {
    for (Holder holder : held.values()) {
      if (!holder.isCoveredByWatch()) {
        return holder;
      }
    }
    return null;
  }

  private void check() {
    Holder oldest = oldestNeedingPoll();
    if (oldest == null || !oldest.firstRead.hasPassed() || lease.isOver()) {
      checked();
      return;
    }
    nextRead = Deadline.in(INTERVAL_MILLIS, scheduler);
    List<Holder> expected = List.copyOf(held.values()); // A later key may be missing in the answer.
    List<KeyWatch> established = new ArrayList<>();
    for (Holder holder : expected) {
      established.add(holder.establishedWatch());
      if (expected.size() <= WATCHED_MAX) {
        holder.watchIfDue();
      }
    }
    lease
        .readKeys()
        .onSuccess(
            found -> {
              for (int i = 0; i < expected.size(); i++) {
                Holder holder = expected.get(i);
                holder.read(found.contains(holder.key.name()), established.get(i));
              }
            })
        .onComplete(answer -> checked());
  }

  private void checked() {
    isRunning = false;
    scheduleCheck();
  }

  private final class Holder {
    private final QueueKey key;
    private final Deadline firstRead = Deadline.in(INTERVAL_MILLIS, scheduler);
    private final Backoff backoff = Backoff.ofWork();
    private Deadline nextWatch = firstRead;
    private KeyWatch watch; // Null before the first, and between two.
    private KeyWatch confirmed; // Was in place when the last successful read began; null for none.

    Holder(QueueKey key) {
      this.key = key;
    }

    boolean isCoveredByWatch() {
      return confirmed != null && confirmed.isEstablished();
    }

    /** Null for none. */
    KeyWatch establishedWatch() {
      return watch != null && watch.isEstablished() ? watch : null;
    }

    void watchIfDue() {
      if (watch == null && nextWatch.hasPassed()) {
        watch = new KeyWatch(channel, this::watchEnded);
        watch.open(key.name());
      }
    }

    private void watchEnded() {
      watch = null;
      nextWatch = Deadline.in(backoff.nextMillis(scheduler.random()), scheduler);
      scheduleCheck();
    }

    void read(boolean exists, KeyWatch establishedBefore) {
      confirmed = establishedBefore;
      if (isCoveredByWatch()) {
        backoff.reset();
      }
      if (!exists && held.containsKey(key)) {
        key.lose();
      }
    }
  }
}
