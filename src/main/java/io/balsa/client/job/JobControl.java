package io.balsa.client.job;

import io.vertx.core.json.JsonObject;
import java.util.Objects;

/**
 * Holds an operator's commands for a periodic job: whether the job is paused, and the last request
 * to run it now. It is stored as JSON in the job's key {@code control}. Running the job reads this
 * key, but never changes it.
 *
 * <p>The commands are stored apart from the job's run history ({@link JobRecord}). Clients of
 * release 0.6.0 do not know them, and would drop them when rewriting that history.
 *
 * @param resumedAt when the last pause ended, or 0
 * @param request the last request to run now, or null
 */
public record JobControl(boolean isPaused, long resumedAt, RunRequest request) {
  static final JobControl NONE = new JobControl(false, 0, null);

  /**
   * A request to run the current period. It stores the job's state at the time of the request, and
   * is pending only while that state lasts. The next success therefore ends the request without
   * another write.
   *
   * @param isRepeat whether the period was done already
   * @param lastDone the start of the last done period to pass to the run, or null
   * @param seenDone the value of the key {@code done}, or null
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

  /** Parses the stored form, and throws a runtime exception if it is malformed. */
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
