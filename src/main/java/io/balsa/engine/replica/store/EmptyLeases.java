package io.balsa.engine.replica.store;

import io.balsa.engine.replica.state.NextTick;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.lease.Lease;
import io.balsa.mvcc.lease.LeaseClock;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the marked leases that have had no keys for as long as their grants allow. Without that, a
 * key that is rewritten with a TTL of a day would leave a day's worth of leases behind.
 *
 * <p>Every member measures these times, so that a new leader continues. A member that starts counts
 * from its start, so a lease is never dropped early.
 */
final class EmptyLeases {
  private static final long NEVER = Long.MAX_VALUE;

  private final LeaseClock clock; // Its TTLs are the leases' emptySeconds.
  private final int checksPerTickMax;

  /**
   * Creates an instance without leases.
   *
   * @param retryNanos the time after which a drop is due again, if it was not applied
   * @param checksPerTickMax limits how many leases are checked in one tick
   */
  EmptyLeases(long retryNanos, int checksPerTickMax) {
    this.clock = new LeaseClock(new LeaseClock.Periods(retryNanos, NEVER, NEVER));
    this.checksPerTickMax = checksPerTickMax;
  }

  /** Forgets a lease that has ended. */
  void ended(long id) {
    clock.ended(id);
  }

  /** Returns the drops that a leader should propose now. Call it in each tick, on every member. */
  List<Command> due(Store store, long nowNanos, NextTick nextTick) {
    for (Lease lease : store.takeEmptiedLeases()) {
      clock.renewed(new Lease(lease.id(), lease.emptySeconds(), 0), nowNanos, nowNanos);
    }
    List<Command> drops = new ArrayList<>();
    for (LeaseClock.Due due : clock.due(nowNanos, checksPerTickMax)) {
      if (store.isDroppable(due.id())) {
        drops.add(new Command.LeaseDrop(due.id()));
      } else {
        clock.ended(due.id());
      }
    }
    if (clock.size() > 0) {
      nextTick.by(clock.nextDueNanos());
    }
    return drops;
  }
}
