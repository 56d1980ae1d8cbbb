package io.balsa.jdk;

import io.balsa.client.job.JobReport;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Reports the status of a {@link Job} across all instances: the current run, the last success and
 * failure, missed periods and warnings. A period is the interval, such as an hour or a day, in
 * which the job should succeed once.
 */
public class JobInfo {
  private final io.balsa.client.JobInfo info;
  private final boolean isPaused;
  private final Long pausedAtMillis;
  private final boolean wasScheduled;

  JobInfo(JobReport report) {
    this.info = report.info();
    this.isPaused = report.isPaused();
    this.pausedAtMillis = report.pausedAtMillis();
    this.wasScheduled = report.wasScheduled();
  }

  /** Returns whether the job is {@linkplain Job#pause paused}. */
  public boolean isPaused() {
    return isPaused;
  }

  /**
   * Returns when the current pause began. The result is empty if the job is not paused, or if the
   * stored pause has no time.
   */
  public Optional<Instant> pausedAt() {
    return time(pausedAtMillis);
  }

  /**
   * Returns whether any instance has scheduled or run the job. A command for a misspelt name, such
   * as {@link Job#pause}, creates a job for which this is false.
   */
  public boolean wasScheduled() {
    return wasScheduled;
  }

  /** Returns the job's name. */
  public String name() {
    return info.name();
  }

  /** Returns the start of the last period that is done. */
  public Optional<Instant> lastDone() {
    return time(info.lastDoneMillis());
  }

  /** Returns the start of the next period, as the last run expected it. */
  public Optional<Instant> next() {
    return time(info.nextMillis());
  }

  /** Returns the name of the process that currently holds the job's lock. */
  public Optional<String> holder() {
    return Optional.ofNullable(info.holder());
  }

  /** Returns the attempt that is in progress. */
  public Optional<JobAttempt> running() {
    return Optional.ofNullable(info.running()).map(JobAttempt::of);
  }

  /** Returns the last attempt that has succeeded. */
  public Optional<JobAttempt> lastSuccess() {
    return Optional.ofNullable(info.lastSuccess()).map(JobAttempt::of);
  }

  /** Returns the last failed attempt. An attempt that a shutdown cancelled is not a failure. */
  public Optional<JobAttempt> lastFailure() {
    return Optional.ofNullable(info.lastFailure()).map(JobAttempt::of);
  }

  /** Returns the number of failed attempts since the last success. */
  public int failures() {
    return info.failures();
  }

  /** Returns the number of periods that have ended without a success. */
  public long missed() {
    return info.missed();
  }

  /** Returns the start of the last period that has ended without a success. */
  public Optional<Instant> lastMissed() {
    return time(info.lastMissedMillis());
  }

  /**
   * Returns the job's warnings, as a map from name to human-readable text. Later releases may add
   * names.
   *
   * <ul>
   *   <li>{@code failing}: three attempts in a row have failed, or the period has no attempt left.
   *   <li>{@code missed}: a missed period was found within the last 24 hours, or no run has
   *       succeeded since.
   *   <li>{@code overdue}: a run is more than a minute past its timeout or period, or a due run or
   *       retry is more than a minute late.
   *   <li>{@code blocked}: the calendar fails, or the key {@code done} is invalid or more than a
   *       minute in the future.
   * </ul>
   */
  public Map<String, String> warnings() {
    return info.warnings();
  }

  private static Optional<Instant> time(Long millis) {
    return Optional.ofNullable(millis).map(Instant::ofEpochMilli);
  }

  @Override
  public String toString() {
    return info.toString();
  }
}
