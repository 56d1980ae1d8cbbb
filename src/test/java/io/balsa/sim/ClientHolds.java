package io.balsa.sim;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges who holds the locks: never more than allowed that have not been told, and tokens that
 * rise.
 */
final class ClientHolds {
  // A tenth of the time to live, less what the drift of a clock takes from nine tenths.
  private static final long MARGIN_NANOS = ClientProcess.TTL_SECONDS * Timeline.SECONDS * 6 / 100;

  /** The process of a client. */
  record Holder(String name, ClientScheduler scheduler) {}

  /** One hold, as its holder sees it. */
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
  private final Set<String> broken = new HashSet<>(); // Keys and leases, by an operator.
  long losses;
  long shared; // Grants beside another holder.

  ClientHolds(Timeline timeline, Verdict verdict) {
    this.timeline = timeline;
    this.verdict = verdict;
  }

  /** The holder has asked for at most {@code limit} holders at a time. */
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

  /** Whether its holder may be at work by no fault of its own. */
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

  /** Those that their holders believe in. */
  List<Hold> believed() {
    return holds.values().stream().flatMap(List::stream).filter(Hold::isBelieved).toList();
  }

  /** The cluster has another history, in which the present holders may have no key. */
  void restored() {
    believed().forEach(hold -> broken.add(hold.key));
  }

  /** An operator deletes this key or revokes this lease. */
  void broken(String keyOrLease) {
    broken.add(keyOrLease);
  }
}
