package io.balsa.examples;

import io.balsa.machine.CommandRefusedException;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;

/** A rule on shared state: no show sells more than its 100 seats. */
public class Seats implements Machine<Seats.Book, Integer> {
  public record Book(String show, int seats) {}

  public static final MachineType<Book, Integer> TYPE =
      MachineType.of("seats", Book.class, Integer.class);

  @Override
  public MachineType<Book, Integer> type() {
    return TYPE;
  }

  @Override
  public Integer apply(Book book, State state) {
    if (book.seats() < 1) {
      throw new CommandRefusedException("invalid", "book at least one seat");
    }
    int left = query(book, state) - book.seats();
    if (left < 0) {
      throw new CommandRefusedException("sold-out", "not enough seats for " + book.show());
    }
    state.put(book.show(), left);
    return left;
  }

  @Override
  public Integer query(Book book, View view) {
    return view.get(book.show(), Integer.class).orElse(100);
  }
}
