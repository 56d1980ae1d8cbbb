package io.balsa.examples;

import io.balsa.machine.testkit.Simulation;

/** The test kit needs no test framework. The argument is the seed. */
public final class TallySimulation {
  private TallySimulation() {}

  public static void main(String[] arguments) {
    Simulation.of(Tally.class)
        .commands(random -> random.nextLong(100))
        .queries(any -> 0L)
        .repeat(Long.parseLong(arguments[0]));
  }
}
