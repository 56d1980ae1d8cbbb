package io.balsa.client.job;

import io.balsa.client.JobAttempt;
import io.balsa.client.JobOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.job.JobRecord.Forecast;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;

/** Decides what a client of a job does next, and what it records. */
public final class JobPlanner {
  /** A stored time that is further ahead comes from a wrong clock. */
  public static final long SKEW_MILLIS_MAX = 60_000;

  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
  private static final long RETRY_MILLIS = 1_000;
  private static final int RETRY_DOUBLINGS_MAX = 5;

  /** What to do. */
  public sealed interface Step {}

  /** Nothing is due before this time, unless an operator steps in. */
  public record Wait(long until) implements Step {}

  /** A run is due, and another client has the lock. */
  public record Busy() implements Step {}

  /** The job is new to a calendar: write its {@link #registered} record. */
  public record Register() implements Step {}

  /**
   * A run is due.
   *
   * @param end the end that the period had when it began
   * @param next the start of the next period, which differs from the end if the schedule has
   *     changed
   * @param lastDone the last done period that the work gets; null for none
   * @param missed the earlier periods that are neither done nor counted as missed yet
   * @param retryAt when a routine may begin it, so that limited attempts are not used up at once
   */
  public record Run(
      long start, long end, long next, Long lastDone, int attempt, PeriodRange missed, long retryAt)
      implements Step {}

  /**
   * A record whose forecast agrees with this client's schedule.
   *
   * @param recordedNext the next start that the stored record has; equal to {@code next} unless the
   *     schedule differs
   * @param clearsError whether the stored record reports a broken calendar
   */
  public record Correction(JobRecord record, long recordedNext, long next, boolean clearsError) {}

  /** The period that needs a run, or null, and the start of the following period. */
  private record Due(Period period, long next) {}

  private final Timetable timetable;
  private final Timetable lenient;
  private final boolean isScheduled;
  private final int maxAttempts;
  private final long timeoutMillis;

  /**
   * Refuses invalid options.
   *
   * @param isScheduled true for {@code schedule}, and false for {@code runIfDue}
   */
  public JobPlanner(JobOptions options, boolean isScheduled) {
    this.timetable = timetable(options);
    this.lenient = new Timetable.Lenient(timetable);
    this.isScheduled = isScheduled;
    this.maxAttempts = options.getMaxAttempts();
    this.timeoutMillis = options.getTimeoutMillis();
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

  /** Whether the job cannot work without its record. Those of 0.5.0 can. */
  public boolean needsRecord() {
    return timetable instanceof Calendar || maxAttempts > 0;
  }

  /** The limit on the length of a run; 0 for none. */
  public long timeoutMillis() {
    return Math.min(timeoutMillis, Timetable.NEVER);
  }

  /** Whether no attempt may follow this one in its period. */
  public boolean isLast(int attempt) {
    return maxAttempts > 0 && attempt >= maxAttempts;
  }

  public boolean isScheduled() {
    return isScheduled;
  }

  /** The first start of a period after this time. Only {@link #step} reports a broken calendar. */
  public long next(long millis) {
    return lenient.next(millis);
  }

  // ---- Deciding

  /** Throws a refusal if the key {@code done} or the calendar is invalid. */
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
      // A client whose clock is ahead has counted this period as missed.
      return new Wait(open.periodStartMillis());
    }
    Due due =
        timetable instanceof Periods periods
            ? dueByLength(periods, done, now)
            : dueByCalendar(record, done, open, now);
    if (due.period() == null) {
      due = new Due(requestedPeriod(state, due.next(), now), due.next());
    }
    if (due.period() == null) {
      return new Wait(due.next());
    }
    return state.lockKey() != null ? new Busy() : attempt(state, record, due, now);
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

  /** Returns the last attempt at a period that is not done, unless a wrong clock has begun it. */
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
    // An operator grants new attempts by a request, or by a change of the key done.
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

  /** Returns the calendar's first time that has not begun. */
  private long nextOfCalendar(JobRecord record, Long done, JobAttempt open) {
    if (open == null) {
      return firstOfCalendar(record, done);
    }
    // The last time before a calendar fails gets all its attempts.
    return Period.of(open)
        .successor(open.periodEndMillis() == Timetable.NEVER ? lenient : timetable);
  }

  /** The first time of the calendar that is not done. */
  private long firstOfCalendar(JobRecord record, Long done) {
    if (done == null) {
      return timetable.next(record.since());
    }
    long first = donePeriod(record, done).successor(timetable);
    return record.hasRun() || first > record.since() ? first : timetable.next(record.since());
  }

  private Period donePeriod(JobRecord record, long done) {
    if (record.success() == null) {
      // 0.5.0 has not stored the length. Most jobs keep their rhythm.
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
    long resumedAt =
        state.control().resumedAt() > now + SKEW_MILLIS_MAX ? 0 : state.control().resumedAt();
    if (open == null) {
      return missedFrom(firstUnsettled(record, state.done()), start, resumedAt);
    }
    if (timetable instanceof Periods || open.periodStartMillis() == start) {
      return missedFrom(open.periodStartMillis(), start, resumedAt);
    }
    Period failed = Period.of(open);
    PeriodRange later = missedFrom(failed.firstUncovered(lenient), start, resumedAt);
    return failed.successor(lenient) <= resumedAt
        ? later
        : new PeriodRange(
            later.count() + 1, failed.start(), later.count() == 0 ? failed.start() : later.last());
  }

  private PeriodRange missedFrom(long first, long start, long resumedAt) {
    return lenient.periodsBetween(
        first < resumedAt ? lenient.periodsBetween(first, resumedAt).last() : first, start - 1);
  }

  /** The start of the first period that is neither done nor counted as missed. */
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

  /** The record of a calendar that starts at this time. */
  public JobRecord registered(JobState state, long since) {
    Long done = state.done();
    long first = firstOfCalendar(state.record().registered(since, null), done);
    return state.record().registered(since, forecast(done, first, lenient.next(first)));
  }

  /** Returns the correction of a waiting job's record, or null if it needs none. */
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
   * Returns the record that reports a broken calendar, or null if it does so already or a run is
   * under way.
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

  /** The record while this run is under way. */
  public JobRecord begun(JobState state, Run run, long token, String instance, long now) {
    JobAttempt attempt =
        new JobAttempt(run.start(), run.end(), run.attempt(), instance, now, 0, "");
    return state
        .settledRecord()
        .begun(attempt, token, run.missed(), forecast(state.done(), run.next(), run.next()));
  }

  /** The record after the run has succeeded. */
  public JobRecord succeeded(JobRecord begun, Run run, long durationMillis) {
    Forecast forecast = forecast(run.start(), run.next(), lenient.next(run.next()));
    return begun.succeeded(durationMillis, timetable instanceof Calendar, run.lastDone(), forecast);
  }

  private Forecast forecast(Long done, long next, long dueBy) {
    return new Forecast(done, next, dueBy, maxAttempts, timeoutMillis(), isScheduled, null);
  }
}
