package io.balsa.jdk;

import java.time.Duration;
import java.time.Instant;

/**
 * One run of a {@link Job}, as the store remembers it. Times are by the clock of its instance.
 *
 * @param number its place among the attempts in its period, from 1
 * @param instance the host and the process ID
 * @param duration how long it took, or has taken so far; zero if it never reported its end
 * @param message why it failed, cut to 500 characters; otherwise empty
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
