package io.balsa.engine.membership;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * For how long each member has been silent, has kept up, or has been stopping, as one leader has
 * seen it. Each leader begins at zero: it has not watched before.
 */
final class Vigil {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Map<Long, Long> silentSince = new TreeMap<>();
  private final Map<Long, Long> keepsUpSince = new TreeMap<>();
  private final Map<Long, Long> leavingSince = new TreeMap<>();
  private long watchedNanos; // Counts only the time in which this leader has watched.
  private long lastNanos;
  private boolean hasBegun;

  /**
   * Takes a look.
   *
   * @param gapMillisMax a longer time since the last one was a pause of this process, and proves
   *     nothing about others
   */
  void observe(Membership membership, Health health, long nowNanos, long gapMillisMax) {
    if (hasBegun) {
      watchedNanos += Math.min(nowNanos - lastNanos, gapMillisMax * NANOS_PER_MILLI);
    }
    hasBegun = true;
    lastNanos = nowNanos;
    Set<Long> members = membership.members().keySet();
    track(silentSince, members, id -> !health.member(id).responds());
    track(keepsUpSince, members, id -> health.member(id).keepsUp());
    track(leavingSince, members, id -> membership.roster().isAt(Roster.Stage.LEAVING, id));
  }

  private void track(Map<Long, Long> since, Set<Long> members, LongPredicate holds) {
    since.keySet().removeIf(id -> !members.contains(id) || !holds.test(id));
    members.stream().filter(holds::test).forEach(id -> since.putIfAbsent(id, watchedNanos));
  }

  /** Each is negative unless it holds now. */
  long silentMillis(long member) {
    return age(silentSince, member);
  }

  long keptUpMillis(long member) {
    return age(keepsUpSince, member);
  }

  long leavingMillis(long member) {
    return age(leavingSince, member);
  }

  private long age(Map<Long, Long> since, long member) {
    return since.containsKey(member) ? (watchedNanos - since.get(member)) / NANOS_PER_MILLI : -1;
  }
}
