package io.balsa.engine.replica.replication;

import io.balsa.engine.request.Answers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Holds the proposals that were sent to a leader and are not applied yet, and decides whether more
 * may be sent. They are ordered by number, and so by term. There are three limits.
 *
 * <p><b>Memory.</b> Every member's log holds the proposals in memory. The values that they keep are
 * limited too: a put with {@code ignore_value} is short in the log and writes its whole value
 * again, so a backlog of them could exceed the reserve of a disk before that is seen to be full.
 *
 * <p><b>Time.</b> A later entry waits until links and disks have carried the earlier ones, so
 * {@link DrainRate} keeps the backlog short.
 *
 * <p><b>Fairness.</b> Clients cannot take turns in a log, but large batches cost the members less.
 * So the number of proposals is limited only while clients with few requests compete with others
 * that have many. That limit is higher by as many as are applied in the least time that a proposal
 * has taken: so many are always in flight between members that are far from each other.
 *
 * <p>A proposal whose caller has given up is <i>abandoned</i>. It still occupies links, disks and
 * logs, so it counts towards the limits until it is applied or known to be dead.
 */
final class SentProposals {
  private static final int SHARED_MAX = 128;
  private static final long SHARED_BYTES_MAX = 4 << 20; // One more is sent while they hold less.
  // It is shared if clients competed in some ticks at once, or in one of ten again and again.
  private static final int COMPETING_TICK = 10;
  private static final int COMPETING_MIN = 50;
  private static final int COMPETING_MAX = 150;
  // Bounds the abandoned proposals of a member that hears its leader but cannot reach it.
  private static final long ABANDONED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final ArrayDeque<Proposals.Pending> queue = new ArrayDeque<>();
  private final long bytesMax; // One more is sent while they hold less.
  private final long keptBytesMax; // The same.
  private DrainRate drain = new DrainRate();
  private long bytes;
  private long keptBytes;
  private int overtakers; // They did not wait for room, and so take no client's place.
  private boolean isFull; // Until half is free: to fill each gap at once would make small batches.
  private boolean mayProbe;
  private long lastSentNanos;

  private int competing;
  private int sharedMax;
  private int applied; // Since the last tick.
  private long tickNanos;

  SentProposals(long bytesMax, long keptBytesMax) {
    this.keptBytesMax = keptBytesMax;
    this.bytesMax = bytesMax;
  }

  /** Whether another proposal may be sent now. */
  boolean hasRoom() {
    return mayProbe || !isAtLimit();
  }

  /** Returns whether further proposals must wait for earlier ones. */
  boolean isAtLimit() {
    return isFull || bytes >= Math.min(bytesMax, drain.bytesMax()) || keptBytes >= keptBytesMax;
  }

  DrainRate drain() {
    return drain;
  }

  /** So many of one client fill all places, and those that become free next. */
  int writeShare() {
    return isShared() ? sharedMax + sharedMax / 2 : Answers.ANY_NUMBER;
  }

  private boolean isShared() {
    return competing >= COMPETING_MIN;
  }

  private int placesTaken() {
    return queue.size() - overtakers;
  }

  void add(Proposals.Pending pending) {
    mayProbe = false;
    lastSentNanos = pending.sentNanos();
    bytes += pending.bytes();
    keptBytes += pending.keptBytes();
    overtakers += pending.overtakes ? 1 : 0;
    queue.add(pending);
    pending.logBytesWhenSent = drain.base().logBytes();
    pending.backlogBytes = bytes;
    pending.backlogSinceNanos = queue.element().sentNanos();
    isFull |= isShared() && (placesTaken() >= sharedMax || bytes >= SHARED_BYTES_MAX);
  }

  /** Notes that the newest proposals were sent together, so that a disk writes them together. */
  void endBatch(int count) {
    long batchBytes = 0;
    Iterator<Proposals.Pending> newest = queue.descendingIterator();
    for (int i = 0; i < count; i++) {
      Proposals.Pending pending = newest.next();
      pending.behindBytes = batchBytes;
      batchBytes += pending.bytes();
    }
  }

  /** Another leader may be farther from this member, or from the others. */
  void leaderChanged() {
    drain = new DrainRate();
  }

  /**
   * Time has passed. If nothing was sent or applied for unusually long, what was sent may be lost.
   * Only a later proposal can show that, so one more may be sent as a probe.
   *
   * @param competes whether a client with few requests has come before others with many
   */
  void tick(boolean competes, long nowNanos) {
    removeWhile(each -> each.isAbandoned() && nowNanos - each.sentNanos() > ABANDONED_NANOS_MAX);
    drain.tick(nowNanos);
    mayProbe = !drain.isDraining(nowNanos) && nowNanos - lastSentNanos > drain.patienceNanos();
    competing += competes ? COMPETING_TICK : -1;
    competing = Math.max(0, Math.min(competing, COMPETING_MAX));
    double perNano = (double) applied / Math.max(1, nowNanos - tickNanos);
    sharedMax = SHARED_MAX + (int) (perNano * drain.base().nanos());
    findRoom();
    applied = 0;
    tickNanos = nowNanos;
  }

  /** Whether clients have competed lately. Only ticks let that fade. */
  boolean wasContended() {
    return competing > 0;
  }

  /** The oldest, which may be abandoned; null if there is none. */
  Proposals.Pending peek() {
    return queue.peek();
  }

  /** Takes out the oldest, which was applied. */
  Proposals.Pending removeApplied(long nowNanos) {
    Proposals.Pending oldest = remove();
    drain.applied(oldest, nowNanos);
    applied++;
    mayProbe = false;
    return oldest;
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
    overtakers -= removed.overtakes ? 1 : 0;
  }

  private void findRoom() {
    isFull &= isShared() && (placesTaken() > sharedMax / 2 || bytes > SHARED_BYTES_MAX / 2);
  }

  /**
   * Takes out the oldest for as long as they meet the condition. Returns those that are not
   * abandoned.
   */
  List<Proposals.Pending> removeWhile(Predicate<Proposals.Pending> condition) {
    List<Proposals.Pending> removed = List.of();
    while (!queue.isEmpty() && condition.test(queue.peek())) {
      Proposals.Pending oldest = remove();
      if (!oldest.isAbandoned()) {
        removed = removed.isEmpty() ? new ArrayList<>() : removed;
        removed.add(oldest);
      }
    }
    return removed;
  }

  /** Takes out all that meet the condition. Returns those that are not abandoned. */
  List<Proposals.Pending> removeIf(Predicate<Proposals.Pending> condition) {
    List<Proposals.Pending> removed = new ArrayList<>();
    queue.removeIf(pending -> condition.test(pending) && removed.add(pending));
    removed.forEach(this::release);
    findRoom();
    removed.removeIf(Proposals.Pending::isAbandoned);
    return removed;
  }

  /** Abandons the proposals that meet the condition, and returns them. */
  List<Proposals.Pending> abandonIf(Predicate<Proposals.Pending> condition) {
    List<Proposals.Pending> abandoned = new ArrayList<>();
    for (Proposals.Pending pending : queue) {
      if (!pending.isAbandoned() && condition.test(pending)) {
        pending.abandon();
        abandoned.add(pending);
      }
    }
    return abandoned;
  }
}
