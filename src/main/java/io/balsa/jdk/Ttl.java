package io.balsa.jdk;

import io.balsa.client.LockOptions;
import io.balsa.mvcc.command.Command.LeaseGrant;
import java.time.Duration;

/** Converts a time to live to the whole seconds of a lease. */
final class Ttl {
  static final Duration DEFAULT = Duration.ofSeconds(LockOptions.TTL_SECONDS);
  private static final Duration MAX = Duration.ofSeconds(LeaseGrant.TTL_SECONDS_MAX);

  private Ttl() {}

  /** Rounds up, so that a lease never ends earlier than requested. */
  static long seconds(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("ttl: found " + ttl + ", expected a positive duration");
    }
    if (ttl.compareTo(MAX) > 0) {
      throw new IllegalArgumentException(
          "ttl: found " + ttl + ", expected at most " + MAX.toSeconds() + " s (285 years)");
    }
    long seconds = ttl.getSeconds();
    return ttl.getNano() == 0 ? seconds : seconds + 1;
  }
}
