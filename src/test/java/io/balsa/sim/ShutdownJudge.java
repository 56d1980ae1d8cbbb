package io.balsa.sim;

import static io.balsa.sim.ShutdownHistory.NEVER;

import io.balsa.sim.ShutdownHistory.Lock;
import io.balsa.sim.ShutdownHistory.Run;
import io.balsa.sim.ShutdownHistory.Stop;
import io.balsa.sim.ShutdownHistory.Wait;

/**
 * Checks a finished {@link ShutdownHistory} against the section "Shutdown" of {@code
 * docs/locks.md}. It shares no code and no constant with the client.
 *
 * <ol>
 *   <li>A wait returns when its work has ended, or 30 s after that work was first cancelled. The
 *       holder of a bare lock gets one TTL instead.
 *   <li>In a shutdown, all waits also share a budget of 30 s, which runs only while somebody waits.
 *       Work that is cancelled after the budget is spent shares one more second.
 *   <li>A lock is released when its work ends. The lock of an undeployed verticle is released at
 *       the latest 30 s and one TTL after the undeployment. If the client closes while work still
 *       runs, its locks expire instead.
 * </ol>
 */
final class ShutdownJudge {
  private static final long DEADLINE_MILLIS = 30_000;
  private static final long BUDGET_MILLIS = 30_000;
  private static final long RESERVE_MILLIS = 1_000;
  private static final long TTL_MILLIS = ShutdownApplication.TTL_SECONDS * 1_000;
  // Allows for the round trips that record a job's outcome and release a lock.
  private static final long SLACK_MILLIS = 250;
  // A member notices an expired lease only at its next check.
  private static final long EXPIRY_DELAY_MILLIS = 1_000;

  private final ShutdownHistory history;

  ShutdownJudge(ShutdownHistory history) {
    this.history = history;
  }

  /** Throws a {@link Violation} for the first broken rule. */
  void check() {
    history.waits.forEach(this::checkWait);
    history.runs().forEach(ShutdownJudge::checkNotification);
    history.runs().forEach(ShutdownJudge::checkRelease);
  }

  // ---- Waits

  private void checkWait(Wait wait) {
    long earliest = wait.startMillis;
    long latest = wait.startMillis;
    for (Run run : wait.runs()) {
      long grace = run.task.isBare ? TTL_MILLIS : DEADLINE_MILLIS;
      long limit = Math.min(run.endedMillis, run.task.cancelledMillis + grace);
      earliest = Math.max(earliest, Math.min(limit, earliestBudgetEnd(wait, run)));
      latest = Math.max(latest, Math.min(limit, latestBudgetEnd(wait, run)));
    }
    Violation.unless(
        wait.returnedMillis >= earliest - SLACK_MILLIS,
        "%s stopped waiting after %d ms, expected %d ms",
        describe(wait),
        wait.returnedMillis - wait.startMillis,
        earliest - wait.startMillis);
    Violation.unless(
        wait.returnedMillis <= latest + SLACK_MILLIS,
        "%s waited for %d ms, expected at most %d ms",
        describe(wait),
        wait.returnedMillis - wait.startMillis,
        latest - wait.startMillis);
    checkOutcome(wait);
  }

  /** Only {@code Routine.close()} reports by a failure that the work still holds its lock. */
  private static void checkOutcome(Wait wait) {
    boolean reports = wait.stop == Stop.CLOSE_ROUTINE;
    // If a close nearly coincides with a deadline, either event may have come first.
    long earliest = awaitedUntil(wait, SLACK_MILLIS);
    long latest = awaitedUntil(wait, -SLACK_MILLIS);
    Violation.unless(
        wait.hasFailed
            ? reports && latest > wait.returnedMillis - SLACK_MILLIS
            : !reports || earliest < wait.returnedMillis + SLACK_MILLIS,
        "%s has the wrong outcome: failed=%b",
        describe(wait),
        wait.hasFailed);
  }

