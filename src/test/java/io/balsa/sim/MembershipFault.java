package io.balsa.sim;

import io.balsa.engine.ClusterVersion;
import java.util.List;
import java.util.function.BiConsumer;

/** The faults and operator actions that a {@link MembershipWorld} injects into its hosts. */
enum MembershipFault {
  KILL((world, host) -> host.restart()),

  POWER_LOSS(
      (world, host) -> {
        host.restart();
        host.disk.files.restart(world.random.nextDouble());
      }),

  LONG_OUTAGE((world, host) -> host.restart(world.millis(30_000), 0)),

  SLOW_START((world, host) -> host.restart(0, world.millis(30_000))),

  PAUSE(
      (world, host) -> {
        if (host.process != null) {
          host.process.pause(world.millis(8_000));
        }
      }),

  CUT((world, host) -> world.cut(host, world.millis(10_000))),

  UPGRADE(
      (world, host) -> {
        host.release = ClusterVersion.LATEST;
        host.restart();
      }),

  /** A further instance, which is added before it starts unless members are discovered. */
  NEW_HOST((world, host) -> world.addHost()),

  MEDDLING((world, host) -> world.administrator.meddle(false)),

  /** A member leaves permanently in the middle of a membership change that concerns it. */
  DEPARTURE((world, host) -> world.administrator.meddle(true)),

  /** A member is removed while another has been down for a while. */
  REMOVAL_IN_OUTAGE(
      (world, host) -> {
        host.restart(10 * Timeline.SECONDS, 0);
        world.timeline.after(
            4 * Timeline.SECONDS, () -> world.administrator.remove(world.any(world.wanted()).name));
      }),

  /** Two instances come, and then a voter is removed. */
  VACANCY(
      (world, host) -> {
        world.addHost();
        world.addHost();
        world.timeline.after(8 * Timeline.SECONDS, () -> world.administrator.remove(host.name));
      }),

  /** A second instance with the same name and an empty disk. */
  NAMESAKE((world, host) -> world.addTwin(host, world.emptyDisk())),

  NEW_ADDRESS((world, host) -> world.move(List.of(host), false)),

  ALL_NEW_ADDRESSES((world, host) -> world.move(world.wanted(), false)),

  /** Each host gets another host's former address. */
  REUSED_ADDRESSES((world, host) -> world.move(world.wanted(), true)),

  /** Two new instances are put into the list of founders, instead of being added. */
  LONGER_FOUNDER_LIST((world, host) -> world.lengthenFounders()),

  RESTORE((world, host) -> world.restoreFrom(host)),

  WIPE(Disks.LOST, (world, host) -> wipe(world, host)),

  /** All founders but one lose their disks, while the remaining founder is slow or down. */
  WIPE_MAJORITY(
      Disks.LOST,
      (world, host) -> {
        world.wanted().stream()
            .filter(other -> other != host && other.listsFounders)
            .forEach(other -> wipe(world, other));
        long nanos = 5 * Timeline.SECONDS + world.millis(25_000);
        boolean isSlow = world.random.nextBoolean();
        host.restart(isSlow ? 0 : nanos, isSlow ? nanos : 0);
      }),

  /**
   * A host has a long outage. The others lose their disks, and bootstrap again with a founder that
   * the host has never seen.
   */
  WIPE_WITNESS(
      Disks.LOST,
      (world, host) -> {
        List<SimHost> others =
            world.wanted().stream().filter(other -> other != host && other.listsFounders).toList();
        if (host.disk.history != null
            && others.stream().anyMatch(other -> other.disk.runs.isEmpty())) {
          host.restart(30 * Timeline.SECONDS, 0);
          others.forEach(other -> wipe(world, other));
        }
      }),

  /** A stopped host's disk is copied, and the copy is put back after the host has run again. */
  REVERT(
      Disks.LOST,
      (world, host) -> {
        host.restart();
        SimDisk original = host.disk;
        SimDisk copy = original.copy(null);
        world.timeline.after(
            5 * Timeline.SECONDS + world.millis(10_000),
            () -> {
              if (host.disk == original && host.isWanted() && !world.isCalm()) {
                host.replaceDisk(copy);
                host.restart();
              }
            });
      }),

  /** A second instance starts from a snapshot of the volume, taken while it is in use. */
  CLONE(
      Disks.LOST,
      (world, host) -> {
        if (host.engine() != null) {
          world.addTwin(host, host.disk.copy(host.process));
        }
      });

  private enum Disks {
    KEPT,
    LOST
  }

  private final Disks disks;

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas capture nothing.
  private final BiConsumer<MembershipWorld, SimHost> action;

  MembershipFault(BiConsumer<MembershipWorld, SimHost> action) {
    this(Disks.KEPT, action);
  }

  MembershipFault(Disks disks, BiConsumer<MembershipWorld, SimHost> action) {
    this.disks = disks;
    this.action = action;
  }

  private static void wipe(MembershipWorld world, SimHost host) {
    host.replaceDisk(world.emptyDisk());
    host.restart();
  }

  void happen(MembershipWorld world, SimHost host) {
    world.hasLostDisks |= disks == Disks.LOST;
    world.count(name());
    world.note(this + " " + host.name);
    action.accept(world, host);
  }
}
