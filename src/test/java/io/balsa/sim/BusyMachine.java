package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import io.balsa.mvcc.command.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A state machine for overload tests that writes one key for each command and timer. The simulated
 * members decide how long each execution takes.
 */
final class BusyMachine implements Machine<BusyMachine.Work, Integer> {
  static final MachineType<Work, Integer> TYPE = MachineType.of("busy", Work.class, Integer.class);

  /** Sets a timer for each delay, with the next IDs. */
  record Work(int id, List<Long> delaysMillis) {
    Work(int id) {
      this(id, List.of());
    }
  }

  /**
   * Returns a cluster in which this machine is active and each execution takes {@code runMillis}.
   */
  static ClientCluster cluster(long seed, long runMillis) {
    Application application =
        new Application(
            BusyMachine.class, null, List.of(), null, null, Map.of(), Duration.ZERO, false);
    ClientCluster cluster = new ClientCluster(seed, application);
    Simulation world = cluster.cluster;
    world.members().forEach(member -> member.runNanos = runMillis * Timeline.MILLIS);
    cluster.until(
        "the machine is active", () -> world.machine.oracle.versionAt(world.oracle.revision()) > 0);
    return cluster;
  }

  /** How many timers have taken effect. */
  static int fired(ClientCluster cluster) {
    return count(cluster, "fired/");
  }

  static int count(ClientCluster cluster, String prefix) {
    KeyRange keys = KeyRange.prefix(Bytes.utf8(TYPE.keyPrefix() + prefix));
    return cluster.cluster.oracle.current(keys).size();
  }

  @Override
  public MachineType<Work, Integer> type() {
    return TYPE;
  }

  @Override
  public Integer apply(Work work, State state) {
    state.put((state.timer().isPresent() ? "fired/" : "done/") + work.id(), true);
    int id = work.id();
    for (long millis : work.delaysMillis()) {
      id++;
      state.schedule("t" + id, Duration.ofMillis(millis), new Work(id));
    }
    return work.id();
  }

  @Override
  public Integer query(Work work, View view) {
    return work.id();
  }
}
