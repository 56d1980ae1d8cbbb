package io.balsa.client.core;

import io.vertx.core.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Tells a test store what it cannot see in a client's requests and timers. Every other client has
 * {@link #NONE}. Any thread may call these methods.
 */
public interface TestHooks {
  /** Does nothing. */
  TestHooks NONE = new TestHooks() {};

  /**
   * Returns whether the calendar is exact: all clients and the store share it, and its timers fire
   * on time. The client then needs no margin against clocks that differ or jump.
   */
  default boolean hasExactCalendar() {
    return false;
  }

  /**
   * Reports that the client renews a lease.
   *
   * @param givenUp succeeds when the application has let go of the lease, and fails if it is lost
   */
  default void leaseKept(String leaseId, Future<?> givenUp) {}

  /**
   * Reports that Balsa hands work to the application's code. Cancel the result when it has ended.
   *
   * @param mustEnd tells whether the work is expected to end without a further event
   * @param runsOn tells whether the work occupies a thread
   */
  default Scheduler.Pending workBegan(
      String name, BooleanSupplier mustEnd, Predicate<Thread> runsOn) {
    return Scheduler.Pending.NONE;
  }
}
