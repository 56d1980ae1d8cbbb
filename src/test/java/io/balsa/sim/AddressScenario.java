package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.RaftInput;
import io.balsa.engine.request.Reply.Warning;
import java.util.Optional;

/**
 * Tests managed clusters whose seeds list only some instances, or whose advertised addresses are
 * unreachable.
 */
enum AddressScenario implements ManagedScenario {
  RETURNING_LEARNER_FINDS_A_LEADER_OUTSIDE_THE_SEEDS {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(4);
      SimHost sleeper = world.learnerHosts().get(0);
      long id = sleeper.memberId();
      sleeper.stop();
      world.await("its absence", 20, () -> world.membership().roster().absent().contains(id));
      leadOutsideTheSeeds(world);

      sleeper.restart();

      world.settle();
    }
  },

  NEWCOMER_ADVERTISES_AN_UNREACHABLE_ADDRESS {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3);
      SimHost newcomer = world.add();
      newcomer.advertised = Optional.of(world.newUrl());
      newcomer.isSeed = world.random.nextBoolean();
      world.awaitWarning(
          newcomer.isSeed ? world.leader() : newcomer, Warning.ADDRESS_UNREACHABLE, 120);
      assertThat(world.voterHosts()).hasSize(3);

      newcomer.advertised = Optional.empty();
      newcomer.restart();

      world.settle();
    }
  };

  /** Makes an instance that is not a seed a voter, and then the leader. */
  private static void leadOutsideTheSeeds(ManagedWorld world) {
    SimHost stranger = world.add();
    stranger.isSeed = false;
    world.awaitReady(stranger);
    world.terminate(world.follower());
    world.await("its vote", 10, () -> world.voterHosts().contains(stranger));
    world.run(1);
    world.leader().engine().toRaft(new RaftInput.TransferLeader(stranger.memberId()));
    world.await("its leadership", 5, () -> world.findLeader().orElse(null) == stranger);
  }
}
