package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.command.MachineKeys;
import java.util.Optional;

/**
 * Warns when the time of an application's state machine is far ahead of the leader's clock.
 *
 * <p>A machine takes its time from the leader's clock, and stores it in the replicated state. If
 * the stored time is ahead, then either this leader's clock is behind, or an earlier leader's clock
 * was ahead. An instance lasts for one term.
 */
final class MachineTime {
  private static final long AHEAD_MILLIS_MAX = 5_000;
  private static final Bytes NEVER_SET = Bytes.utf8("0");

  private final ReplicaState state;
  private final String machine;
  private final Bytes key;
  private Bytes value; // The machine's stored time; null until it has been read.

  MachineTime(ReplicaState state, String machine) {
    this.state = state;
    this.machine = machine;
    this.key = new MachineKeys(machine).clock();
  }

  /** Reads the stored time once. After a cache miss, a later call tries again. */
  void step() {
    if (value == null) {
      try (PinnedReader reader = new PinnedReader(state.store())) {
        value = reader.contains(key) ? reader.value(key) : NEVER_SET;
      }
    }
  }

  /** Updates the time from an outcome that has taken effect. */
  void applied(MachineEntry.Outcome outcome) {
    if (outcome.writes().touches(key)) {
      value = outcome.writes().value(key);
    }
  }

  /** Returns the text of a warning if the machine's time is far ahead of the clock. */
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
