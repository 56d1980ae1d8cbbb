package io.balsa.cli;

import io.balsa.client.DeleteResult;
import io.balsa.config.BadSettingException;
import io.balsa.data.Bytes;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.protocol.RequestKind;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code balsa machine}, which lists, calls and removes the application's state
 * machines, and retries or drops their failed timers.
 */
@Command(
    name = "machine",
    description = {
      "List, call and remove state machines, and retry their failed timers.",
      "Without a command, it lists them."
    })
final class MachineCommand {
  private static final String NAME = "NAME";
  private static final String NAME_HELP = "Machine name.";
  private static final String INPUT = "JSON";
  private static final String JSON = "--json";
  private static final String JSON_HELP = "Print JSON.";
  private static final String JSON_LINES_HELP = "Print JSON, one line per timer.";
  private static final String ONE_BY_ONE =
      "Each timer is changed in a separate write; the command stops at the first failure.";
  private static final int CELL_CHARACTERS_MAX = 160;

  @Spec private CommandSpec spec;

  private final ClusterOptions options;
  private final Streams streams;

  /** The arguments of {@code retry} and {@code drop}. */
  static final class Selection {
    @Parameters(index = "0", paramLabel = NAME, description = NAME_HELP)
    private String machine;

    @Parameters(index = "1..*", paramLabel = "TIMER", description = "Names of parked timers.")
    private List<String> timers;

    @Option(names = "--all", description = "All timers that are parked now.")
    private boolean all;

    @Option(names = JSON, description = JSON_LINES_HELP)
    private boolean json;

    private void check() throws BadSettingException {
      checkName(machine);
      if (all && timers != null) {
        throw BadSettingException.of("TIMER", timers.get(0), "cannot be combined with --all");
      }
      if (!all && timers == null) {
        throw new BadSettingException("TIMER: is missing, name timers or pass --all");
      }
    }
  }

  MachineCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  @Command(
      description = {
        "List the machines, with their versions and counts.",
        "Commands and refusals are counted since the start of the member that responds."
      })
  int list(@Option(names = JSON, description = JSON_HELP) boolean json) throws Exception {
    try (Cluster cluster = options.open(spec)) {
      JsonObject listed =
          cluster.read(() -> cluster.commands().read(RequestKind.MACHINES, new JsonObject()));
      List<String> lines =
          json ? List.of(listed.encode()) : MachineTable.lines(listed.getJsonArray("machines"));
      lines.forEach(out()::println);
    }
    return BalsaCommand.OK;
  }

  @Command(
      description = {
        "List the timers that have failed, with their reasons and commands.",
        "The table shortens long values; --json does not."
      })
  int parked(
      @Parameters(paramLabel = NAME, description = NAME_HELP) String machine,
      @Option(names = JSON, description = JSON_LINES_HELP) boolean json)
      throws Exception {
    checkName(machine);
    try (Cluster cluster = options.open(spec)) {
      ParkedTimers parked = parkedOf(cluster, machine);
      if (json) {
        parked.forEach(timer -> out().println(toJson(timer).encode()));
      } else {
        Table table = new Table("TIMER", "REASON", "COMMAND");
        parked.forEach(timer -> addRow(table, timer));
        table.lines().forEach(out()::println);
      }
    }
    return BalsaCommand.OK;
  }

  @Command(
      description = {"Make parked timers due again.", ONE_BY_ONE},
      footer = {"", Outcomes.HELP})
  int retry(@Mixin Selection selection) throws Exception {
    return unpark(selection, RequestKind.TIMER_RETRY, "is due again");
  }

  @Command(
      description = {"Delete parked timers without running them.", ONE_BY_ONE},
      footer = {"", Outcomes.HELP})
  int drop(@Mixin Selection selection) throws Exception {
    return unpark(selection, RequestKind.TIMER_DROP, "is dropped");
  }

