package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Reply;
import java.util.List;

/**
 * Tests disasters that coincide with a second problem: a stale survivor, a power cut, or an
 * operator's change of mind.
 */
enum CombinedDisasterScenario implements ManagedScenario {
  SURVIVOR_IS_OLDER_THAN_THE_BACKUP {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3);
      ObedientOperator operator = new ObedientOperator(world);
      Disaster.STALE_SURVIVOR.strike(world, operator);
      world.run(20);

      operator.obey(world.any(world.wanted()));

      world.settle();
      assertThat(world.counts)
          .containsEntry("recovered from a backup", 1)
          .doesNotContainKey("restored");
    }
  },

  ALL_RESTART_AFTER_A_RECOVERY {
    @Override
    public void play(ManagedWorld world) {
      recoverWithoutTwoVoters(world);
      world.reconfigure(world.hosts);

      world.restartInRandomOrder(world.hosts);

      world.settle();
      assertThat(world.counts).containsEntry("recovered", 1).containsEntry("followed", 2);
    }
  },

  OPERATOR_CANCELS_A_RECOVERY_WHOSE_SURVIVOR_IS_LOST {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = world.deploy(3);
      List<SimHost> voters = hosts.subList(1, 3);
      voters.forEach(SimHost::stop);
      RecoveryScenario.order(world);
      world.destroy(hosts.get(0));
      world.reconfigure(voters);
      voters.forEach(SimHost::restart);
      world.run(30);
      assertThat(world.running()).isEmpty();

      new ObedientOperator(world).obey(voters.get(0));

      world.deploy(1);
      assertThat(world.counts).doesNotContainKey("recovered");
    }
  },

  /** The majority has returned before the recovery, and the named survivor is lost later. */
  VALUE_FROM_A_TIME_WITH_A_LEADER_BLOCKS_NOTHING {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = world.deploy(3);
      List<SimHost> voters = hosts.subList(1, 3);
      voters.forEach(SimHost::stop);
      RecoveryScenario.order(world);
      world.reconfigure(voters);
      voters.forEach(SimHost::restart);
      world.settle();

      world.destroy(hosts.get(0));
      voters.forEach(SimHost::restart);

      world.deploy(1);
      assertThat(world.counts).doesNotContainKey("recovered");
    }
  },

  /**
   * The setting was in place all along, so no operator has chosen to discard the old members' newer
   * writes.
   */
  ALL_RESTART_WHILE_OLD_MEMBERS_WAIT_AFTER_A_RESTORE {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> old = world.deploy(3);
      world.volume.shared.add(world.volume.take(world.leader()).orElseThrow());
      world.restore = ObedientOperator.orderFor(world, SimBackups.DIRECTORY, 1);
      world.reconfigure(old);
      old.forEach(SimHost::restart);
      world.settle();
      world.run(5);
      old.forEach(world::destroy);
      List<SimHost> restored = world.deploy(3);
      old.forEach(host -> world.bringBack(host, 0, true));
      world.run(10);

      world.restartInRandomOrder(world.hosts);
      world.run(40);

      assertThat(old).allMatch(host -> host.engine() == null, "waits");
      assertThat(restored).allMatch(SimHost::isReady);
      new ObedientOperator(world).keepClusterOf(old.get(0));
      world.settle();
    }
  },

  /** The old members have stored their conflict with the restored cluster before it is lost. */
  WAITING_MEMBERS_NAME_THE_BACKUP_OF_A_LOST_SUCCESSOR {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> old = world.deploy(3);
      world.volume.shared.add(world.volume.take(world.leader()).orElseThrow());
      world.run(5);
      old.forEach(world::destroy);
      world.restore = ObedientOperator.orderFor(world, SimBackups.DIRECTORY, 1);
      List<SimHost> restored = world.deploy(3);
      old.forEach(host -> world.bringBack(host, 0, false));
      world.run(10);
      SimBackups.Taken newest = world.volume.take(world.leader()).orElseThrow();
      world.volume.shared.add(newest);

      restored.forEach(world::destroy);
      world.run(15);

      assertThat(ObedientOperator.says(old.get(0)))
          .contains("start them with restore-from=" + newest.facts().path());
    }
  },

  OPERATOR_CHOOSES_THE_OLDER_CLUSTER {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = recoverWithoutTwoVoters(world);
      List<SimHost> old = hosts.subList(1, 3);
      world.cut(hosts.get(0), old, 15 * Timeline.SECONDS);
      old.forEach(SimHost::restart);
      world.run(15);
      world.awaitWarning(old.get(0), Reply.Warning.FOREIGN_CLUSTER, 30);
      long token = hosts.get(0).engine().state().store().revision();

      new ObedientOperator(world).keepClusterOf(old.get(0));

      world.run(1);
      hosts.forEach(world::awaitReady);
      long next = old.get(0).engine().state().store().revision();
      Violation.unless(next > token, "a token fell from %d to %d", token, next);
    }
  };

  /** Returns the survivor, and then the two stopped voters. */
  private static List<SimHost> recoverWithoutTwoVoters(ManagedWorld world) {
    List<SimHost> hosts = world.deploy(3);
    hosts.subList(1, 3).forEach(SimHost::stop);
    RecoveryScenario.order(world);
    world.reconfigure(hosts.subList(0, 1));
    hosts.get(0).restart();
    world.awaitReady(hosts.get(0));
    world.run(3);
    return hosts;
  }
}
