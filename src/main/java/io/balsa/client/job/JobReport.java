package io.balsa.client.job;

import io.balsa.client.JobAttempt;
import io.balsa.client.JobInfo;
import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.job.JobRecord.Forecast;
import io.balsa.client.job.JobRecord.Missed;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Text;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds a status report for operators from the stored keys of a periodic job. The report shows the
 * current and latest runs, and warns if the job is failing, overdue or blocked, or has missed a
 * period.
 */
public final class JobReport {
  private static final int FAILURES_MIN = 3;
  private static final long MISSED_MILLIS = Duration.ofDays(1).toMillis();

  private final String name;
  private final long now;
  private final JobState state;
  private final Long done;
  private final KeyValue holder;
  private final JobRecord record;
  private final boolean wasScheduled;
  private final Map<String, String> warnings = new LinkedHashMap<>();

  private JobReport(String name, JobState state, long now) {
    this.name = name;
    this.now = now;
    this.done = readDone(state);
    // Drop the key "done" if it is invalid, because queries of the state would otherwise throw.
    this.state =
        new JobState(
            0,
            done == null ? null : state.doneKey(),
            state.recordKey(),
            state.lockKey(),
            state.controlKey());
    this.holder = state.lockKey();
    this.wasScheduled = state.wasScheduled();
    this.record = state.isRunning() ? state.record() : this.state.settledRecord();
  }

  /** Returns a report for each job among the keys, sorted by name. Unrelated keys are ignored. */
  public static List<JobReport> of(List<KeyValue> keys, long now) {
    Map<String, List<KeyValue>> byJob = new TreeMap<>();
    for (KeyValue key : keys) {
      String text = key.keyText();
      int slash = text.indexOf('/', RecipeKeys.JOBS.length());
      if (text.startsWith(RecipeKeys.JOBS) && slash > RecipeKeys.JOBS.length()) {
        String name = text.substring(RecipeKeys.JOBS.length(), slash);
        byJob.computeIfAbsent(name, absent -> new ArrayList<>()).add(key);
      }
    }
    return byJob.entrySet().stream().map(job -> of(job.getKey(), job.getValue(), now)).toList();
  }

  /** Builds the report for one job from all its keys. */
  static JobReport of(String name, List<KeyValue> keys, long now) {
    String prefix = RecipeKeys.JOBS + name + "/";
    KeyValue holder =
        JobState.holderOf(
            keys.stream().filter(key -> key.keyText().startsWith(prefix + JobKeys.LOCK)).toList());
    JobState state =
        new JobState(
            0,
            find(keys, prefix + JobKeys.DONE),
            find(keys, prefix + JobKeys.RECORD),
            holder,
            find(keys, prefix + JobKeys.CONTROL));
    return new JobReport(name, state, now);
  }

  private static KeyValue find(List<KeyValue> keys, String name) {
    return keys.stream().filter(key -> key.keyText().equals(name)).findAny().orElse(null);
  }

  private Long readDone(JobState state) {
    try {
      return state.done();
    } catch (RefusedException invalid) {
      warnings.put(JobInfo.BLOCKED, invalid.getMessage());
      return null;
    }
  }

  public boolean isPaused() {
    return state.isPaused();
  }

  /** Returns when the current pause began, or null if there is none or its start is unknown. */
  public Long pausedAtMillis() {
    return state.pausedAt();
  }

  /** Returns false if the job has only commands, but no instance has scheduled or run it. */
  public boolean wasScheduled() {
    return wasScheduled;
  }

  /**
   * Returns whether the next period has started, but no run for it has. Only a run counts the
   * missed periods, so the count may then be too low.
   */
  public boolean isDue() {
    return !isPaused() && record.matchesDoneKey(done) && record.forecast().next() <= now;
  }

  /** Returns the JSON form of {@link #info}, with what an operator needs to know for a command. */
  public JsonObject toJson() {
    return info()
        .toJson()
        .put("paused", isPaused())
        .put("pausedAtMillis", pausedAtMillis())
        .put("wasScheduled", wasScheduled())
        .put("periodDone", state.isCurrentPeriodDone(now))
        .put("earlierDoneKnown", state.knowsEarlierDone());
  }

