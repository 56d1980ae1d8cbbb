package io.balsa.cli;

import io.balsa.client.BalsaClientOptions;
import io.balsa.config.BadSettingException;
import io.balsa.config.ClientTls;
import io.balsa.config.SeedAccess;
import io.balsa.config.Setting;
import io.balsa.config.Settings;
import io.balsa.data.Endpoint;
import io.balsa.net.UncachedLookup;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * The options by which a command reaches a cluster: URLs, certificates and user, or seeds and the
 * cluster secret.
 *
 * @param urls the option for the URLs
 * @param urlsHelp what it is
 * @param isRequired whether a command line must have it
 * @param prefix of the other options
 * @param environment {@code --cacert} can also be the variable {@code BALSA_CACERT}, and so on; the
 *     option overrides it
 */
record ClusterOptions(
    String urls,
    String urlsHelp,
    boolean isRequired,
    String prefix,
    Map<String, String> environment) {
  /** The variables, which a server must not report as unknown settings. */
  static final Set<String> VARIABLES =
      Set.of(
          "BALSA_ENDPOINTS",
          "BALSA_CACERT",
          "BALSA_CERT",
          "BALSA_KEY",
          "BALSA_USER",
          LockedCommand.TOKEN_VARIABLE);

  static final String SEEDS = "--seeds";

  private static final String SECRET_FILE = "--cluster-secret-file";
  private static final String SECRET_VARIABLE = "BALSA_CLUSTER_SECRET";
  private static final String FILE = "FILE";
  private static final String PASSWORD = "PASSWORD";
  private static final String DEFAULT_URL = "http://127.0.0.1:2379";

  private static ClusterOptions of(Map<String, String> environment) {
    return new ClusterOptions("--endpoints", "Client URLs of members", false, "--", environment);
  }

  /** A command that uses one cluster, with the options for it. */
  static CommandSpec command(
      Map<String, String> environment, Function<ClusterOptions, Object> command) {
    return addSeeds(commandOfEtcdApi(environment, command));
  }

  /** The same for a command that speaks etcd's gRPC API to the client URLs. */
  static CommandSpec commandOfEtcdApi(
      Map<String, String> environment, Function<ClusterOptions, Object> command) {
    ClusterOptions options = of(environment);
    CommandSpec spec = CommandSpec.forAnnotatedObject(command.apply(options));
    options.addTo(spec);
    return spec;
  }

  /** A command whose subcommands are methods that use one cluster. */
  static CommandLine subcommands(
      Map<String, String> environment, Function<ClusterOptions, Object> command) {
    ClusterOptions options = of(environment);
    CommandLine line = new CommandLine(command.apply(options));
    line.getSubcommands().values().forEach(each -> options.addTo(each.getCommandSpec()));
    line.getSubcommands().values().forEach(each -> addSeeds(each.getCommandSpec()));
    return line;
  }

  /**
   * How to reach a cluster.
   *
   * @param endpoints client URLs; https if certificates are given and the URL has no scheme. With
   *     seeds, the peer URLs behind them
   * @param login has the user and the password, or the seeds and the secret, if any
   */
  record Connection(List<Endpoint> endpoints, ClientTls tls, BalsaClientOptions login) {
    boolean hasSeeds() {
      return login.getSeeds() != null;
    }
  }

  private static CommandSpec addSeeds(CommandSpec spec) {
    add(
        spec,
        SEEDS,
        "HOSTS",
        "Reach the members on their peer port with the cluster secret, in place of --endpoints.");
    add(
        spec,
        SECRET_FILE,
        FILE,
        "File with the cluster secret, for " + SEEDS + ". Default: " + SECRET_VARIABLE + ".");
    return spec;
  }

  void addTo(CommandSpec spec) {
    spec.addOption(
        FlagOptions.option(urls, false)
            .required(isRequired)
            .paramLabel("URLS")
            .description(
                urlsHelp
                    + ", separated by commas."
                    + (isRequired ? "" : " Default: " + DEFAULT_URL + "."))
            .build());
    add(
        spec,
        prefix + "cacert",
        FILE,
        "CA certificates (PEM or PKCS12) for verifying https URLs. Default: the Java trust store.");
    add(
        spec,
        prefix + "cert",
        FILE,
        "Client certificate (PEM, or a PKCS12 key store with its key). Without "
            + prefix
            + "user, its common name is the user.");
    add(spec, prefix + "key", FILE, "Private key of " + prefix + "cert (PEM).");
    add(
        spec,
        prefix + "keystore-password",
        PASSWORD,
        "Password of " + prefix + "cert, if that is a key store.");
    add(
        spec,
        prefix + "truststore-password",
        PASSWORD,
        "Password of " + prefix + "cacert, if that is a key store.");
    add(
        spec,
        prefix + "user",
        "NAME[:PASSWORD]",
        "User to log in as. Prompts for the password if it is omitted.");
  }

  private static void add(CommandSpec spec, String option, String label, String help) {
    spec.addOption(
        FlagOptions.option(option, false)
            .type(label.equals(FILE) ? Path.class : String.class) // Shells complete paths.
            .paramLabel(label)
            .description(help)
            .build());
  }

  /** Reads the options of a command line, and the password from the terminal if it is missing. */
  Connection read(CommandSpec spec) throws BadSettingException {
    // Never from BALSA_SEEDS: beside a server, commands have always gone to its client port.
    String seeds = optional(spec, SEEDS);
    if (seeds != null) {
      return readSeeds(spec, new Setting(SEEDS, seeds, true));
    }
    if (optional(spec, SECRET_FILE) != null) {
      throw BadSettingException.of(SECRET_FILE, optional(spec, SECRET_FILE), "needs " + SEEDS);
    }
    ClientTls tls = ClientTls.of(prefix, option -> find(spec, option));
    List<Endpoint> endpoints =
        find(spec, urls).orElse(new Setting(urls, DEFAULT_URL, false)).servers(tls.isGiven());
    Setting user = find(spec, prefix + "user").orElse(new Setting(prefix + "user", "", false));
    return new Connection(endpoints, tls, login(user.origin(), user.value(), Terminal::password));
  }

  /** Null also if the command has no such option. */
  private static String optional(CommandSpec spec, String option) {
    return spec.findOption(option) == null ? null : FlagOptions.value(spec, option, false);
  }

  private Connection readSeeds(CommandSpec spec, Setting seeds) throws BadSettingException {
    for (String option : List.of(urls, "--cacert", "--cert", "--key", "--user")) {
      if (optional(spec, option) != null) {
        throw BadSettingException.of(SEEDS, seeds.value(), "cannot be combined with " + option);
      }
    }
    Optional<Setting> file = find(spec, SECRET_FILE);
    Optional<Setting> text =
        optional(spec, SECRET_FILE) != null
            ? Optional.empty()
            : Settings.ofCommand(SECRET_VARIABLE, null, SECRET_VARIABLE, environment);
    SeedAccess access = SeedAccess.read(seeds, text, file, SECRET_FILE + " or " + SECRET_VARIABLE);
    List<Endpoint> urls =
        access.seeds().stream().flatMap(ClusterOptions::addressesOf).distinct().toList();
    BalsaClientOptions login =
        new BalsaClientOptions()
            .setSeeds(urls.stream().map(Endpoint::toString).toList())
            .setClusterSecret(text.map(Setting::value).orElse(null))
            .setClusterSecretFile(file.map(Setting::value).orElse(null));
    return new Connection(urls, new ClientTls(null, null), login);
  }

  /** Each instance behind a name is asked for itself. An unknown name fails when it is asked. */
  private static Stream<Endpoint> addressesOf(Endpoint seed) {
    try {
      List<InetAddress> found = UncachedLookup.addresses(seed.host());
      boolean hasIpv4 = found.stream().anyMatch(Inet4Address.class::isInstance);
      return found.stream()
          .filter(address -> !hasIpv4 || address instanceof Inet4Address)
          .map(address -> new Endpoint(false, UncachedLookup.text(address), seed.port()));
    } catch (UnknownHostException e) {
      return Stream.of(seed);
    }
  }

  /** The cluster that the options of a command, or of its running subcommand, name. */
  Cluster open(CommandSpec spec) throws BadSettingException {
    ParseResult parsed = spec.commandLine().getParseResult();
    return new Cluster(read(parsed.hasSubcommand() ? parsed.subcommand().commandSpec() : spec));
  }

  /**
   * Reads {@code NAME:PASSWORD} or {@code NAME}; empty text is no user.
   *
   * @param prompt asks for the password of a name; returns null if nobody can be asked
   */
  static BalsaClientOptions login(String origin, String text, UnaryOperator<String> prompt)
      throws BadSettingException {
    if (text.isEmpty()) {
      return new BalsaClientOptions();
    }
    String[] parts = text.split(":", 2);
    if (parts[0].isEmpty()) {
      throw BadSettingException.of(origin, "", "must be NAME or NAME:PASSWORD");
    }
    String password = parts.length == 1 ? prompt.apply(parts[0]) : parts[1];
    if (password == null) {
      throw BadSettingException.of(
          origin,
          parts[0],
          "must be NAME:PASSWORD, because there is no terminal to ask for the password");
    }
    return new BalsaClientOptions().setUser(parts[0]).setPassword(password);
  }

  /**
   * The options of a command line but for the URLs, to stand in another one. Passwords are left
   * out. Variables hold for other commands too.
   */
  List<String> access(CommandSpec spec) {
    List<String> words = new ArrayList<>();
    for (String name : List.of("cacert", "cert", "key", "user", "cluster-secret-file")) {
      String value = optional(spec, prefix + name);
      if (value != null) {
        words.addAll(List.of(prefix + name, name.equals("user") ? value.split(":", 2)[0] : value));
      }
    }
    return words;
  }

  private Optional<Setting> find(CommandSpec spec, String option) {
    return Settings.ofCommand(
        option,
        FlagOptions.value(spec, option, false),
        "BALSA_" + option.substring(2).toUpperCase(Locale.ROOT).replace('-', '_'),
        environment);
  }
}
