package io.balsa.sim;

import io.balsa.engine.membership.ManagedSettings;
import io.balsa.sim.Histories.Excluded;
import io.balsa.sim.Histories.Limit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Random settings and {@link ManagedFault}s, from the first empty disks on. When the faults stop,
 * the cluster must return to its target, unless the run has met a {@link Limit}.
 */
final class RandomLife implements ManagedScenario {
  private static final long FAULT_NANOS = 70 * Timeline.SECONDS;

  @Override
  public void play(ManagedWorld world) {
    world.voters = world.any(List.of(1, 3, 3, 3, 3, 3, 5));
    world.instancesMin = world.any(List.of(1, 1, 2, 3, 3, 3));
    world.voterTimeoutMillis = 3_000L + world.random.nextInt(7_000);
    world.slowness = world.any(List.of(1, 1, 5, 20));
    world.hasZones = world.random.nextInt(3) == 0;
    world.hasNodes = world.random.nextInt(3) == 0;
    world.dnsLagNanos = world.random.nextBoolean() ? 0 : world.millis(8_000);
    world.snapshotNanos = world.random.nextInt(4) > 0 ? 0 : world.millis(8_000);
    if (world.random.nextBoolean()) {
      world.foundsUntilMillis = ManagedSettings.BOOTSTRAP_ALWAYS;
    }
    world.note(world.managedSettings("", "") + ", slowness " + world.slowness);
    for (int count = world.instancesMin + world.random.nextInt(4); count > 0; count--) {
      ManagedFault.addAnywhere(world);
    }
    try {
      suffer(world);
      recover(world);
      world.count("back at the target");
    } catch (Excluded e) {
      world.count(e.limit.name());
    }
  }

  @Override
  public String toString() {
    return "RANDOM_LIFE";
  }

  private static void suffer(ManagedWorld world) {
    // Each run has few kinds of faults, so that some meet often.
    List<ManagedFault> kinds = new ArrayList<>(List.of(ManagedFault.values()));
    Collections.shuffle(kinds, world.random);
    kinds.subList(3 + world.random.nextInt(6), kinds.size()).clear();
    int meanMillis = 1_000 + world.random.nextInt(7_000);
    while (world.timeline.now() < FAULT_NANOS) {
      world.timeline.runUntil(world.timeline.now() + world.millis(2 * meanMillis));
      world.any(kinds).happen(world, world.any(world.wanted()));
      replaceRefused(world);
    }
  }

  private static void recover(ManagedWorld world) {
    world.votes.onChange = (first, configuration) -> {};
    world.run(16); // For the faults that are still to come.
    repair(world);
    do {
      if (world.settles()) {
        world.awaitDueMoves();
        return;
      }
    } while (replaceRefused(world));
    boolean hasData =
        world.hosts.stream()
            .anyMatch(host -> host.disk.clusterId != 0 || host.disk.healedMillis != 0);
    if (hasData || world.wallMillis() >= world.foundsUntilMillis) { // Otherwise they must found.
      world
          .votes
          .limit()
          .ifPresent(
              limit -> {
                throw new Excluded(limit);
              });
    }
    throw new Violation("not back at the target: " + world.whyUnsettled());
  }

  /** A person ends the lasting faults, once the cluster has had its time to work around them. */
  private static void repair(ManagedWorld world) {
    for (SimHost host : world.wanted()) {
      if (host.advertised.isPresent()) {
        host.advertised = Optional.empty();
        host.restart();
      }
    }
    if (world.hosts.stream().anyMatch(host -> host.diskTrouble.isPresent())) {
      world.runUntilDue();
      world.note("a person repairs the disks");
      world.hosts.forEach(host -> host.diskTrouble.end());
    }
    // Partial seeds must do, as long as they name a member.
    if (world.hosts.stream().anyMatch(host -> !host.isSeed)
        && !world.comesTrue(20, () -> namesLedMember(world))) {
      world.note("a person completes the seeds");
      world.hosts.forEach(host -> host.isSeed = true);
    }
  }

  private static boolean namesLedMember(ManagedWorld world) {
    return world.wanted().stream().anyMatch(host -> host.isReady() && host.isSeed);
  }

  /** A person empties the disks of removed members, and of those that were damaged twice. */
  private static boolean replaceRefused(ManagedWorld world) {
    List<SimHost> refused = world.wanted().stream().filter(host -> host.refusal != null).toList();
    for (SimHost host : refused) {
      Violation.unless(
          host.refusal.equals(ManagedProcess.DAMAGED_TWICE)
              || (host.refusal.contains("removed") && !world.votes.removed.isEmpty()),
          "%s has ended: %s",
          host.name,
          host.refusal);
      world.note("a person empties " + host.name);
      world.wipe(host);
    }
    return !refused.isEmpty();
  }
}
