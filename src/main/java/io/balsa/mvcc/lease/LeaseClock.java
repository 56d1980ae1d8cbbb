package io.balsa.mvcc.lease;

import io.balsa.data.Checks;
import io.balsa.mvcc.command.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * When leases end, by the clock of one member. One thread only. All times are of one monotonic
 * clock in nanoseconds, of any origin, such as {@link System#nanoTime}.
 *
 * <p>A lease is due one time to live (TTL) after its last renewal, whoever leads. Its holder cannot
 * renew it while there is no leader, so a new leader ends no lease before a grace has passed,
 * however long the lease has been due. The grace is at most the lease's TTL, or the time that the
 * log records for it.
 *
 * <p>No holder waits to renew the lease of expiring keys, which has {@link Lease#emptySeconds}. Its
 * grace ends at the latest one TTL after it was due, so a long outage does not bring such keys
 * back.
 *
 * <p>A lease gets that grace once until its next renewal. When a lease lives on although it is due,
 * the leader records in the log that it has one second left. This leader keeps to the grace, but
 * later leaders give none. So elections and restarts cannot keep a lease alive.
 *
 * <p>The work of each call grows with the logarithm of the number of leases, but for {@link
 * #promoted}, which touches each lease once.
 */
public final class LeaseClock {
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /**
   * How a clock measures, in nanoseconds.
   *
   * @param retry how long a lease that was reported as over is not reported again
   * @param checkpoint how often the time of a lease is recorded, at least, while it has more
   * @param grace how long a new leader waits for the renewal of a lease with at least this TTL
   */
  public record Periods(long retry, long checkpoint, long grace) {
    public Periods {
      Checks.argument(retry > 0, "retry must be positive: %d", retry);
      Checks.argument(checkpoint > 0, "checkpoint must be positive: %d", checkpoint);
      Checks.argument(grace >= 0, "grace must not be negative: %d", grace);
    }
  }

  /**
   * A lease whose time is over, or whose time should be recorded.
   *
   * @param renewals what the command must name, see {@link Lease#renewals}
   * @param remainingSeconds 0 if its time is over; else what is to be recorded, rounded up
   */
  public record Due(long id, long renewals, long remainingSeconds) {}

  private static final class Timer {
    final long id;
    long renewals;
    long recordedNanos; // What the log says that it has; all of it if nothing is recorded.
    long dueNanos;
    long endNanos; // Invariant: not before it is due.
    boolean isInherited; // Renewed before this member led.
    boolean isForExpiringKeys;
    long wakeNanos; // When it is reported next.
    int position;

    Timer(long id) {
      this.id = id;
    }

    boolean hasUsedGrace() {
      return recordedNanos <= NANOS_PER_SECOND;
    }

    boolean isBefore(Timer other) {
      long difference = wakeNanos - other.wakeNanos; // A difference survives the clock's overflow.
      return difference != 0 ? difference < 0 : id < other.id;
    }
  }

  private final Periods periods;
  private final Map<Long, Timer> timers = new HashMap<>();
  // A binary heap, the earliest first; each timer knows its position.
  private Timer[] heap = new Timer[16];
  private boolean led;
  private long promotedNanos; // If it has ever led.

  /** A clock without leases. */
  public LeaseClock(Periods periods) {
    this.periods = periods;
  }

  /**
   * A lease was granted or renewed, or is found in a restored state.
   *
   * @param renewedNanos by when that had happened: earlier than now if the member learns of it late
   */
  public void renewed(Lease lease, long renewedNanos, long nowNanos) {
    Timer timer = timers.get(lease.id());
    if (timer == null) {
      timer = new Timer(lease.id());
      int position = timers.size();
      timers.put(lease.id(), timer);
      if (position == heap.length) {
        heap = Arrays.copyOf(heap, position * 2);
      }
      put(position, timer);
    }
    timer.renewals = lease.renewals();
    timer.isForExpiringKeys = lease.emptySeconds() != 0;
    timer.recordedNanos = nanos(lease.remainingSeconds());
    long left = nanos(lease.ttlSeconds()) - (nowNanos - renewedNanos);
    timer.dueNanos = nowNanos + Math.min(left, timer.recordedNanos);
    timer.isInherited = led && renewedNanos - promotedNanos < 0;
    findEnd(timer);
    plan(timer, nowNanos);
    settle(timer);
  }

  /**
   * A leader recorded how long a lease still has: it has no more than that.
   *
   * @param isOwn whether this member made the record in its current term as the leader
   */
  public void recorded(Lease lease, boolean isOwn, long nowNanos) {
    Timer timer = timers.get(lease.id());
    if (timer != null) {
      timer.recordedNanos = nanos(lease.remainingSeconds());
      if (timer.dueNanos - nowNanos > timer.recordedNanos) {
        timer.dueNanos = nowNanos + timer.recordedNanos;
        findEnd(timer);
      } else if (!isOwn && timer.hasUsedGrace()) {
        // A new leader can be promoted before it has applied the log, and so give a second grace.
        long late = Math.min(timer.endNanos - timer.dueNanos, nanos(lease.ttlSeconds()));
        timer.endNanos = timer.dueNanos + late;
      }
      plan(timer, nowNanos);
      settle(timer);
    }
  }

  /** A lease was revoked or has expired. */
  public void ended(long id) {
    Timer timer = timers.remove(id);
    if (timer != null) {
      Timer last = heap[timers.size()];
      heap[timers.size()] = null;
      if (last != timer) {
        put(timer.position, last);
        settle(last);
      }
    }
  }

  /** This member became the leader, or goes on leading after a pause. No lease ends earlier. */
  public void promoted(long nowNanos) {
    led = true;
    promotedNanos = nowNanos;
    for (int i = 0; i < timers.size(); i++) {
      Timer timer = heap[i];
      long promisedNanos = timer.endNanos;
      timer.isInherited = true;
      findEnd(timer);
      timer.endNanos += Math.max(0, promisedNanos - timer.endNanos);
      plan(timer, nowNanos);
    }
    for (int i = timers.size() / 2 - 1; i >= 0; i--) {
      sink(heap[i]);
    }
  }

  /** How many leases there are. */
  public int size() {
    return timers.size();
  }

  /** The whole seconds that the lease still has, 0 if it is due, -1 if there is none. */
  public long remainingSeconds(long id, long nowNanos) {
    long nanos = remainingNanos(id, nowNanos);
    return nanos < 0 ? nanos : nanos / NANOS_PER_SECOND;
  }

  /** The same in nanoseconds. */
  public long remainingNanos(long id, long nowNanos) {
    Timer timer = timers.get(id);
    return timer == null ? -1 : Math.max(0, timer.endNanos - nowNanos);
  }

  /**
   * The leases whose time is over, or is to be recorded, by the time when that was so, at most
   * {@code max}. One whose time is over is reported again only when the retry time has passed and
   * it has neither ended nor been renewed.
   */
  public List<Due> due(long nowNanos, int max) {
    List<Due> due = new ArrayList<>();
    while (due.size() < max && !timers.isEmpty() && heap[0].wakeNanos - nowNanos <= 0) {
      Timer timer = heap[0];
      if (timer.endNanos - nowNanos <= 0) {
        due.add(new Due(timer.id, timer.renewals, 0));
        timer.wakeNanos = nowNanos + periods.retry();
      } else {
        // Rounded up: what is recorded must not be less than there is.
        long left = Math.max(1, timer.dueNanos - nowNanos);
        due.add(new Due(timer.id, timer.renewals, (left - 1) / NANOS_PER_SECOND + 1));
        // The next record is planned when this record is in the log. If the record of a used grace
        // is lost, it is repeated soon, because the next leader would give another grace.
        long again = timer.dueNanos - nowNanos <= 0 ? periods.retry() : periods.checkpoint();
        timer.wakeNanos = nowNanos + Math.min(again, timer.endNanos - nowNanos);
      }
      sink(timer);
    }
    return due;
  }

  /** When {@link #due} next has something to report. There must be a lease. */
  public long nextDueNanos() {
    return heap[0].wakeNanos;
  }

  private static long nanos(long seconds) {
    return Math.min(seconds, Command.LeaseGrant.TTL_SECONDS_MAX) * NANOS_PER_SECOND;
  }

  /** A lease ends when it is due, or after its grace if it was renewed under an earlier leader. */
  private void findEnd(Timer timer) {
    timer.endNanos = timer.dueNanos;
    if (timer.isInherited) {
      long left = timer.dueNanos - promotedNanos; // Negative if it was due before.
      long overdue = timer.hasUsedGrace() || timer.isForExpiringKeys ? Math.max(-left, 0) : 0;
      long grace = Math.min(periods.grace(), timer.recordedNanos - overdue);
      timer.endNanos = promotedNanos + Math.max(left, grace);
    }
  }

  /**
   * Plans the next report: a record when the lease has half of what is recorded, so that who knows
   * nothing but the log is not far wrong, or its end.
   */
  private void plan(Timer timer, long nowNanos) {
    long left = timer.dueNanos - nowNanos;
    long untilHalf = left - timer.recordedNanos / 2;
    // Those that have less already are not all recorded at once when the leader changes.
    long untilRecord = Math.min(periods.checkpoint(), untilHalf > 0 ? untilHalf : left / 2);
    boolean isShort = left - untilRecord <= Math.min(periods.grace(), periods.checkpoint());
    if (!isShort) {
      timer.wakeNanos = nowNanos + untilRecord;
    } else if (!timer.hasUsedGrace()) {
      timer.wakeNanos =
          timer.dueNanos; // If it lives on, it has used up its grace: that is recorded.
    } else {
      timer.wakeNanos = timer.endNanos;
    }
  }

  private void settle(Timer timer) {
    rise(timer);
    sink(timer);
  }

  private void rise(Timer timer) {
    int at = timer.position;
    while (at > 0 && timer.isBefore(heap[(at - 1) / 2])) {
      put(at, heap[(at - 1) / 2]);
      at = (at - 1) / 2;
    }
    put(at, timer);
  }

  private void sink(Timer timer) {
    int at = timer.position;
    while (true) {
      int child = 2 * at + 1;
      if (child + 1 < timers.size() && heap[child + 1].isBefore(heap[child])) {
        child++;
      }
      if (child >= timers.size() || !heap[child].isBefore(timer)) {
        break;
      }
      put(at, heap[child]);
      at = child;
    }
    put(at, timer);
  }

  private void put(int position, Timer timer) {
    heap[position] = timer;
    timer.position = position;
  }
}
