package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.membership.probe.Candidate;
import java.util.List;
import java.util.Optional;

/** Tests that managed instances bootstrap a cluster only when permitted, and only once. */
enum BootstrapScenario implements ManagedScenario {
  FIRST_DEPLOYMENT {
    @Override
    public void play(ManagedWorld world) {
      world.deploy(3 + world.random.nextInt(5));

      assertThat(world.voterHosts()).hasSize(3);
      assertThat(world.counts).containsEntry("founded", 1);
    }
  },

  TOO_FEW_INSTANCES_WAIT {
    @Override
    public void play(ManagedWorld world) {
      SimHost first = world.add(2).get(0);
      world.run(20);
      assertThat(first.process.waitingFor).contains("2 of 3 instances run");

      world.deploy(1);
    }
  },

  /** A rollout that brings the permission never gets beyond its first instance. */
  ONE_PERMISSION_IS_ENOUGH {
    @Override
    public void play(ManagedWorld world) {
      world.foundsUntilMillis = ManagedSettings.BOOTSTRAP_NEVER;
      SimHost first = world.add(3).get(0);
      world.run(20);
      assertThat(first.process.waitingFor).contains("set found=2027-01-16");

      world.foundsUntilMillis = world.wallMillis() + ManagedWorld.DAY_MILLIS;
      world.deploy(1);
    }
  },

  KILLS_DURING_THE_FOUNDING {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = world.add(3);
      world.await("a plan", 20, () -> hosts.stream().anyMatch(BootstrapScenario::hasPlan));
      for (int kill = 0; kill < 4; kill++) {
        world.timeline.runUntil(world.timeline.now() + world.millis(400));
        SimHost host = world.any(hosts);
        host.restart(world.millis(500), world.millis(100));
        host.disk.files.restart(world.random.nextDouble());
      }
      world.settle();

      assertThat(world.counts).containsEntry("founded", 1);
    }
  },

  FOUNDER_IS_LOST_DURING_THE_FOUNDING {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = world.add(3);
      world.await("a plan", 20, () -> hosts.stream().anyMatch(BootstrapScenario::hasPlan));
      world.timeline.runUntil(world.timeline.now() + world.millis(1_000));

      world.destroy(world.any(hosts));
      world.deploy(1);
    }
  },

  /** The permission is still valid, and enough empty instances run. */
  SILENCE_IS_NO_CONSENT {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> old = world.deploy(3);
      old.forEach(SimHost::stop);
      world.add(3);
      world.run(30);
      assertThat(world.running()).isEmpty();

      old.forEach(SimHost::restart);
      world.settle();
    }
  },

  EMPTY_INSTANCES_BEHIND_A_PARTITION_WAIT {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> old = world.deploy(3);
      world.add(3).forEach(host -> world.cut(host, old, 30 * Timeline.SECONDS));
      world.settle();

      assertThat(world.counts).containsEntry("founded", 1);
    }
  },

  /** k3s#13623, elasticsearch#92744. */
  LEFTOVER_PERMISSION_FOUNDS_NOTHING {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = world.deploy(3);
      world.skipDay();
      hosts.forEach(world::wipe);
      world.run(30);

      assertThat(world.running()).isEmpty();
      assertThat(hosts.get(0).process.waitingFor).contains("founding is not permitted");
    }
  },

  /** {@link Histories} checks that the tokens rise. */
  FOUND_ALWAYS_AFTER_A_TOTAL_LOSS {
    @Override
    public void play(ManagedWorld world) {
      world.foundsUntilMillis = ManagedSettings.BOOTSTRAP_ALWAYS;
      List<SimHost> old = world.deploy(3);
      world.run(5);
      old.forEach(world::destroy);
      world.deploy(3);
      world.run(5);

      assertThat(world.counts).containsEntry("founded", 2);
      assertThat(world.histories.living().get(0).acknowledged).isNotEmpty();
    }
  },

  /** Each instance may bootstrap alone, and at first discovers nobody or only the others. */
  LAGGING_DNS {
    @Override
    public void play(ManagedWorld world) {
      world.instancesMin = 1;
      world.dnsLagNanos = world.millis(15_000);
      world.deploy(3);
      DeploymentScenario.rollOut(world, world::terminate);

      assertThat(world.counts).containsEntry("founded", 1);
    }
  },

  MANUAL_CLUSTER_IS_CONVERTED_AND_BACK {
    @Override
    public void play(ManagedWorld world) {
      List<SimHost> hosts = world.addManual(3);
      int release =
          world.random.nextInt(2) == 0 ? ClusterVersion.LATEST : ClusterVersion.OLDEST_PEER;
      hosts.forEach(host -> host.release = release);
      hosts.forEach(world::awaitReady);
      List<Long> ids = hosts.stream().map(SimHost::memberId).toList();
      SimHost early = world.add();
      world.run(5);
      assertThat(early.process.waitingFor).contains("does not manage its members yet");

      for (SimHost host : hosts) {
        host.release = ClusterVersion.LATEST;
        host.managed = Optional.of(world.managedSettings("", ""));
        DeploymentScenario.restart(world, host);
      }
      world.settle();
      assertThat(hosts).map(SimHost::memberId).isEqualTo(ids);

      world.terminate(early);
      world.settle();
      for (SimHost host : hosts) {
        host.managed = Optional.empty();
        DeploymentScenario.restart(world, host);
      }
      world.settle();
      assertThat(world.membership().isManaged()).isFalse();
      assertThat(world.voterHosts()).isEqualTo(hosts);
    }
  };

  static boolean hasPlan(SimHost host) {
    return host.process != null && host.process.candidate.flatMap(Candidate::plan).isPresent();
  }
}
