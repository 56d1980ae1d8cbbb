package io.balsa.jdk;

import io.balsa.client.LockOptions;
import java.time.Duration;

/** Converts a time to live to the whole seconds of a lease. */
final class Ttl {
  static final Duration DEFAULT = Duration.ofSeconds(LockOptions.TTL_SECONDS);

  private Ttl() {}

  /** Rounds up, so that a lease never ends earlier than requested. */
  static long seconds(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("ttl: found " + ttl + ", expected a positive duration");
    }
    long seconds = ttl.getSeconds();
    return ttl.getNano() == 0 || seconds == Long.MAX_VALUE ? seconds : seconds + 1;
  }
}
