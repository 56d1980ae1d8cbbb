package io.balsa.sim;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Judges who holds the locks: never two that have not been told, and tokens that rise. */
final class ClientHolds {
  // A tenth of the time to live, less what the drift of a clock takes from nine tenths.
  private static final long MARGIN_NANOS = ClientProcess.TTL_SECONDS * Timeline.SECONDS * 6 / 100;

  /** One hold, as its holder sees it. */
  static final class Hold {
    final ClientProcess holder;
    private final String key;
    private final long token;
    private final long sinceNanos;
    private boolean isReleased;
    private long toldNanos = -1;

    private Hold(ClientProcess holder, String key, long token, long sinceNanos) {
      this.holder = holder;
      this.key = key;
      this.token = token;
      this.sinceNanos = sinceNanos;
    }

    boolean isBelieved() {
      return !isReleased && toldNanos < 0;
    }

    String key() {
      return key;
    }

    String lease() {
      return key.substring(key.lastIndexOf('/') + 1, key.lastIndexOf('-'));
    }
  }

  private final ClientWorld world;
  private final Map<String, List<Hold>> holds = new TreeMap<>();
  private final Set<String> broken = new HashSet<>(); // Keys and leases, by an operator.
  long losses;

  ClientHolds(ClientWorld world) {
    this.world = world;
  }

  Hold granted(String name, ClientProcess holder, String key, long token, Future<Void> ended) {
    Hold hold = new Hold(holder, key, token, world.timeline.now());
    ended.onFailure(
        lost -> {
          hold.toldNanos = world.timeline.now();
          losses++;
        });
    List<Hold> earlier = holds.computeIfAbsent(name, none -> new ArrayList<>());
    for (Hold other : earlier) {
      if (!isBroken(hold) && !isBroken(other)) {
        judge(name, other, hold);
      }
    }
    earlier.removeIf(
        other -> other.isReleased && other.sinceNanos < hold.sinceNanos - 20 * Timeline.SECONDS);
    earlier.add(hold);
    return hold;
  }

  private boolean isBroken(Hold hold) {
    return broken.contains(hold.key) || broken.contains(hold.lease());
  }

  private void judge(String name, Hold before, Hold now) {
    world.require(
        before.token < now.token, "lock %s: token %d follows %d", name, now.token, before.token);
    long noticed = before.toldNanos < 0 ? now.sinceNanos : before.toldNanos;
    boolean couldKnow = before.holder.scheduler.pausedUntil() < noticed - Timeline.MILLIS;
    if (couldKnow && !before.isReleased) {
      world.require(
          now.sinceNanos - noticed >= MARGIN_NANOS,
          "lock %s: granted to %s, and %s %s",
          name,
          now.holder.name,
          before.holder.name,
          before.toldNanos < 0
              ? "was not told"
              : "was told only " + (now.sinceNanos - noticed) + " ns before");
    }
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
