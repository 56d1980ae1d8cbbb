package io.balsa.sim;

import io.balsa.engine.request.Reply.Warning;
import io.balsa.sim.Histories.Excluded;
import java.util.List;

/**
 * Injects a series of random {@link Disaster}s into a managed cluster. After each, an {@link
 * ObedientOperator} must get the cluster back using only the instances' advice. {@link
 * DisasterRecoveries} checks which writes are lost.
 *
 * <p>All clusters share one backup directory, and each restore or recovery request stays in the
 * settings.
 */
final class RandomDisasters implements ManagedScenario {
  private static final int DISASTERS = 3;
  private static final int REPAIR_SECONDS_MAX = 400;
  // Members with a leader probe for foreign clusters every 10 s.
  private static final int UNWARNED_SECONDS_MAX = 25;

  private int unwarnedSeconds;

  @Override
  public void play(ManagedWorld world) {
    world.voters = world.any(List.of(3, 3, 5));
    world.voterTimeoutMillis = 3_000L + world.random.nextInt(5_000);
    world.dnsLagNanos = world.random.nextBoolean() ? 0 : world.millis(3_000);
    world.deploy(world.voters + world.random.nextInt(2));
    ObedientOperator operator = new ObedientOperator(world);
    try {
      for (int i = 0; i < DISASTERS; i++) {
        serve(world);
        Disaster disaster = world.any(List.of(Disaster.values()));
        world.note(disaster.name());
        disaster.strike(world, operator);
        repair(world, operator);
      }
      world.count("back after disasters");
    } catch (Excluded e) {
      world.count(e.limit.name());
    }
  }

  @Override
  public String toString() {
    return "RANDOM_DISASTERS";
  }

  private static void serve(ManagedWorld world) {
    while (world.wanted().size() > world.voters + 1) {
      world.terminate(world.any(world.wanted()));
      world.settle();
    }
    if (world.random.nextBoolean()) {
      world.skipDay();
    }
    backUp(world);
    world.run(world.random.nextInt(4));
  }

  /** Every cluster writes to the one directory. */
  private static void backUp(ManagedWorld world) {
    for (SimHost host : world.wanted()) {
      if (host.isReady() && host.engine().raft().isLeader()) {
        world.volume.take(host).ifPresent(world.volume.shared::add);
      }
    }
  }

  private void repair(ManagedWorld world, ObedientOperator operator) {
    int patienceSeconds = 10 + world.random.nextInt(20);
    long lostCluster = world.clusterId();
    boolean cutsPower = world.random.nextBoolean();
    for (int second = 1; second < REPAIR_SECONDS_MAX; second++) {
      world.run(1);
      if (cutsPower && world.clusterId() != lostCluster && world.random.nextInt(3) == 0) {
        cutsPower = false;
        world.count("all restarted after a rescue");
        world.restartInRandomOrder(world.wanted());
      }
      judgeWarnings(world);
      if (world.random.nextInt(15) == 0) {
        backUp(world);
      }
      if (second % patienceSeconds == 0) {
        List<SimHost> speaking =
            world.wanted().stream().filter(host -> !ObedientOperator.says(host).isEmpty()).toList();
        if (!speaking.isEmpty()) {
          operator.obey(world.any(speaking));
        }
      }
      if (second > 10 && world.whyUnsettled().isEmpty() && !isAnyCut(world) && world.settles()) {
        return;
      }
    }
    throw new Violation("advice does not bring the cluster back: " + world.whyUnsettled());
  }

  private static boolean isAnyCut(ManagedWorld world) {
    return world.hosts.stream()
        .anyMatch(one -> world.hosts.stream().anyMatch(other -> world.isCut(one.url, other.url)));
  }

  /** Checks that two clusters that can reach each other do not both serve without a warning. */
  private void judgeWarnings(ManagedWorld world) {
    List<SimHost> ready = world.wanted().stream().filter(SimHost::isReady).toList();
    boolean isUnwarned =
        ready.stream()
            .filter(
                one -> Statuses.warning(one.engine().status(), Warning.FOREIGN_CLUSTER).isEmpty())
            .anyMatch(
                one ->
                    ready.stream()
                        .anyMatch(
                            other ->
                                other.disk.clusterId != one.disk.clusterId
                                    && !world.isCut(one.url, other.url)));
    unwarnedSeconds = isUnwarned ? unwarnedSeconds + 1 : 0;
    Violation.unless(
        unwarnedSeconds <= UNWARNED_SECONDS_MAX, "two clusters serve without a warning");
  }
}
