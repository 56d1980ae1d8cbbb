package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a member finds the leader through any other member, even if DNS does not list the
 * leader.
 */
class PartialSeedsTest {
  private static final int FIND_SECONDS_MAX = 20;

  private final ManagedWorld world =
      new ManagedWorld(Seed.of(PartialSeedsTest.class), ManagedFlaw.NONE);

  @Test
  void aLearnerReturns() {
    SimHost away = stopLearner();
    electStranger(away);

    away.restart();

    awaitReady(away);
  }

  @Test
  void aCrashedVoterReturns() {
    world.deploy(4);
    SimHost away = world.follower();
    away.stop();
    awaitAbsent();
    electStranger(away);

    away.restart();

    awaitReady(away);
  }

  @Test
  void aLearnerIsNoLongerCutOff() {
    world.deploy(4);
    SimHost away = world.learnerHosts().get(0);
    world.cut(away, world.hosts, 600 * Timeline.SECONDS);
    awaitAbsent();
    electStranger(away);

    world.cut(away, world.hosts, 0);

    awaitReady(away);
  }

  @Test
  @Tag("extended")
  void dnsOmitsALeaderThatHasMoved() {
    SimHost away = stopLearner();
    SimHost moved = world.follower();
    moved.isSeed = false;
    world.move(List.of(moved), false);
    world.awaitReady(moved);
    elect(moved);

    away.restart();

    awaitReady(away);
  }

  @Test
  void aMemberThatIsNoSeedEitherReturnsAtANewAddress() {
    SimHost away = stopLearner();
    electStranger(away);

    away.isSeed = false;
    world.move(List.of(away), false);

    awaitReady(away);
  }

  @Test
  void aMemberReturnsWhileDnsListsNobody() {
    SimHost away = stopLearner();
    electStranger(away);

    world.hosts.forEach(host -> host.isSeed = false);
    away.restart();

    awaitReady(away);
  }

  @Test
  void aNewcomersOnlySeedIsCutOffFromTheVoters() {
    world.deploy(4);
    SimHost seed = world.learnerHosts().get(0);
    world.voterHosts().forEach(voter -> voter.isSeed = false);
    world.cut(seed, world.voterHosts(), 600 * Timeline.SECONDS);
    awaitAbsent();

    awaitReady(world.add());
  }

  private SimHost stopLearner() {
    world.deploy(4);
    SimHost learner = world.learnerHosts().get(0);
    learner.shutDown();
    awaitAbsent();
    return learner;
  }

  private void awaitAbsent() {
    world.await("an absent learner", 60, () -> !world.membership().roster().absent().isEmpty());
  }

  /** Elects an instance that is not a seed and is unknown to the given member. */
  private void electStranger(SimHost away) {
    SimHost replaced = world.follower();
    SimHost stranger = world.add();
    stranger.isSeed = false;
    if (away.process != null) {
      world.cut(away, List.of(stranger), 600 * Timeline.SECONDS);
    }
    world.awaitReady(stranger);
    world.terminate(replaced);
    world.await("the stranger's vote", 30, () -> world.voterHosts().contains(stranger));
    world.run(3);
    elect(stranger);
  }

  private void elect(SimHost voter) {
    world.call(world.leader(), new Request.TransferLeader(voter.name));
    world.run(1);
    assertThat(world.leader()).isSameAs(voter);
  }

  private void awaitReady(SimHost host) {
    SimHost leader = world.leader();
    assertThat(world.comesTrue(FIND_SECONDS_MAX, host::isReady)).as("%s", world).isTrue();
    assertThat(world.leader()).isSameAs(leader);
  }
}
