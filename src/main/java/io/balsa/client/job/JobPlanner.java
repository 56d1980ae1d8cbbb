package io.balsa.client.job;

import io.balsa.client.JobAttempt;
import io.balsa.client.JobOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.job.JobControl.EndedPause;
import io.balsa.client.job.JobRecord.Forecast;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;

/**
 * Decides whether a periodic job should run now or wait, given its schedule, its stored state and
 * the current time. It also computes the {@link JobRecord} to store when a run starts or succeeds.
 *
 * <p>A schedule divides time into periods, either of a fixed length or by a calendar such as "daily
 * at 03:00". A period is done once a run has succeeded for it, and missed if it ends without a
 * success.
 *
 * <p>This class does no I/O and reads no clock. The caller carries out the returned {@link Step}.
 */
public final class JobPlanner {
  /** The tolerated clock skew. A stored time further in the future is blamed on a wrong clock. */
  public static final long SKEW_MILLIS_MAX = 60_000;

  /** The shortest limit on a run's start. Instances may need half of it to agree on a runner. */
  public static final long START_WITHIN_MILLIS_MIN = 1_000;

  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
  private static final long RETRY_MILLIS = 1_000;
  private static final int RETRY_DOUBLINGS_MAX = 5;

  /** The longest time for which an instance backs off after a failed attempt. */
  static final long BACKOFF_MILLIS_MAX = RETRY_MILLIS << RETRY_DOUBLINGS_MAX;

  /** The next action that the client should take for the job. */
  public sealed interface Step {}

  /** Nothing is due before this time, unless an operator steps in. */
  public record Wait(long until) implements Step {}

  /** A run is due, and another client has the lock. */
  public record Busy() implements Step {}

  /**
   * The job has not been scheduled by a calendar before, so the client must first write its {@link
   * #registered} record.
   */
  public record Register() implements Step {}

  /**
   * A run is due.
   *
   * @param end the end that the period had when it began
   * @param next the start of the next period, which differs from the end if the schedule has
   *     changed
   * @param lastDone the start of the last done period, as passed to the work; null if there is none
   * @param missed the earlier periods that are neither done nor counted as missed yet
   * @param retryAt the earliest time at which a routine may begin the run. The delay keeps a
   *     limited number of attempts from being used up at once
   */
  public record Run(
      long start, long end, long next, Long lastDone, int attempt, PeriodRange missed, long retryAt)
      implements Step {}

  /**
   * A period is not done, but the time in which its runs may start is over.
   *
   * @param next the start of the next period
   * @param isMissed whether the period counts as missed
   * @param missedEarlier the earlier periods that the record counts as missed
   * @param record the record to store, or null if the stored record shows the period already
   */
  public record TooLate(
      long start, long next, boolean isMissed, PeriodRange missedEarlier, JobRecord record)
      implements Step {}

  /**
   * A replacement for the stored record, with a forecast that matches this client's schedule.
   *
   * @param recordedNext the start of the next period according to the stored record; equal to
   *     {@code next} unless the schedule differs
   * @param clearsError whether the stored record reports a broken calendar
   */
  public record Correction(JobRecord record, long recordedNext, long next, boolean clearsError) {}

  /** The period that needs a run (null if none does), and the start of the following period. */
  private record Due(Period period, long next) {}

  private final Timetable timetable;
  private final Timetable lenient;
  private final boolean isScheduled;
  private final int maxAttempts;
  private final long timeoutMillis;
  private final long startWithinMillis;

  /**
   * Creates a planner, or throws a {@code RefusedException} if the options are invalid.
   *
   * @param isScheduled true for {@code schedule}, and false for {@code runIfDue}
   */
  public JobPlanner(JobOptions options, boolean isScheduled) {
    this.timetable = timetable(options);
    this.lenient = new Timetable.Lenient(timetable);
    this.isScheduled = isScheduled;
    this.maxAttempts = options.getMaxAttempts();
    this.timeoutMillis = options.getTimeoutMillis();
    this.startWithinMillis = Math.min(options.getStartWithinMillis(), Timetable.NEVER);
    if (startWithinMillis != 0 && startWithinMillis < START_WITHIN_MILLIS_MIN) {
      throw ClientErrors.invalid(
          "startWithin: found "
              + startWithinMillis
              + " ms, expected 1 s or more, or 0 for no limit");
    }
    if (maxAttempts < 0) {
      throw ClientErrors.invalid(
          "maxAttempts: found " + maxAttempts + ", expected 1 or more, or 0 for no limit");
    }
    if (timeoutMillis < 0) {
      throw ClientErrors.invalid(
          "timeout: found " + timeoutMillis + " ms, expected 1 or more, or 0 for no limit");
    }
  }