  /**
   * Returns until when the wait's work counts as running. A client or session gives up the work of
   * an undeployed verticle only if it is still open at that work's deadline.
   *
   * @param closeShiftMillis is added to the time of each close
   */
  private static long awaitedUntil(Wait wait, long closeShiftMillis) {
    long until = 0;
    for (Run run : wait.runs()) {
      boolean closedFirst =
          run.task.closedMillis + closeShiftMillis < run.task.undeployedMillis + DEADLINE_MILLIS;
      until = Math.max(until, closedFirst ? run.endedMillis : neededUntil(run));
    }
    return until;
  }

  private long earliestBudgetEnd(Wait wait, Run run) {
    if (!wait.isInShutdown) {
      return NEVER; // The work's deadline comes before the end of a budget that begins later.
    }
    long spent = spentBefore(wait.startMillis);
    boolean hasReserve = spent >= BUDGET_MILLIS && run.task.cancelledMillis == wait.startMillis;
    return wait.startMillis + BUDGET_MILLIS + (hasReserve ? RESERVE_MILLIS : 0) - spent;
  }

  private long latestBudgetEnd(Wait wait, Run run) {
    if (!wait.isInShutdown) {
      return NEVER;
    }
    // The reserve also tops up the budget's last second, so that work always has time to stop.
    boolean hasReserve =
        spentBefore(run.task.cancelledMillis) > BUDGET_MILLIS - RESERVE_MILLIS - SLACK_MILLIS;
    long spent = spentBefore(wait.startMillis);
    return wait.startMillis + BUDGET_MILLIS + (hasReserve ? RESERVE_MILLIS : 0) - spent;
  }

  /** Returns for how long at least one call has waited between the shutdown's start and a time. */
  private long spentBefore(long millis) {
    long spent = 0;
    long countedUntil = history.shutdownMillis;
    for (Wait wait : history.waits) { // The waits are ordered by their start.
      long from = Math.max(countedUntil, wait.startMillis);
      long until = Math.min(millis, wait.returnedMillis);
      if (until > from) {
        spent += until - from;
        countedUntil = until;
      }
    }
    return spent;
  }

  private static String describe(Wait wait) {
    return "%s of %s at %d ms"
        .formatted(
            wait.stop, wait.tasks.stream().map(task -> task.name).toList(), wait.startMillis);
  }

  private static void checkNotification(Run run) {
    Violation.unless(
        Math.min(run.notifiedMillis, run.endedMillis) <= run.task.cancelledMillis + SLACK_MILLIS,
        "%s was not notified of its cancellation at %d ms",
        run.task.name,
        run.task.cancelledMillis);
  }

  // ---- Locks

  /** Returns until when an open client must keep the run's lock. */
  private static long neededUntil(Run run) {
    return Math.min(run.endedMillis, run.task.undeployedMillis + DEADLINE_MILLIS + TTL_MILLIS);
  }

  private static void checkRelease(Run run) {
    long needed = neededUntil(run);
    long closed = run.task.closedMillis;
    // If the two times nearly coincide, either event may have come first.
    boolean mayRelease = needed < closed + SLACK_MILLIS;
    boolean mayExpire = needed > closed - SLACK_MILLIS;
    Violation.unless(
        (mayRelease && wasReleasedAt(run.lock, needed))
            || (mayExpire && hasExpiredAfter(run.lock, closed)),
        "the lock of %s was released %s; its work ended %s, its verticle was undeployed %s,"
            + " and its client closed %s",
        run.task.name,
        when(run.lock.releasedMillis),
        when(run.endedMillis),
        when(run.task.undeployedMillis),
        when(closed));
  }

  private static boolean wasReleasedAt(Lock lock, long millis) {
    return Math.abs(lock.releasedMillis - millis) <= SLACK_MILLIS;
  }

  /** The lease's last renewal may be a third of the TTL older than the close. */
  private static boolean hasExpiredAfter(Lock lock, long closedMillis) {
    long millis = lock.releasedMillis - closedMillis;
    return millis >= TTL_MILLIS / 2 && millis <= TTL_MILLIS + EXPIRY_DELAY_MILLIS;
  }

  private static String when(long millis) {
    return millis >= NEVER ? "never" : "at " + millis + " ms";
  }
}
