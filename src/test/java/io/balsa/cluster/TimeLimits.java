package io.balsa.cluster;

/**
 * Claims about time hold only on a quiet machine. With {@code -Dnoisy=true} tests print what they
 * measure and do not judge it. The generous deadlines that end a hanging test stay.
 */
final class TimeLimits {
  static final boolean APPLY = !Boolean.getBoolean("noisy");

  private TimeLimits() {}

  /** The limit on a quiet machine, none on a noisy one. */
  static long of(long limit) {
    return APPLY ? limit : Long.MAX_VALUE;
  }
}
