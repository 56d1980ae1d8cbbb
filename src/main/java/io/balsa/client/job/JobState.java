package io.balsa.client.job;

import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Objects;

/**
 * The keys of a job at one revision. Those that do not exist are null.
 *
 * @param lockKey one of the lock's keys
 */
public record JobState(
    long revision, KeyValue doneKey, KeyValue recordKey, KeyValue lockKey, KeyValue controlKey) {
  /**
   * The start of the last period that is done; null for none.
   *
   * @throws RefusedException if the key has anything else
   */
  public Long done() {
    if (doneKey == null) {
      return null;
    }
    try {
      return Math.min(Timetable.NEVER, Instant.parse(doneKey.text().strip()).toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw ClientErrors.invalid(
          doneKey.keyText()
              + ": expected an instant such as 2030-01-31T00:00:00Z; correct or delete the key");
    }
  }

  /** Whether the key {@code done} is valid, and has this start or a later one. */
  public boolean isDone(long start) {
    try {
      return doneKey != null && done() >= start;
    } catch (RefusedException invalid) {
      return false;
    }
  }

  /** A record that cannot be read counts as none: it must not stop the job. */
  JobRecord record() {
    try {
      return recordKey == null ? JobRecord.EMPTY : JobRecord.of(recordKey.json());
    } catch (RuntimeException notARecord) {
      return JobRecord.EMPTY;
    }
  }

  /** A value that cannot be read counts as none, like a record. */
  JobControl control() {
    try {
      return controlKey == null ? JobControl.NONE : JobControl.of(controlKey.json());
    } catch (RuntimeException notAControl) {
      return JobControl.NONE;
    }
  }

  public boolean isPaused() {
    return control().isPaused();
  }

  /**
   * Returns the operator's request to run now, or null if there is none or a run has succeeded
   * since.
   */
  JobControl.RunRequest pendingRequest() {
    JobControl.RunRequest request = control().request();
    return request != null && request.isPending(done(), record()) ? request : null;
  }

  /** Returns what the record means once its last writer has lost the lock. */
  JobRecord settledRecord() {
    JobControl.RunRequest request = pendingRequest();
    // The attempts to repeat a period stay open, although the period is done.
    return record().settled(request != null && request.isRepeat() ? null : done());
  }

  /**
   * Returns whether the current period is done, or may be because the record does not say when it
   * ends.
   */
  boolean isCurrentPeriodDone(long now) {
    Long done = done();
    JobRecord record = record().settled(done);
    return done != null
        && record.open() == null
        && (!record.matchesDoneKey(done) || now < record.forecast().next());
  }

  /**
   * Returns whether the record says which period was done before the period in the key {@code
   * done}.
   */
  boolean knowsEarlierDone() {
    JobRecord.Success success = record().success();
    return success != null
        && success.earlierDone() != null
        && Objects.equals(success.attempt().periodStartMillis(), done());
  }

  /** As the holder of the lock sees it. */
  public JobState withoutLock() {
    return new JobState(revision, doneKey, recordKey, null, controlKey);
  }
}
