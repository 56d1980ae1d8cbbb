package io.balsa.engine.replica.replication;

import io.balsa.engine.request.Answers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The proposals that a leader was sent and that are not applied yet, ascending by number and so by
 * term.
 *
 * <p>Clients cannot take turns in a log, where a proposal waits for all that were sent before. Yet
 * the more there are at once, the less does each cost the members. So only while clients with few
 * requests compete with others that have many, there is a limit. It is higher by as many as are
 * applied in the least time that a proposal has taken: so many are always on their way between
 * members that are far from each other.
 *
 * <p>Their bytes always have a limit, because every member's log holds them in memory. So do the
 * values that they keep: a put with {@code ignore_value} is short in the log and writes its whole
 * value again, so a backlog of them could exceed the reserve of a disk before that is seen to be
 * full.
 */
final class SentProposals {
  private static final int SHARED_MAX = 128;
  private static final long SHARED_BYTES_MAX = 4 << 20; // One more is sent while they hold less.
  // It is shared if clients competed in some ticks at once, or in one of ten again and again.
  private static final int COMPETING_TICK = 10;
  private static final int COMPETING_MIN = 50;
  private static final int COMPETING_MAX = 150;

  private final ArrayDeque<Proposals.Pending> queue = new ArrayDeque<>();
  private final long bytesMax; // One more is sent while they hold less.
  private final long keptBytesMax; // The same.
  private long bytes;
  private long keptBytes;
  private boolean isFull; // Until half is free: to fill each gap at once would make small batches.
  private boolean mayProbe;

  private int competing;
  private int sharedMax;
  private long leastNanos; // That a proposal has taken since there is this leader; 0 if unknown.
  private int applied; // Since the last tick.
  private long tickNanos;

  SentProposals(long bytesMax, long keptBytesMax) {
    this.keptBytesMax = keptBytesMax;
    this.bytesMax = bytesMax;
  }

  /** Whether another proposal may be sent now. */
  boolean hasRoom() {
    return mayProbe || (!isFull && bytes < bytesMax && keptBytes < keptBytesMax);
  }

  /** So many of one client fill all places, and those that become free next. */
  int writeShare() {
    return isShared() ? sharedMax + sharedMax / 2 : Answers.ANY_NUMBER;
  }

  private boolean isShared() {
    return competing >= COMPETING_MIN;
  }

  void add(Proposals.Pending pending) {
    mayProbe = false;
    bytes += pending.bytes();
    keptBytes += pending.keptBytes();
    queue.add(pending);
    isFull |= isShared() && (queue.size() >= sharedMax || bytes >= SHARED_BYTES_MAX);
  }

  /** Another leader may be farther from this member, or from the others. */
  void leaderChanged() {
    leastNanos = 0;
  }

  /**
   * Time has passed. If nothing was applied, what was sent may be lost, and only a later proposal
   * can show that: so one more may be sent.
   *
   * @param competes whether a client with few requests has come before others with many
   */
  void tick(boolean competes, long nowNanos) {
    mayProbe = applied == 0;
    competing += competes ? COMPETING_TICK : -1;
    competing = Math.max(0, Math.min(competing, COMPETING_MAX));
    double perNano = (double) applied / Math.max(1, nowNanos - tickNanos);
    sharedMax = SHARED_MAX + (int) (perNano * leastNanos);
    findRoom();
    applied = 0;
    tickNanos = nowNanos;
  }

  /** Whether clients have competed lately. Only ticks let that fade. */
  boolean wasContended() {
    return competing > 0;
  }

  /** The oldest; null if there is none. */
  Proposals.Pending peek() {
    return queue.peek();
  }

  /** Takes out the oldest, which was applied. */
  Proposals.Pending removeApplied(long nowNanos) {
    long nanos = nowNanos - queue.element().sentNanos();
    leastNanos = leastNanos == 0 ? nanos : Math.min(leastNanos, nanos);
    applied++;
    return remove();
  }

  private Proposals.Pending remove() {
    Proposals.Pending removed = queue.remove();
    release(removed);
    findRoom();
    return removed;
  }

  private void release(Proposals.Pending removed) {
    bytes -= removed.bytes();
    keptBytes -= removed.keptBytes();
  }

  private void findRoom() {
    isFull &= isShared() && (queue.size() > sharedMax / 2 || bytes > SHARED_BYTES_MAX / 2);
  }

  /** Takes out the oldest for as long as they meet the condition. */
  List<Proposals.Pending> removeWhile(Predicate<Proposals.Pending> condition) {
    List<Proposals.Pending> removed = List.of();
    while (!queue.isEmpty() && condition.test(queue.peek())) {
      removed = removed.isEmpty() ? new ArrayList<>() : removed;
      removed.add(remove());
    }
    return removed;
  }

  /** Takes out all that meet the condition. */
  List<Proposals.Pending> removeIf(Predicate<Proposals.Pending> condition) {
    List<Proposals.Pending> removed = new ArrayList<>();
    queue.removeIf(pending -> condition.test(pending) && removed.add(pending));
    removed.forEach(this::release);
    findRoom();
    return removed;
  }
}
