package io.balsa.sim;

import io.balsa.engine.request.Request;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The faults and deployment events that {@link RandomLife} injects into managed instances. */
enum ManagedFault {
  KILL((world, host) -> host.restart()),

  POWER_LOSS(ManagedFault::losePower),

  LONG_OUTAGE((world, host) -> host.restart(world.millis(30_000), 0)),

  SLOW_START((world, host) -> host.restart(0, world.millis(20_000))),

  PAUSE(
      (world, host) -> {
        if (host.process != null) {
          host.process.pause(world.millis(12_000));
        }
      }),

  CUT((world, host) -> world.cut(host, world.millis(20_000))),

  RESTART((world, host) -> host.restartInOrder(world.millis(8_000))),

  RESTART_ALL(
      (world, host) -> world.wanted().forEach(each -> each.restartInOrder(world.millis(8_000)))),

  KILL_WHILE_STOPPING(
      (world, host) -> {
        host.restartInOrder(0);
        soon(world, host, world.millis(300), host::restart);
      }),

  /** The member that first applies the next change of the voters loses power. */
  POWER_LOSS_IN_A_CHANGE(
      (world, host) ->
          world.votes.onChange =
              (first, configuration) -> {
                if (configuration.isJoint() || world.random.nextBoolean()) {
                  world.votes.onChange = (none, ignored) -> {};
                  soon(world, first.host, world.millis(10), () -> losePower(world, first.host));
                }
              }),

  SCALE_UP(
      (world, host) -> {
        for (int more = 1 + world.random.nextInt(3); more > 0 && hasRoom(world); more--) {
          addAnywhere(world);
        }
      }),

  SCALE_DOWN(
      (world, host) -> {
        for (int fewer = 1 + world.random.nextInt(4);
            fewer > 0 && readyCount(world) > world.instancesMin;
            fewer--) {
          world.terminate(world.any(world.wanted()));
        }
      }),

  /** One step of a rollout. */
  REPLACE(
      (world, host) -> {
        if (hasRoom(world)) {
          terminateOnceReady(world, host, addAnywhere(world));
        }
      }),

  /** A node's instances never return, and their successors may get their addresses. */
  NODE_LOSS(
      (world, host) -> {
        if (mayLose(world)) {
          for (SimHost lost : world.onNodeOf(host)) {
            world.destroy(lost);
            SimHost next = addAnywhere(world);
            next.url = world.random.nextBoolean() ? lost.url : next.url;
          }
        }
      }),

  NEW_ADDRESS((world, host) -> world.move(List.of(host), false)),

  ALL_NEW_ADDRESSES((world, host) -> world.move(world.wanted(), false)),

  REUSED_ADDRESSES((world, host) -> world.move(world.wanted(), true)),

  WIPE(
      (world, host) -> {
        if (mayLose(world)) {
          world.wipe(host);
        }
      }),

  CORRUPT(
      (world, host) -> {
        if (mayLose(world)) {
          world.corrupt(host);
        }
      }),

  REVERT(
      (world, host) -> {
        SimDisk original = host.disk;
        SimDisk copy = world.copyAtRestart(host);
        soon(
            world,
            host,
            5 * Timeline.SECONDS + world.millis(10_000),
            () -> {
              if (host.disk == original && mayLose(world)) {
                world.revert(host, copy);
              }
            });
      }),

  CLONE(
      (world, host) -> {
        if (hasRoom(world) && host.engine() != null) {
          world.addClone(host);
        }
      }),

  /** An operator removes a member. */
  REMOVAL(
      (world, host) -> {
        if (host.isReady() && mayLose(world)) {
          world.votes.removed.add(host.memberId());
          Request remove = new Request.MemberRemove(Long.toHexString(host.memberId()), false);
          world.any(world.running()).engine.call(remove, 3_000, reply -> {});
        }
      }),

  FULL_DISK(
      (world, host) -> host.diskTrouble.fill(troubleNanos(world), world.random.nextBoolean())),

  HUNG_DISK((world, host) -> host.diskTrouble.hang(troubleNanos(world))),

  SLOW_DISK((world, host) -> host.diskTrouble.slowDown(world.millis(30_000), world.millis(1_500))),

  /** All disks get the same fault, as happens with shared storage or disks of equal size. */
  ALL_DISKS_ALIKE(
      (world, host) -> {
        long nanos = world.millis(30_000);
        long syncNanos = world.millis(1_000);
        Consumer<DiskTrouble> fault =
            world.any(
                List.of(
                    disk -> disk.fill(nanos, false),
                    disk -> disk.hang(nanos),
                    disk -> disk.slowDown(nanos, syncNanos)));
        world.hosts.forEach(each -> fault.accept(each.diskTrouble));
      }),

