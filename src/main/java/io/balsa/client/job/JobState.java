package io.balsa.client.job;

import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import java.time.DateTimeException;
import java.time.Instant;

/**
 * The keys of a job at one revision. Those that do not exist are null.
 *
 * @param lockKey one of the lock's keys
 */
public record JobState(long revision, KeyValue doneKey, KeyValue recordKey, KeyValue lockKey) {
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

  /** As the holder of the lock sees it. */
  public JobState unlocked() {
    return new JobState(revision, doneKey, recordKey, null);
  }
}
