package io.balsa.engine.replica.store;

import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** On the leader, proposes the timers that are due. Applying one twice has no effect. */
final class MachineTimers {
  private static final int PER_TICK_MAX = 1_000; // Of each machine.
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ReplicaState state;
  private final Stamps stamps;
  private final Map<PinnedReader.Found, Long> proposedNanos = new HashMap<>();

  MachineTimers(ReplicaState state, Stamps stamps) {
    this.state = state;
    this.stamps = stamps;
  }

  void propose(Consumer<Envelope.Payload> proposals) {
    long now = state.nowNanos();
    proposedNanos.values().removeIf(nanos -> now - nanos >= RETRY_NANOS);
    if (!state.view().isLeader() || state.view().diskFull() || state.clockMillis() == 0) {
      return;
    }
    for (String machine : state.machines().active().keySet()) {
      KeyRange due = new MachineKeys(machine).dueBy(state.clockMillis());
      for (PinnedReader.Found timer : PinnedReader.first(state.store(), due, PER_TICK_MAX)) {
        if (proposedNanos.putIfAbsent(timer, now) == null) {
          proposals.accept(
              new MachineEntry.Timer(machine, timer.key(), timer.modRevision(), stamps.next()));
        }
      }
    }
  }
}
