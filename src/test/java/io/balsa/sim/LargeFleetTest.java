package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests how much load the instances of a large fleet put on each other. Each probe of a peer costs
 * a connection.
 */
@Tag("slow")
class LargeFleetTest {
  // From the fifth replacement on, a new instance needs the slot of a member that has stopped.
  private static final int REPLACEMENTS = Integer.getInteger("fleet.replacements", 12);

  private final ManagedWorld world =
      new ManagedWorld(Seed.of(LargeFleetTest.class), ManagedFlaw.NONE);

  private void deploy(int count) {
    world.writeGapMillis = 0;
    world.deploy(3);
    while (world.hosts.size() < count) {
      world.add(Math.min(10, count - world.hosts.size())).forEach(world::awaitReady);
    }
    world.run(15);
  }

  private long questionsDuring(Runnable event) {
    long before = world.questions;
    event.run();
    return world.questions - before;
  }

  @Test
  void questionsDoNotGrowWithTheSquare() {
    deploy(20);

    assertThat(questionsDuring(() -> world.run(20))).as("idle").isZero();
    assertThat(questionsDuring(() -> world.awaitReady(world.add()))).as("a join").isLessThan(50);

    List<SimHost> voters = world.voterHosts();
    voters.forEach(SimHost::stop);
    world.run(5);
    assertThat(questionsDuring(() -> world.run(20)) / 20 / 18)
        .as("of one learner in a second without a leader")
        .isBetween(1L, 8L);

    voters.forEach(SimHost::restart);
    world.settle();
  }

  @Test
  void joinersThatWaitForTheirSnapshotsDoNotSearchTheFleet() {
    deploy(3);
    world.snapshotNanos = 40 * Timeline.SECONDS;
    List<SimHost> joiners = world.add(15);
    world.run(15);

    assertThat(questionsDuring(() -> world.run(20)) / 15)
        .as("of one joiner in 20 s")
        .isBetween(1L, 24L);
    assertThat(joiners).noneMatch(SimHost::isReady);

    world.snapshotNanos = 0;
    world.settle();
  }

  @Test
  void learnersFindVotersThatReturnAtOtherAddresses() {
    deploy(12);

    world.move(world.voterHosts(), false);

    world.settle();
    assertThat(world.whyUnsettled()).isEmpty();
  }

  @Test
  void seedsAreNotAskedForEverWhereMembersAdvertiseNames() {
    for (SimHost host : world.add(12)) {
      host.advertised = Optional.of("http://" + host.name + ".peers:2380");
      host.answersAsAdvertised = true;
    }
    world.settle();
    world.run(40);

    assertThat(questionsDuring(() -> world.run(30)))
        .as("each asks only its own address, every 10 s")
        .isLessThanOrEqualTo(3 * 12);
  }

  @Test
  void allSurvivorsAgreeOnARecoveryAndFollowIt() {
    deploy(14);
    world.voterHosts().forEach(world::destroy);
    world.run(10);

    RecoveryScenario.order(world);
    world.deploy(1);

    assertThat(world.counts).containsEntry("recovered", 1).containsEntry("followed", 10);
  }

  @Test
  void aRolloutOfSixtyNeverWaitsForAMemberSlot() {
    deploy(60);

    for (SimHost old : List.copyOf(world.hosts).subList(0, REPLACEMENTS)) {
      SimHost next = world.add();
      world.stepUntil(() -> next.engine() != null || waitsForSeat(next));
      assertThat(waitsForSeat(next)).as("the successor of %s waits", old.name).isFalse();
      world.awaitReady(next);
      world.terminate(old);
    }

    world.settle();
  }

  @Test
  void theSixtyFifthIsToldToBeAClient() {
    deploy(64);

    SimHost surplus = world.add();

    world.await("its reason", 20, () -> waitsForSeat(surplus));
    assertThat(surplus.process.waitingFor).contains("run further instances as clients");
  }

  private static boolean waitsForSeat(SimHost host) {
    return host.process != null && host.process.waitingFor.contains("at most 64 members");
  }
}
