package io.balsa.examples;

import io.balsa.examples.Stock.Available;
import io.balsa.examples.Stock.Command;
import io.balsa.examples.Stock.Deliver;
import io.balsa.examples.Stock.Release;
import io.balsa.examples.Stock.Reserve;
import io.balsa.kit.Seed;
import io.balsa.machine.View;
import io.balsa.machine.testkit.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class StockSimulationTest {
  @Test
  void everyNailIsAvailableOrReserved() {
    var simulation =
        Simulation.of(Stock.class)
            .setUp(List.of(new Deliver("nails", 20)))
            .commands(StockSimulationTest::anyCommand)
            .queries(random -> new Available("nails"))
            .invariant("never negative", view -> available(view) >= 0)
            .invariant("none is lost", view -> available(view) + reserved(view) == 20);

    simulation.repeat(Seed.of(StockSimulationTest.class));
  }

  static Command anyCommand(Random random) {
    String order = "order" + random.nextInt(10);
    Duration hold = Duration.ofSeconds(random.nextInt(900));
    return random.nextBoolean()
        ? new Reserve(order, "nails", 1 + random.nextInt(8), hold)
        : new Release(order);
  }

  static int available(View view) {
    return view.get("item/nails", Integer.class).orElseThrow();
  }

  static int reserved(View view) {
    return view.scan("order/", Reserve.class).values().stream().mapToInt(Reserve::count).sum();
  }
}