  public JobInfo info() {
    warnIfCalendarFails();
    warnIfAhead();
    warnIfFailing();
    warnIfMissed();
    if (hasLastPeriodLapsed()) {
      warnOfLapsedPeriod();
    } else {
      warnIfOverdue();
    }
    Forecast forecast = record.forecast();
    Missed missed = missed();
    return new JobInfo(
        name,
        done,
        record.matchesDoneKey(done) && forecast.next() != Timetable.NEVER ? forecast.next() : null,
        holder == null ? null : holder.text(),
        running(),
        record.success() == null ? null : record.success().attempt(),
        record.failure(),
        record.failures(),
        missed == null ? 0 : missed.count(),
        missed == null ? null : missed.last(),
        isPaused() ? Map.of() : warnings);
  }

  /** Returns whether the open period will get no further attempt because of its start limit. */
  private boolean isTooLate() {
    return record.open() != null
        && record.token() == 0
        && record.matchesDoneKey(done)
        && state.isTooLate(
            record.open().periodStartMillis(), record.forecast().startWithinMillis(), now);
  }

  private boolean isMissedByLateness() {
    return isTooLate()
        && state.isMissedByLateness(
            record.open().periodStartMillis(), record.forecast().startWithinMillis(), now);
  }

  /** Returns the missed periods. The record counts the open period only when the next begins. */
  private Missed missed() {
    Missed counted = record.missed();
    return isMissedByLateness()
        ? new Missed(
            (counted == null ? 0 : counted.count()) + 1, record.open().periodStartMillis(), now)
        : counted;
  }

  private JobAttempt running() {
    JobAttempt open = record.open();
    return record.token() == 0
        ? null
        : new JobAttempt(
            open.periodStartMillis(),
            open.periodEndMillis(),
            open.number(),
            open.instance(),
            open.startedMillis(),
            Math.max(0, now - open.startedMillis()),
            "");
  }

  private void warnIfCalendarFails() {
    if (record.forecast() != null && record.forecast().calendarError() != null) {
      warnings.putIfAbsent(JobInfo.BLOCKED, record.forecast().calendarError());
    }
  }

  private void warnIfAhead() {
    if (done != null && done > now + JobPlanner.SKEW_MILLIS_MAX) {
      warn(
          JobInfo.BLOCKED,
          "it counts as done until %s: check the clocks, and correct the key %s%s/%s if a clock was ahead",
          time(done),
          RecipeKeys.JOBS,
          name,
          JobKeys.DONE);
    }
  }

  private void warnIfFailing() {
    JobAttempt open = record.open();
    if (open == null || record.failure() == null) {
      return;
    }
    int limit = record.forecast().maxAttempts();
    if (record.token() == 0 && limit > 0 && open.number() >= limit && record.matchesDoneKey(done)) {
      warn(
          JobInfo.FAILING,
          "the period of %s has no attempt left of %d; the last failure: %s",
          time(open.periodStartMillis()),
          limit,
          record.failure().message());
    } else if (record.failures() >= FAILURES_MIN) {
      warn(
          JobInfo.FAILING,
          "%d attempts in a row have failed; the last failure: %s",
          record.failures(),
          record.failure().message());
    }
  }

  /**
   * Warns for at least a day after a missed period was detected. The run that detects it often
   * succeeds at once, so nobody would see a warning that ended with the next success.
   */
  private void warnIfMissed() {
    Missed missed = missed();
    if (isMissedByLateness()) {
      warn(
          JobInfo.MISSED,
          "the period of %s has had no success, and its limit startWithin has passed (%d missed in"
              + " all); to run it now, use the command run",
          time(missed.last()),
          missed.count());
    } else if (missed != null
        && (now - missed.foundAt() < MISSED_MILLIS || done == null || done < missed.last())) {
      warn(
          JobInfo.MISSED,
          "the period of %s has ended without a success (%d missed in all)",
          time(missed.last()),
          missed.count());
    }
  }

  private boolean hasLastPeriodLapsed() {
    return !state.isRunning()
        && record.matchesDoneKey(done)
        && state.hasLastPeriodLapsed(record.forecast().next(), now);
  }

  /** Reports the period as missed, because no later run will come and detect that. */
  private void warnOfLapsedPeriod() {
    long start = record.open().periodStartMillis();
    if (!state.isDone(start)) {
      warn(
          JobInfo.MISSED,
          "the period of %s has ended without a success, and the calendar has no further time; if"
              + " the job is retired, delete the prefix %s%s/",
          time(start),
          RecipeKeys.JOBS,
          name);
    }
  }

