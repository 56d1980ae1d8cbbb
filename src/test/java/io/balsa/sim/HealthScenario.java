package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.request.Reply.Warning;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tests that a managed cluster chooses healthy members as voters, so that its quorum survives the
 * next failure.
 */
enum HealthScenario implements ManagedScenario {
  FULL_VOTER_SWAPS_WITH_A_LEARNER {
    @Override
    public void play(ManagedWorld world) {
      boolean isExhausted = world.random.nextBoolean();
      losesItsVote(world, disk -> disk.fill(LASTING, isExhausted));
    }
  },

  HUNG_VOTER_SWAPS_WITH_A_LEARNER {
    @Override
    public void play(ManagedWorld world) {
      losesItsVote(world, disk -> disk.hang(LASTING));
    }
  },

  FULL_OR_HUNG_VOTER_IS_NO_REDUNDANCY {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3);
      SimHost ill = world.any(world.voterHosts());

      fillOrHang(world, ill);
      world.runUntilDue();

      assertThat(failuresTolerated(world)).isZero();
      world.awaitWarning(world.leader(), Warning.MEMBER_IMPAIRED, 0);
      ill.diskTrouble.end();
      world.await("its redundancy", 30, () -> failuresTolerated(world) == 1);
      world.settle();
    }
  },

  STOPPING_VOTER_PREFERS_A_LEARNER_THAT_WORKS {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(5);
      SimHost ill = world.any(world.learnerHosts());
      fillOrHang(world, ill);
      world.runUntilDue();

      world.terminate(world.follower());
      world.run(3);

      assertThat(world.learnerHosts()).containsExactly(ill);
    }
  },

  DEAD_OR_STOPPING_VOTER_TAKES_EVEN_A_FULL_LEARNER {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost full = world.learnerHosts().get(0);
      full.diskTrouble.fill(LASTING, false);
      world.runUntilDue();

      if (world.random.nextBoolean()) {
        world.terminate(world.follower());
      } else {
        world.destroy(world.follower());
      }

      world.await("its vote", 15, () -> world.voterHosts().contains(full));
    }
  },

  NO_VOTE_MOVES_WHEN_ALL_ARE_SLOW {
    @Override
    public void play(ManagedWorld world) {
      long syncNanos = 100 * Timeline.MILLIS + world.millis(900);
      movesNothing(world, disk -> disk.slowDown(LASTING, syncNanos));
    }
  },

  NO_VOTE_MOVES_WHEN_ALL_ARE_FULL {
    @Override
    public void play(ManagedWorld world) {
      boolean isExhausted = world.random.nextBoolean();
      movesNothing(world, disk -> disk.fill(LASTING, isExhausted));
    }
  },

  NO_VOTE_MOVES_WHEN_ALL_ARE_HUNG {
    @Override
    public void play(ManagedWorld world) {
      movesNothing(world, disk -> disk.hang(LASTING));
    }
  },

  VOTES_SURVIVE_THE_LOSS_OF_A_NODE {
    @Override
    public void play(ManagedWorld world) {
      String zone = world.any(List.of("", "a"));
      List.of("x", "x", "x").forEach(node -> world.add(zone, node));
      world.settle();
      world.awaitWarning(world.any(world.hosts), Warning.VOTERS_SHARE_NODE, 20);
      List.of("y", "y", "z").forEach(node -> world.add(zone, node));
      world.settle();
      world.awaitDueMoves();

      world.onNodeOf(world.any(world.wanted())).forEach(world::destroy);

      world.settle();
    }
  },

  FIVE_VOTERS_SCALED_TO_THREE_TOLERATE_A_FAILURE {
    @Override
    public void play(ManagedWorld world) {
      world.voters = 5;
      world.deploy(5);
      world.terminate(world.any(world.wanted()));
      world.timeline.runUntil(world.timeline.now() + world.millis(10_000));
      world.terminate(world.any(world.wanted()));
      world.runUntilDue();
      assertThat(failuresTolerated(world)).isEqualTo(1);

      world.destroy(world.any(world.wanted()));
      world.deploy(1);

      assertThat(world.votes.fewest).isEqualTo(3);
    }
  },

  TWO_VOTERS_STOP_DURING_A_SHORT_CUT {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(5);
      stopTwoVotersInACut(world);
    }
  },

  /** A follower sees a learner's process end, but gets no message from the restarted process. */
  TWO_VOTERS_STOP_DURING_A_CUT_AFTER_THE_LEARNERS_RESTARTED {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(5);
      world.learnerHosts().forEach(host -> DeploymentScenario.restart(world, host));
      world.run(3);
      stopTwoVotersInACut(world);
    }
  },

  /** The leader's pauses are too short to get it demoted. */
  LEADER_KEEPS_PAUSING {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost leader = world.leader();

      ManagedFault.keepPausing(world, leader, 12, 700 * Timeline.MILLIS);

      world.awaitWarning(leader, Warning.LEADER_PAUSING, 40);
      world.settle();
      assertThat(world.membership().roster().count(Kind.SWAP)).isZero();
    }
  };

  private static final long LASTING = DiskTrouble.LASTING_NANOS;

  /** The cluster must then survive the loss of another voter. */
  private static void losesItsVote(ManagedWorld world, Consumer<DiskTrouble> fault) {
    world.deploy(4);
    SimHost ill = world.any(world.voterHosts());

    fault.accept(ill.diskTrouble);
    world.await("the swap", 20, () -> world.learnerHosts().contains(ill));
    world.await("full redundancy", 3, () -> failuresTolerated(world) == 1);
    world.destroy(world.any(world.voterHosts()));

    int written = world.counts.get("written");
    world.await("further writes", 20, () -> world.counts.get("written") > written + 3);
    ill.diskTrouble.end();
    world.settle();
  }

  private static void movesNothing(ManagedWorld world, Consumer<DiskTrouble> fault) {
    world.deploy(5);
    world.runUntilDue();
    List<SimHost> voters = world.voterHosts();

    world.hosts.forEach(host -> fault.accept(host.diskTrouble));
    world.run(25);
    world.hosts.forEach(host -> host.diskTrouble.end());
    world.run(5);
    world.settle();

    assertThat(world.voterHosts()).isEqualTo(voters);
    assertThat(world.membership().roster().count(Kind.SWAP)).isZero();
  }

  private static void stopTwoVotersInACut(ManagedWorld world) {
    List<SimHost> stopped = world.voterHosts().subList(0, 2);
    world.hosts.forEach(host -> world.cut(host, world.hosts, 6 * Timeline.SECONDS));
    world.timeline.runUntil(world.timeline.now() + 3 * Timeline.SECONDS + world.millis(2_900));

    stopped.forEach(world::terminate);

    world.settle();
  }

  private static void fillOrHang(ManagedWorld world, SimHost host) {
    if (world.random.nextBoolean()) {
      host.diskTrouble.fill(LASTING, world.random.nextBoolean());
    } else {
      host.diskTrouble.hang(LASTING);
    }
  }

  private static int failuresTolerated(ManagedWorld world) {
    return world.leader().engine().status().tolerance().failures();
  }
}