  @Command(
      description = "Delete all keys and timers of a machine. Asks for confirmation.",
      footer = {"", Outcomes.HELP})
  int remove(
      @Parameters(paramLabel = NAME, description = NAME_HELP) String machine,
      @Option(names = Confirmation.OPTION, description = Confirmation.HELP) boolean yes,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    checkName(machine);
    String shown = SafeText.line(machine);
    try (Cluster cluster = options.open(spec)) {
      if (!yes) {
        PrintWriter prompt = spec.commandLine().getErr(); // Standard output may be JSON.
        prompt.println("This deletes all keys and timers of machine " + shown + ".");
        Confirmation.require(streams, prompt);
      }
      DeleteResult done = cluster.write(() -> cluster.client().admin().removeMachine(machine));
      String what = Text.format("machine %s removed, %d keys deleted", shown, done.deleted());
      Outcomes.print(spec, json, done.toJson(), what);
    }
    return BalsaCommand.OK;
  }

  @Command(
      description = "Send a command to a machine, and print its result.",
      footer = {"", Outcomes.HELP})
  int submit(
      @Parameters(paramLabel = NAME, description = NAME_HELP) String machine,
      @Parameters(paramLabel = INPUT, description = "The command.") String command)
      throws Exception {
    checkName(machine);
    byte[] input = Bytes.utf8(command).toArray();
    try (Cluster cluster = options.open(spec)) {
      return print(cluster.write(() -> cluster.commands().submit(machine, input)));
    }
  }

  @Command(description = "Send a query to a machine, and print its result.")
  int query(
      @Parameters(paramLabel = NAME, description = NAME_HELP) String machine,
      @Parameters(paramLabel = INPUT, description = "The query.") String query)
      throws Exception {
    checkName(machine);
    byte[] input = Bytes.utf8(query).toArray();
    try (Cluster cluster = options.open(spec)) {
      return print(cluster.read(() -> cluster.commands().query(machine, input)));
    }
  }

  private int print(Buffer result) {
    out().println(SafeText.lines(Bytes.wrap(result.getBytes())));
    return BalsaCommand.OK;
  }

  private int unpark(Selection selection, RequestKind kind, String outcome) throws Exception {
    selection.check();
    try (Cluster cluster = options.open(spec)) {
      List<String> timers =
          selection.all ? parkedOf(cluster, selection.machine).names() : selection.timers;
      for (String timer : timers) {
        JsonObject request = JsonObject.of("machine", selection.machine, "timer", timer);
        try {
          JsonObject done = cluster.write(() -> cluster.commands().write(kind, request));
          String what = "timer " + SafeText.line(timer) + " " + outcome;
          Outcomes.print(spec, selection.json, done.put("timer", timer), what);
        } catch (CommandException e) {
          // The machine may have cancelled or replaced a timer since it was listed.
          if (!selection.all || !e.is("key-not-found")) {
            throw e;
          }
        }
      }
    }
    return BalsaCommand.OK;
  }

  /**
   * Checks first that the machine exists, so that a misspelt name does not look like a machine
   * without parked timers.
   */
  private static ParkedTimers parkedOf(Cluster cluster, String machine)
      throws CommandException, InterruptedException {
    if (cluster.read(cluster.client().admin()::machines).stream()
        .noneMatch(listed -> listed.name().equals(machine))) {
      throw CommandException.refused(
          "the cluster has no machine " + SafeText.line(machine), "machine-not-found");
    }
    return new ParkedTimers(cluster, machine);
  }

  private static JsonObject toJson(ParkedTimers.Timer timer) {
    JsonObject json = JsonObject.of("timer", timer.name(), "reason", timer.reason());
    Notation.TEXT.put(json, "command", timer.command());
    return json;
  }

  private static void addRow(Table table, ParkedTimers.Timer timer) {
    table.row(
        SafeText.line(timer.name()),
        shortened(SafeText.line(timer.reason())),
        shortened(Notation.TEXT.show(timer.command())));
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= CELL_CHARACTERS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, CELL_CHARACTERS_MAX)) + "...";
  }

  /** Rejects invalid names. A slash would change the HTTP route, or the keys that are read. */
  private static void checkName(String machine) throws BadSettingException {
    if (!Names.isName(machine)) {
      throw BadSettingException.of(NAME, machine, "must be " + Names.RULE);
    }
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
