package io.balsa.client.job;

/** Consecutive periods, by the starts of the first and the last. */
public record PeriodRange(long count, long first, long last) {
  static final PeriodRange NONE = new PeriodRange(0, 0, 0);
}
