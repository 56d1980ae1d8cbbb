package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the status of a periodic {@link Job} across all clients: the current run, the last
 * success and failure, missed periods and warnings. A period is the interval, such as an hour or a
 * day, in which the job should succeed once.
 *
 * <p>Times are milliseconds since the epoch, and unknown values are null.
 *
 * @param lastDoneMillis the start of the last period that is done, meaning that a run succeeded for
 *     it
 * @param nextMillis the start of the next period, as computed by the client that last ran the job
 * @param holder the name of the process that currently holds the job's lock
 * @param running the attempt that is in progress
 * @param failures the number of failed attempts since the last success
 * @param missed the number of periods that have ended without a success
 * @param lastMissedMillis the start of the last missed period
 * @param warnings a human-readable text for each current problem. The keys are {@link #FAILING}
 *     (attempts keep failing), {@link #MISSED} (a period was missed), {@link #OVERDUE} (a run is
 *     late or takes too long) and {@link #BLOCKED} (a faulty schedule or stored time prevents
 *     runs). Later releases may add keys
 */
public record JobInfo(
    String name,
    Long lastDoneMillis,
    Long nextMillis,
    String holder,
    JobAttempt running,
    JobAttempt lastSuccess,
    JobAttempt lastFailure,
    int failures,
    long missed,
    Long lastMissedMillis,
    Map<String, String> warnings) {
  /** Three attempts in a row have failed, or the period has no attempt left. */
  public static final String FAILING = "failing";

  /** A missed period was found within the last 24 hours, or no run has succeeded since. */
  public static final String MISSED = "missed";

  /**
   * A run is more than a minute past its timeout or period, or a due run is more than a minute
   * late.
   */
  public static final String OVERDUE = "overdue";

  /**
   * The calendar fails, or the key {@code done} is invalid, or more than a minute in the future.
   */
  public static final String BLOCKED = "blocked";

  /** Creates an instance with an immutable copy of the warnings, sorted by name. */
  public JobInfo {
    warnings = Collections.unmodifiableMap(new TreeMap<>(warnings));
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public JobInfo(JsonObject json) {
    this(
        json.getString("name"),
        json.getLong("lastDoneMillis"),
        json.getLong("nextMillis"),
        json.getString("holder"),
        attempt(json.getJsonObject("running")),
        attempt(json.getJsonObject("lastSuccess")),
        attempt(json.getJsonObject("lastFailure")),
        json.getInteger("failures"),
        json.getLong("missed"),
        json.getLong("lastMissedMillis"),
        texts(json.getJsonObject("warnings")));
  }

  private static JobAttempt attempt(JsonObject json) {
    return json == null ? null : new JobAttempt(json);
  }

  private static Map<String, String> texts(JsonObject json) {
    Map<String, String> texts = new TreeMap<>();
    json.fieldNames().forEach(name -> texts.put(name, json.getString(name)));
    return texts;
  }

  /** Returns the JSON form. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("name", name)
        .put("lastDoneMillis", lastDoneMillis)
        .put("nextMillis", nextMillis)
        .put("holder", holder)
        .put("running", running == null ? null : running.toJson())
        .put("lastSuccess", lastSuccess == null ? null : lastSuccess.toJson())
        .put("lastFailure", lastFailure == null ? null : lastFailure.toJson())
        .put("failures", failures)
        .put("missed", missed)
        .put("lastMissedMillis", lastMissedMillis)
        .put("warnings", new JsonObject(new LinkedHashMap<String, Object>(warnings)));
  }
}
