package io.balsa.client.core;

import io.balsa.client.BalsaException;

/**
 * A lease, or a hold on one, whose end any thread can read from the clock. Every lease, lock,
 * leadership and scope that Balsa makes has this interface.
 */
public interface Expiring {
  /** Until it is given up, unless it is renewed; 0 or less if it is overdue. */
  long remainingMillis();

  /** The reason of an overdue one. */
  BalsaException expiry();
}
