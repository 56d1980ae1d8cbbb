package io.balsa.engine.replica.snapshot;

import io.balsa.engine.Replayed;
import io.balsa.engine.disk.FirstKeeper;
import io.balsa.engine.machine.Host;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.raft.message.Entry;
import io.balsa.storage.file.StorageException;

/** Applies entries for which no client waits, on a thread that may wait for the disk. */
public final class Replayer implements Host {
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
      MachineRun run = state.machines().legacy().take(0);
      if (run != null) {
        run.execute(this);
      }
      keeper.settle(); // Keeps what the step has used if it missed a value.
      keeper.fetch();
    }
    return false;
  }

  @Override
  public Object lock() {
    return this;
  }

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public void awaitValues(MachineRun run) {
    try {
      for (run.load(); run.isLoading(); run.load()) {
        keeper.settle();
        keeper.fetch();
      }
    } catch (StorageException | CorruptValueException e) {
      // The run goes on loading in apply, which meets the same failure outside the machine's code.
    }
  }

  private void finished(Entry entry, long compactRevision) throws StorageException {
    keeper.settle();
    if (state.store().compactRevision() > compactRevision) {
      state.store().compactStep(Integer.MAX_VALUE); // No client waits for the thread.
    }
    bytes += entry.encodedBytes();
  }

  Replayed replayed(long fallbackIndex) {
    return new Replayed(state.snapshotName(), bytes, fallbackIndex);
  }
}
