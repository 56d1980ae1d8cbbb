package io.balsa.client.scope;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.job.JobKeys;
import io.balsa.client.job.JobPlanner;
import io.balsa.client.job.JobRecord;
import io.balsa.client.job.JobState;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a periodic job's stored status ({@link JobRecord}) up to date between runs. It makes five
 * kinds of write, none of which needs the job's lock:
 *
 * <ul>
 *   <li>It records when the job was first given a calendar schedule, such as "daily at 03:00".
 *   <li>It corrects the next run time after the schedule has changed.
 *   <li>It shows a job as due that is paused or waits for its turn before it has a current record.
 *   <li>It records a period for which it is too late to start a run.
 *   <li>It stores the error if the application's function that computes the scheduled times fails.
 * </ul>
 *
 * <p>This class must be used only on the client's scheduler.
 */
final class JobRecordUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(JobRecordUpdater.class);
  // Gives an instance with the recorded schedule time to begin its run.
  private static final long PASSED_MILLIS = 5_000;
  private static final long ERROR_INTERVAL_MILLIS = 30_000;

  private final Scheduler scheduler;
  private final JobKeys keys;
  private final JobPlanner planner;
  private final long createdNanos;
  private boolean hasSeenJob;
  private boolean hasAgreed; // Whether the record has ever matched this client's schedule.
  private boolean hasLoggedChange;
  private long correctedDone = -1; // The revision of the key "done" at the last correction.
  private Long loggedTooLate; // The start of the last period that was logged as too late.
  private Deadline nextErrorReport;
  private Deadline nextWaitingReport;

  JobRecordUpdater(Scheduler scheduler, JobKeys keys, JobPlanner planner) {
    this.scheduler = scheduler;
    this.keys = keys;
    this.planner = planner;
    this.createdNanos = scheduler.nanos();
    this.nextErrorReport = Deadline.in(0, scheduler);
    this.nextWaitingReport = Deadline.in(0, scheduler);
  }

  void noteRegistered() {
    hasSeenJob = true;
  }

  /**
   * Records when the job's calendar took effect. Throws a {@link RefusedException} if the calendar
   * is broken.
   */
  Future<?> register(JobState state) {
    // Backdate a new job to the creation of this object. The cluster may have been unavailable at
    // the first scheduled time, or the first trigger may have been late.
    long age = hasSeenJob ? 0 : TimeUnit.NANOSECONDS.toMillis(scheduler.nanos() - createdNanos);
    return keys.replace(state, planner.registered(state, scheduler.wallMillis() - age))
        .recover(failure -> Future.failedFuture(ClientErrors.beforeSending(failure, "job: ")));
  }

  /**
   * Records that the job is held back, so that it is listed and can become overdue. A failed write
   * does not fail the job.
   */
  Future<?> noteWaiting(JobState state) {
    JobRecord waiting = planner.waiting(state, scheduler.wallMillis());
    if (waiting == null || !nextWaitingReport.hasPassed()) {
      return Future.succeededFuture();
    }
    return keys.replace(state, waiting)
        .andThen(
            written -> {
              if (ClientErrors.isDenied(written.cause())) {
                nextWaitingReport = Deadline.in(JobKeys.DENIAL_MILLIS, scheduler);
              }
            })
        .otherwiseEmpty();
  }

  /**
   * Logs and records that a period gets no further run. If the write fails, the next check tries
   * again.
   */
  Future<?> noteTooLate(JobState state, JobPlanner.TooLate late) {
    if (!Objects.equals(loggedTooLate, late.start())) {
      loggedTooLate = late.start();
      log(late);
    }
    return late.record() == null
        ? correct(state)
        : keys.replace(state, late.record()).otherwiseEmpty();
  }

  private void log(JobPlanner.TooLate late) {
    long missed = late.missedEarlier().count() + (late.isMissed() ? 1 : 0);
    Instant start = Instant.ofEpochMilli(late.start());
    String text = "starting no run for a period, because its limit startWithin has passed";
    if (missed > 0) {
      LOG.warn("{} job={} periodStart={} missedPeriods={}", text, keys.name(), start, missed);
    } else {
      LOG.info("{} job={} periodStart={}", text, keys.name(), start);
    }
  }

  /** Corrects the record of a waiting job if necessary. A failed write does not fail the job. */
  Future<?> correct(JobState state) {
    if (state.isPaused()) {
      return noteWaiting(state);
    }
    JobPlanner.Correction correction = planner.correction(state, scheduler.wallMillis());
    if (correction == null) {
      hasAgreed |= state.lockKey() == null;
      return Future.succeededFuture();
    }
    long done = state.doneKey() == null ? 0 : state.doneKey().modRevision();
    if (!isResponsible(correction, done != correctedDone)) {
      return Future.succeededFuture();
    }
    if (correction.recordedNext() != correction.next() && !hasLoggedChange) {
      hasLoggedChange = true;
      LOG.info(
          "the job's schedule has changed job={} recordedNext={} next={}",
          keys.name(),
          Instant.ofEpochMilli(correction.recordedNext()),
          Instant.ofEpochMilli(correction.next()));
    }
    return keys.replace(state, correction.record())
        .andThen(
            written -> {
              if (written.succeeded() ? written.result() : ClientErrors.isDenied(written.cause())) {
                correctedDone = done;
              }
            })
        .otherwiseEmpty();
  }

  /**
   * Returns whether this instance should write the correction. During a rollout, old and new
   * instances must not undo each other's corrections. An instance whose schedule once matched the
   * record therefore leaves a changed time alone, until that time passes without a run.
   */
  private boolean isResponsible(JobPlanner.Correction correction, boolean isFirstInPeriod) {
    if (correction.clearsError()) {
      return true;
    }
    if (correction.recordedNext() == correction.next()) {
      return isFirstInPeriod && (planner.isScheduled() || !hasAgreed);
    }
    return (isFirstInPeriod && (!hasAgreed || hasLoggedChange))
        || correction.recordedNext() + PASSED_MILLIS < scheduler.wallMillis();
  }

  /** Stores the calendar's error, so that the job shows as blocked, and fails with that error. */
  <T> Future<T> reportBroken(JobState state, RefusedException error) {
    JobRecord blocked = planner.withCalendarError(state, error.getMessage());
    if (blocked == null || !nextErrorReport.hasPassed()) {
      return Future.failedFuture(error);
    }
    nextErrorReport = Deadline.in(ERROR_INTERVAL_MILLIS, scheduler);
    return keys.replace(state, blocked).transform(either -> Future.failedFuture(error));
  }
}
