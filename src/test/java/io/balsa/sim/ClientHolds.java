package io.balsa.sim;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks mutual exclusion and rising fencing tokens for the locks of simulated clients. A lock must
 * never have more holders than its limit, not counting holders that were notified of losing it.
 */
final class ClientHolds {
  // A tenth of the TTL, minus the clock drift that can build up over the other nine tenths.
  private static final long MARGIN_NANOS = ClientProcess.TTL_SECONDS * Timeline.SECONDS * 6 / 100;

  /** The process of a client. */
  record Holder(String name, ClientScheduler scheduler) {}

  /** One acquired lock, as its holder sees it. */
  static final class Hold {
    final Holder holder;
    private final String key;
    private final long token;
    private int limit;
    private final long sinceNanos;
    private boolean isReleased;
    private long toldNanos = -1;

    private Hold(Holder holder, String key, long token, int limit, long sinceNanos) {
      this.holder = holder;
      this.key = key;
      this.token = token;
      this.limit = limit;
      this.sinceNanos = sinceNanos;
    }

    boolean isBelieved() {
      return !isReleased && toldNanos < 0;
    }

    String key() {
      return key;
    }

    String lease() {
      return key.substring(key.lastIndexOf('/') + 1).replaceFirst("-\\d+(-read|-of-\\d+)?$", "");
    }
  }

  private final Timeline timeline;
  private final Verdict verdict;
  private final Map<String, List<Hold>> holds = new TreeMap<>();
  private final Set<String> broken = new HashSet<>(); // Keys and leases that an operator removed.
  long losses;
  long shared; // Grants made while the lock had another holder.

  ClientHolds(Timeline timeline, Verdict verdict) {
    this.timeline = timeline;
    this.verdict = verdict;
  }

  /** Records and checks a grant of a lock that allows at most {@code limit} holders at a time. */
  Hold granted(String name, int limit, Holder holder, String key, long token, Future<Void> ended) {
    Hold hold = new Hold(holder, key, token, limit, timeline.now());
    ended.onFailure(
        lost -> {
          hold.toldNanos = timeline.now();
          losses += hold.isReleased ? 0 : 1;
        });
    List<Hold> earlier = holds.computeIfAbsent(name, none -> new ArrayList<>());
    if (!isBroken(hold)) {
      judge(name, earlier.stream().filter(other -> !isBroken(other)).toList(), hold);
    }
    earlier.removeIf(
        other -> other.isReleased && other.sinceNanos < hold.sinceNanos - 20 * Timeline.SECONDS);
    earlier.add(hold);
    return hold;
  }

  private boolean isBroken(Hold hold) {
    return broken.contains(hold.key) || broken.contains(hold.lease());
  }

  private void judge(String name, List<Hold> earlier, Hold now) {
    for (Hold before : earlier) {
      verdict.require(
          before.token < now.token || Math.min(before.limit, now.limit) > 1,
          "lock %s: token %d follows %d",
          name,
          now.token,
          before.token);
    }
    List<Hold> beside = earlier.stream().filter(before -> isStillHeld(before, now)).toList();
    shared += Math.min(1, beside.size());
    int limit = beside.stream().mapToInt(each -> each.limit).reduce(now.limit, Math::min);
    verdict.require(
        beside.size() < limit,
        "lock %s for %d: granted to %s, and %s",
        name,
        limit,
        now.holder.name(),
        beside.stream().map(before -> describe(before, now)).toList());
  }

  /** Returns whether the earlier holder may legitimately still be working under the lock. */
  private static boolean isStillHeld(Hold before, Hold now) {
    long noticed = before.toldNanos < 0 ? now.sinceNanos : before.toldNanos;
    boolean couldKnow = before.holder.scheduler().pausedUntil() < noticed - Timeline.MILLIS;
    return couldKnow && !before.isReleased && now.sinceNanos - noticed < MARGIN_NANOS;
  }

  private static String describe(Hold before, Hold now) {
    return before.holder.name()
        + (before.toldNanos < 0
            ? " was not told"
            : " was told only " + (now.sinceNanos - before.toldNanos) + " ns before");
  }

  void downgraded(Hold hold) {
    hold.limit = Integer.MAX_VALUE;
  }

  void released(Hold hold) {
    hold.isReleased = true;
  }

  /** Returns the locks that their holders believe they still own. */
  List<Hold> believed() {
    return holds.values().stream().flatMap(List::stream).filter(Hold::isBelieved).toList();
  }

  /** Records a restore, after which the current holders' keys may no longer exist. */
  void restored() {
    believed().forEach(hold -> broken.add(hold.key));
  }

  /** Records that an operator deletes this key or revokes this lease. */
  void broken(String keyOrLease) {
    broken.add(keyOrLease);
  }
}
