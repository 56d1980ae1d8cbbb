package io.balsa.engine.replica.store;

import io.balsa.data.Quorum;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs requests that took long, and where their time went: in the queue of this member, on its
 * disk, until a majority had the entry, and until it was applied here. The parts add up to the
 * whole. At most a few lines a second; the next line after that counts the others.
 *
 * <p>During the {@linkplain Quorum#USUAL_START_MILLIS usual start}, requests that have waited for
 * the member's first leader are not logged, because every start has that wait.
 */
public final class SlowRequests implements ReplicaPart {
  private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);
  private static final int LINES_MAX = 5; // In a second.
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final int DISK_WAITS_MAX = 64;

  private record DiskWait(long fromNanos, long toNanos) {}

  private final ReplicaState state;
  private final String member;
  private final long limitNanos;
  private final long createdNanos;
  private final Deque<DiskWait> diskWaits = new ArrayDeque<>(); // The newest ones, oldest first.
  private long secondNanos; // When the present second began.
  private int lines; // In it.
  private long leftOut;
  private boolean hasHadLeader;
  private OptionalLong startNanos = OptionalLong.empty(); // The last tick before the first leader.

  public SlowRequests(ReplicaState state) {
    this.state = state;
    this.member = Long.toHexString(state.self());
    this.limitNanos = state.options().slowRequestNanos;
    this.createdNanos = state.nowNanos();
    this.secondNanos = createdNanos;
  }

  /** The disk has just made a part of the log durable, and took that long. */
  public void diskWaited(long nanos, long nowNanos) {
    if (diskWaits.size() == DISK_WAITS_MAX) {
      diskWaits.remove();
    }
    diskWaits.add(new DiskWait(nowNanos - nanos, nowNanos));
  }

  /** A proposal was applied whose entry was known to be committed at {@code committedNanos}. */
  public void applied(Proposals.Pending pending, long committedNanos, long nowNanos) {
    if (isSlow(pending.sinceNanos(), nowNanos)) {
      log("slow request", pending, committedNanos, nowNanos);
    }
  }

  /** A proposal was given up. */
  public void timedOut(Proposals.Pending pending, long nowNanos) {
    if (isSlow(pending.sinceNanos(), nowNanos)) {
      log("request timed out", pending, nowNanos, nowNanos);
    }
  }

  private void log(String what, Proposals.Pending pending, long committedNanos, long nowNanos) {
    long since = pending.sinceNanos();
    long sent = pending.isSent() ? pending.sentNanos() : nowNanos;
    long committed = Math.max(sent, committedNanos);
    long disk = diskNanos(sent, committed);
    log(what, kind(pending), sent - since, disk, committed - sent - disk, nowNanos - committed);
  }

  /** A read was served. */
  public void read(ClientRequest asked, long nowNanos) {
    if (isSlow(asked.sinceNanos(), nowNanos)) {
      log("slow request", asked, nowNanos);
    }
  }

  /** A read was given up. */
  public void timedOut(ClientRequest asked, long nowNanos) {
    if (isSlow(asked.sinceNanos(), nowNanos)) {
      log("request timed out", asked, nowNanos);
    }
  }

  private void log(String what, ClientRequest asked, long nowNanos) {
    long stalled = asked.stalledNanos() == 0 ? nowNanos : asked.stalledNanos();
    log(what, "read", 0, nowNanos - stalled, stalled - asked.sinceNanos(), 0);
  }

  private boolean isSlow(long sinceNanos, long nowNanos) {
    boolean isOfStart = startNanos.isPresent() && sinceNanos - startNanos.getAsLong() <= 0;
    boolean isUsual = isOfStart && millis(nowNanos - createdNanos) < Quorum.USUAL_START_MILLIS;
    return nowNanos - sinceNanos > limitNanos && !isUsual;
  }

  private void log(String what, String kind, long queue, long disk, long quorum, long apply) {
    if (lines == LINES_MAX) {
      leftOut++;
      return;
    }
    lines++;
    LOG.warn(
        "{} member={} kind={} millis={} queue={} disk={} quorum={} apply={}",
        what,
        member,
        kind,
        millis(queue + disk + quorum + apply),
        millis(queue),
        millis(disk),
        millis(quorum),
        millis(apply));
  }

  /** Begins the next second when it is time. */
  @Override
  public void tick() {
    long nowNanos = state.nowNanos();
    hasHadLeader |= state.knowsLeader();
    if (!hasHadLeader) {
      startNanos = OptionalLong.of(nowNanos);
    }
    if (nowNanos - secondNanos < SECOND_NANOS) {
      return;
    }
    if (leftOut > 0) {
      LOG.warn("more slow requests member={} count={}", member, leftOut);
    }
    secondNanos = nowNanos;
    lines = 0;
    leftOut = 0;
  }

  /** How long the disk was busy between two moments. */
  private long diskNanos(long fromNanos, long toNanos) {
    long sum = 0;
    for (DiskWait wait : diskWaits) {
      long from = wait.fromNanos() - fromNanos > 0 ? wait.fromNanos() : fromNanos;
      long to = wait.toNanos() - toNanos < 0 ? wait.toNanos() : toNanos;
      sum += Math.max(0, to - from);
    }
    return sum;
  }

  private static String kind(Proposals.Pending pending) {
    if (pending.kind() == null) {
      return "change"; // Of leases, members or users, or a compaction.
    }
    return pending.kind().type().name().toLowerCase(Locale.ROOT);
  }

  private static long millis(long nanos) {
    return nanos / 1_000_000;
  }
}
