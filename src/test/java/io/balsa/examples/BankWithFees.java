package io.balsa.examples;

import io.balsa.machine.State;

/** The second version of {@link Bank}: each transfer costs a fee. */
public class BankWithFees extends Bank {
  @Override
  public int version() {
    return 2;
  }

  @Override
  long transfer(Transfer transfer, State state) {
    super.transfer(transfer, state);
    return super.transfer(new Transfer(transfer.from(), "fees", 1), state);
  }
}
