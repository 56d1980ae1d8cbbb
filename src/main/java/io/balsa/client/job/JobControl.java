package io.balsa.client.job;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Holds an operator's commands for a periodic job: whether the job is paused, and the last request
 * to run it now. It is stored as JSON in the job's key {@code control}. Running the job reads this
 * key, but never changes it.
 *
 * <p>The commands are stored apart from the job's run history ({@link JobRecord}), so that a client
 * can watch for commands without hearing of every run.
 *
 * @param pausedAt when the current pause began. It is null if the job is not paused, or if release
 *     0.7.0 stored the pause
 * @param pauses the latest pauses that have ended, the oldest first. The job's next run needs them
 *     to tell skipped periods from missed periods
 * @param request the last request to run now, or null
 */
public record JobControl(
    boolean isPaused, Long pausedAt, List<EndedPause> pauses, RunRequest request) {
  static final JobControl NONE = new JobControl(false, null, List.of(), null);

  private static final int PAUSES_MAX = 10;

  public JobControl {
    pauses = List.copyOf(pauses);
  }

  /**
   * The time during which a job was paused.
   *
   * @param from 0 if the start is unknown, so that the pause covers all earlier periods
   */
  record EndedPause(long from, long until) {
    /** Returns whether a period with this end is skipped, and so does not count as missed. */
    boolean skips(long periodEnd) {
      return from < periodEnd && periodEnd <= until;
    }
  }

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

  /** Returns when the last pause ended, or 0. */
  long resumedAt() {
    return pauses.isEmpty() ? 0 : pauses.get(pauses.size() - 1).until();
  }

  /** Returns the commands after a pause. A pause in progress keeps its start. */
  JobControl paused(long now) {
    return isPaused ? this : new JobControl(true, now, pauses, request);
  }

  /** Returns the commands after a pause has ended. */
  JobControl resumed(long now) {
    if (!isPaused) {
      return this;
    }
    List<EndedPause> ended = new ArrayList<>(pausedAt == null ? List.of() : pauses);
    ended.add(new EndedPause(pausedAt == null ? 0 : Math.min(pausedAt, now), now));
    if (ended.size() > PAUSES_MAX) {
      EndedPause oldest = ended.remove(0);
      ended.set(0, new EndedPause(oldest.from(), ended.get(0).until()));
    }
    return new JobControl(false, null, ended, request);
  }

  JobControl withRequest(RunRequest next) {
    return new JobControl(isPaused, pausedAt, pauses, next);
  }

  /** Returns the stored form. Readers ignore unknown fields. */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("paused", isPaused).put("resumedAt", resumedAt());
    if (pausedAt != null) {
      json.put("pausedAt", pausedAt);
    }
    if (!pauses.isEmpty()) {
      JsonArray ended = new JsonArray();
      pauses.forEach(
          pause -> ended.add(JsonObject.of("from", pause.from(), "until", pause.until())));
      json.put("pauses", ended);
    }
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
    boolean isPaused = json.getBoolean("paused");
    return new JobControl(
        isPaused,
        isPaused ? json.getLong("pausedAt") : null,
        pausesOf(json),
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

  private static List<EndedPause> pausesOf(JsonObject json) {
    JsonArray stored = json.getJsonArray("pauses");
    if (stored == null) {
      long resumedAt = json.getLong("resumedAt", 0L);
      return resumedAt == 0 ? List.of() : List.of(new EndedPause(0, resumedAt));
    }
    List<EndedPause> pauses = new ArrayList<>();
    for (int i = Math.max(0, stored.size() - PAUSES_MAX); i < stored.size(); i++) {
      JsonObject pause = stored.getJsonObject(i);
      pauses.add(new EndedPause(pause.getLong("from"), pause.getLong("until")));
    }
    return pauses;
  }
}
