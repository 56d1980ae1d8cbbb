package io.balsa.client.job;

import io.balsa.client.JobAttempt;
import io.balsa.data.Causes;
import io.vertx.core.json.JsonObject;
import java.util.Objects;

/**
 * Summarizes the run history of a periodic job: the current attempt, the last success, the last
 * failure and the missed periods. A period is the interval, such as a day, in which the job should
 * succeed once. The job's clients share this record to limit the attempts per period and to report
 * the job's status.
 *
 * <p>It is stored as JSON of bounded size in the job's key {@code record}. Fields without a value
 * are null.
 *
 * @param since when a client first gave the job a calendar schedule, such as "daily at 03:00". A
 *     new job first runs at the next scheduled time after that
 * @param forecast when the job is due next, and its attempt limit and timeout, according to the
 *     client that wrote the record
 * @param open the latest attempt, unless it has succeeded. After a failure it stays here, so that
 *     its number tells how many attempts its period has used. Earlier periods need no such count:
 *     each has had a success or been missed. The number is 0 if it was too late for any attempt
 * @param token the fencing token of the lock under which the latest attempt runs, or 0 once that
 *     attempt has reported its end
 * @param failures the number of failed attempts since the last success
 */
public record JobRecord(
    Long since,
    Forecast forecast,
    JobAttempt open,
    long token,
    Success success,
    JobAttempt failure,
    int failures,
    Missed missed) {
  static final JobRecord EMPTY = new JobRecord(null, null, null, 0, null, null, 0, null);

  private static final String UNREPORTED =
      "the run has not reported its end: its instance died, or lost the lock";
  private static final int MESSAGE_MAX = 500;

  /**
   * The job's upcoming times and limits, stored for readers that do not know the job's options.
   *
   * @param done the value of the key {@code done} when this forecast was made. If the key has
   *     changed since, the times are outdated
   * @param next the start of the next period
   * @param dueBy the end of the first period that is not done
   * @param startWithinMillis how late a run may start, or 0 for no limit
   * @param isScheduled whether a routine runs the job, so that a run should begin at {@code next}
   * @param calendarError why the calendar gives no next time; null if it works
   */
  record Forecast(
      Long done,
      long next,
      long dueBy,
      int maxAttempts,
      long timeoutMillis,
      long startWithinMillis,
      boolean isScheduled,
      String calendarError) {
    Forecast withError(String error) {
      return new Forecast(
          done,
          next,
          dueBy,
          maxAttempts,
          timeoutMillis,
          startWithinMillis,
          isScheduled,
          shortened(error));
    }
  }

  /**
   * The last successful attempt. {@code earlierDone} is null if an instance of release 0.6.0 wrote
   * the record.
   */
  record Success(JobAttempt attempt, boolean byCalendar, EarlierDone earlierDone) {}

  /** The last done period that was passed to a run. The start is null for a job's first run. */
  record EarlierDone(Long start) {}

  /** The total number of missed periods, the start of the latest, and when it was detected. */
  record Missed(long count, long last, long foundAt) {}

  /** Returns whether the key {@code done} is unchanged since this record was written. */
  boolean matchesDoneKey(Long done) {
    return forecast != null && Objects.equals(forecast.done(), done);
  }

  /**
   * Returns this record as it stands once its writer no longer holds the lock. The open attempt is
   * dropped if its period is done. Otherwise it counts as failed if it has not reported its end.
   */
  JobRecord settled(Long done) {
    if (open != null && done != null && done >= open.periodStartMillis()) {
      // For example, an operator has marked the period done without updating the record.
      return new JobRecord(since, forecast, null, 0, success, failure, 0, missed);
    }
    return token == 0 ? this : failed(0, UNREPORTED);
  }

  long successStartedAt() {
    return success == null ? 0 : success.attempt().startedMillis();
  }

  boolean hasRun() {
    return open != null || success != null;
  }

  JobRecord withForecast(Forecast expected) {
    return registered(since, expected);
  }

  JobRecord registered(Long now, Forecast expected) {
    return new JobRecord(now, expected, open, token, success, failure, failures, missed);
  }

  JobRecord begun(JobAttempt attempt, long fencingToken, PeriodRange found, Forecast expected) {
    Missed all =
        found.count() == 0
            ? missed
            : new Missed(
                (missed == null ? 0 : missed.count()) + found.count(),
                found.last(),
                attempt.startedMillis());
    return new JobRecord(since, expected, attempt, fencingToken, success, failure, failures, all);
  }

  JobRecord succeeded(long durationMillis, boolean byCalendar, Long lastDone, Forecast expected) {
    Success last =
        new Success(
            openAttemptWith(open.number(), durationMillis, ""),
            byCalendar,
            new EarlierDone(lastDone));
    return new JobRecord(since, expected, null, 0, last, failure, 0, missed);
  }

  /** Returns a copy in which the open attempt has failed. */
  public JobRecord failed(long durationMillis, String message) {
    JobAttempt last = openAttemptWith(open.number(), durationMillis, shortened(message));
    int count = failures == Integer.MAX_VALUE ? failures : failures + 1;
    return new JobRecord(since, forecast, open, 0, success, last, count, missed);
  }

  /** Returns a copy in which the open attempt has ended, but does not count as an attempt. */
  public JobRecord withdrawn(long durationMillis) {
    JobAttempt before = openAttemptWith(open.number() - 1, durationMillis, "");
    return new JobRecord(since, forecast, before, 0, success, failure, failures, missed);
  }

  /** Returns a copy in which the open period has used none of its attempts. */
  JobRecord withoutAttempts() {
    JobAttempt none = openAttemptWith(0, open.durationMillis(), "");
    return new JobRecord(since, forecast, none, 0, success, failure, failures, missed);
  }

  private JobAttempt openAttemptWith(int number, long durationMillis, String message) {
    return new JobAttempt(
        open.periodStartMillis(),
        open.periodEndMillis(),
        number,
        open.instance(),
        open.startedMillis(),
        durationMillis,
        message);
  }

  private static String shortened(String text) {
    StringBuilder kept = new StringBuilder();
    text.codePoints()
        .limit(MESSAGE_MAX)
        .map(point -> Character.getType(point) == Character.SURROGATE ? '?' : point)
        .forEach(kept::appendCodePoint);
    return kept.length() < text.length() ? kept + "..." : kept.toString();
  }

  /** Returns the message to store for a run's exception, including its root cause. */
  public static String describe(Throwable thrown) {
    try {
      // Failing a Vert.x future with a string creates an exception without a stack trace.
      boolean isText = thrown.getStackTrace().length == 0 && thrown.getMessage() != null;
      String text = isText ? thrown.getMessage() : thrown.toString();
      Throwable root = Causes.root(thrown);
      return root.getMessage() == null || text.contains(root.getMessage())
          ? text
          : text + "; caused by " + root;
    } catch (RuntimeException brokenException) {
      return thrown.getClass().getName();
    }
  }

  // ---- The stored form. Readers ignore unknown fields.

  JsonObject toJson() {
    JsonObject json = new JsonObject().put("since", since).put("failures", failures);
    if (forecast != null) {
      json.put("done", forecast.done())
          .put("next", forecast.next())
          .put("dueBy", forecast.dueBy())
          .put("maxAttempts", forecast.maxAttempts())
          .put("timeoutMillis", forecast.timeoutMillis())
          .put("scheduled", forecast.isScheduled());
      if (forecast.startWithinMillis() != 0) {
        json.put("startWithinMillis", forecast.startWithinMillis());
      }
      if (forecast.calendarError() != null) {
        json.put("calendarError", forecast.calendarError());
      }
    }
    if (open != null) {
      json.put("open", open.toJson()).put("token", token);
    }
    if (success != null) {
      json.put("success", success.attempt().toJson()).put("byCalendar", success.byCalendar());
      if (success.earlierDone() != null) {
        json.put("earlierDone", success.earlierDone().start());
      }
    }
    if (failure != null) {
      json.put("failure", failure.toJson());
    }
    if (missed != null) {
      json.put("missed", missed.count())
          .put("lastMissed", missed.last())
          .put("missedFoundAt", missed.foundAt());
    }
    return json;
  }

  /** Parses the stored form, and throws a runtime exception if it is malformed. */
  static JobRecord of(JsonObject json) {
    JobAttempt open = attempt(json, "open");
    JobAttempt success = attempt(json, "success");
    return new JobRecord(
        json.getLong("since"),
        new Forecast(
            json.getLong("done"),
            json.getLong("next"),
            json.getLong("dueBy"),
            json.getInteger("maxAttempts"),
            json.getLong("timeoutMillis"),
            json.getLong("startWithinMillis", 0L),
            json.getBoolean("scheduled", false),
            json.getString("calendarError")),
        open,
        open == null ? 0 : json.getLong("token"),
        success == null
            ? null
            : new Success(
                success,
                json.getBoolean("byCalendar"),
                json.containsKey("earlierDone")
                    ? new EarlierDone(json.getLong("earlierDone"))
                    : null),
        attempt(json, "failure"),
        json.getInteger("failures"),
        json.containsKey("missed")
            ? new Missed(
                json.getLong("missed"), json.getLong("lastMissed"), json.getLong("missedFoundAt"))
            : null);
  }

  private static JobAttempt attempt(JsonObject json, String name) {
    return json.containsKey(name) ? new JobAttempt(json.getJsonObject(name)) : null;
  }
}
