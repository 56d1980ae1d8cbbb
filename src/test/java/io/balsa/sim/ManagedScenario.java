package io.balsa.sim;

import java.util.List;
import java.util.stream.Stream;

/** Plays a sequence of events in a {@link ManagedWorld}, and asserts how the cluster reacts. */
interface ManagedScenario {
  /** Throws if the cluster misbehaves. */
  void play(ManagedWorld world);

  /**
   * Returns the named scenarios. Each must pass for every seed without reaching a {@link
   * Histories.Limit}.
   */
  static List<ManagedScenario> named() {
    return Stream.<ManagedScenario[]>of(
            BootstrapScenario.values(),
            DeploymentScenario.values(),
            FailureScenario.values(),
            HealthScenario.values(),
            AddressScenario.values(),
            DamageScenario.values(),
            RecoveryScenario.values(),
            CombinedDisasterScenario.values(),
            MistakeScenario.values())
        .flatMap(Stream::of)
        .toList();
  }
}
