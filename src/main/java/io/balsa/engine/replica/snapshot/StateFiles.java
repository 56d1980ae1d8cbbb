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
  public void handle(ReplicaInput.OfFiles input) {
    switch (input) {
      case ReplicaInput.Values io -> answered(io.answer());
      case ReplicaInput.SnapshotWritten io -> snapshots.answered(io.answer());
      case ReplicaInput.SnapshotWanted wanted -> snapshots.wanted(wanted.index());
      case ReplicaInput.SnapshotRead io -> {
        if (installation != null && installation.awaits(io.answer())) {
          StateMachine restored = installation.accept(io.answer());
          if (restored != null) {
            sweep.replaced(values.replace(installation.segments()), state.machine());
            installation = null;
            received.remove(restored.applied().index());
            installed.accept(restored);
          }
        }
      }
      case ReplicaInput.Borrowed borrowed -> repair.borrowed(borrowed);
      case ReplicaInput.Lend lend ->
          values.lend(
              lend.ticket(),
              PlaceSearch.placesIn(state.store(), lend.puts()),
              lend.puts().stream().mapToInt(PlaceSearch.Put::length).toArray());
      case ReplicaInput.SnapshotsKept kept -> {
        sweep.keptSnapshots(kept.oldest());
        discardReceived(kept.oldest());
      }
      case ReplicaInput.SnapshotReceived snapshot ->
          received
              .computeIfAbsent(snapshot.index(), index -> new ArrayList<>())
              .addAll(snapshot.segments());
      case ReplicaInput.Install install -> {
        // The state may hold it already: what is applied is never given up for something older.
        if (install.snapshot().last().index() > state.applied().index()) {
          snapshots.abandon();
          installation = new Installation(install.snapshot(), values, state.out());
          sweep.abandon();
        }
      }
      case ReplicaInput.SnapshotLost _ -> snapshots.replaceNewest();
    }
  }

  private void answered(ValueIo answer) {
    switch (answer) {
      case ValueIo.Written _, ValueIo.Found _ -> values.answered(answer);
      case ValueIo.Forced _, ValueIo.Failed _ -> snapshots.answered(answer);
      case ValueIo.Corrupt corrupt -> repair.corrupt(corrupt);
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
