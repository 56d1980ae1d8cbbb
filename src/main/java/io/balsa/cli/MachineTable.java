package io.balsa.cli;

import io.balsa.client.MachineInfo;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the application state machines that a member reports as a table for a terminal. */
final class MachineTable {
  private MachineTable() {}

  /** Formats the {@code machines} field of a response. */
  static List<String> lines(JsonArray machines) {
    Table table =
        new Table(
            "MACHINE",
            "VERSION",
            "INSTALLED",
            "COMMANDS",
            "REFUSALS",
            "DUE TIMERS",
            "PARKED TIMERS",
            "WAITING FOR");
    for (Object each : machines) {
      JsonObject json = (JsonObject) each;
      MachineInfo machine = new MachineInfo(json);
      table.row(
          SafeText.line(machine.name()),
          machine.version() == 0 ? "inactive" : machine.version(),
          joined(machine.installed()),
          json.getValue("commands"),
          json.getValue("refusals"),
          json.getValue("dueTimers"),
          json.getValue("parkedTimers"),
          joined(machine.waitingFor()));
    }
    return table.lines();
  }

  private static String joined(List<?> items) {
    return items.isEmpty()
        ? "-"
        : SafeText.line(items.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }
}