  LEADER_KEEPS_PAUSING(
      (world, host) -> keepPausing(world, world.findLeader().orElse(host), 5, world.millis(2_500))),

  NODE_RESTART(
      (world, host) -> {
        long downNanos = world.millis(30_000);
        for (SimHost each : world.onNodeOf(host)) {
          each.restart(downNanos, world.millis(300));
          each.disk.files.restart(world.random.nextDouble());
        }
      }),

  SCALE_DOWN_IN_A_CUT(
      (world, host) -> {
        long cutNanos = world.millis(7_000);
        int fewer = (int) Math.min(2, readyCount(world) - world.instancesMin);
        world.hosts.forEach(each -> world.cut(each, world.hosts, cutNanos));
        world.timeline.runUntil(world.timeline.now() + world.random.nextLong(cutNanos + 1));
        for (; fewer > 0 && world.wanted().size() > world.instancesMin; fewer--) {
          world.terminate(world.any(world.wanted()));
        }
      }),

  /** The seeds leave out one instance, often the leader. */
  PARTIAL_SEEDS(
      (world, host) -> {
        SimHost omitted = world.random.nextBoolean() ? host : world.findLeader().orElse(host);
        world.hosts.forEach(each -> each.isSeed = each != omitted);
      }),

  /** An instance advertises an unreachable address, until an operator corrects it at the end. */
  UNREACHABLE_ADDRESS(
      (world, host) -> {
        host.advertised = Optional.of(world.newUrl());
        host.restart();
      }),

  A_DAY(
      (world, host) -> {
        if (!world.histories.living().isEmpty()) {
          world.skipDay();
        }
      });

  private static final int HOSTS_MAX = 7;

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas capture nothing.
  private final BiConsumer<ManagedWorld, SimHost> action;

  ManagedFault(BiConsumer<ManagedWorld, SimHost> action) {
    this.action = action;
  }

  void happen(ManagedWorld world, SimHost host) {
    world.note(this + " " + host.name);
    action.accept(world, host);
  }

  /** Adds an instance in a random zone and on a random node, if the world uses zones and nodes. */
  static SimHost addAnywhere(ManagedWorld world) {
    String zone = world.hasZones ? world.any(List.of("a", "b", "c")) : "";
    int nodes = world.hasZones ? 2 : 4;
    return world.add(zone, world.hasNodes ? zone + "node" + world.random.nextInt(nodes) : "");
  }

  /** Pauses an instance repeatedly, with two to three seconds between the pauses. */
  static void keepPausing(ManagedWorld world, SimHost host, int times, long pauseNanos) {
    if (times > 0 && host.process != null) {
      host.process.pause(pauseNanos);
      long nextNanos = pauseNanos + 2 * Timeline.SECONDS + world.millis(1_000);
      soon(world, host, nextNanos, () -> keepPausing(world, host, times - 1, pauseNanos));
    }
  }

  private static long troubleNanos(ManagedWorld world) {
    return world.random.nextBoolean() ? world.millis(30_000) : DiskTrouble.LASTING_NANOS;
  }

  private static void losePower(ManagedWorld world, SimHost host) {
    host.restart();
    host.disk.files.restart(world.random.nextDouble());
  }

  private static boolean hasRoom(ManagedWorld world) {
    return world.wanted().size() < HOSTS_MAX;
  }

  private static long readyCount(ManagedWorld world) {
    return world.wanted().stream().filter(SimHost::isReady).count();
  }

  /**
   * Usually allows a loss only if a voter can be spared, because a run that loses its majority
   * proves little.
   */
  private static boolean mayLose(ManagedWorld world) {
    long sound = world.voterHosts().stream().filter(SimHost::isReady).count();
    return 2 * (sound - 1) > world.votes.configuration().voters().size()
        || world.random.nextInt(10) == 0;
  }

  /** Does something later, unless the instance is gone by then. */
  private static void soon(ManagedWorld world, SimHost host, long nanos, Runnable action) {
    world.timeline.after(
        nanos,
        () -> {
          if (host.isWanted()) {
            action.run();
          }
        });
  }

  private static void terminateOnceReady(ManagedWorld world, SimHost old, SimHost next) {
    if (!next.isReady()) {
      soon(world, next, world.millis(1_000), () -> terminateOnceReady(world, old, next));
    } else if (old.isWanted() && readyCount(world) > world.instancesMin) {
      world.terminate(old);
    }
  }
}
