package io.balsa.backup;

import io.balsa.restore.BackupName;
import java.util.Optional;

/**
 * Decides when a cluster's next backup is due, when to retry a failed attempt, and when to warn
 * that a backup is overdue or that attempts keep failing. This class performs no I/O, and the
 * caller supplies the time.
 */
final class Schedule {
  private static final long POLL_MILLIS_MIN = 250;
  private static final long POLL_MILLIS_MAX = 30_000;
  private static final long GRACE_MILLIS_MIN = 10_000;
  private static final long RETRY_MILLIS_MIN = 1_000;
  private static final long RETRY_MILLIS_MAX = 300_000;
  // The first retries follow within seconds, so two failures alone do not prove an outage.
  private static final long OUTAGE_MILLIS_MIN = 10_000;
  // An outage must raise the warning within two minutes, even if each attempt is slow to fail. That
  // time has to cover one poll period, the first attempt and its retry.
  private static final long STALL_MILLIS_MAX = 60_000;
  private static final long RETRY_STALL_MILLIS_MAX = 20_000;
  // An fsync reports no progress, so it is allowed the time that it would need at 10 MB/s.
  private static final long SYNC_BYTES_PER_MILLI = 10_000;

  private final long intervalMillis;
  private Listing listing = Listing.EMPTY;
  private ClockReading listed; // When the directory was last listed; initially null.
  private ClockReading began; // When this member's last successful backup began, or null.
  private long tookMillis; // How long that backup took.
  private BackupName last; // The newest known backup in any member's directory, or null.
  private ClockReading learned; // When this member learned of that backup.
  private ClockReading dueSince; // Null unless the next backup is due.
  private ClockReading failed; // Null unless the last attempt has failed.
  private ClockReading firstFailed; // When the latest series of failures began, or null.
  private long retryMillis;
  private String persistentFailure = ""; // Why attempts keep failing.
  private boolean hasOutage; // Whether that failure raises the warning even if no backup is late.
  private String overdue = ""; // Only a recent backup clears it, so the warning cannot flap.

  Schedule(long intervalMillis) {
    this.intervalMillis = intervalMillis;
  }

  /** Returns how often a member lists its directory and polls other members. */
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

  /** Returns whether the leader must write a new backup, given the backups that it has found. */
  boolean isDue(Listing found, ClockReading now) {
    // The listing alone is not enough, because a script may move each file away at once.
    return (began == null || now.millisSince(began) >= intervalMillis)
        && current(found, now)
            .filter(backup -> age(backup, now.clockMillis()) < intervalMillis)
            .isEmpty();
  }

  /**
   * Returns the newest backup that is not dated in the future, allowing for clock skew. A future
   * date would otherwise postpone all backups until then.
   */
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

  /** Records a backup that a follower has reported, which may be in another directory. */
  void onFollowerReport(BackupName peerLast, ClockReading now) {
    if (age(peerLast, now.clockMillis()) >= -skewMillisMax()) {
      learn(peerLast, now);
    }
  }

  private void learn(BackupName backup, ClockReading now) {
    if (last == null || BackupName.OLDEST_FIRST.compare(backup, last) > 0) {
      last = backup;
      learned = now;
      // A new backup proves progress, even if it took so long that the next is already due.
      dueSince = null;
      overdue = age(backup, now.clockMillis()) <= ageMillisMax() ? "" : overdue;
    }
  }

  Optional<BackupName> last() {
    return Optional.ofNullable(last);
  }

  /** Records a successful attempt. Returns whether the previous attempt had failed. */
  boolean succeeded() {
    boolean hadFailed = failed != null;
    failed = null;
    persistentFailure = "";
    hasOutage = false;
    return hadFailed;
  }

  /**
   * Records a failed attempt. Returns whether this is the first failure in a row, which does not
   * yet count as persistent.
   */
  boolean failed(String reason, ClockReading now) {
    boolean isFirst = failed == null;
    long retryMillisMax = Math.min(intervalMillis, RETRY_MILLIS_MAX);
    retryMillis = isFirst ? RETRY_MILLIS_MIN : Math.min(2 * retryMillis, retryMillisMax);
    failed = now;
    firstFailed = isFirst ? now : firstFailed;
    persistentFailure = isFirst ? "" : reason;
    hasOutage |= now.millisSince(firstFailed) >= OUTAGE_MILLIS_MIN;
    return isFirst;
  }

  /** Records a hung attempt like {@link #failed}, but treats the failure as persistent at once. */
  boolean stalled(String reason, ClockReading now) {
    boolean isFirst = failed(reason, now);
    persistentFailure = reason;
    hasOutage = true;
    return isFirst;
  }

  /**
   * Returns how long an attempt may make no progress before it counts as {@link #stalled}.
   *
   * @param doneBytes the size of the backup so far. Syncing or copying it reports no progress
   */
  long stallMillisMax(long doneBytes) {
    return Math.min(failed == null ? STALL_MILLIS_MAX : RETRY_STALL_MILLIS_MAX, graceMillis())
        + doneBytes / SYNC_BYTES_PER_MILLI;
  }

  /** How long a due backup may take. */
  private long graceMillis() {
    return Math.max(GRACE_MILLIS_MIN, intervalMillis / 2) + 2 * tookMillis;
  }

  /**
   * Adopts the leader's overdue warning. A leader that has just started has no warning yet, so only
   * a recent backup clears an existing warning.
   *
   * @param leaderOverdue the leader's {@link #overdue} text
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
   * Decides whether a backup is overdue. After a start or a clock jump, an old backup alone proves
   * nothing, so the leader must also have used up its grace period or keep failing.
   *
   * @param reason why there is no backup. A leader that keeps failing reports its failure instead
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
                  : "the newest backup is from " + last.taken() + ": ")
              + (keepsFailing ? persistentFailure : reason);
    }
  }

  /**
   * Returns the text of the warning, which is empty unless a backup is overdue or attempts keep
   * failing. A follower's own failures count too, because it may have to write the shutdown backup.
   */
  String overdue() {
    return overdue.isEmpty() && hasOutage ? persistentFailure : overdue;
  }
}
