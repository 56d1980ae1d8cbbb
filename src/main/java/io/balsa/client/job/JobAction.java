package io.balsa.client.job;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * An operator's command to a job. It needs only the job's keys, so every API can apply it without
 * knowing the schedule.
 */
public sealed interface JobAction {
  /**
   * How often an API tries again if another operator has changed the key {@code control} meanwhile.
   */
  int RETRIES_MAX = 5;

  /** A time needs an offset, because the job's zone is not known here. */
  String TIME_RULE = "a time with an offset, such as 2030-01-31T02:00:00Z";

  /**
   * Returns the new value of the key {@code control}.
   *
   * @throws RefusedException if the job's state does not allow the command
   */
  JobControl applyTo(JobState state, long now);

  /**
   * Reads an operator's time, in epoch milliseconds. The result is empty unless the text follows
   * {@link #TIME_RULE}.
   */
  static Optional<Long> parseTime(String text) {
    try {
      return Optional.of(
          OffsetDateTime.parse(text.strip().replace(' ', 'T')).toInstant().toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  /** The refusal after the last retry. */
  static RefusedException contended() {
    return ClientErrors.conflict("other commands keep changing the job: try again");
  }

  /** Lets no further run begin. */
  record Pause() implements JobAction {
    @Override
    public JobControl applyTo(JobState state, long now) {
      JobControl control = state.control();
      return new JobControl(true, control.resumedAt(), control.request());
    }
  }

  /** Ends a pause. */
  record Resume() implements JobAction {
    @Override
    public JobControl applyTo(JobState state, long now) {
      JobControl control = state.control();
      return control.isPaused() ? new JobControl(false, now, control.request()) : control;
    }
  }

  /**
   * Makes the current period due, with fresh attempts.
   *
   * @param mayRepeat whether the operator has confirmed that a period which is done should run
   *     again
   * @param lastDone replaces what the run gets as its last done period, unless it is null
   */
  record RunNow(boolean mayRepeat, Long lastDone) implements JobAction {
    @Override
    public JobControl applyTo(JobState state, long now) {
      JobControl control = state.control();
      Long done = state.done();
      if (control.isPaused()) {
        throw ClientErrors.conflict("the job is paused: resume it first");
      }
      if (done != null && done > now + JobPlanner.SKEW_MILLIS_MAX) {
        throw ClientErrors.conflict(
            "the job counts as done until "
                + Instant.ofEpochMilli(done)
                + ": correct the key "
                + state.doneKey().keyText());
      }
      boolean isRepeat = state.isCurrentPeriodDone(now);
      if (isRepeat && !mayRepeat) {
        throw ClientErrors.conflict(
            "the period of "
                + Instant.ofEpochMilli(done)
                + " is done already; to repeat it, confirm with runAgain, or with the option 'again'");
      }
      JobRecord record = state.record();
      long seenAttempt = record.open() == null ? 0 : record.open().startedMillis();
      return new JobControl(
          false,
          control.resumedAt(),
          new JobControl.RunRequest(
              now,
              isRepeat,
              lastDoneOfRun(state, isRepeat, now),
              done,
              record.successStartedAt(),
              seenAttempt));
    }

    private Long lastDoneOfRun(JobState state, boolean isRepeat, long now) {
      if (lastDone != null) {
        long limit = isRepeat ? state.done() : now;
        if (lastDone >= limit) {
          throw ClientErrors.invalid(
              "lastDone: found "
                  + Instant.ofEpochMilli(lastDone)
                  + ", expected a time before "
                  + Instant.ofEpochMilli(limit));
        }
        return lastDone;
      }
      JobControl.RunRequest earlier = state.pendingRequest();
      if (earlier != null && earlier.isRepeat() == isRepeat) {
        return earlier.lastDone();
      }
      if (!isRepeat) {
        return state.done();
      }
      if (!state.knowsEarlierDone()) {
        throw ClientErrors.conflict(
            "it is not recorded which period was done before that of "
                + Instant.ofEpochMilli(state.done())
                + "; supply its start as the last done time");
      }
      return state.record().success().earlierDone().start();
    }
  }
}