  /**
   * Warns if a run takes too long or has not begun. Only a new run detects missed periods, so a
   * hung run or a job without clients would otherwise go unnoticed.
   */
  private void warnIfOverdue() {
    Forecast forecast = record.forecast();
    JobAttempt running = running();
    if (running != null) {
      long limit = forecast.timeoutMillis();
      boolean isOverLimit =
          limit > 0 && running.durationMillis() > limit + JobPlanner.SKEW_MILLIS_MAX;
      if (isOverLimit || now > forecast.dueBy() + JobPlanner.SKEW_MILLIS_MAX) {
        warn(
            JobInfo.OVERDUE,
            "the run that %s began at %s has outlasted its %s",
            running.instance(),
            time(running.startedMillis()),
            isOverLimit ? "timeout" : "period");
      }
    } else if (record.matchesDoneKey(done) && forecast.isScheduled()) {
      if (now > dueSince() + JobPlanner.SKEW_MILLIS_MAX) {
        warn(
            JobInfo.OVERDUE,
            "a run has been due since %s, and no instance has begun it; if the job is retired, delete the prefix %s%s/",
            time(dueSince()),
            RecipeKeys.JOBS,
            name);
      } else if (now > retryDueSince() + JobPlanner.SKEW_MILLIS_MAX) {
        warn(
            JobInfo.OVERDUE,
            "the attempt that began at %s has not succeeded, and no instance has begun a retry; if the job is retired, delete the prefix %s%s/",
            time(record.open().startedMillis()),
            RecipeKeys.JOBS,
            name);
      }
    } else if (record.matchesDoneKey(done) && now > dueBy() + JobPlanner.SKEW_MILLIS_MAX) {
      warn(
          JobInfo.OVERDUE,
          "a period ended without a success at %s, and no run has begun since; if the job is retired, delete the prefix %s%s/",
          time(dueBy()),
          RecipeKeys.JOBS,
          name);
    }
  }

  /** Returns the time from which a routine should begin an attempt. */
  private long dueSince() {
    long since = record.forecast().next();
    JobAttempt open = record.open();
    if (open != null && open.number() == 0 && !isTooLate()) {
      // A shutdown has withdrawn the only attempt.
      since = Math.min(since, open.startedMillis() + open.durationMillis());
    }
    JobControl.RunRequest request = state.pendingRequest();
    if (request != null
        && request.awaitsFirstAttempt(record)
        && (request.isRepeat() || !state.isCurrentPeriodDone(now))) {
      since = Math.min(since, request.at());
    }
    return Math.max(since, state.control().resumedAt());
  }

  /**
   * Returns the time by which every routine's backoff has ended after the open period's last
   * attempt, or {@link Timetable#NEVER} if no retry is expected. The end of an attempt whose
   * instance died is unknown, so such an attempt counts from its start.
   */
  private long retryDueSince() {
    JobAttempt open = record.open();
    int limit = record.forecast().maxAttempts();
    if (open == null || holder != null || isTooLate() || (limit > 0 && open.number() >= limit)) {
      return Timetable.NEVER;
    }
    long since = open.startedMillis() + open.durationMillis();
    JobAttempt failure = record.failure();
    if (failure != null) {
      long failedAt = failure.startedMillis() + failure.durationMillis();
      since = Math.max(since, failedAt + JobPlanner.BACKOFF_MILLIS_MAX);
    }
    JobControl.RunRequest request = state.pendingRequest();
    return Math.max(
        since, Math.max(request == null ? 0 : request.at(), state.control().resumedAt()));
  }

  /**
   * Returns the end of the first period that is not done. If that period ended before the job was
   * resumed, the job gets one period's length from the time of resuming.
   */
  private long dueBy() {
    long end = record.forecast().dueBy();
    long start =
        record.open() == null ? record.forecast().next() : record.open().periodStartMillis();
    long resumedAt = state.control().resumedAt();
    return end > resumedAt ? end : resumedAt + end - start;
  }

  private void warn(String kind, String format, Object... values) {
    warnings.put(kind, Text.format(format, values));
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis);
  }
}
