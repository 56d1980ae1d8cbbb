package io.balsa.jdk;

import java.time.Duration;
import java.time.Instant;

/**
 * Describes one running or finished attempt of a {@link Job}, as recorded in the store. Times come
 * from the clock of the instance that made the attempt.
 *
 * @param number the number of the attempt within its period, starting at 1
 * @param instance the host and the ID of the process that made the attempt
 * @param duration how long the attempt took, or has taken so far; zero if it never reported its end
 * @param message why the attempt failed, cut to 500 characters; empty if it has not failed
 */
public record JobAttempt(
    Instant periodStart,
    int number,
    String instance,
    Instant started,
    Duration duration,
    String message) {
  static JobAttempt of(io.balsa.client.JobAttempt attempt) {
    return new JobAttempt(
        Instant.ofEpochMilli(attempt.periodStartMillis()),
        attempt.number(),
        attempt.instance(),
        Instant.ofEpochMilli(attempt.startedMillis()),
        Duration.ofMillis(attempt.durationMillis()),
        attempt.message());
  }
}
