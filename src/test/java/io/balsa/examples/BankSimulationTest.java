package io.balsa.examples;

import io.balsa.examples.Bank.Deposit;
import io.balsa.examples.Bank.Sum;
import io.balsa.examples.Bank.Transfer;
import io.balsa.kit.Seed;
import io.balsa.machine.testkit.Simulation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class BankSimulationTest {
  @Test
  void theSumStaysDuringAnUpgrade() {
    var simulation =
        Simulation.of(Bank.class)
            .upgradeTo(BankWithFees.class)
            .setUp(List.of(new Deposit("a0", 10_000)))
            .commands(random -> new Transfer("a" + random.nextInt(5), "a" + random.nextInt(5), 700))
            .invariant("the sum stays", view -> new Bank().query(new Sum(""), view) == 10_000);

    simulation.repeat(Seed.of(BankSimulationTest.class));
  }
}
