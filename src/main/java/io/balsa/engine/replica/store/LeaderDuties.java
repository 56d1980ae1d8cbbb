package io.balsa.engine.replica.store;

import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.replica.state.PastValue;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.lease.Lease;
import io.balsa.mvcc.lease.LeaseClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Proposals that the leader makes itself: the expiry of leases, the drop of empty ones, records of
 * the time that long leases have left, and compactions. Every member keeps the clocks, so that a
 * new leader can continue.
 */
public final class LeaderDuties implements ReplicaPart {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long RETRY_NANOS = 1_000 * NANOS_PER_MILLI;
  private static final int LEASES_PER_TICK_MAX = 1_000;
  // As in etcd, whose users rely on this time to finish a paged read of a busy store.
  private static final long REVISION_MODE_NANOS = 5 * 60_000 * NANOS_PER_MILLI;
  // How much of the allowed history one compaction gives back.
  private static final int HISTORY_SHARE = 4;
  // So long a paged read or a resumed watch can rely on the history of a nearly full index.
  private static final long RECENT_NANOS = 10_000 * NANOS_PER_MILLI;

  private final ReplicaState state;
  private final IndexQuota index;
  private final LeaseNote note;
  private PastValue recent;
  private PastValue retained; // By periodic compaction.
  private LeaseClock leases;
  private EmptyLeases emptyLeases;
  private long leadingTerm; // 0 while this member does not lead.
  private long compactAskedNanos;
  private long compactAsked; // The revision; it is applied once the store has reached it.
  private long lastLookNanos;
  private long lastTickNanos;

  public LeaderDuties(ReplicaState state, IndexQuota index, LeaseNote note) {
    this.state = state;
    this.index = index;
    this.note = note;
    this.lastLookNanos = state.nowNanos();
    this.lastTickNanos = state.nowNanos();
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
                TimeUnit.SECONDS.toNanos(
                    ReplicaOptions.leaseGraceSeconds(state.options().leaseTtlSecondsMin))));
    emptyLeases = new EmptyLeases(RETRY_NANOS, LEASES_PER_TICK_MAX);
    state.store().leases().forEach(lease -> renewed(lease, state.nowNanos()));
    recent = new PastValue(RECENT_NANOS);
    retained = new PastValue(state.options().autoCompaction.retention() * NANOS_PER_MILLI);
  }

  /** A lease was granted or renewed, now or before this member came to know of it. */
  public void renewed(Lease lease, long nowNanos) {
    leases.renewed(lease, note.times().seen(lease.renewals(), nowNanos), nowNanos);
  }

  /** The leader of this term has recorded how long a lease still has. */
  public void recorded(Lease lease, long term) {
    leases.recorded(lease, term == leadingTerm, state.nowNanos());
  }

  /** A lease was revoked or dropped, or has expired. */
  public void ended(long lease) {
    leases.ended(lease);
    emptyLeases.ended(lease);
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
    recent.sample(store.revision(), nowNanos);
    retained.sample(store.revision(), nowNanos);
    List<Command> commands = new ArrayList<>(emptyLeases.due(store, nowNanos, state.nextTick()));
    boolean wasPaused = nowNanos - lastTickNanos > tickGapNanosMax();
    lastTickNanos = nowNanos;
    if (leadingTerm == 0) {
      return List.of();
    }
    if (wasPaused) { // A sole member, or one that was frozen with its peers, needs no election.
      leases.promoted(nowNanos);
    }
    List<Command.Remaining> remaining = new ArrayList<>();
    for (LeaseClock.Due due : leases.due(nowNanos, LEASES_PER_TICK_MAX)) {
      if (due.remainingSeconds() == 0) {
        commands.add(new Command.LeaseExpire(due.id(), due.renewals()));
      } else {
        remaining.add(new Command.Remaining(due.id(), due.renewals(), due.remainingSeconds()));
      }
    }
    if (leases.size() > 0) {
      state.nextTick().by(leases.nextDueNanos());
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

  /** An idle member ticks once a second. A gap that is longer by an election is an outage. */
  private long tickGapNanosMax() {
    return TimeUnit.SECONDS.toNanos(1 + state.options().leaseTtlSecondsMin);
  }

  private long compactTo(Store store, long nowNanos) {
    long to = 0;
    if (store.historyBytes() > state.options().historyBytes) {
      long surplus = store.historyBytes() - state.options().historyBytes;
      to = store.revisionFreeing(surplus + state.options().historyBytes / HISTORY_SHARE);
    }
    to = Math.max(to, index.compactTo(recent.get()));
    return switch (state.options().autoCompaction.mode()) {
      case NONE -> to;
      case PERIODIC -> Math.max(to, retained.get());
      case REVISION -> Math.max(to, byRevision(store, nowNanos));
    };
  }

  private long byRevision(Store store, long nowNanos) {
    if (nowNanos - lastLookNanos < REVISION_MODE_NANOS) {
      return 0;
    }
    lastLookNanos = nowNanos;
    return store.revision() - state.options().autoCompaction.retention();
  }
}
