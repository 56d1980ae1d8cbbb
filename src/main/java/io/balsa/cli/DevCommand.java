package io.balsa.cli;

import io.balsa.cli.server.Launch;
import io.balsa.config.BadSettingException;
import io.balsa.config.Flag;
import io.balsa.config.MachineSettings;
import io.balsa.config.MemberConfig;
import io.balsa.config.Setting;
import io.balsa.config.Settings;
import io.balsa.engine.machine.MachineCode;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs three members in one process. Of the server's settings it takes only a few. */
@Command(
    name = "dev",
    description = "Run a three-member cluster in this process, on loopback.",
    sortOptions = false,
    footer = {
      "",
      "BALSA_DATA_DIR, BALSA_LOG_LEVEL, BALSA_PAGE_WRITES and the settings of state machines apply",
      "as for the server. Other settings are ignored."
    })
final class DevCommand implements Callable<Integer> {
  private static final int MEMBERS = 3;
  private static final List<Flag> MEMBER_FLAGS =
      Stream.concat(
              MachineSettings.FLAGS.stream(), Stream.of(Flag.MACHINE_TIMEOUT, Flag.PAGE_WRITES))
          .toList();
  private static final int PORT_MAX = 65_534; // The next port is for peers.
  private static final String URL = "http://127.0.0.1:";

  @Spec private CommandSpec spec;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Directory for the data of n1, n2 and n3. Default: ./balsa-data.")
  private String dataDirOption;

  @Option(
      names = "--ports",
      paramLabel = "PORT,PORT,PORT",
      description =
          "Client ports. Each member's peer port is its client port plus one. Default: 2379,22379,32379.")
  private String ports = "2379,22379,32379";

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "Minimum log level: debug, info, warn or error. Default: warn.")
  private String logLevelOption;

  private final Map<String, String> environment;

  private DevCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  static CommandSpec spec(Map<String, String> environment) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(new DevCommand(environment));
    FlagOptions.add(spec, MEMBER_FLAGS);
    return spec;
  }

  /**
   * Refuses to found an empty store beside the members of this command: their keys would seem lost.
   */
  static void refuseItsDirectory(Setting dataDir) throws BadSettingException {
    Path directory = dataDir.path();
    if (hasMember(directory.resolve(name(0))) && !hasMember(directory)) {
      throw BadSettingException.of(
          dataDir.origin(),
          dataDir.value(),
          "has the data directories of several members, as balsa dev creates them: choose another one");
    }
  }

  private static boolean hasMember(Path directory) {
    return Files.exists(directory.resolve("member"));
  }

  @Override
  public Integer call() throws Exception {
    List<Integer> clientPorts = clientPorts();
    Settings settings = FlagOptions.settings(spec, environment);
    Setting logLevel =
        settings.given(Flag.LOG_LEVEL).orElse(new Setting("--log-level", "warn", false));
    Setting directory = settings.get(Flag.DATA_DIR);
    PathArgument.checkDirectory(directory);
    Path dataDir = directory.directory();
    if (hasMember(dataDir) && !hasMember(dataDir.resolve(name(0)))) {
      throw BadSettingException.of(
          directory.origin(), directory.value(), "has the data of a server: choose another one");
    }
    String cluster =
        IntStream.range(0, MEMBERS)
            .mapToObj(i -> name(i) + "=" + URL + (clientPorts.get(i) + 1))
            .collect(Collectors.joining(","));
    List<MemberConfig> members = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      Settings own =
          Settings.of(
                  Map.of(
                      Flag.NAME,
                      name(i),
                      Flag.DATA_DIR,
                      dataDir.resolve(name(i)).toString(),
                      Flag.LISTEN_CLIENT_URLS,
                      URL + clientPorts.get(i),
                      Flag.LISTEN_PEER_URLS,
                      URL + (clientPorts.get(i) + 1),
                      Flag.INITIAL_CLUSTER,
                      cluster,
                      Flag.INITIAL_CLUSTER_TOKEN,
                      "balsa-dev"),
                  Map.of())
              .with(Flag.LOG_LEVEL, logLevel)
              .sharingHeap(MEMBERS);
      MEMBER_FLAGS.forEach(flag -> settings.given(flag).ifPresent(given -> own.with(flag, given)));
      members.add(MemberConfig.of(own));
    }
    Launch.run(
        members,
        Launch.logger(members.get(0).process(), null),
        spec.commandLine().getErr(),
        urls -> greet(clientPorts, dataDir, members.get(0).machines()));
    return BalsaCommand.OK;
  }

  private static String name(int i) {
    return "n" + (i + 1);
  }

  private List<Integer> clientPorts() throws BadSettingException {
    List<Integer> numbers = new ArrayList<>();
    for (String port : ports.split(",", -1)) {
      int number = port.strip().matches("[0-9]{1,5}") ? Integer.parseInt(port.strip()) : 0;
      boolean isFree =
          numbers.stream()
              .noneMatch(other -> Math.abs(other - number) <= 1); // With the ports for peers.
      if (number < 1 || number > PORT_MAX || !isFree) {
        numbers.clear();
        break;
      }
      numbers.add(number);
    }
    if (numbers.size() != MEMBERS) {
      throw BadSettingException.of(
          "--ports",
          ports,
          "must be three numbers from 1 to "
              + PORT_MAX
              + " separated by commas, no two of them adjacent");
    }
    return numbers;
  }

  private void greet(List<Integer> clientPorts, Path dataDir, MachineCode machines) {
    String first = URL + clientPorts.get(0);
    String last = URL + clientPorts.get(MEMBERS - 1);
    PrintWriter out = spec.commandLine().getOut();
    out.println("three members serve clients on 127.0.0.1, ports " + ports);
    out.println("their data is kept in " + dataDir);
    for (String name : machines.names()) {
      out.println("machine " + name + " is installed, versions " + machines.versions(name));
    }
    out.println("the live page is at " + first + "/");
    out.println();
    out.println("  curl -X PUT --data-binary hello " + first + "/v1/kv/greeting");
    out.println("  curl " + last + "/v1/kv/greeting");
    out.println("  curl -N '" + last + "/v1/watch?prefix=greet'");
    out.println("  " + ThisProgram.command() + " status --endpoints " + first);
    out.println();
    out.println("Ctrl-C stops them");
  }
}
