package io.balsa.backup;

import io.balsa.engine.request.Reply.BackupState.Place;
import io.balsa.restore.BackupName;
import java.util.Optional;

/**
 * Whether the backups lie only on their writer's disk. The leader finds out, and followers take
 * over its verdict. A verdict stays until there is evidence against it. Pure.
 */
final class BackupLocationCheck {
  private static final long GRACE_MILLIS_MIN = 5_000;
  private static final long GRACE_MILLIS_MAX = 120_000; // NFS may cache a directory for 60 s.

  private final long graceMillis;
  private Place place = Place.UNKNOWN;
  private BackupName seen; // The last one that a follower saw too; null for none.
  private BackupName awaited; // The oldest one that no follower has seen yet; null for none.
  private ClockReading awaitedSince;
  private boolean
      hasFollowerReport; // Whether a follower with a backup directory has answered since.

  BackupLocationCheck(long intervalMillis) {
    graceMillis = Math.max(GRACE_MILLIS_MIN, Math.min(GRACE_MILLIS_MAX, 3 * intervalMillis));
  }

  Place place() {
    return place;
  }

  /**
   * This member leads. Without a follower to ask, only the file system can tell.
   *
   * @param own its directory
   * @param isAlone whether it has no follower, and expects none
   */
  void updateAsLeader(Listing own, boolean isAlone, boolean isOnDataDisk, ClockReading now) {
    BackupName newest = own.newest().orElse(null);
    if (newest == null) {
      awaited = null;
      return;
    }
    if (awaited == null && !newest.equals(seen)) {
      awaited = newest;
      awaitedSince = now;
      hasFollowerReport = false;
    }
    if (isAlone || (isLate(now) && !hasFollowerReport)) {
      place = isOnDataDisk ? Place.LOCAL : Place.ELSEWHERE;
    }
  }

  /**
   * A follower has answered this leader.
   *
   * @param followerNewest in the follower's directory
   */
  void onFollowerReport(Listing own, Optional<BackupName> followerNewest, ClockReading now) {
    if (awaited == null) {
      return;
    }
    if (!hasFollowerReport) { // It may have just started, and not have listed its directory yet.
      hasFollowerReport = true;
      awaitedSince = now;
    }
    Optional<BackupName> shared =
        followerNewest
            .filter(own.backups()::contains)
            .filter(backup -> BackupName.OLDEST_FIRST.compare(backup, awaited) >= 0);
    if (shared.isPresent()) {
      place = Place.ELSEWHERE;
      seen = shared.get();
      awaited = null;
    } else if (isLate(now)) {
      place = Place.LOCAL;
    }
  }

  private boolean isLate(ClockReading now) {
    return awaited != null && now.millisSince(awaitedSince) > graceMillis;
  }

  /** This member does not lead. */
  void updateAsFollower() {
    awaited = null;
  }

  void onLeaderReport(Place leaderPlace) {
    place = leaderPlace == Place.UNKNOWN ? place : leaderPlace;
  }
}
