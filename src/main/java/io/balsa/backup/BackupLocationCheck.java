package io.balsa.backup;

import io.balsa.engine.request.Reply.BackupState.Place;
import io.balsa.restore.BackupName;
import java.util.Optional;

/**
 * Detects whether backups are stored only on the disk of the member that wrote them, where they
 * would be lost together with its data.
 *
 * <p>The leader writes the scheduled backups. If a new backup also appears in a follower's backup
 * directory, the members share that storage. If it does not appear in time, the leader concludes
 * that its backups are local. Followers adopt the leader's conclusion, which stands until there is
 * evidence against it.
 *
 * <p>This class performs no I/O and reads no clock.
 */
final class BackupLocationCheck {
  private static final long GRACE_MILLIS_MIN = 5_000;
  private static final long GRACE_MILLIS_MAX = 120_000; // NFS may cache a directory for 60 s.

  private final long graceMillis;
  private Place place = Place.UNKNOWN;
  private BackupName seen; // The last backup that a follower also saw, or null.
  private BackupName awaited; // The oldest backup that no follower has seen yet, or null.
  private ClockReading awaitedSince;
  private boolean
      // Whether a follower with a backup directory has responded during the current wait.
      hasFollowerReport;

  BackupLocationCheck(long intervalMillis) {
    graceMillis = Math.max(GRACE_MILLIS_MIN, Math.min(GRACE_MILLIS_MAX, 3 * intervalMillis));
  }

  Place place() {
    return place;
  }

  /**
   * Updates the result while this member is the leader. If no follower responds, the result depends
   * only on whether the directory is on the data disk.
   *
   * @param own the contents of this member's backup directory
   * @param isAlone whether this member has no follower, and expects none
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
   * Handles a follower's report while this member is the leader.
   *
   * @param followerNewest the newest backup in the follower's directory
   */
  void onFollowerReport(Listing own, Optional<BackupName> followerNewest, ClockReading now) {
    if (awaited == null) {
      return;
    }
    // Restart the wait: the follower may have just started, and not listed its directory yet.
    if (!hasFollowerReport) {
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

  /** Stops waiting for followers, because this member is not the leader. */
  void updateAsFollower() {
    awaited = null;
  }

  void onLeaderReport(Place leaderPlace) {
    place = leaderPlace == Place.UNKNOWN ? place : leaderPlace;
  }
}
