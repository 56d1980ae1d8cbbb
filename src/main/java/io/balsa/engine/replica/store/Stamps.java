package io.balsa.engine.replica.store;

import io.balsa.engine.MachineEntry;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.StagedWrites;
import java.util.random.RandomGenerator;

/** Stamps the commands and timers that this member proposes, and estimates what each will cost. */
final class Stamps {
  private static final int HISTORY_BYTES_PER_KEY = 128;
  private static final int DECAY = 16; // A large command is forgotten after some dozen small ones.

  private final ReplicaState state;
  private final IndexQuota index;
  private final RandomGenerator random;
  private Proposals.Cost cost = new Proposals.Cost(HISTORY_BYTES_PER_KEY, 0);

  Stamps(ReplicaState state, IndexQuota index, RandomGenerator random) {
    this.state = state;
    this.index = index;
    this.random = random;
  }

  /** The ceiling is absolute, so any number of commands in flight stay within the quotas. */
  MachineEntry.Stamp next() {
    Footprint now = state.store().footprint();
    long freeBytes = state.options().quotaBytes - state.store().liveBytes();
    Footprint ceiling =
        new Footprint(
            Math.max(0, now.bytes() + Math.min(freeBytes, Long.MAX_VALUE / 2)),
            Math.max(0, now.indexBytes() + index.freeKeyBytes()));
    return new MachineEntry.Stamp(state.clockMillis(), random.nextLong(), ceiling);
  }

  /** Like the largest of the recent commands. */
  Proposals.Cost cost() {
    return cost;
  }

  /** A command has made these writes. */
  void written(StagedWrites writes) {
    cost =
        new Proposals.Cost(
            decayed(cost.indexBytes(), (long) writes.keys() * HISTORY_BYTES_PER_KEY),
            decayed(cost.keptBytes(), writes.bytes()));
  }

  private static long decayed(long estimate, long newest) {
    return Math.max(newest, estimate - estimate / DECAY);
  }
}
