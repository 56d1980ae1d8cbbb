package io.balsa.engine.replica.snapshot;

import io.balsa.engine.Replayed;
import io.balsa.engine.disk.FirstKeeper;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.raft.message.Entry;
import io.balsa.storage.file.StorageException;

/** Applies entries for which no client waits, on a thread that may wait for the disk. */
public final class Replayer {
  private final StateMachine state;
  private final FirstKeeper keeper;
  private long bytes;

  public Replayer(StateMachine state, FirstKeeper keeper) {
    this.state = state;
    this.keeper = keeper;
  }

  /**
   * Applies the next entry. Values for which the disk has no room stay in memory, up to a limit.
   *
   * @return false at that limit: the entry is not finished
   * @throws io.balsa.storage.file.DamagedException if it needs a corrupt value: it is not finished
   */
  public boolean apply(Entry entry) throws StorageException {
    long compactRevision = state.store().compactRevision();
    while (!keeper.values().isBehind()) {
      if (state.apply(entry)) {
        finished(entry, compactRevision);
        return true;
      }
      MachineRun run = state.machines().run();
      if (run != null && run.isReady()) {
        run.take();
        run.execute(this);
      }
      keeper.settle(); // Keeps what the step has used if it missed a value.
      keeper.fetch();
    }
    return false;
  }

  private void finished(Entry entry, long compactRevision) throws StorageException {
    keeper.settle();
    if (state.store().compactRevision() > compactRevision) {
      state.store().compactStep(Integer.MAX_VALUE); // No client waits for the thread.
    }
    bytes += entry.encodedBytes();
  }

  Replayed replayed() {
    return new Replayed(state.snapshotName(), bytes);
  }
}
