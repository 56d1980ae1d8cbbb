package io.balsa.engine.replica.snapshot;

import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.PlaceSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps the state on the disk: takes snapshots, installs those of the leader, repairs corrupt
 * values, and frees the space of dead ones.
 */
public final class StateFiles implements ReplicaPart {
  private final ReplicaState state;
  private final StoredValues values;
  private final Snapshots snapshots;
  private final ValueSweep sweep;
  private final ValueRepair repair;
  private final Consumer<StateMachine> installed;

  // The segments of received snapshots that are not installed, by index.
  private final SortedMap<Long, List<Long>> received = new TreeMap<>();
  private Installation installation; // Null unless a snapshot of the leader is being restored.
  private boolean stopped;
  private boolean owesLast; // Snapshot.

  /**
   * Begins with the files of the present state.
   *
   * @param installed takes the state of an installed snapshot
   */
  public StateFiles(ReplicaState state, StoredValues values, Consumer<StateMachine> installed) {
    this.state = state;
    this.values = values;
    this.installed = installed;
    this.snapshots = new Snapshots(state, values);
    this.sweep = new ValueSweep(values, state.machine());
    this.repair = new ValueRepair(state, values, snapshots::replaceNewest);
  }

  /** Takes an input that concerns snapshots or values. */
  public void handle(ReplicaInput input) {
    if (input instanceof ReplicaInput.SnapshotWritten io) {
      snapshots.answered(io.answer());
    } else if (input instanceof ReplicaInput.SnapshotWanted wanted) {
      snapshots.wanted(wanted.index());
    } else if (input instanceof ReplicaInput.SnapshotRead io) {
      if (installation != null && installation.awaits(io.answer())) {
        StateMachine restored = installation.accept(io.answer());
        if (restored != null) {
          sweep.replaced(values.replace(installation.segments()), state.machine());
          installation = null;
          received.remove(restored.applied().index());
          installed.accept(restored);
        }
      }
    } else if (input instanceof ReplicaInput.Values io) {
      values.answered(io.answer());
      snapshots.answered(io.answer());
      if (io.answer() instanceof ValueIo.Corrupt corrupt) {
        repair.corrupt(corrupt);
      }
    } else if (input instanceof ReplicaInput.Borrowed borrowed) {
      repair.borrowed(borrowed);
    } else if (input instanceof ReplicaInput.Lend lend) {
      values.lend(
          lend.ticket(),
          PlaceSearch.placesIn(state.store(), lend.puts()),
          lend.puts().stream().mapToInt(PlaceSearch.Put::length).toArray());
    } else if (input instanceof ReplicaInput.SnapshotsKept kept) {
      sweep.keptSnapshots(kept.oldest());
      discardReceived(kept.oldest());
    } else if (input instanceof ReplicaInput.SnapshotReceived snapshot) {
      received
          .computeIfAbsent(snapshot.index(), index -> new ArrayList<>())
          .addAll(snapshot.segments());
    } else if (input instanceof ReplicaInput.Install install) {
      // The state may hold it already: what is applied is never given up for something older.
      if (install.snapshot().last().index() > state.applied().index()) {
        snapshots.abandon();
        installation = new Installation(install.snapshot(), values, state.out());
        sweep.abandon();
      }
    } else if (input instanceof ReplicaInput.SnapshotLost) {
      snapshots.replaceNewest();
    }
  }

  /** Frees the segments of snapshots that were never installed, and whose files are gone. */
  private void discardReceived(long oldestKept) {
    SortedMap<Long, List<Long>> gone = received.headMap(oldestKept);
    gone.values().forEach(segments -> state.out().toValues(new ValueInput.Delete(segments)));
    gone.clear();
  }

  /** Begins a snapshot if one is due. Only between two batches of entries. */
  public void maybeTakeSnapshot(boolean hasAppliedAll) {
    if (isInstalling()) {
      return;
    }
    if (!stopped) {
      snapshots.maybeTake(sweep.wantsSnapshot(state.applied().index()) || hasLegacyLog());
    } else if (owesLast && hasAppliedAll) {
      owesLast = false;
      snapshots.maybeTakeLast();
    }
  }

  /** After {@link #stop}: one more snapshot may be taken. */
  public void oweLastSnapshot() {
    owesLast = true;
  }

  public boolean owesLastSnapshot() {
    return owesLast;
  }

  public boolean isTakingSnapshot() {
    return snapshots.isTaking();
  }

  /** A start runs the commands of cluster version 3 again, and holds their log in memory. */
  private boolean hasLegacyLog() {
    RaftView view = state.view();
    return view.lastSnapshot() < state.machine().machinesChangedIndex()
        || (!state.cluster().hasOutcomes()
            && !state.machines().active().isEmpty()
            && (state.applied().index() - view.lastSnapshot() >= state.options().snapshotEntries
                || view.logBytesSinceSnapshot() >= state.options().snapshotLogBytes));
  }

  /**
   * Does a step towards freeing the space of dead values. Values stay where they are while an entry
   * changes keys.
   *
   * @param revisionNeeded as {@link ValueSweep#delete}
   */
  public void reclaim(LongSupplier revisionNeeded) {
    repair.step();
    boolean hasWalked = mayMoveValues() && sweep.step(state.machine(), snapshots.isTaking());
    if (hasWalked || snapshots.needsTicks()) {
      state.nextTick().soon();
    }
    if (sweep.hasRetired()) {
      sweep.delete(revisionNeeded.getAsLong(), snapshots.newestAlone());
    }
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    return (mayMoveValues() && sweep.hasWork()) || repair.hasWork();
  }

  private boolean mayMoveValues() {
    return !stopped
        && !isInstalling()
        && !state.store().isChanging()
        && !state.cluster().awaitsHistory();
  }

  public boolean isInstalling() {
    return installation != null;
  }

  @Override
  public void tick() {
    snapshots.tick();
    repair.tick();
    sweep.tick(state.view().diskFull(), state.view().diskUse().freeBytes(), state.nowNanos());
  }

  @Override
  public void stop() {
    stopped = true;
    owesLast = false;
    snapshots.abandon();
    sweep.abandon();
  }
}
