package io.balsa.engine.replica.store;

import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.lease.Lease;
import io.balsa.mvcc.lease.LeaseClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Proposals that the leader makes itself: the expiry of leases, records of the time that long
 * leases have left, and compactions. Every member keeps the clocks, so that a new leader can
 * continue.
 */
public final class LeaderDuties implements ReplicaPart {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long RETRY_NANOS = 1_000 * NANOS_PER_MILLI;
  private static final int LEASES_PER_TICK_MAX = 1_000;
  // In shortest leases, each longer than an election: clients must also find the new leader.
  private static final int GRACE_IN_SHORTEST_LEASES = 5;
  private static final long REVISION_MODE_NANOS = 10_000 * NANOS_PER_MILLI;
  // How much of the allowed history one compaction gives back.
  private static final int HISTORY_SHARE = 4;
  private static final int SAMPLES_PER_RETENTION = 10;

  private record Sample(long nanos, long revision) {}

  private final ReplicaState state;
  private final IndexQuota index;
  private final LeaseNote note;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private LeaseClock leases;
  private long leadingTerm; // 0 while this member does not lead.
  private long compactAskedNanos;
  private long compactAsked; // The revision; it is applied once the store has reached it.
  private long lastLookNanos;

  public LeaderDuties(ReplicaState state, IndexQuota index, LeaseNote note) {
    this.state = state;
    this.index = index;
    this.note = note;
    this.lastLookNanos = state.nowNanos();
    restart();
  }

  @Override
  public void storeReplaced(Replacement why) {
    if (why == Replacement.SNAPSHOT) {
      restart();
    }
  }

  /** Starts with the leases of the present state. */
  private void restart() {
    leases =
        new LeaseClock(
            new LeaseClock.Periods(
                RETRY_NANOS,
                state.options().leaseCheckpointMillis * NANOS_PER_MILLI,
                state.options().leaseTtlSecondsMin
                    * GRACE_IN_SHORTEST_LEASES
                    * 1_000
                    * NANOS_PER_MILLI));
    state.store().leases().forEach(lease -> renewed(lease, state.nowNanos()));
    samples.clear();
  }

  /** A lease was granted or renewed, now or before this member came to know of it. */
  public void renewed(Lease lease, long nowNanos) {
    leases.renewed(lease, note.times().seen(lease.renewals(), nowNanos), nowNanos);
  }

  public LeaseClock leases() {
    return leases;
  }

  @Override
  public void viewChanged(RaftView older) {
    long term = state.view().isLeader() ? state.view().term() : 0;
    if (term != 0 && term != leadingTerm) {
      leases.promoted(state.nowNanos());
    }
    leadingTerm = term;
  }

  @Override
  public void stop() {
    note.close(state.applied(), state.nowNanos(), state.out());
  }

  /** What the leader should propose now; nothing on other members. */
  public List<Command> due(Store store, long nowNanos) {
    note.tick(state.applied(), nowNanos, state.out());
    sample(store, nowNanos);
    if (leadingTerm == 0) {
      return List.of();
    }
    List<Command> commands = new ArrayList<>();
    List<Command.Remaining> remaining = new ArrayList<>();
    for (LeaseClock.Due due : leases.due(nowNanos, LEASES_PER_TICK_MAX)) {
      if (due.remainingSeconds() == 0) {
        commands.add(new Command.LeaseExpire(due.id(), due.renewals()));
      } else {
        remaining.add(new Command.Remaining(due.id(), due.renewals(), due.remainingSeconds()));
      }
    }
    if (!remaining.isEmpty()) {
      commands.add(new Command.LeaseCheckpoint(remaining));
    }
    if (compactAsked <= store.compactRevision() || nowNanos - compactAskedNanos >= RETRY_NANOS) {
      long compactTo = compactTo(store, nowNanos);
      if (compactTo > store.compactRevision()) {
        compactAsked = compactTo;
        compactAskedNanos = nowNanos;
        commands.add(new Command.Compact(compactTo));
      }
    }
    return commands;
  }

  private void sample(Store store, long nowNanos) {
    if (state.options().autoCompaction.mode() != ReplicaOptions.AutoCompaction.Mode.PERIODIC) {
      return;
    }
    long retention = state.options().autoCompaction.retention() * NANOS_PER_MILLI;
    if (samples.isEmpty()
        || nowNanos - samples.getLast().nanos() >= retention / SAMPLES_PER_RETENTION) {
      samples.add(new Sample(nowNanos, store.revision()));
    }
    // The first is the newest of those that are old enough, if there is one.
    while (samples.size() > 1 && nowNanos - secondSample().nanos() >= retention) {
      samples.remove();
    }
  }

  private Sample secondSample() {
    Iterator<Sample> all = samples.iterator();
    all.next();
    return all.next();
  }

  private long compactTo(Store store, long nowNanos) {
    long to = 0;
    if (store.historyBytes() > state.options().historyBytes) {
      long surplus = store.historyBytes() - state.options().historyBytes;
      to = store.revisionFreeing(surplus + state.options().historyBytes / HISTORY_SHARE);
    }
    to = Math.max(to, index.compactTo());
    return switch (state.options().autoCompaction.mode()) {
      case NONE -> to;
      case PERIODIC -> Math.max(to, periodic(nowNanos));
      case REVISION -> Math.max(to, byRevision(store, nowNanos));
    };
  }

  /** The revision that was the newest one retention ago. */
  private long periodic(long nowNanos) {
    long retention = state.options().autoCompaction.retention() * NANOS_PER_MILLI;
    Sample oldest = samples.peek();
    return oldest != null && nowNanos - oldest.nanos() >= retention ? oldest.revision() : 0;
  }

  private long byRevision(Store store, long nowNanos) {
    if (nowNanos - lastLookNanos < REVISION_MODE_NANOS) {
      return 0;
    }
    lastLookNanos = nowNanos;
    return store.revision() - state.options().autoCompaction.retention();
  }
}
