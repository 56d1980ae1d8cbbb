package io.balsa.client.job;

import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * A snapshot of the stored keys of a periodic job, all read at one revision. Its methods parse the
 * keys to tell, for example, whether the job is paused or has already run in the current period. A
 * key that does not exist is null.
 *
 * @param lockKey the key of the client that holds the job's lock; null if the lock is free
 */
public record JobState(
    long revision, KeyValue doneKey, KeyValue recordKey, KeyValue lockKey, KeyValue controlKey) {
  /**
   * The most keys of the lock that a reader fetches to find the holder. Current clients do not
   * queue for a job's lock, so there is normally one key at most.
   */
  public static final int LOCK_KEYS_MAX = 64;

  /** Returns the holder's key among the keys of a job's lock, or null if there is none. */
  public static KeyValue holderOf(List<KeyValue> lockKeys) {
    return lockKeys.stream().min(Comparator.comparingLong(KeyValue::createRevision)).orElse(null);
  }

  /**
   * Returns the start of the last period that is done, or null if there is none.
   *
   * @throws RefusedException if the key {@code done} does not contain an instant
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

  /**
   * Returns whether the key {@code done} is valid, and contains the given start or a later time.
   */
  public boolean isDone(long start) {
    try {
      return doneKey != null && done() >= start;
    } catch (RefusedException invalid) {
      return false;
    }
  }

  /** Parses the record. A malformed record is treated as empty, so that it cannot stop the job. */
  JobRecord record() {
    try {
      return recordKey == null ? JobRecord.EMPTY : JobRecord.of(recordKey.json());
    } catch (RuntimeException notARecord) {
      return JobRecord.EMPTY;
    }
  }

  /** Parses the operator's commands. A malformed value is treated as no command. */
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

  /** Returns when the current pause began, or null if there is none or its start is unknown. */
  public Long pausedAt() {
    return control().pausedAt();
  }

  /** Returns whether a recorded attempt has not ended, and its instance still holds the lock. */
  boolean isRunning() {
    return lockKey != null && lockKey.createRevision() == record().token();
  }

  /** Returns whether the store has any key of the job, if only a command. */
  public boolean exists() {
    return wasScheduled() || controlKey != null;
  }

  /** Returns false if no instance has left a trace of the job, as with a misspelt name. */
  public boolean wasScheduled() {
    return doneKey != null || recordKey != null || lockKey != null;
  }

  /**
   * Returns the operator's request to run now, or null if there is none or a run has succeeded
   * since.
   */
  JobControl.RunRequest pendingRequest() {
    JobControl.RunRequest request = control().request();
    return request != null && request.isPending(done(), record()) ? request : null;
  }

  /**
   * Returns whether the last attempt's period has ended unfinished, and no period follows it, as
   * after the calendar was switched off. Such a period gets another attempt only on request.
   *
   * @param next the start of the next period
   */
  boolean hasLastPeriodLapsed(long next, long now) {
    JobRecord record = settledRecord();
    JobControl.RunRequest request = pendingRequest();
    return next == Timetable.NEVER
        && record.open() != null
        && record.open().periodEndMillis() <= now
        && (request == null || !request.awaitsFirstAttempt(record));
  }

  /**
   * Returns whether the time in which a run may start is over. An operator's request always gets
   * one attempt, and the limit for its retries counts from the request.
   *
   * @param limitMillis how late a run may start, or 0 for no limit
   */
  boolean isTooLate(long periodStart, long limitMillis, long now) {
    JobControl.RunRequest request = pendingRequest();
    if (limitMillis == 0 || (request != null && request.awaitsFirstAttempt(settledRecord()))) {
      return false;
    }
    return now - Math.max(periodStart, request == null ? 0 : request.at()) > limitMillis;
  }

  /**
   * Returns whether a period for which it is {@linkplain #isTooLate too late} counts as missed. It
   * does not if it was only being repeated, or if its limit passed during a pause.
   */
  boolean isMissedByLateness(long periodStart, long limitMillis, long now) {
    return !isDone(periodStart)
        && control().resumed(now).pauses().stream()
            .noneMatch(pause -> pause.skips(periodStart + limitMillis));
  }

  /** Returns the record as it stands once its writer no longer holds the lock. */
  JobRecord settledRecord() {
    JobControl.RunRequest request = pendingRequest();
    // The attempts to repeat a period stay open, although the period is done.
    return record().settled(request != null && request.isRepeat() ? null : done());
  }

  /**
   * Returns whether the current period is done. If the record does not say when the last done
   * period ends, that period is assumed to be the current period.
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

  /** Returns this state without the lock key, so that the holder is not blocked by its own lock. */
  public JobState withoutLock() {
    return new JobState(revision, doneKey, recordKey, null, controlKey);
  }
}
