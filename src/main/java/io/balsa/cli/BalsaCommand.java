package io.balsa.cli;

import static io.balsa.cli.ClusterOptions.command;
import static io.balsa.cli.ClusterOptions.subcommands;

import io.balsa.cli.server.Launch;
import io.balsa.config.BadSettingException;
import io.balsa.logging.ServerLog;
import io.balsa.migration.MigrationException;
import io.balsa.storage.file.StorageException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.event.Level;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParseResult;

/** All commands under one name. */
@Command(
    name = "balsa",
    description = "A strongly consistent replicated key-value store.",
    synopsisSubcommandLabel = "COMMAND",
    versionProvider = VersionCommand.class,
    footer = {"", "Try: balsa dev", "For the options of a command: balsa help COMMAND"})
public final class BalsaCommand {
  /** The command succeeded. */
  static final int OK = 0;

  /** The command failed; standard error has the reason. */
  static final int FAILED = 1;

  /** Nothing was done, because the command line or a setting breaks a rule. */
  static final int USAGE = 2;

  /** The request was sent, and nobody knows whether its change is made. */
  static final int UNKNOWN = 3;

  /** Nothing was done: a key or revision is missing, or a condition does not hold. */
  static final int UNMET = 4;

  /** Commands that do little work, for which the launcher tunes the JVM for a fast start. */
  static final List<String> SHORT_COMMANDS =
      List.of(
          "status",
          "get",
          "put",
          "del",
          "watch",
          "lease",
          "member",
          "lock",
          "partition",
          "job",
          "machine",
          "completion",
          "version");

  private static final String HELP = "help";

  /** Whether the arguments name a command that has no log, and reports a failure in one line. */
  public static boolean isQuiet(String[] arguments) {
    String command = arguments.length == 0 ? "" : arguments[0];
    return SHORT_COMMANDS.contains(command)
        || List.of("doctor", "snapshot", "bench").contains(command);
  }

  /**
   * Runs the command that the arguments name.
   *
   * @param environment may have {@code BALSA_*} settings
   * @return the exit code
   */
  public static int run(String[] arguments, Map<String, String> environment, Streams streams) {
    PrintWriter out = Streams.text(streams.out());
    PrintWriter err = Streams.text(streams.err());
    Map<String, Map<String, Supplier<Object>>> groups = groups(environment, streams);
    String[] words =
        withDefaultSubcommand(withoutHelpCommand(arguments, commands(groups).keySet()));
    CommandLine line = line(words, groups);
    if (words.length > 0 && words[0].equals("server")) {
      words =
          FlagOptions.withTwoDashes(line.getSubcommands().get("server").getCommandSpec(), words);
    }
    words = HelpOptions.withStandardSpelling(line, words);
    if (HelpOptions.areRequested(line, words)) {
      HelpOptions.addTo(line);
    }
    int exitCode =
        line.setExpandAtFiles(false) // A value may begin with an @.
            .registerConverter(Path.class, PathArgument::parse)
            .setExecutionStrategy(parsed -> execute(parsed, groups))
            .setOut(out)
            .setErr(err)
            .setParameterExceptionHandler(
                (refused, all) -> complain(err, UsageText.of(refused), USAGE))
            .setExecutionExceptionHandler(
                (failure, command, parsed) ->
                    failure instanceof BadSettingException
                        ? complain(err, failure.getMessage(), USAGE)
                        : complain(err, reason(failure), exitCode(failure)))
            .execute(words);
    if (out.checkError() && exitCode == OK) {
      return complain(err, "cannot write to standard output", FAILED);
    }
    return exitCode;
  }

  /** Turns {@code help put} into {@code put --help}. */
  private static String[] withoutHelpCommand(String[] arguments, Set<String> commands) {
    if (arguments.length == 0 || !arguments[0].equals(HELP)) {
      return arguments;
    }
    List<String> words = new ArrayList<>(List.of(arguments).subList(1, arguments.length));
    if (words.isEmpty() || commands.contains(words.get(0))) { // Else it is refused as unknown.
      words.add("--help");
    }
    return words.toArray(String[]::new);
  }

  /**
   * Turns {@code machine --json} into {@code machine list --json}. If {@code machine} took options
   * itself, a subcommand after them would ignore them, and might change another cluster.
   */
  private static String[] withDefaultSubcommand(String[] arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    if (words.indexOf("machine") == 0
        && (words.size() == 1 || words.get(1).matches("--(?!help$).*"))) {
      words.add(1, "list");
    }
    return words.toArray(String[]::new);
  }