  private static Timetable timetable(JobOptions options) {
    boolean hasCalendar = options.getCalendar() != null;
    String time = options.getTimeOfDay();
    if (!hasCalendar && time == null) {
      return Periods.of(options.getPeriodMillis(), options.getZone());
    }
    if (options.getPeriodMillis() != 0 || (hasCalendar && time != null)) {
      throw ClientErrors.invalid(
          "job: found several of period, time of day and calendar, expected one");
    }
    ZoneId zone = Periods.zone(options.getZone());
    if (hasCalendar) {
      return new Calendar(options.getCalendar(), zone);
    }
    try {
      String text = time.strip();
      return Calendar.daily(LocalTime.parse(text.indexOf(':') == 1 ? "0" + text : text), zone);
    } catch (DateTimeException e) {
      throw ClientErrors.invalid("timeOfDay: found '" + time + "', expected a time such as 03:00");
    }
  }

  /** Returns the maximum duration of a run, or 0 if there is no limit. */
  public long timeoutMillis() {
    return Math.min(timeoutMillis, Timetable.NEVER);
  }

  /** Returns whether the attempt with this number is the last allowed in its period. */
  public boolean isLast(int attempt) {
    return maxAttempts > 0 && attempt >= maxAttempts;
  }

  public boolean isScheduled() {
    return isScheduled;
  }

  /**
   * Returns the start of the first period after the given time. This method does not throw for a
   * broken calendar; {@link #step} reports that.
   */
  public long next(long millis) {
    return lenient.next(millis);
  }

  // ---- Deciding

  /**
   * Decides what the client should do now. Throws a {@code RefusedException} if the key {@code
   * done} or the calendar is invalid.
   */
  public Step step(JobState state, long now) {
    Long done = state.done();
    JobRecord record = state.settledRecord();
    if (needsRegistration(record, done, now)) {
      return new Register();
    }
    if (state.isPaused()) {
      return new Wait(Timetable.NEVER);
    }
    JobAttempt open = unfinishedAttempt(record, done, now);
    if (open != null && open.periodStartMillis() > now) {
      // A client whose clock is ahead has begun a later period, and has already counted the current
      // period as missed.
      return new Wait(open.periodStartMillis());
    }
    Due due =
        timetable instanceof Periods periods
            ? dueByLength(periods, done, now)
            : dueByCalendar(record, done, open, now);
    if (due.period() == null) {
      due = new Due(requestedPeriod(state, due.next(), now), due.next());
    }
    if (due.period() == null || hasLapsed(state, record, due, now)) {
      return new Wait(due.next());
    }
    if (state.lockKey() != null) {
      return new Busy();
    }
    return state.isTooLate(due.period().start(), startWithinMillis, now)
        ? tooLate(state, record, due, now)
        : attempt(state, record, due, now);
  }

  /**
   * Gives up on the due period. The record keeps it open, like a period whose attempts have failed,
   * and only the next period adds it to the stored count of missed periods. So it is counted once,
   * and not at all if an operator or an instance without the limit still gets it done.
   */
  private TooLate tooLate(JobState state, JobRecord record, Due due, long now) {
    long start = due.period().start();
    long next = due.next();
    Long done = state.done();
    Forecast stored = record.forecast();
    if (done == null && !record.hasRun() && (stored == null || stored.next() > start)) {
      // The period began before the job existed.
      boolean isShown = stored != null && stored.next() > now;
      JobRecord first = record.withForecast(forecast(null, next, lenient.next(next)));
      return new TooLate(start, next, false, PeriodRange.NONE, isShown ? null : first);
    }
    boolean isMissed = state.isMissedByLateness(start, startWithinMillis, now);
    Forecast forecast = forecast(done, next, next);
    if (record.open() != null && record.open().periodStartMillis() == start) {
      boolean isShown =
          record.matchesDoneKey(done) && stored.startWithinMillis() == startWithinMillis;
      return new TooLate(
          start, next, isMissed, PeriodRange.NONE, isShown ? null : record.withForecast(forecast));
    }
    PeriodRange earlier = missedBefore(start, state, record, now);
    JobAttempt none = new JobAttempt(start, due.period().end(), 0, "", now, 0, "");
    return new TooLate(start, next, isMissed, earlier, record.begun(none, 0, earlier, forecast));
  }

