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
 * Notifies a lock's holder when the key that represents its lock has disappeared from the cluster.
 *
 * <p>The keys of several locks can be attached to one lease. This class polls that lease twice a
 * second with a linearizable read, which lists the keys that still exist. The read also reveals a
 * revoked lease, or a cluster that was restored from a backup. Locks held for less than half a
 * second cause no polling.
 *
 * <p>To avoid polling for long, this class also opens a {@link KeyWatch} on each key. The key could
 * have been deleted just before its watch was established, so one more poll must confirm that it
 * exists. Once all keys are watched and confirmed, polling stops, and the locks need only lease
 * renewals. Polling resumes when a watch ends.
 */
final class HolderCheck {
  private static final long INTERVAL_MILLIS = 500;
  // Above this number, keys are only polled. The shared read is then cheap per key, and the
  // member's watches are left to the application.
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

  /** Returns the oldest holder that no watch covers, or null if all are covered. */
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
    // Copy the holders, because a key that is added later may be missing from the response.
    List<Holder> expected = List.copyOf(held.values());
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
    private KeyWatch watch; // Null before the first watch, and between two watches.
    // The watch that was established when the last successful read began, or null.
    private KeyWatch confirmed;

    Holder(QueueKey key) {
      this.key = key;
    }

    boolean isCoveredByWatch() {
      return confirmed != null && confirmed.isEstablished();
    }

    /** Returns the watch if it is established, and otherwise null. */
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
