package io.balsa.examples;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;

/** Transfers between accounts. Each result is the balance of the first account named. */
public class Bank implements Machine<Bank.Command, Long> {
  public static final MachineType<Command, Long> TYPE =
      MachineType.of("bank", Command.class, Long.class);

  public sealed interface Command {}

  public record Deposit(String account, long amount) implements Command {}

  public record Transfer(String from, String to, long amount) implements Command {}

  /** The sum of all accounts whose names have this prefix. */
  public record Sum(String prefix) implements Command {}

  @Override
  public MachineType<Command, Long> type() {
    return TYPE;
  }

  @Override
  public Long apply(Command command, State state) {
    if (command instanceof Transfer transfer) {
      return transfer(transfer, state);
    }
    return command instanceof Deposit deposit
        ? add(state, deposit.account(), positive(deposit.amount()))
        : query(command, state);
  }

  @Override
  public Long query(Command query, View view) {
    if (query instanceof Sum sum) {
      return view.scan(sum.prefix(), Long.class).values().stream().reduce(0L, Math::addExact);
    }
    throw new IllegalArgumentException("not a query: " + query);
  }

  long transfer(Transfer transfer, State state) {
    add(state, transfer.to(), positive(transfer.amount()));
    return add(state, transfer.from(), -transfer.amount());
  }

  static long add(State state, String account, long amount) {
    long balance = Math.addExact(state.get(account, Long.class).orElse(0L), amount);
    if (balance < 0) {
      throw new IllegalStateException("insufficient funds in " + account);
    }
    state.put(account, balance);
    return balance;
  }

  private static long positive(long amount) {
    if (amount < 1) {
      throw new IllegalArgumentException("amount must be 1 or more: " + amount);
    }
    return amount;
  }
}
