package io.balsa.cli;

import io.balsa.cli.server.Launch;
import io.balsa.config.BadSettingException;
import io.balsa.config.DataDirPath;
import io.balsa.config.EtcdSettings;
import io.balsa.config.Flag;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;
import io.balsa.data.Version;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs one member. Its flags are the constants of {@link Flag}. */
@Command(
    name = "server",
    description = "Run one member of a cluster.",
    abbreviateSynopsis = true,
    sortOptions = false,
    footer = {
      "",
      "Each setting can be a flag (--data-dir), an environment variable (BALSA_DATA_DIR) or a key of",
      "the YAML file (data-dir). Flags override variables, and variables override the file. The",
      "etcd variables (ETCD_DATA_DIR) are also read, with the lowest precedence."
    })
final class ServerCommand implements Callable<Integer> {
  private final Map<String, String> environment;

  @Spec private CommandSpec spec;

  private ServerCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  /** The command with all of its flags. */
  static CommandSpec spec(Map<String, String> environment) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(new ServerCommand(environment));
    FlagOptions.add(spec, List.of(Flag.values()));
    FlagOptions.groupHelp(spec);
    for (String key : EtcdSettings.keys()) {
      spec.addOption(FlagOptions.option("--" + key, true).hidden(true).build());
    }
    return spec;
  }

  @Override
  public Integer call() throws Exception {
    Map<Flag, String> flags = FlagOptions.values(spec);
    Settings settings = Settings.of(flags, environment).withIgnoredFlags(ignoredFlags());
    List<String> ignored = settings.ignoredKeys();
    MemberConfig config = named(MemberConfig.of(settings), flags, environment);
    DevCommand.refuseItsDirectory(settings.get(Flag.DATA_DIR));
    Logger log = Launch.logger(config.process(), config.name());
    if (!settings.etcdVariables().isEmpty()) {
      log.info("using variables of etcd names={}", settings.etcdVariables());
    }
    FlagOptions.warnings(settings).forEach(line -> log.warn("{}", line));
    if (!ignored.isEmpty()) {
      log.warn("ignored settings that only etcd has names={}", ignored);
    }
    log.info(
        "starting version={} name={} dataDir={} listenClientUrls={} listenPeerUrls={}",
        Version.TEXT,
        config.name(),
        config.dataDir(),
        config.listenClientUrls(),
        config.listenPeerUrls());
    Launch.run(
        List.of(config),
        log,
        spec.commandLine().getErr(),
        urls -> log.info("serving clientUrls={}", urls));
    return BalsaCommand.OK;
  }

  /**
   * The same with quotes around the name if the data directory stores it that way: version 0.1.0
   * took the quotes that {@code docker --env-file} passes on for a part of the name.
   */
  static MemberConfig named(
      MemberConfig config, Map<Flag, String> flags, Map<String, String> environment)
      throws BadSettingException {
    String variable = environment.getOrDefault(Flag.NAME.variable(), "");
    try {
      if (flags.containsKey(Flag.NAME)
          || variable.equals(config.name())
          || DataDir.identity(new LocalFileSystem(), DataDirPath.ofMember(config.dataDir()))
              .filter(identity -> identity.name().equals(variable))
              .isEmpty()) {
        return config;
      }
    } catch (StorageException e) {
      return config; // The member reports what is wrong with its directory.
    }
    Map<Flag, String> quoted = new EnumMap<>(Flag.class);
    quoted.putAll(flags);
    quoted.put(Flag.NAME, variable);
    return MemberConfig.of(Settings.of(quoted, environment));
  }

  private List<String> ignoredFlags() throws BadSettingException {
    List<String> ignored = new ArrayList<>();
    for (String key : EtcdSettings.keys()) {
      String value = FlagOptions.value(spec, "--" + key, true);
      if (value != null && EtcdSettings.isIgnored("--" + key, key, value)) {
        ignored.add("--" + key);
      }
    }
    return ignored;
  }
}
