package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tests rollouts, restarts and scaling of managed clusters. They must work without scripts, on a
 * platform that relies only on readiness probes.
 */
enum DeploymentScenario implements ManagedScenario {
  /** An application writes as soon as its member has started. */
  FIRST_WRITE_OF_A_NEW_INSTANCE_IS_APPLIED {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3);
      world.snapshotNanos = Timeline.SECONDS;
      SimHost added = world.add();
      world.stepUntil(() -> added.engine() != null && added.engine().isRunning());
      Bytes key = Bytes.utf8("first");
      assertThat(world.call(added, new Request.Write(Op.Put.of(key, key, 0))))
          .isInstanceOf(Reply.Done.class);
    }
  },

  ROLLOUT_OF_ONE {
    @Override
    public void play(ManagedWorld world) {
      rollOutGracefully(world, 1);
    }
  },

  ROLLOUT_OF_TWO {
    @Override
    public void play(ManagedWorld world) {
      rollOutGracefully(world, 2);
    }
  },

  /** consul#8118, hazelcast#24912. */
  ROLLOUT_OF_THREE {
    @Override
    public void play(ManagedWorld world) {
      rollOutGracefully(world, 3);
    }
  },

  /** Without a surge, as a StatefulSet with ephemeral disks does it. */
  ROLLOUT_THAT_STOPS_FIRST {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> old = world.deploy(3);
      withoutDisruption(
          world,
          () -> {
            for (SimHost host : old) {
              world.terminate(host);
              world.await("the exit", 11, () -> host.process == null);
              SimHost next = world.add();
              next.url = host.url;
              world.awaitReady(next);
            }
          });
    }
  },

  /** A second voter would not help: either death would end the quorum. */
  ROLLOUT_OF_ONE_BY_A_KILL_LOSES_THE_MAJORITY {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;
      SimHost old = world.deploy(1).get(0);
      SimHost next = world.add();
      world.awaitReady(next);

      world.destroy(old);
      world.run(20);

      assertThat(next.engine().status().ready()).contains("no leader is known");
      assertThat(world.counts).containsEntry("founded", 1);
    }
  },

  /** Two instances tolerate no failure, so the first new one is ready only as the third voter. */
  ROLLOUT_OF_TWO_BY_KILLS {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1 + world.random.nextInt(2);
      world.deploy(2);

      rollOut(world, world::destroy);
    }
  },

  ROLLOUT_OF_THREE_BY_KILLS {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3);
      rollOut(world, world::destroy);

      assertThat(world.votes.fewest).isEqualTo(3);
    }
  },

  /** canonical/raft#234. */
  SOLE_VOTER_HANDS_OVER {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;
      world.voters = 1;
      world.deploy(3);
      SimHost sole = world.leader();

      withoutDisruption(world, () -> world.terminate(sole));

      assertThat(world.votes.configuration().voters()).containsExactly(world.leader().memberId());
    }
  },

  /** etcd#12359: ABC becomes ABD, C exits, and A dies at once. */
  LEADER_DIES_AS_THE_OUTGOING_VOTER_EXITS {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost leader = world.leader();
      SimHost outgoing = world.follower();

      world.terminate(outgoing);
      world.stepUntil(() -> outgoing.process == null);
      world.lose(leader);

      world.settle();
    }
  },

  /** B and D do not know that ABC has become ABD when A dies, and B pauses. They need C. */
  OUTGOING_VOTER_WAITS_FOR_A_LATE_ELECTION {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost leader = world.leader();
      SimHost outgoing = world.follower();

      world.terminate(outgoing);
      world.stepUntil(() -> world.votes.configuration().learners().contains(outgoing.memberId()));
      world.lose(leader);
      world.voterHosts().get(0).process.pause(6 * Timeline.SECONDS);

      world.settle();
    }
  },

  /** dqlite#323. */
  ALL_VOTERS_STOP_TOGETHER {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(6);

      withoutDisruption(world, () -> world.voterHosts().forEach(world::terminate));

      assertThat(world.votes.fewest).isEqualTo(3);
    }
  },

  /** A stopping learner is not promoted. */
  SEVEN_TO_THREE {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(7);

      withoutDisruption(world, () -> scaleDown(world, 3));

      assertThat(world.votes.fewest).isEqualTo(3);
    }
  },

  ONE_TO_SEVEN_TO_ONE_TO_THREE {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;
      world.deploy(1);
      world.deploy(1);
      assertThat(world.voterHosts()).hasSize(1);
      world.deploy(1);
      assertThat(world.voterHosts()).hasSize(3);
      world.deploy(4);

      answersEveryWrite(world, () -> scaleDown(world, 1));
      assertThat(world.votes.configuration().voters()).hasSize(1);

      world.deploy(2);
      assertThat(world.voterHosts()).hasSize(3);
    }
  },

  ONE_BY_ONE_TO_ONE {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;
      world.voters = 5;
      world.deploy(5);

      for (int left = 4; left > 0; left--) {
        withoutDisruption(world, () -> world.terminate(world.any(world.wanted())));
      }

      assertThat(world.votes.configuration().voters()).hasSize(1);
    }
  },

  /** An autoscaler and rollouts, neither of which waits for the other. */
  HASTY_PLATFORM {
    @Override
    public void play(ManagedWorld world) {
      world.voters = world.any(List.of(1, 3, 3, 5));
      world.instancesMin = 1 + world.random.nextInt(3);
      world.hasZones = world.random.nextBoolean();
      world.voterTimeoutMillis = 3_000;
      world.note(world.managedSettings("", "").toString());
      world.deploy(world.instancesMin);
      List<ManagedFault> steps =
          List.of(ManagedFault.SCALE_UP, ManagedFault.SCALE_DOWN, ManagedFault.REPLACE);
      int gapMillis = world.any(List.of(300, 1_000, 2_000));

      withoutDisruption(
          world,
          () -> {
            for (int step = 0; step < 20; step++) {
              world.any(steps).happen(world, world.any(world.wanted()));
              world.timeline.runUntil(world.timeline.now() + world.millis(gapMillis));
            }
          });
    }
  },

  /** The quorum is lost, and returns when the instances restart on their disks. */
  STOPS_BELOW_MIN_INSTANCES_KEEP_THE_VOTERS {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> stopped = world.deploy(3).subList(0, 2);
      stopped.forEach(SimHost::shutDown);
      world.run(20);
      stopped.forEach(SimHost::restart);
      world.settle();

      assertThat(world.votes.fewest).isEqualTo(3);
    }
  },

  ROLLING_RESTART_KEEPS_THREE_VOTERS {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;
      List<SimHost> hosts = world.deploy(3);
      world.votes.fewest = 3;

      withoutDisruption(world, () -> hosts.forEach(host -> restart(world, host)));

      assertThat(world.votes.fewest).isEqualTo(3);
    }
  },

  /**
   * Instances stop together or one by one while writes continue, possibly after a voter has failed.
   */
  LAST_BACKUP_HAS_EVERY_ACKNOWLEDGED_WRITE {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = world.any(List.of(1, 3));
      List<SimHost> hosts = world.deploy(world.instancesMin + world.random.nextInt(4));
      List<Bytes> acknowledged = world.leader().disk.history.acknowledged;
      List<ManagedProcess> runs =
          hosts.stream().map(host -> (ManagedProcess) host.process).toList();
      world.writeGapMillis = 10;
      world.run(1);

      if (hosts.size() >= 3 && world.random.nextInt(3) == 0) {
        world.follower().stop();
      }
      int spreadMillis = world.any(List.of(1, 300, 3_000, 20_000));
      world.running().stream()
          .map(run -> run.host)
          .forEach(host -> world.timeline.after(world.millis(spreadMillis), host::shutDown));
      world.await("all exits", 34, () -> world.running().isEmpty());

      EngineInsight.State newest =
          runs.stream()
              .filter(run -> run.hasTakenLastBackup)
              .map(run -> run.engine.state())
              .max(Comparator.comparingLong(EngineInsight.State::appliedIndex))
              .orElseThrow();
      assertThat(acknowledged).isNotEmpty().allMatch(newest.store()::contains);
      world.writeGapMillis = 600;
      hosts.forEach(SimHost::restart);
      world.settle();
    }
  },

  ALL_RESTART {
    @Override
    public void play(ManagedWorld world) {
      stopAll(world).forEach(SimHost::restart);
      world.settle();
    }
  },

  ALL_RESTART_AT_NEW_ADDRESSES {
    @Override
    public void play(ManagedWorld world) {
      world.move(stopAll(world), false);
      world.settle();
    }
  },

  ALL_RESTART_AT_EACH_OTHERS_ADDRESSES {
    @Override
    public void play(ManagedWorld world) {
      world.move(stopAll(world), true);
      world.settle();
    }
  },

  /** consul#6793. */
  LEASES_SURVIVE_SWAPS {
    @Override
    public void play(ManagedWorld world) {
      SimHost first = world.deploy(3).get(0);
      world.call(first, new Request.Change(new Command.LeaseGrant(7, 3_600)));
      world.call(first, new Request.Write(Op.Put.of(Bytes.utf8("lock"), Bytes.EMPTY, 7)));

      rollOut(world, world::terminate);
      world.destroy(world.leader());
      world.deploy(1);

      assertThat(world.call(world.leader(), new Request.LeaseGet(7)))
          .isInstanceOfSatisfying(
              Reply.Lease.class,
              lease -> assertThat(lease.keys()).containsExactly(Bytes.utf8("lock")));
    }
  },

  UPGRADE_CAN_BE_ROLLED_BACK_FOR_A_DAY {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = world.deploy(3);
      install(world, hosts, ClusterVersion.LATEST + 1);
      assertThat(world.membership().roster().count(Kind.UPGRADE)).isEqualTo(1);

      install(world, hosts.subList(0, 1), ClusterVersion.LATEST);
      world.skipDay();
      world.run(5);
      install(world, hosts.subList(0, 1), ClusterVersion.LATEST + 1);
      assertThat(world.membership().roster().count(Kind.UPGRADE)).isEqualTo(2);

      world.skipDay();
      awaitUpgrade(world);
    }
  },

  SOLE_MEMBER_IS_READY_WHILE_IT_MAY_BE_ROLLED_BACK {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;

      install(world, world.deploy(1), ClusterVersion.LATEST + 1);

      world.skipDay();
      awaitUpgrade(world);
    }
  },

  DEAD_LEARNER_HOLDS_BACK_NOTHING {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      world.destroy(world.learnerHosts().get(0));
      MachineCode code = new MachineCode(List.of(new BusyMachine()), Set.of());
      world.hosts.forEach(host -> host.machines = code);

      install(world, world.wanted(), ClusterVersion.LATEST + 1);

      world.await(
          "the machine",
          10,
          () -> world.leader().engine().status().machines().get(0).version() == 1);
      world.skipDay();
      awaitUpgrade(world);
    }
  };

  private static final long WRITE_NANOS_MAX = 200 * Timeline.MILLIS;

  /** Replaces each instance once a new one is ready. Stopping instances are not waited for. */
  static void rollOut(ManagedWorld world, Consumer<SimHost> end) {
    List<SimHost> old = new ArrayList<>(world.wanted());
    Collections.shuffle(old, world.random);
    for (SimHost host : old) {
      world.awaitReady(world.add());
      end.accept(host);
    }
    world.settle();
  }

  /** One step of a rolling restart. */
  static void restart(ManagedWorld world, SimHost host) {
    SimProcess old = host.process;
    world.note("restarts " + host.name);
    host.restartInOrder(world.millis(2_000));
    world.await("the exit", 11, () -> !old.isAlive());
    world.awaitReady(host);
  }

  private static void rollOutGracefully(ManagedWorld world, int instances) {
    world.instancesMin = instances;
    world.deploy(instances);
    withoutDisruption(world, () -> rollOut(world, world::terminate));
    withoutDisruption(world, () -> rollOut(world, world::terminate));
  }

  private static void scaleDown(ManagedWorld world, int instances) {
    while (world.wanted().size() > instances) {
      world.terminate(world.any(world.wanted()));
      world.timeline.runUntil(world.timeline.now() + world.millis(30));
    }
  }

  /**
   * Like {@link #answersEveryWrite}, but also fails if a voter takes a shutdown backup. Such a
   * backup is legitimate when most voters stop at once, because a voter can learn of the other
   * stops before the voter set shrinks.
   */
  private static void withoutDisruption(ManagedWorld world, Runnable deployment) {
    answersEveryWrite(world, deployment);
    assertThat(world.counts).doesNotContainKey("last backup");
  }

  /** Fails unless the instances that stay answer every write, and soon. */
  private static void answersEveryWrite(ManagedWorld world, Runnable deployment) {
    world.writeGapMillis = 60;
    world.run(1);
    world.longestWriteNanos = 0;
    world.failedWrites.clear();
    deployment.run();
    world.await("all exits", 11, () -> world.hosts.stream().allMatch(SimHost::isWanted));
    world.writeGapMillis = 600;
    world.settle();

    world.counts.merge(
        "longest write in ms", (int) (world.longestWriteNanos / Timeline.MILLIS), Math::max);
    assertThat(world.failedWrites).isEmpty();
    assertThat(world.longestWriteNanos).as("longest write").isBetween(1L, WRITE_NANOS_MAX);
    assertThat(world.counts).doesNotContainKey("stopped without dismissal");
  }

  /** Deploys some instances, and stops all at about the same time. */
  private static List<SimHost> stopAll(ManagedWorld world) {
    world.instancesMin = world.any(List.of(1, 3));
    List<SimHost> hosts = world.deploy(3 + world.random.nextInt(3));
    int spreadMillis = world.any(List.of(1, 300, 3_000));
    hosts.forEach(host -> world.timeline.after(world.millis(spreadMillis), host::shutDown));
    world.await("all exits", 14, () -> world.running().isEmpty());
    assertThat(world.counts).doesNotContainKey("stopped without dismissal");
    return hosts;
  }

  private static void install(ManagedWorld world, List<SimHost> hosts, int release) {
    for (SimHost host : hosts) {
      host.release = release;
      restart(world, host);
    }
    world.settle();
    world.run(3);
  }

  /** This release cannot apply the next version, so a member ends as soon as it is committed. */
  private static void awaitUpgrade(ManagedWorld world) {
    assertThatThrownBy(() -> world.run(5))
        .hasMessageContaining("version " + (ClusterVersion.LATEST + 1));
  }
}
