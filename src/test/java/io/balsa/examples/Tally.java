package io.balsa.examples;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;

/** A replicated counter: a command adds a number, and a query reads the sum. */
public class Tally implements Machine<Long, Long> {
  public static final MachineType<Long, Long> TYPE =
      MachineType.of("tally", Long.class, Long.class);

  public MachineType<Long, Long> type() {
    return TYPE;
  }

  public Long apply(Long delta, State state) {
    long sum = query(0L, state) + delta;
    state.put("sum", sum);
    return sum;
  }

  public Long query(Long ignored, View view) {
    return view.get("sum", Long.class).orElse(0L);
  }
}
