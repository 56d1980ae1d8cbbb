package io.balsa.client.job;

/**
 * Describes consecutive periods of a job, such as the periods missed during an outage. It holds
 * their number and the start times of the first and the last, in epoch milliseconds.
 */
public record PeriodRange(long count, long first, long last) {
  static final PeriodRange NONE = new PeriodRange(0, 0, 0);
}
