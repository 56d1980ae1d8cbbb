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
 * <p><b>Memory.</b> Every member's log holds the proposals in memory. Kept values are limited too.
 * A put with {@code ignore_value} is short in the log, but writes its whole value again, so a
 * backlog of such puts could use up a disk's reserve before the disk is seen to be full.
 *
 * <p><b>Time.</b> A later entry waits until links and disks have carried the earlier ones, so
 * {@link DrainRate} keeps the backlog short.
 *
 * <p><b>Fairness.</b> Clients cannot take turns once their proposals are in a log, but large
 * batches are cheaper for the members. So the number of proposals is limited only while clients
 * with few requests compete with clients that have many. That limit is raised by the number of
 * proposals that are applied within one base latency, because so many are always in flight between
 * distant members.
 *
 * <p>A proposal whose caller has given up is <i>abandoned</i>. It still occupies links, disks and
 * logs, so it counts towards the limits until it is applied or known to be dead.
 */
final class SentProposals {
  private static final int SHARED_MAX = 128;
  // Like the other limits in bytes, this limit allows one more proposal until it is reached.
  private static final long SHARED_BYTES_MAX = 4 << 20;
  // The limit for fairness applies if clients compete in several ticks in a row, or keep competing
  // in every tenth tick.
  private static final int COMPETING_TICK = 10;
  private static final int COMPETING_MIN = 50;
  private static final int COMPETING_MAX = 150;
  // This age limit bounds the abandoned proposals of a member that hears its leader but cannot
  // reach it.
  private static final long ABANDONED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final ArrayDeque<Proposals.Pending> queue = new ArrayDeque<>();
  private final long bytesMax;
  private final long keptBytesMax;
  private DrainRate drain = new DrainRate(new BaseLatency());
  private long bytes;
  private long keptBytes;
  // Overtaking proposals did not wait for room, and so take no client's place.
  private int overtakers;
  // This stays true until half of the places are free, because filling each gap at once would make
  // the batches small.
  private boolean isFull;
  private boolean mayProbe;
  private long lastSentNanos;

  private int competing;
  private int sharedMax;
  // This many proposals were applied since the last tick.
  private int applied;
  private long tickNanos;

  SentProposals(long bytesMax, long keptBytesMax) {
    this.keptBytesMax = keptBytesMax;
    this.bytesMax = bytesMax;
  }

  /** Returns whether another proposal may be sent now. */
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

  /**
   * Returns how many writes one client needs to fill all places, and those that become free next.
   */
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

  /**
   * Starts again with a small backlog, because a new leader may be farther from this member or the
   * others.
   */
  void leaderChanged() {
    drain = new DrainRate(drain.base());
  }

  /**
   * Updates the limits. If nothing was sent or applied for unusually long, the sent proposals may
   * be lost. Only a later proposal can show that, so one more may be sent.
   *
   * @param competes whether a client with few requests has competed with clients that have many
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

  /**
   * Returns whether clients have competed lately. Only further ticks make the result false again.
   */
  boolean wasContended() {
    return competing > 0;
  }

  /** Returns the oldest proposal, which may be abandoned, or null if there is none. */
  Proposals.Pending peek() {
    return queue.peek();
  }

  /** Removes the oldest proposal, because it was applied. */
  Proposals.Pending removeApplied(long nowNanos) {
    Proposals.Pending oldest = remove();
    drain.applied(oldest, bytes, nowNanos);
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
   * Removes the oldest proposal for as long as it meets the condition. Returns the removed
   * proposals that are not abandoned.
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

  /** Removes all proposals that meet the condition, and returns those that are not abandoned. */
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
