package io.balsa.examples;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import java.time.Duration;

/** A stock with reservations that expire. Each result is the number of items still available. */
public class Stock implements Machine<Stock.Command, Integer> {
  public static final MachineType<Command, Integer> TYPE =
      MachineType.of("stock", Command.class, Integer.class);

  public sealed interface Command {}

  public record Deliver(String item, int count) implements Command {}

  public record Reserve(String order, String item, int count, Duration hold) implements Command {}

  public record Confirm(String order) implements Command {}

  public record Release(String order) implements Command {}

  public record Available(String item) implements Command {}

  @Override
  public MachineType<Command, Integer> type() {
    return TYPE;
  }

  @Override
  public Integer apply(Command command, State state) {
    if (command instanceof Deliver deliver) {
      return add(state, deliver.item(), positive(deliver.count()));
    }
    if (command instanceof Reserve reserve) {
      if (state.get("order/" + reserve.order(), Reserve.class).isPresent()) {
        throw new IllegalStateException("order " + reserve.order() + " has a reservation");
      }
      state.put("order/" + reserve.order(), reserve);
      state.schedule(reserve.order(), reserve.hold(), new Release(reserve.order()));
      return add(state, reserve.item(), -positive(reserve.count()));
    }
    if (command instanceof Confirm confirm) {
      return available(state, end(state, confirm.order()).item());
    }
    if (command instanceof Release release) {
      Reserve reserved = end(state, release.order());
      return add(state, reserved.item(), reserved.count());
    }
    return query(command, state);
  }

  @Override
  public Integer query(Command query, View view) {
    if (query instanceof Available available) {
      return available(view, available.item());
    }
    throw new IllegalArgumentException("not a query: " + query);
  }

  private static Reserve end(State state, String order) {
    Reserve reserved =
        state
            .get("order/" + order, Reserve.class)
            .orElseThrow(() -> new IllegalStateException("order " + order + " has no reservation"));
    state.delete("order/" + order);
    state.cancel(order);
    return reserved;
  }

  private static int add(State state, String item, int count) {
    int left = Math.addExact(available(state, item), count);
    if (left < 0) {
      throw new IllegalStateException("not enough " + item); // Also undoes the order and its timer.
    }
    state.put("item/" + item, left);
    return left;
  }

  private static int available(View view, String item) {
    return view.get("item/" + item, Integer.class).orElse(0);
  }

  private static int positive(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("count must be 1 or more: " + count);
    }
    return count;
  }
}
