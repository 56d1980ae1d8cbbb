package io.balsa.backup;

import io.balsa.restore.BackupName;
import java.util.Optional;

/** When the next backup of one cluster is due, and when it is overdue. Pure. */
final class Schedule {
  private static final long POLL_MILLIS_MIN = 250;
  private static final long POLL_MILLIS_MAX = 30_000;
  private static final long GRACE_MILLIS_MIN = 10_000;
  private static final long RETRY_MILLIS_MIN = 1_000;
  private static final long RETRY_MILLIS_MAX = 300_000;

  private final long intervalMillis;
  private Listing listing = Listing.EMPTY;
  private ClockReading listed; // Null before the first look.
  private ClockReading began; // Of this member's last good backup; null before the first.
  private long tookMillis; // How long that backup took.
  private BackupName last; // The last good one in any member's directory; null for none known.
  private ClockReading learned; // When that became known.
  private ClockReading dueSince; // Null unless the next one is due.
  private ClockReading failed; // Null unless the last attempt has failed.
  private long retryMillis;
  private String persistentFailure = ""; // Why attempts keep failing.
  private String overdue = ""; // Only a recent backup clears it, so the warning cannot flap.

  Schedule(long intervalMillis) {
    this.intervalMillis = intervalMillis;
  }

  /** How often a member lists its directory, and asks other members. */
  static long pollMillis(long intervalMillis) {
    return Math.max(POLL_MILLIS_MIN, Math.min(POLL_MILLIS_MAX, intervalMillis / 8));
  }

  /** Whether to list the directory now, as the first step of each attempt. */
  boolean needsListing(boolean isLeader, ClockReading now) {
    if (failed != null) {
      return now.millisSince(failed) >= retryMillis;
    }
    return listed == null
        || now.millisSince(listed) >= pollMillis(intervalMillis)
        || (isLeader && isDue(listing, now));
  }

  /** Whether a leader that has found these backups must write the next. */
  boolean isDue(Listing found, ClockReading now) {
    // A script may move each file away at once.
    return (began == null || now.millisSince(began) >= intervalMillis)
        && current(found, now)
            .filter(backup -> age(backup, now.clockMillis()) < intervalMillis)
            .isEmpty();
  }

  /** A file from the future must not put off backups until its time has come. */
  private Optional<BackupName> current(Listing found, ClockReading now) {
    return found.newestUntil(now.clockMillis() + skewMillisMax());
  }

  private long skewMillisMax() {
    return intervalMillis / 4;
  }

  private static long age(BackupName backup, long clockMillis) {
    return clockMillis - backup.taken().toEpochMilli();
  }

  void listed(Listing found, ClockReading now) {
    listing = found;
    listed = now;
    current(found, now).ifPresent(backup -> learn(backup, now));
  }

  Listing listing() {
    return listing;
  }

  void wrote(BackupName backup, ClockReading start, ClockReading now) {
    began = start;
    tookMillis = now.millisSince(start);
    last = backup;
    learned = now;
    dueSince = null;
    overdue = "";
  }

  /** A follower knows of this backup, which may lie in another directory. */
  void onFollowerReport(BackupName peerLast, ClockReading now) {
    if (age(peerLast, now.clockMillis()) >= -skewMillisMax()) {
      learn(peerLast, now);
    }
  }

  private void learn(BackupName backup, ClockReading now) {
    if (last == null || BackupName.OLDEST_FIRST.compare(backup, last) > 0) {
      last = backup;
      learned = now;
      // Backups keep coming, even if each takes so long that the next is due when it appears.
      dueSince = null;
      overdue = age(backup, now.clockMillis()) <= ageMillisMax() ? "" : overdue;
    }
  }

  Optional<BackupName> last() {
    return Optional.ofNullable(last);
  }

  /** Ends an attempt. Returns whether the one before had failed. */
  boolean succeeded() {
    boolean hadFailed = failed != null;
    failed = null;
    persistentFailure = "";
    return hadFailed;
  }

  /** Ends an attempt. Returns whether it is the first failure in a row, which is no trouble yet. */
  boolean failed(String reason, ClockReading now) {
    boolean isFirst = failed == null;
    long retryMillisMax = Math.min(intervalMillis, RETRY_MILLIS_MAX);
    retryMillis = isFirst ? RETRY_MILLIS_MIN : Math.min(2 * retryMillis, retryMillisMax);
    failed = now;
    persistentFailure = isFirst ? "" : reason;
    return isFirst;
  }

  /** As {@link #failed}, for an attempt that hangs. That is trouble at once. */
  boolean stalled(String reason, ClockReading now) {
    boolean isFirst = failed(reason, now);
    persistentFailure = reason;
    return isFirst;
  }

  /** How long a due backup may take. */
  long graceMillis() {
    return Math.max(GRACE_MILLIS_MIN, intervalMillis / 2) + 2 * tookMillis;
  }

  /**
   * Takes over the leader's verdict. A leader that has just started has none yet, so only a recent
   * backup clears the warning.
   *
   * @param leaderOverdue see {@link #overdue}
   */
  void onLeaderReport(
      Optional<BackupName> peerLast,
      String leaderOverdue,
      long leaderClockMillis,
      ClockReading now) {
    peerLast.ifPresent(backup -> learn(backup, now));
    dueSince = null;
    if (!leaderOverdue.isEmpty()
        || peerLast
            .filter(backup -> age(backup, leaderClockMillis) <= ageMillisMax())
            .isPresent()) {
      overdue = leaderOverdue;
    }
  }

  private long ageMillisMax() {
    return intervalMillis + graceMillis();
  }

  /**
   * Finds out whether a backup is overdue. An old backup alone proves nothing after a start or a
   * jump of the clock: the leader must have had its time, or keep failing.
   *
   * @param reason why there is no backup, unless this member leads and has trouble
   */
  void updateOverdue(boolean isLeader, String reason, ClockReading now) {
    long age =
        last == null
            ? Long.MAX_VALUE
            : Math.max(age(last, now.clockMillis()), now.millisSince(learned));
    if (age < intervalMillis) {
      dueSince = null;
      overdue = isLeader ? "" : overdue;
      return;
    }
    dueSince = dueSince == null ? now : dueSince;
    boolean keepsFailing = isLeader && !persistentFailure.isEmpty();
    if (now.millisSince(dueSince) > graceMillis() || (keepsFailing && age > ageMillisMax())) {
      overdue =
          (last == null
                  ? "there is no backup yet: "
                  : "the last backup is from " + last.taken() + ": ")
              + (keepsFailing ? persistentFailure : reason);
    }
  }

  /** The text of the warning; empty unless a backup is overdue. */
  String overdue() {
    return overdue;
  }
}
