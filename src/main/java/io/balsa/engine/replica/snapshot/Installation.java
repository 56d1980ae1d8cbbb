package io.balsa.engine.replica.snapshot;

import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.engine.SnapshotIo;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.raft.message.Snapshot;
import java.util.SortedMap;

/** Restores a state from a received snapshot, a part at a time. Its values are in place already. */
final class Installation {
  // Before the JVM has compiled what takes a part, more would block the event loop for long.
  private static final int PART_BYTES = 128 * 1024;

  private final Snapshot snapshot;
  private final StateMachine.Loader loader;
  private final Outbox out;

  Installation(Snapshot snapshot, StoredValues values, Outbox out) {
    this.snapshot = snapshot;
    this.loader = new StateMachine.Loader(snapshot, values);
    this.out = out;
    read(0);
  }

  private void read(long offset) {
    out.toDisk(
        new DiskInput.ReadSnapshot(snapshot.last().index(), snapshot.last(), offset, PART_BYTES));
  }

  /** The segments of the restored state, with their lengths. */
  SortedMap<Long, Long> segments() {
    return loader.segments();
  }

  boolean awaits(SnapshotIo answer) {
    return answer.ticket() == snapshot.last().index();
  }

  /**
   * Takes the next part, or learns that it could not be read.
   *
   * @return the state if it is whole, else null
   * @throws InvariantException if it cannot be read: the log that it replaced is gone
   */
  StateMachine accept(SnapshotIo answer) {
    if (!(answer instanceof SnapshotIo.Part part)) {
      throw failed(((SnapshotIo.Failed) answer).reason());
    }
    if (!part.end()) { // The disk reads the next part while this one is taken.
      read(part.offset() + part.data().length());
    }
    try {
      loader.accept(part.data());
      return part.end() ? loader.finish() : null;
    } catch (MalformedException e) {
      throw failed(e.getMessage());
    }
  }

  private InvariantException failed(String reason) {
    return new InvariantException(
        Text.format(
            "snapshot at index %d cannot be restored: %s", snapshot.last().index(), reason));
  }
}