  private static int execute(
      ParseResult parsed, Map<String, Map<String, Supplier<Object>>> groups) {
    boolean isAlone = parsed.originalArgs().isEmpty();
    for (CommandLine command : parsed.asCommandLineList()) {
      if (isAlone || command.isUsageHelpRequested()) {
        Map<String, Set<String>> names = new LinkedHashMap<>();
        if (command.getParent() == null) {
          groups.forEach((heading, commands) -> names.put(heading, commands.keySet()));
        }
        command.getOut().println(HelpText.of(command, names));
        if (HelpOptions.mayBeArgument(command.getCommandSpec())) {
          return complain(
              command.getErr(),
              "nothing was done, because -h or --help stands where an argument is expected:"
                  + " to pass it as an argument, put -- before the arguments",
              USAGE);
        }
        return isAlone ? USAGE : OK;
      }
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  /** The commands by their names, below the headings of the help. */
  private static Map<String, Map<String, Supplier<Object>>> groups(
      Map<String, String> environment, Streams streams) {
    Map<String, Map<String, Supplier<Object>>> groups = new LinkedHashMap<>();
    Map<String, Supplier<Object>> group = group(groups, "Run members");
    group.put("server", () -> ServerCommand.spec(environment));
    group.put("dev", () -> DevCommand.spec(environment));
    group = group(groups, "Use keys");
    group.put("get", () -> command(environment, options -> new GetCommand(options, streams)));
    group.put("put", () -> command(environment, options -> new PutCommand(options, streams)));
    group.put("del", () -> command(environment, DeleteCommand::new));
    group.put("watch", () -> command(environment, options -> new WatchCommand(options, streams)));
    group.put("lease", () -> subcommands(environment, LeaseCommand::new));
    group = group(groups, "Operate a cluster");
    group.put("status", () -> command(environment, StatusCommand::new));
    group.put("doctor", () -> command(environment, DoctorCommand::new));
    group.put(
        "member", () -> subcommands(environment, options -> new MemberCommand(options, streams)));
    group.put("lock", () -> subcommands(environment, options -> new LockCommand(options, streams)));
    group.put("partition", () -> subcommands(environment, PartitionCommand::new));
    group.put("job", () -> subcommands(environment, JobCommand::new));
    group.put(
        "machine", () -> subcommands(environment, options -> new MachineCommand(options, streams)));
    group.put("bench", () -> ClusterOptions.commandOfEtcdApi(environment, BenchCommand::new));
    group = group(groups, "Back up and repair");
    group.put("snapshot", () -> SnapshotCommand.line(environment, streams));
    group.put("wal", () -> new WalCommand(environment));
    group.put("recover", () -> RecoverCommand.spec(environment, streams));
    group = group(groups, "Migrate from etcd");
    group.put("import", () -> MigrationCommands.spec(new MigrationCommands.Import(streams)));
    group.put("compare", () -> MigrationCommands.spec(new MigrationCommands.Compare(streams)));
    group = group(groups, "This program");
    group.put("archive", ArchiveCommand::new);
    group.put("completion", () -> new CompletionCommand(() -> all(environment, streams)));
    group.put("version", VersionCommand::new);
    return groups;
  }

  private static <T> Map<String, T> group(Map<String, Map<String, T>> groups, String heading) {
    return groups.computeIfAbsent(heading, none -> new LinkedHashMap<>());
  }

  private static <T> Map<String, T> commands(Map<String, Map<String, T>> groups) {
    Map<String, T> commands = new LinkedHashMap<>();
    groups.values().forEach(commands::putAll);
    return commands;
  }

  /** Returns the command line with all commands. */
  static CommandLine all(Map<String, String> environment, Streams streams) {
    return HelpOptions.addTo(line(new String[0], groups(environment, streams)));
  }

  /** The command line with the command that the arguments name, or with all if they name none. */
  private static CommandLine line(
      String[] arguments, Map<String, Map<String, Supplier<Object>>> groups) {
    Map<String, Supplier<Object>> commands = commands(groups);
    CommandLine line = new CommandLine(new BalsaCommand());
    // Each command takes time to load, even if it does not run.
    Supplier<Object> named = arguments.length == 0 ? null : commands.get(arguments[0]);
    (named == null ? commands.values() : List.of(named))
        .forEach(command -> line.addSubcommand(command.get()));
    return line;
  }

  private static int complain(PrintWriter err, String line, int exitCode) {
    ServerLog.printEnd(err, Level.ERROR, UsageText.oneLine(line));
    return exitCode;
  }

  private static int exitCode(Exception failure) {
    return failure instanceof CommandException told ? told.exitCode() : FAILED;
  }

  private static String reason(Exception failure) {
    if (failure instanceof StorageException && failure.getCause() != null) {
      String cause = failure.getCause().toString();
      return failure.getMessage().contains(cause)
          ? failure.getMessage()
          : failure.getMessage() + ": " + cause;
    }
    boolean isForPeople =
        failure instanceof CommandException
            || failure instanceof Launch.Failure
            || failure instanceof StorageException
            || failure instanceof MigrationException;
    return isForPeople ? failure.getMessage() : failure.toString();
  }
}
