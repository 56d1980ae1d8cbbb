package io.balsa.sim;

import io.balsa.client.MachineClient;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Checks that a backlog of state machine timers drains at full capacity across a change of leader.
 * Timers come due at a multiple of the rate at which they can run, and the leader is stopped
 * meanwhile. A timer is never rejected, so both leaders must work through the backlog.
 */
final class TimerBacklog {
  private static final long RUN_MILLIS = 20;
  private static final long SYNC_MILLIS = 20; // A timer must not wait for a commit.
  private static final long FIRST_MILLIS = 10_000; // All are set by then.
  private static final long SPAN_MILLIS = 4_000;
  private static final int PER_COMMAND = 100;
  private static final long SLACK_MILLIS = 1_500; // Clocks differ by a second.

  private final ClientCluster cluster;
  private final MachineClient<BusyMachine.Work, Integer> machine;
  private final int timers;

  TimerBacklog(long seed, double load) {
    cluster = BusyMachine.cluster(seed, RUN_MILLIS);
    machine = cluster.distantClient(1).machine(BusyMachine.TYPE);
    timers = (int) (load * SPAN_MILLIS / RUN_MILLIS);
    cluster.cluster.members().forEach(member -> member.syncNanos = SYNC_MILLIS * Timeline.MILLIS);
  }

  /**
   * Returns a line of figures.
   *
   * @throws Violation if timers fire too slowly, or hold up a command
   */
  String run() {
    long firstMillis = cluster.millis() + FIRST_MILLIS;
    for (int id = 0; id < timers; id += PER_COMMAND) {
      List<Long> delays =
          LongStream.range(id, id + PER_COMMAND)
              .mapToObj(each -> firstMillis + each * SPAN_MILLIS / timers - cluster.millis())
              .toList();
      cluster.await(machine.submit(new BusyMachine.Work(id, delays)));
    }
    cluster.advance(firstMillis - cluster.millis());
    long before = drain(timers / 2, firstMillis + SPAN_MILLIS / 2);
    cluster.cluster.leader().end(-1);
    cluster.until("there is another leader", () -> cluster.cluster.leader() != null);
    long commandMillis = cluster.millisUntil(machine.submit(new BusyMachine.Work(-1)));
    Violation.unless(commandMillis < 3_000, "a command starves for %d ms", commandMillis);
    long after = drain(timers, firstMillis + SPAN_MILLIS);
    return "%d timers: half in %d ms, the rest in %d ms".formatted(timers, before, after);
  }

  /**
   * Returns the time until {@code count} timers have fired. The last is due at {@code dueMillis}.
   */
  private long drain(int count, long dueMillis) {
    long start = cluster.millis();
    double workMillis = (count - BusyMachine.fired(cluster)) * RUN_MILLIS / OpenLoop.GOODPUT_MIN;
    double limit = Math.max(start + workMillis, (double) dueMillis) + SLACK_MILLIS;
    while (BusyMachine.fired(cluster) < count) {
      Violation.unless(
          cluster.millis() < limit,
          "too little goodput: %d of %d timers have fired",
          BusyMachine.fired(cluster),
          count);
      cluster.advance(200);
    }
    return cluster.millis() - start;
  }
}