  /** Returns whether the due period has had attempts, and its time for retries is over. */
  private static boolean hasLapsed(JobState state, JobRecord record, Due due, long now) {
    return state.hasLastPeriodLapsed(due.next(), now)
        && record.open().periodStartMillis() == due.period().start();
  }

  private boolean needsRegistration(JobRecord record, Long done, long now) {
    if (timetable instanceof Periods) {
      return false;
    }
    if (record.since() == null || record.since() > now + SKEW_MILLIS_MAX) {
      return true;
    }
    // A calendar without any times does not count as scheduled.
    return !record.hasRun()
        && record.matchesDoneKey(done)
        && record.forecast().next() == Timetable.NEVER
        && firstOfCalendar(record, done) != Timetable.NEVER;
  }

  /**
   * Returns the last attempt if its period is not done, and otherwise null. An attempt whose period
   * lies too far in the future comes from a wrong clock, and is ignored.
   */
  private static JobAttempt unfinishedAttempt(JobRecord record, Long done, long now) {
    JobAttempt open = record.settled(done).open();
    return open != null && open.periodStartMillis() <= now + SKEW_MILLIS_MAX ? open : null;
  }

  private static Due dueByLength(Periods periods, Long done, long now) {
    long start = periods.startOf(now);
    long next = periods.next(now);
    return new Due(done != null && done >= start ? null : new Period(start, next), next);
  }

  private Due dueByCalendar(JobRecord record, Long done, JobAttempt open, long now) {
    long first = nextOfCalendar(record, done, open);
    if (first > now) {
      return new Due(
          open == null ? null : new Period(open.periodStartMillis(), open.periodEndMillis()),
          first);
    }
    long start = lenient.periodsBetween(first, now).last();
    long next = lenient.next(start);
    return new Due(new Period(start, next), next);
  }

  /**
   * Returns the period that an operator wants to run although the schedule has none due, or null.
   */
  private static Period requestedPeriod(JobState state, long next, long now) {
    JobControl.RunRequest request = state.pendingRequest();
    Long done = state.done();
    if (request == null || (done != null && !request.isRepeat())) {
      return null;
    }
    if (done == null) {
      return new Period(Math.min(request.at(), now), next);
    }
    JobRecord.Success success = state.record().success();
    boolean isRecorded = success != null && success.attempt().periodStartMillis() == done;
    return new Period(done, isRecorded ? success.attempt().periodEndMillis() : next);
  }

  private Step attempt(JobState state, JobRecord record, Due due, long now) {
    long start = due.period().start();
    JobControl.RunRequest request = state.pendingRequest();
    JobAttempt open = record.open();
    // An operator resets the attempt count by requesting a run or by changing the key "done".
    boolean hasNewAttempts =
        !record.matchesDoneKey(state.done())
            || (request != null && request.awaitsFirstAttempt(record));
    int attemptsMade =
        open != null && open.periodStartMillis() == start && !hasNewAttempts ? open.number() : 0;
    if (isLast(attemptsMade)) {
      return new Wait(due.next());
    }
    boolean isRepeat = state.isDone(start);
    return new Run(
        start,
        due.period().end(),
        due.next(),
        request != null && request.isRepeat() == isRepeat ? request.lastDone() : state.done(),
        attemptsMade == Integer.MAX_VALUE ? attemptsMade : attemptsMade + 1,
        isRepeat ? PeriodRange.NONE : missedBefore(start, state, record, now),
        retryAt(record, attemptsMade, now));
  }

  private long retryAt(JobRecord record, int attemptsMade, long now) {
    if (maxAttempts == 0 || attemptsMade == 0 || record.failure() == null) {
      return now;
    }
    long endedAt = record.failure().startedMillis() + record.failure().durationMillis();
    return endedAt > now + SKEW_MILLIS_MAX
        ? now
        : endedAt + (RETRY_MILLIS << Math.min(attemptsMade - 1, RETRY_DOUBLINGS_MAX));
  }

