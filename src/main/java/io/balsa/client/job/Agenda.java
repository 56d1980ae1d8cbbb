package io.balsa.client.job;

import io.balsa.client.JobAttempt;
import io.balsa.client.JobOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.job.JobRecord.Outlook;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;

/** Decides what a client of a job does next, and what it records. */
public final class Agenda {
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
   * @param missed the earlier periods that are neither done nor counted as missed yet
   * @param retryAt when a routine may begin it, so that limited attempts are not used up at once
   */
  public record Run(long start, long end, int attempt, PeriodRange missed, long retryAt)
      implements Step {}

  private final Timetable timetable;
  private final int maxAttempts;
  private final long timeoutMillis;

  /** Refuses invalid options. */
  public Agenda(JobOptions options) {
    this.timetable = timetable(options);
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

  /** The first start of a period after this time. */
  public long next(long millis) {
    return timetable.next(millis);
  }

  // ---- Deciding

  /** Throws a refusal if the key {@code done} or the calendar is invalid. */
  public Step step(JobState state, long now) {
    Long done = state.done();
    JobRecord record = state.record().settled(done);
    JobAttempt open = record.open();
    if (open != null && open.periodStartMillis() > now + SKEW_MILLIS_MAX) {
      open = null;
    }
    long start;
    if (timetable instanceof Periods periods) {
      start = periods.startOf(now);
      if (done != null && done >= start) {
        return new Wait(periods.next(now));
      }
    } else {
      if (record.since() == null || record.since() > now + SKEW_MILLIS_MAX) {
        return new Register();
      }
      long first = firstOfCalendar(record, done);
      first = open == null ? first : Math.max(first, open.periodStartMillis());
      if (first > now) {
        return new Wait(first);
      }
      start = timetable.from(first, now).last();
    }
    if (open != null && open.periodStartMillis() > now) {
      // A client whose clock is ahead has counted this period as missed.
      return new Wait(open.periodStartMillis());
    }
    return state.lockKey() != null ? new Busy() : attempt(record, done, open, start, now);
  }

  private Step attempt(JobRecord record, Long done, JobAttempt open, long start, long now) {
    long end = timetable.next(timetable instanceof Periods ? now : start);
    // An operator's change of the key grants new attempts.
    int made =
        open != null && open.periodStartMillis() == start && record.knows(done) ? open.number() : 0;
    if (isLast(made)) {
      return new Wait(end);
    }
    long retryAt = now;
    if (maxAttempts > 0 && made > 0 && record.failure() != null) {
      long endedAt = record.failure().startedMillis() + record.failure().durationMillis();
      if (endedAt <= now + SKEW_MILLIS_MAX) {
        retryAt = endedAt + (RETRY_MILLIS << Math.min(made - 1, RETRY_DOUBLINGS_MAX));
      }
    }
    PeriodRange missed = timetable.from(firstUnsettled(record, done, open), start - 1);
    return new Run(start, end, made == Integer.MAX_VALUE ? made : made + 1, missed, retryAt);
  }

  /** The first time of the calendar that is not done. */
  private long firstOfCalendar(JobRecord record, Long done) {
    return done == null ? timetable.next(record.since()) : firstAfter(done, endOf(record, done));
  }

  /** The first start that follows a period, which may be of another timetable. */
  private long firstAfter(long start, long end) {
    long next = timetable.next(start);
    return next >= end ? next : timetable.next(end - 1);
  }

  /** The end of the period that is done. */
  private long endOf(JobRecord record, long done) {
    if (record.success() == null) {
      // 0.5.0 has not stored the length. Most jobs keep their rhythm, and few have longer periods.
      long next = timetable.next(done - 1);
      return next == done ? done : done + Math.min(DAY_MILLIS, timetable.next(next) - next);
    }
    JobAttempt last = record.success().attempt();
    if (last.periodStartMillis() == done) {
      return last.periodEndMillis() == Timetable.NEVER ? done : last.periodEndMillis();
    }
    return record.success().byCalendar() || done < last.periodStartMillis()
        ? done
        : done + last.periodEndMillis() - last.periodStartMillis();
  }

  /** The start of the first period that is neither done nor counted as missed. */
  private long firstUnsettled(JobRecord record, Long done, JobAttempt open) {
    if (open != null) {
      return open.periodStartMillis();
    }
    JobAttempt last = record.success() == null ? null : record.success().attempt();
    if (last != null && (done == null || done <= last.periodStartMillis())) {
      return firstAfter(last.periodStartMillis(), endOf(record, last.periodStartMillis()));
    }
    if (timetable instanceof Calendar) {
      return firstOfCalendar(record, done);
    }
    return done == null ? Timetable.NEVER : timetable.next(done);
  }

  // ---- Recording

  /** The record of a calendar that starts at this time. */
  public JobRecord registered(JobState state, long since) {
    Long done = state.done();
    long first = firstOfCalendar(state.record().registered(since, null), done);
    return state.record().registered(since, outlook(done, first, timetable.next(first)));
  }

  /** The record while this run is under way. */
  public JobRecord begun(JobState state, Run run, long token, String instance, long now) {
    Long done = state.done();
    JobAttempt attempt =
        new JobAttempt(run.start(), run.end(), run.attempt(), instance, now, 0, "");
    return state
        .record()
        .settled(done)
        .begun(attempt, token, run.missed(), outlook(done, run.end(), run.end()));
  }

  /** The record after the run has succeeded. */
  public JobRecord succeeded(JobRecord begun, long durationMillis) {
    long end = begun.open().periodEndMillis();
    long dueBy;
    try {
      dueBy = timetable.next(end);
    } catch (RefusedException ofCalendar) { // The next round reports it; this run counts.
      dueBy = end;
    }
    Outlook outlook = outlook(begun.open().periodStartMillis(), end, dueBy);
    return begun.succeeded(durationMillis, timetable instanceof Calendar, outlook);
  }

  private Outlook outlook(Long done, long next, long dueBy) {
    return new Outlook(done, next, dueBy, maxAttempts, timeoutMillis());
  }
}
