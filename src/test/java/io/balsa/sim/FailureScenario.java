package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.RosterEntry.Kind;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Request;
import java.util.List;

/**
 * Tests that a managed cluster replaces failed voters with live members, and that short timeouts
 * trigger only reversible changes.
 */
enum FailureScenario implements ManagedScenario {
  SPARE_TAKES_OVER_WITHIN_A_MINUTE {
    @Override
    public void play(ManagedWorld world) {
      world.voterTimeoutMillis = 30_000;
      world.deploy(4);

      world.destroy(world.any(world.voterHosts()));

      world.await("three living voters", 35, () -> world.voterHosts().size() == 3);
      world.settle();
    }
  },

  /** consul#5922, rqlite#1293. */
  FAILURES_KEEP_THE_NUMBER_OF_VOTERS {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;
      world.voters = 5;
      world.deploy(5);
      for (int lost = 0; lost < 2; lost++) {
        world.destroy(world.any(world.voterHosts()));
        world.run(10);
        world.skipDay();
        world.run(3);
      }
      assertThat(world.votes.configuration().voters()).hasSize(5);

      world.deploy(2);
      assertThat(world.voterHosts()).hasSize(5);
    }
  },

  /** vault#27793: a wrong guess is cheap. */
  PARTITIONED_VOTER_RETURNS_AS_A_LEARNER {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost host = world.any(world.voterHosts());
      long id = host.memberId();

      world.cut(host, world.hosts, 20 * Timeline.SECONDS);
      world.run(20);
      world.settle();

      assertThat(world.learnerHosts()).containsExactly(host);
      assertThat(host.memberId()).isEqualTo(id);
    }
  },

  /** The leader dies in the joint phase, but the voter that it replaces lives. */
  LEADER_DIES_DURING_A_SWAP {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(5);
      SimHost leader = world.leader();
      world.terminate(world.follower());
      world.stepUntil(() -> world.votes.configuration().isJoint());
      world.timeline.runUntil(world.timeline.now() + world.millis(8));

      world.lose(leader);

      world.settle();
    }
  },

  /** vault#16919. */
  SLOW_SNAPSHOT {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3);
      world.destroy(world.follower());
      world.snapshotNanos = 30 * Timeline.SECONDS;
      SimHost joiner = world.add();
      world.run(15);
      long id = joiner.memberId();
      world.skipDay();
      world.run(10);
      assertThat(joiner.isReady()).isFalse();

      world.settle();

      assertThat(world.votes.configuration().voters()).contains(id);
      assertThat(world.membership().roster().count(Kind.ENROLL)).isEqualTo(1);
    }
  },

  NEWCOMER_IS_NOT_READY_BEFORE_IT_HAS_THE_LOST_VOTE {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3);
      world.destroy(world.any(world.voterHosts()));

      world.awaitReady(world.add());

      assertThat(world.voterHosts()).hasSize(3);
      assertThat(world.votes.configuration().isJoint()).isFalse();
    }
  },

  VOTES_SPREAD_OVER_ZONES {
    @Override
    public void play(ManagedWorld world) {
      List.of("a", "a", "a", "a").forEach(world::add);
      world.settle();
      SimHost inB = world.add("b");
      SimHost inC = world.add("c");
      world.await(
          "a voter in each zone", 20, () -> world.voterHosts().containsAll(List.of(inB, inC)));

      SimHost nextInB = world.add("b");
      world.settle();
      world.run(15); // Until it is as steady as the learners in zone a.
      world.terminate(inB);
      world.settle();
      world.run(10);

      assertThat(world.voterHosts()).contains(nextInB, inC);
      assertThat(world.membership().roster().count(Kind.SWAP)).isEqualTo(3);
    }
  },

  FORGOTTEN_LEARNER_RESTARTS_WITH_ITS_DATA {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost learner = world.learnerHosts().get(0);
      long id = learner.memberId();
      learner.stop();
      awaitForgetting(world, id);

      learner.restart();
      world.settle();

      assertThat(learner.memberId()).isEqualTo(id);
    }
  },

  FORGOTTEN_VOTER_RETURNS_FROM_A_PARTITION {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost host = world.any(world.voterHosts());
      long id = host.memberId();
      world.cut(host, world.hosts, 30 * Timeline.SECONDS);
      awaitForgetting(world, id);

      world.settle();

      assertThat(host.memberId()).isEqualTo(id);
    }
  },

  MEMBER_RETURNS_WHEN_ALL_OTHERS_ARE_NEW {
    @Override
    public void play(ManagedWorld world) {
      SimHost sleeper = world.deploy(4).get(0);
      sleeper.stop();
      world.settle();
      DeploymentScenario.rollOut(world, world::terminate);

      sleeper.restart();

      world.settle();
    }
  },

  /** kafka#20859. */
  REMOVAL_STANDS {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost host = world.any(world.wanted());
      long id = host.memberId();
      world.votes.removed.add(id);
      world.call(
          world.any(world.wanted().stream().filter(other -> other != host).toList()),
          new Request.MemberRemove(host.name, false));
      world.run(10);
      assertThat(host.isReady()).isFalse();

      world.skipDay();
      world.corrupt(host);
      world.run(10);
      assertThat(host.refusal).contains("was removed from its cluster");
      assertThat(world.membership().members()).hasSize(3);

      world.destroy(host);
      world.settle();
    }
  },

  TWO_HUNDRED_REPLACEMENTS_LEAVE_NOTHING {
    @Override
    public void play(ManagedWorld world) {
      world.voterTimeoutMillis = 3_000;
      world.writeGapMillis = 0; // So that the snapshot has only what is about members.
      SimHost veteran = world.deploy(3).get(0);
      for (int replaced = 0; replaced < 200; replaced++) {
        SimHost oldest = world.wanted().get(1);
        world.awaitReady(world.add());
        if (replaced % 20 == 19) {
          world.destroy(oldest);
        } else {
          world.terminate(oldest);
        }
      }
      world.settle();
      assertRemembers(world, veteran, 56, 20_000);

      world.skipDay();
      world.await("the dead to be forgotten", 30, () -> world.membership().members().size() == 3);
      assertRemembers(world, veteran, 3, 5_000);
    }
  };

  private static void awaitForgetting(ManagedWorld world, long id) {
    world.await("its absence", 20, () -> world.membership().roster().absent().contains(id));
    world.skipDay();
    world.await("it to be forgotten", 5, () -> !world.membership().members().containsKey(id));
  }

  private static void assertRemembers(
      ManagedWorld world, SimHost host, int membersMax, int snapshotBytesMax) {
    world.run(2);
    EngineInsight.State state = host.engine().state();
    assertThat(state.members()).hasSizeLessThanOrEqualTo(membersMax);
    assertThat(state.membership().removed()).isEmpty();
    assertThat(state.membership().roster().absent()).hasSizeLessThan(membersMax);
    assertThat(state.proposalOrigins()).isLessThanOrEqualTo(membersMax);
    assertThat(host.engine().streams.links()).hasSizeLessThan(membersMax);
    assertThat(host.engine().streams.gate.joinHandler().describe().orElseThrow().seen())
        .hasSizeLessThan(membersMax);
    assertThat(state.snapshotBytes()).isLessThan(snapshotBytesMax);
  }
}