  /** Returns the first calendar time for which no run has begun. */
  private long nextOfCalendar(JobRecord record, Long done, JobAttempt open) {
    if (open == null) {
      return firstOfCalendar(record, done);
    }
    // If the calendar fails after this period, the period must still get all its attempts.
    return Period.of(open)
        .successor(open.periodEndMillis() == Timetable.NEVER ? lenient : timetable);
  }

  /** Returns the first calendar time whose period is not done. */
  private long firstOfCalendar(JobRecord record, Long done) {
    if (done == null) {
      return timetable.next(record.since());
    }
    long first = donePeriod(record, done).successor(timetable);
    return record.hasRun() || first > record.since() ? first : timetable.next(record.since());
  }

  private Period donePeriod(JobRecord record, long done) {
    if (record.success() == null) {
      // Release 0.5.0 did not store the period's length. Estimate it from the current schedule,
      // because most jobs keep their frequency.
      long next = timetable.next(done - 1);
      long after = lenient.next(next);
      return new Period(
          done,
          next == done || after == Timetable.NEVER || next - done > DAY_MILLIS
              ? done
              : done + after - next);
    }
    Period last = Period.of(record.success().attempt());
    if (last.start() == done) {
      return last;
    }
    return new Period(
        done,
        record.success().byCalendar() || done < last.start()
            ? done
            : done + last.end() - last.start());
  }

  // ---- Missed periods

  /**
   * Returns the periods before this start that are neither done, nor counted as missed, nor skipped
   * by a pause.
   */
  private PeriodRange missedBefore(long start, JobState state, JobRecord record, long now) {
    JobAttempt open = unfinishedAttempt(record, state.done(), now);
    List<EndedPause> pauses =
        state.control().pauses().stream()
            .filter(pause -> pause.until() <= now + SKEW_MILLIS_MAX)
            .toList();
    if (open == null) {
      return missedFrom(firstUnsettled(record, state.done()), start, pauses);
    }
    if (timetable instanceof Periods || open.periodStartMillis() == start) {
      return missedFrom(open.periodStartMillis(), start, pauses);
    }
    Period failed = Period.of(open);
    long failedEnd = Math.min(failed.successor(lenient), startLimit(failed.start()));
    PeriodRange later = missedFrom(failed.firstUncovered(lenient), start, pauses);
    return pauses.stream().anyMatch(pause -> pause.skips(failedEnd))
        ? later
        : new PeriodRange(1, failed.start(), failed.start()).plus(later);
  }

  /** Returns the periods from {@code first} up to {@code start} that ended outside of a pause. */
  private PeriodRange missedFrom(long first, long start, List<EndedPause> pauses) {
    PeriodRange missed = PeriodRange.NONE;
    long next = first; // The first period that is neither counted nor skipped yet.
    for (EndedPause pause : pauses) {
      if (next < pause.until()) {
        long running = periodAt(next, pause.from());
        missed = missed.plus(lenient.periodsBetween(next, Math.min(running, start) - 1));
        next = periodAt(running, pause.until());
      }
    }
    return missed.plus(lenient.periodsBetween(next, start - 1));
  }

  /**
   * Returns the start of the first period for which a run may start after the time, but at least
   * {@code first}.
   */
  private long periodAt(long first, long time) {
    long start = first < time ? lenient.periodsBetween(first, time).last() : first;
    return startLimit(start) <= time ? lenient.next(start) : start;
  }

  /** Returns the last time at which the job's limit lets a run of this period start. */
  private long startLimit(long periodStart) {
    return startWithinMillis == 0 ? Timetable.NEVER : periodStart + startWithinMillis;
  }

  /** Returns the start of the first period that is neither done nor counted as missed. */
  private long firstUnsettled(JobRecord record, Long done) {
    JobAttempt last = record.success() == null ? null : record.success().attempt();
    if (last != null && (done == null || done <= last.periodStartMillis())) {
      return Period.of(last).firstUncovered(timetable instanceof Periods ? timetable : lenient);
    }
    if (timetable instanceof Periods) {
      return done == null ? Timetable.NEVER : timetable.next(done);
    }
    long first = firstOfCalendar(record, done);
    return done == null ? first : Math.max(first, donePeriod(record, done).firstUncovered(lenient));
  }

