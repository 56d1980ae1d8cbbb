package io.balsa.kit;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import java.time.Duration;
import java.util.List;

/**
 * A state machine for tests whose timers fail until it gets the command {@link #REPAIR}. Any other
 * command is the name of a timer that is due at once. A query lists the timers that have fired.
 */
public record Alarms(String name) implements Machine<String, String> {
  public static final String REPAIR = "repair";

  @Override
  public MachineType<String, String> type() {
    return MachineType.of(name, String.class, String.class);
  }

  @Override
  public String apply(String command, State state) {
    if (state.timer().isPresent()) {
      if (state.get(REPAIR, Boolean.class).isEmpty()) {
        throw new IllegalStateException("no bell");
      }
      state.put("rung/" + state.timer().get(), true);
    } else if (command.equals(REPAIR)) {
      state.put(REPAIR, true);
    } else {
      state.schedule(command, Duration.ZERO, "ring " + command);
    }
    return "done";
  }

  @Override
  public String query(String ignored, View view) {
    return List.copyOf(view.scan("rung/", Boolean.class).keySet()).toString();
  }
}
