package io.balsa.config;

import io.balsa.machine.Machine;
import io.balsa.net.TlsSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * All settings as text. The first source that has a setting counts: flags, {@code BALSA_*}, YAML
 * file, {@code ETCD_*}, defaults. The file overrides etcd's variables, as it does in etcd.
 */
public final class Settings {
  // Three members in one JVM leave the application more than a quarter of its heap.
  private static final int EMBEDDED_HEAP_PARTS = 4;

  private final Map<Flag, Setting> given = new EnumMap<>(Flag.class);
  private final Map<Flag, TlsSource> supplied = new EnumMap<>(Flag.class);
  private AutoCloseable s3Client;
  private final Set<Flag> blank = EnumSet.noneOf(Flag.class);
  private final Set<String> unknownVariables = new TreeSet<>();
  private final List<String> ignoredKeys = new ArrayList<>();
  private final List<String> etcdVariables = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private List<Machine<?, ?>> machines = List.of();
  private int heapParts = 1;
  private boolean isEmbedded;

  private Settings() {}

  /**
   * Merges the sources, and reads the file of {@link Flag#CONFIG_FILE}.
   *
   * @param flags of the command line
   * @param environment all variables; empty ones count as absent
   */
  public static Settings of(Map<Flag, String> flags, Map<String, String> environment)
      throws BadSettingException {
    Settings settings = new Settings();
    environment.keySet().stream().filter(Flag::claims).forEach(settings.unknownVariables::add);
    for (Flag flag : Flag.values()) {
      Setting variable = Spelling.ofVariable(flag, environment.getOrDefault(flag.variable(), ""));
      boolean isOfService = isOfService(flag.variable(), variable.value());
      if (!isOfService) {
        settings.unknownVariables.remove(flag.variable());
      }
      if (flags.containsKey(flag)) {
        settings.take(flag, Spelling.ofText(flag, flag.option(), flags.get(flag)));
      }
      if (!variable.value().isEmpty() && !isOfService) {
        settings.take(flag, variable);
      } else if (environment.containsKey(flag.variable())) {
        settings.blank.add(flag);
      }
    }
    EtcdVariables etcd = EtcdVariables.of(environment);
    Setting file =
        settings.given.getOrDefault(Flag.CONFIG_FILE, etcd.settings().get(Flag.CONFIG_FILE));
    if (file == null) {
      settings.add(etcd);
    } else {
      YamlFile yaml = YamlFile.read(file);
      yaml.settings().forEach(settings::take);
      settings.blank.addAll(yaml.emptyKeys());
      settings.ignoredKeys.addAll(yaml.ignoredKeys());
      settings.add(etcd);
      settings.warnOfGaps(file, yaml);
    }
    return settings.keepingQuotedName();
  }

  /** Unless an earlier source has it. An empty flag or option stays, to be refused. */
  private void take(Flag flag, Setting setting) {
    if (setting.value().isBlank() && isEmptyQuotes(setting)) {
      blank.add(flag);
    } else {
      given.putIfAbsent(flag, setting);
    }
  }

  private static boolean isEmptyQuotes(Setting setting) {
    return !setting.former().isBlank();
  }

  /**
   * A data directory belongs to a name, of which release 0.5.0 took quotes for a part. They stay,
   * unless the founders have the name without them: that release refused such settings.
   */
  private Settings keepingQuotedName() {
    Setting name = given.get(Flag.NAME);
    String founders = given(Flag.INITIAL_CLUSTER).map(Setting::value).orElse("");
    if (name != null
        && Stream.of(founders.split(",", -1))
            .noneMatch(founder -> founder.strip().startsWith(name.value() + "="))) {
      given.put(Flag.NAME, new Setting(name.origin(), name.former().strip(), true));
    }
    return this;
  }

  private void add(EtcdVariables etcd) {
    unknownVariables.addAll(etcd.unknown());
    ignoredKeys.addAll(etcd.ignored());
    etcd.settings()
        .forEach(
            (flag, variable) -> {
              Setting other = given.putIfAbsent(flag, variable);
              if (other == null) {
                etcdVariables.add(variable.origin());
              } else if (!other.value().equals(variable.value())) {
                warnings.add(
                    "overridden environment variable name="
                        + variable.origin()
                        + " by="
                        + other.origin());
              }
            });
  }

  /** A template that was not filled in leaves such gaps. So does etcd's sample file. */
  private void warnOfGaps(Setting file, YamlFile yaml) {
    List<String> keys =
        yaml.emptyKeys().stream().filter(flag -> !given.containsKey(flag)).map(Flag::key).toList();
    if (!keys.isEmpty()) {
      warnings.add(
          "keys without a value keep their defaults file=" + file.value() + " keys=" + keys);
    } else if (yaml.settings().isEmpty()) {
      warnings.add("the configuration file has no settings file=" + file.value());
    }
  }

