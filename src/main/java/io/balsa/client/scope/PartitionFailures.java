package io.balsa.client.scope;

import io.balsa.client.core.Backoff;
import io.balsa.client.core.Scheduler;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * Decides when an instance is so broken that it should withdraw from the partitions, and for how
 * long. It counts rounds, each of which ends once every partition of the share has failed again. A
 * single partition whose work keeps running therefore prevents a withdrawal.
 *
 * <p>The rounds outlast a withdrawal, so an instance that is still broken leaves again soon. This
 * class is confined to the client's scheduler.
 */
final class PartitionFailures {
  private static final int ROUNDS = 4;
  // However many instances fail, this keeps the partitions from moving as fast as they can.
  private static final long STAY_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
  // Broken work may fail only after a timeout, such as the 127 s of a TCP connect on Linux.
  private static final long HEALTHY_NANOS = TimeUnit.MINUTES.toNanos(3);
  private static final long LONG_PRESENCE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Scheduler scheduler;
  private final Backoff backoff = Backoff.ofWithdrawals();
  private final BitSet failed = new BitSet(); // In this round.
  private int rounds;
  private long joinedNanos;

  PartitionFailures(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Notes that the instance has got a new presence. */
  void joined() {
    joinedNanos = scheduler.nanos();
    failed.clear();
  }

  /** Notes the end of a run. One that has returned or has lasted long clears all failures. */
  void ended(long beganNanos, boolean hasReturned) {
    if (hasReturned || scheduler.nanos() - beganNanos > HEALTHY_NANOS) {
      failed.clear();
      rounds = 0;
    }
  }

  /** Notes that a partition's work has failed, and returns whether the instance should withdraw. */
  boolean isBrokenAfter(int partition, BitSet share) {
    failed.set(partition);
    failed.and(share);
    if (!share.get(partition) || !failed.equals(share)) {
      return false;
    }
    failed.clear();
    rounds = Math.min(rounds + 1, ROUNDS);
    return rounds == ROUNDS && scheduler.nanos() - joinedNanos >= STAY_NANOS_MIN;
  }

  /**
   * Returns how long the instance stays away. Only a long presence resets this time, because
   * instances that pass a poisoned partition around may work healthy ones in between.
   */
  long nextAbsenceMillis() {
    if (scheduler.nanos() - joinedNanos > LONG_PRESENCE_NANOS) {
      backoff.reset();
    }
    return backoff.nextMillis(scheduler.random());
  }
}
