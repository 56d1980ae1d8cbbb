package io.balsa.client.core;

import io.balsa.client.BalsaException;

/**
 * Tells how long a lease, or something that depends on a lease, remains valid. Any thread can check
 * this, because the answer comes from the local clock.
 *
 * <p>Every lease, lock and leadership that Balsa creates implements this interface. So does the
 * {@code Scope} object that Balsa passes to work running under a lock.
 */
public interface Expiring {
  /**
   * Returns the time until the client gives the lease up, unless a renewal succeeds first. The
   * result is 0 or less if that time has passed.
   */
  long remainingMillis();

  /** Returns the exception to report when no time remains. */
  BalsaException expiry();
}