  /**
   * Whether Kubernetes set the variable: a service balsa-x adds {@code BALSA_X_PORT=tcp://...} to
   * each pod.
   */
  static boolean isOfService(String variable, String value) {
    return variable.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*");
  }

  /** The settings of an embedded member, which has only its options. */
  public static Settings embedded(Map<Flag, String> options) {
    Settings settings = new Settings();
    options.forEach(
        (flag, value) -> settings.take(flag, Spelling.ofText(flag, flag.property(), value)));
    settings.isEmbedded = true;
    return settings.keepingQuotedName().sharingHeap(EMBEDDED_HEAP_PARTS);
  }

  boolean isEmbedded() {
    return isEmbedded;
  }

  /** Makes the default memory budget one of so many equal parts of the heap. */
  public Settings sharingHeap(int parts) {
    heapParts = parts;
    return this;
  }

  /** Installs these machines, beside those that {@link Flag#MACHINES} names. */
  public Settings withMachines(List<Machine<?, ?>> instances) {
    machines = List.copyOf(instances);
    return this;
  }

  List<Machine<?, ?>> machines() {
    return machines;
  }

  /**
   * Takes a certificate or CAs from the application, in place of the file of {@code flag}. The flag
   * then counts as given. Null supplies nothing.
   */
  public Settings withSupplied(Flag flag, TlsSource source) {
    if (source != null) {
      supplied.put(flag, source);
      given.putIfAbsent(flag, new Setting(source.toString(), "in memory", true));
    }
    return this;
  }

  Optional<TlsSource> supplied(Flag flag) {
    return Optional.ofNullable(supplied.get(flag));
  }

  /** Sets the application's {@code S3Client}, or null for none. */
  public Settings withS3Client(AutoCloseable client) {
    s3Client = client;
    return this;
  }

  Optional<AutoCloseable> s3Client() {
    return Optional.ofNullable(s3Client);
  }

  /** Replaces one setting. */
  public Settings with(Flag flag, Setting setting) {
    given.put(flag, setting);
    return this;
  }

  /** The settings and the unknown variables, without the other reports on their sources. */
  Settings copy() {
    Settings copy = new Settings().withMachines(machines).sharingHeap(heapParts);
    copy.given.putAll(given);
    copy.blank.addAll(blank);
    copy.unknownVariables.addAll(unknownVariables);
    copy.supplied.putAll(supplied);
    copy.s3Client = s3Client;
    copy.isEmbedded = isEmbedded;
    return copy;
  }

  int heapParts() {
    return heapParts;
  }

  /**
   * The value of an option of a command: that of its flag, or else that of its variable.
   *
   * @param value of the flag; null if it was not given
   */
  public static Optional<Setting> ofCommand(
      String flag, String value, String variable, Map<String, String> environment) {
    if (value != null) {
      return Optional.of(new Setting(flag, value, true));
    }
    return Optional.of(
            new Setting(variable, Spelling.unquoted(environment.getOrDefault(variable, "")), true))
        .filter(setting -> !setting.value().isEmpty());
  }

  /** Variables {@code BALSA_*} and {@code ETCD_*} that are no setting, in alphabetical order. */
  public List<String> unknownVariables() {
    return List.copyOf(unknownVariables);
  }

  /** Adds the flags of the command line that only etcd has to the {@link #ignoredKeys}. */
  public Settings withIgnoredFlags(List<String> flags) {
    ignoredKeys.addAll(0, flags);
    return this;
  }

  /** Flags, keys of the file and variables that only etcd has, see {@link EtcdSettings}. */
  public List<String> ignoredKeys() {
    return List.copyOf(ignoredKeys);
  }

  /** The variables {@code ETCD_*} that are in effect. */
  public List<String> etcdVariables() {
    return List.copyOf(etcdVariables);
  }

  /** Lines for the log, about other things that were given and have no effect. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** The setting, if one of the sources has it. */
  public Optional<Setting> given(Flag flag) {
    return Optional.ofNullable(given.get(flag));
  }

  /** Whether a source names the setting, but none gives it a value. */
  boolean isBlank(Flag flag) {
    return blank.contains(flag) && !given.containsKey(flag);
  }

  /** The setting, or its default. */
  public Setting get(Flag flag) {
    return find(flag)
        .orElseThrow(() -> new IllegalArgumentException(flag + " has no default of its own"));
  }

  /** The setting or its default; empty if neither exists. */
  Optional<Setting> find(Flag flag) {
    return given(flag).or(() -> standard(flag));
  }

  /** The default; empty if it depends on other settings. */
  Optional<Setting> standard(Flag flag) {
    return flag.standard().map(value -> new Setting(flag.option(), value, false));
  }
}
