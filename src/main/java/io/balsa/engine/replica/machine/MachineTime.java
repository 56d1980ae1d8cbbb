package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.command.MachineKeys;
import java.util.Optional;

/** Follows one machine's time for the leader of one term, to warn if it is ahead of the clock. */
final class MachineTime {
  private static final long AHEAD_MILLIS_MAX = 5_000;
  private static final Bytes NEVER_SET = Bytes.utf8("0");

  private final ReplicaState state;
  private final String machine;
  private final Bytes key;
  private Bytes value; // Null until it is read.

  MachineTime(ReplicaState state, String machine) {
    this.state = state;
    this.machine = machine;
    this.key = new MachineKeys(machine).clock();
  }

  /** Reads the stored time once, which may take a turn of the disk. */
  void step() {
    if (value == null) {
      try (PinnedReader reader = new PinnedReader(state.store())) {
        value = reader.contains(key) ? reader.value(key) : NEVER_SET;
      }
    }
  }

  /** An outcome has taken effect. */
  void applied(MachineEntry.Outcome outcome) {
    if (outcome.writes().touches(key)) {
      value = outcome.writes().value(key);
    }
  }

  /** For a warning, if the time is far ahead. */
  Optional<String> aheadWarning() {
    long aheadMillis = value == null ? 0 : Long.parseLong(value.toString()) - state.clockMillis();
    return aheadMillis > AHEAD_MILLIS_MAX
        ? Optional.of(
            Text.format(
                "the time of machine %s is %d s ahead of the leader's clock",
                machine, aheadMillis / 1_000))
        : Optional.empty();
  }
}