  // ---- Recording

  /** Returns the record for a job whose calendar takes effect at the given time. */
  public JobRecord registered(JobState state, long since) {
    Long done = state.done();
    long first = firstOfCalendar(state.record().registered(since, null), done);
    return state.record().registered(since, forecast(done, first, lenient.next(first)));
  }

  /** Returns a correction if the record of a waiting job is out of date, and otherwise null. */
  public Correction correction(JobState state, long now) {
    Long done = state.done();
    JobRecord record = state.record();
    JobAttempt open = unfinishedAttempt(record, done, now);
    Forecast stored = record.forecast();
    boolean awaitsNewAttempts = open != null && !record.matchesDoneKey(done);
    if (stored == null
        || state.lockKey() != null
        || state.isPaused()
        || awaitsNewAttempts
        || (timetable instanceof Periods && open == null && done == null)) {
      return null;
    }
    long next =
        timetable instanceof Periods
            ? timetable.next(open == null ? done : open.periodStartMillis())
            : nextOfCalendar(record, done, open);
    boolean hasError = stored.calendarError() != null;
    if (record.matchesDoneKey(done)
        && stored.next() == next
        && !hasError
        && stored.isScheduled() == isScheduled) {
      return null;
    }
    return new Correction(
        record.withForecast(forecast(done, next, open == null ? lenient.next(next) : next)),
        record.matchesDoneKey(done) ? stored.next() : next,
        next,
        hasError);
  }

  /**
   * Returns a record that shows the job as due from now on, for a job that is held back by a pause
   * or by the limit on concurrent runs. Returns null if the stored record already says when the job
   * is due.
   */
  public JobRecord waiting(JobState state, long now) {
    Long done = state.done();
    JobRecord record = state.record();
    if (state.lockKey() != null || (state.isPaused() && state.wasScheduled())) {
      return null;
    }
    if (record.matchesDoneKey(done)) {
      Forecast stored = record.forecast();
      // A retry and a requested run have due times of their own.
      if (stored.next() <= now
          || state.settledRecord().open() != null
          || state.pendingRequest() != null) {
        return stored.isScheduled()
            ? null
            : record.withForecast(forecast(done, stored.next(), stored.dueBy()));
      }
    } else if (unfinishedAttempt(record, done, now) != null) {
      // A change of the key "done" grants new attempts, which a new forecast alone would take back.
      record = state.settledRecord().withoutAttempts();
    }
    // A period that is being repeated is done, and must stay so until the next period starts.
    boolean isRepeat = state.pendingRequest() != null && state.pendingRequest().isRepeat();
    long next = isRepeat ? lenient.next(now) : now;
    return record.withForecast(forecast(done, next, lenient.next(next)));
  }

  /**
   * Returns a record that reports a broken calendar. Returns null if the stored record already
   * reports an error, or if a run is in progress.
   */
  public JobRecord withCalendarError(JobState state, String error) {
    JobRecord record = state.record();
    Forecast stored =
        record.forecast() != null
            ? record.forecast()
            : forecast(state.done(), Timetable.NEVER, Timetable.NEVER);
    return stored.calendarError() != null || state.lockKey() != null
        ? null
        : record.withForecast(stored.withError(error));
  }

  /** Returns the record to store when the run begins. */
  public JobRecord begun(JobState state, Run run, long token, String instance, long now) {
    JobAttempt attempt =
        new JobAttempt(run.start(), run.end(), run.attempt(), instance, now, 0, "");
    return state
        .settledRecord()
        .begun(attempt, token, run.missed(), forecast(state.done(), run.next(), run.next()));
  }

  /** Returns the record to store after the run has succeeded. */
  public JobRecord succeeded(JobRecord begun, Run run, long durationMillis) {
    Forecast forecast = forecast(run.start(), run.next(), lenient.next(run.next()));
    return begun.succeeded(durationMillis, timetable instanceof Calendar, run.lastDone(), forecast);
  }

  private Forecast forecast(Long done, long next, long dueBy) {
    return new Forecast(
        done, next, dueBy, maxAttempts, timeoutMillis(), startWithinMillis, isScheduled, null);
  }
}
