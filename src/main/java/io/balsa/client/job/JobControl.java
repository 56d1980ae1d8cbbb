package io.balsa.client.job;

import io.vertx.core.json.JsonObject;
import java.util.Objects;

/**
 * The value of a job's key {@code control}, which holds an operator's commands. Instances only read
 * it. It is separate from the record, because instances of 0.6.0 drop the record's unknown fields.
 *
 * @param resumedAt when the last pause ended, or 0
 * @param request the last request to run now, or null
 */
public record JobControl(boolean isPaused, long resumedAt, RunRequest request) {
  static final JobControl NONE = new JobControl(false, 0, null);

  /**
   * A request to run the current period. It notes the state that the operator saw, and so lapses
   * with the next success without a further write.
   *
   * @param isRepeat whether the period was done already
   * @param lastDone what the run gets as its last done period, or null
   * @param seenDone the key {@code done}, or null
   * @param seenSuccess when the last successful attempt began, or 0
   * @param seenAttempt when the last unsuccessful attempt since then began, or 0
   */
  record RunRequest(
      long at, boolean isRepeat, Long lastDone, Long seenDone, long seenSuccess, long seenAttempt) {
    boolean isPending(Long done, JobRecord record) {
      return Objects.equals(seenDone, done) && seenSuccess == record.successStartedAt();
    }

    /** Returns whether no attempt has begun since the request. */
    boolean awaitsFirstAttempt(JobRecord record) {
      return record.open() == null || record.open().startedMillis() == seenAttempt;
    }
  }

  /** Returns the stored form. Readers ignore unknown fields. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("paused", isPaused).put("resumedAt", resumedAt);
    return request == null
        ? json
        : json.put(
            "run",
            new JsonObject()
                .put("at", request.at())
                .put("repeat", request.isRepeat())
                .put("lastDone", request.lastDone())
                .put("seenDone", request.seenDone())
                .put("seenSuccess", request.seenSuccess())
                .put("seenAttempt", request.seenAttempt()));
  }

  /** Throws a runtime exception if the JSON has another form. */
  static JobControl of(JsonObject json) {
    JsonObject run = json.getJsonObject("run");
    return new JobControl(
        json.getBoolean("paused"),
        json.getLong("resumedAt", 0L),
        run == null
            ? null
            : new RunRequest(
                run.getLong("at"),
                run.getBoolean("repeat"),
                run.getLong("lastDone"),
                run.getLong("seenDone"),
                run.getLong("seenSuccess"),
                run.getLong("seenAttempt")));
  }
}
