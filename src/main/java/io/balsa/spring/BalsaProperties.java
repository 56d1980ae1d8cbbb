package io.balsa.spring;

import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.MemberSettings;
import io.balsa.names.Quantities;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/** Converts the {@code balsa.*} properties to settings, and refuses bad ones by their names. */
final class BalsaProperties {
  /** Turns everything on. Applications for earlier releases may own other {@code balsa.*} names. */
  static final String SWITCH = "balsa.autoconfigure";

  /** The flags of an embedded member, so that {@code BALSA_MEMBER_DATADIR} finds its dashes. */
  static final List<String> MEMBER_NAMES =
      List.of(
          """
          name data-dir listen-client-urls advertise-client-urls listen-metrics-urls
          listen-peer-urls initial-advertise-peer-urls initial-cluster initial-cluster-state
          initial-cluster-token discovery founders max-voters hazelcast-join hazelcast-members
          hazelcast-service-dns hazelcast-port hazelcast-interface hazelcast-config
          heartbeat-interval election-timeout pre-vote leader-priority request-timeout
          watch-progress-notify-interval warning-unary-request-duration snapshot-count
          quota-backend-bytes max-request-bytes max-txn-ops max-concurrent-streams history-bytes
          memory-budget-bytes auto-compaction-mode auto-compaction-retention cert-file key-file
          trusted-ca-file client-cert-auth peer-cert-file peer-key-file peer-trusted-ca-file
          peer-client-cert-auth peer-cert-allowed-cn peer-cert-allowed-hostname cors
          host-whitelist page-writes event-bus auth-token machines machine-class-path
          machine-timeout skip-commands membership seeds found min-instances zone node
          voter-timeout upgrade-delay restore-from recover backup-dir backup-interval
          backup-keep keystore-password truststore-password cluster-secret cluster-secret-file
          insecure-peers peer-client-cert-file peer-client-key-file peer-keystore-password
          peer-truststore-password
          """
              .split("\\s+"));

  private static final String BUNDLE = "ssl.bundle";
  private static final String PEER_BUNDLE = "peer-ssl.bundle";

  /** The member properties that are no flags. */
  static final List<String> BUNDLE_NAMES = List.of(BUNDLE, PEER_BUNDLE);

  static final List<String> CLIENT_NAMES =
      List.of(
          "endpoints",
          "seeds",
          "cluster-secret",
          "cluster-secret-file",
          "request-timeout",
          "trusted-ca-file",
          "cert-file",
          "key-file",
          "keystore-password",
          "truststore-password",
          BUNDLE,
          "user",
          "password");

  private static final Logger LOG = LoggerFactory.getLogger(BalsaProperties.class);
  private static final long TIMEOUT_SECONDS_MAX = 600; // As for a member's request-timeout.
  private static final long TTL_SECONDS_MAX = 3_600;
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);
  private static final String SEEDS = "seeds";
  private static final List<String> LABELS =
      List.of("name", "zone", "node", "initial-cluster-token");
  // What belongs to one deployment: its place, its cluster, its keys and its size.
  private static final Pattern OF_DEPLOYMENT =
      Pattern.compile(
          "name|data-dir|advertise-.*|initial-.*|discovery|founders|max-voters|hazelcast-.*"
              + "|membership|seeds|found|min-instances|zone|node|voter-timeout|upgrade-delay"
              + "|restore-from|recover|backup-.*|cluster-secret|insecure-peers|.*-password"
              + "|leader-priority|.*-file|.*cert-.*|auth-token|quota-.*|memory-.*|skip-commands");
  private static final Pattern ANY_PORT = Pattern.compile("(?i)\\s*http://[^,]+:0/?\\s*");

  private final Environment environment;
  private final PropertyGroup member;
  private final PropertyGroup client;

  BalsaProperties(Environment environment) {
    this.environment = environment;
    member =
        new PropertyGroup(
            environment,
            "balsa.member",
            Stream.concat(MEMBER_NAMES.stream(), BUNDLE_NAMES.stream()).toList());
    client = new PropertyGroup(environment, "balsa.client", CLIENT_NAMES);
  }

  /** What {@code balsa.autoconfigure} asks for. */
  enum Role {
    MEMBER,
    CLIENT,
    TEMPORARY;

    boolean isNamed(String value) {
      return name().equalsIgnoreCase(value);
    }
  }

  static Role role(Environment environment) {
    String role = environment.getProperty(SWITCH, "");
    return Stream.of(Role.values())
        .filter(each -> each.isNamed(role))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    SWITCH
                        + ": found '"
                        + role
                        + "', expected member, client, temporary or false"));
  }

  private static void refuseAny(PropertyGroup group, String role) {
    if (!group.given().isEmpty()) {
      throw group.refused(
          group.given().iterator().next(),
          "must not be set with "
              + SWITCH
              + "="
              + role
              + "; an application either embeds a member or connects to a cluster");
    }
  }

  /** The settings of a member, without its SSL bundles. */
  MemberSettings member() {
    refuseAny(client, "member");
    MemberSettings settings = member(name -> true);
    // The member takes empty quotes for seeds that have not arrived, and warns in its status.
    return member.isEmpty(SEEDS) || hasStraySeeds() ? settings.set(SEEDS, "\"\"") : settings;
  }

  /** Lines for the log, about member properties that may not say what was meant. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>();
    if (hasStraySeeds()) {
      lines.add(
          "balsa.seeds and BALSA_SEEDS have no effect in a Spring application: the seeds are balsa.member.seeds, or BALSA_MEMBER_SEEDS");
    }
    for (String name : LABELS) {
      if (member.isConverted(name)) {
        lines.add(
            "balsa.member."
                + name
                + " is '"
                + member.get(name, Function.identity()).orElseThrow()
                + "', because YAML has read a boolean or a number: put the intended text in quotes");
      }
    }
    return lines;
  }

  /** The server's variable, or its property. An application may own that name, so it only warns. */
  private boolean hasStraySeeds() {
    return !member.given().contains(SEEDS)
        && Stream.of("balsa.seeds", "balsa.seeds[0]").anyMatch(environment::containsProperty);
  }

  /** Adds the SSL bundles. Asks for {@code bundles} only if a property names one. */
  MemberSettings withBundles(MemberSettings settings, Supplier<SslBundles> bundles) {
    member.get(
        BUNDLE,
        name -> {
          BundleKeys keys = BundleKeys.of(bundles.get(), unquoted(name), /* listens= */ true);
          return settings.supplyTls(keys.certificate(), keys.trustStore());
        });
    member.get(
        PEER_BUNDLE,
        name -> {
          BundleKeys keys = BundleKeys.of(bundles.get(), unquoted(name), /* listens= */ true);
          return settings.supplyPeerTls(keys.certificate(), keys.trustStore());
        });
    return settings;
  }

  /** The same for a client. */
  ClientSettings withBundle(ClientSettings settings, Supplier<SslBundles> bundles) {
    client
        .get(BUNDLE, name -> BundleKeys.of(bundles.get(), unquoted(name), /* listens= */ false))
        .ifPresent(keys -> settings.supplyTls(keys.certificate(), keys.trustStore()));
    return settings;
  }

  /**
   * A test inherits the application's properties, and must not use its data, ports or cluster. Only
   * port 0 says that a URL is meant for the test.
   */
  MemberSettings temporaryMember() {
    return member(
        name ->
            name.startsWith("listen-")
                ? member.get(name, url -> ANY_PORT.matcher(url).matches()).orElseThrow()
                : !MEMBER_NAMES.contains(name) || !OF_DEPLOYMENT.matcher(name).matches());
  }

  private MemberSettings member(Predicate<String> applies) {
    MemberSettings settings = new MemberSettings();
    for (String name : member.given()) {
      if (!BUNDLE_NAMES.contains(name) && applies.test(name)) {
        boolean isVerbatim = name.endsWith("-password"); // It may have any character.
        member.get(name, value -> settings.set(name, isVerbatim ? value : flagValue(name, value)));
      }
    }
    return settings;
  }

  boolean discoversByHazelcast() {
    return member
        .get("discovery", way -> unquoted(way).equalsIgnoreCase("hazelcast"))
        .orElse(false);
  }

  /** After AOT processing, Balsa's beans may exist though the switch is not set. */
  boolean isManaged() {
    return Stream.of(Role.CLIENT, Role.TEMPORARY)
            .noneMatch(role -> role.isNamed(environment.getProperty(SWITCH)))
        && member
            .get("membership", mode -> unquoted(mode).equalsIgnoreCase("managed"))
            .orElse(false);
  }

  /**
   * Properties files and variables keep quotes. The member removes those of its settings itself.
   */
  private static String unquoted(String value) {
    return value.strip().replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  /** Translates the spellings that only Spring has. The member reads or refuses all others. */
  private static String flagValue(String name, String value) {
    if (value.contains("${")) { // Or every instance would be named ${HOSTNAME}.
      throw new IllegalArgumentException(
          "found an unresolved placeholder"
              + (name.matches(".*-(secret|password)") ? "" : " in '" + value + "'"));
    }
    String text = value.strip();
    if (name.equals("event-bus") && text.equals("false")) { // What YAML makes of off.
      return "off";
    }
    try {
      return name.endsWith("-bytes")
          ? Long.toString(DataSize.parse(unquoted(text).toUpperCase(Locale.ROOT)).toBytes())
          : text;
    } catch (IllegalArgumentException | ArithmeticException notOfSpring) {
      return text;
    }
  }

  /** Whether a client is told where its cluster is. */
  boolean hasEndpoints() {
    return Stream.of("endpoints", SEEDS)
        .anyMatch(name -> client.get(name, String::strip).isPresent());
  }

  /** The settings of a client, without its SSL bundle. */
  ClientSettings client() {
    refuseAny(member, "client");
    client.withoutUnknown();
    refuseNearMisses(CLIENT_NAMES.stream().map("client."::concat).toList());
    if (!hasEndpoints()) { // The client would call whatever store is on localhost.
      all().refuseSimilar("endpoints", "client.endpoints");
      all().refuseSimilar(SEEDS, "client.seeds");
    }
    ClientSettings settings = new ClientSettings();
    client.get("endpoints", urls -> urls.strip().split("\\s*,\\s*")).ifPresent(settings::endpoints);
    if (client.isEmpty(SEEDS)) { // Otherwise the client would call localhost.
      throw client.refused(SEEDS, "is empty: set it as for the members, or remove it");
    }
    client.get(SEEDS, text -> flagValue(SEEDS, text)).ifPresent(settings::seeds);
    client
        .get("cluster-secret", text -> flagValue("cluster-secret", text))
        .ifPresent(settings::clusterSecret);
    client.get("cluster-secret-file", Path::of).ifPresent(settings::clusterSecretFile);
    duration(client, "request-timeout", TIMEOUT_SECONDS_MAX).ifPresent(settings::requestTimeout);
    client.get("trusted-ca-file", Path::of).ifPresent(settings::trustedCaFile);
    client
        .get("truststore-password", Function.identity())
        .ifPresent(
            password ->
                settings.trustStore(fileOf("truststore-password", "trusted-ca-file"), password));
    Optional<String> password = client.get("keystore-password", Function.identity());
    Optional<Path> key = client.get("key-file", Path::of);
    if (password.isPresent()) {
      settings.keyStore(fileOf("keystore-password", "cert-file"), password.get());
    } else if (key.isEmpty()) {
      client.get("cert-file", Path::of).ifPresent(file -> settings.keyStore(file, ""));
    }
    key.ifPresent(file -> settings.certificate(fileOf("key-file", "cert-file"), file));
    pair("user", "password").ifPresent(login -> settings.user(login.get(0), login.get(1)));
    return settings;
  }

  /** The client's file that another property belongs to. */
  private Path fileOf(String property, String file) {
    return client
        .get(file, Path::of)
        .orElseThrow(() -> client.refused(property, "needs balsa.client." + file));
  }

  /** The values of two client properties that need each other. */
  private Optional<List<String>> pair(String first, String second) {
    Optional<String> one = client.get(first, Function.identity());
    Optional<String> other = client.get(second, Function.identity());
    if (one.isPresent() != other.isPresent()) {
      throw client.refused(first, "must be set together with balsa.client." + second);
    }
    return one.map(value -> List.of(value, other.orElseThrow()));
  }

  Optional<Duration> lockTtl() {
    PropertyGroup lock = new PropertyGroup(environment, "balsa.lock", List.of("ttl"));
    return duration(lock.withoutUnknown(), "ttl", TTL_SECONDS_MAX);
  }

  boolean usesBucket() {
    List<String> names = List.of("backup-dir", "restore-from");
    PropertyGroup member = new PropertyGroup(environment, "balsa.member", names);
    return names.stream()
        .anyMatch(name -> member.get(name, text -> text.matches("(?is)\\W*s3://.*")).orElse(false));
  }

  Optional<Integer> concurrentJobRuns() {
    return jobs().get("max-concurrent-runs", BalsaProperties::positiveNumber);
  }

  /** Refuses a misspelt property of locks, jobs or health checks, whose default would apply. */
  void refuseNearMisses() {
    refuseNearMisses(
        List.of(
            "lock.ttl",
            "jobs.max-concurrent-runs",
            "health.timeout",
            "health.strict",
            "health.break-liveness"));
  }

  /** Other unknown names pass, because an application may have its own below {@code balsa}. */
  private void refuseNearMisses(List<String> names) {
    PropertyGroup all = all();
    names.stream().filter(name -> !all.has(name)).forEach(name -> all.refuseSimilar(name, name));
  }

  private PropertyGroup all() {
    return new PropertyGroup(environment, "balsa", List.of());
  }

  /**
   * Describes the unknown properties below {@code balsa.jobs}. They must not fail the start,
   * because an application may use that prefix for its own jobs.
   */
  List<String> unknownJobProperties() {
    return jobs().describeUnknown();
  }

  private PropertyGroup jobs() {
    return new PropertyGroup(environment, "balsa.jobs", List.of("max-concurrent-runs"));
  }

  private static int positiveNumber(String text) {
    if (!text.strip().matches("0*[1-9]\\d{0,8}")) {
      throw new IllegalArgumentException("found '" + text + "', expected a whole number from 1");
    }
    return Integer.parseInt(text.strip());
  }

  Duration healthTimeout() {
    return duration(health().withoutUnknown(), "timeout", TIMEOUT_SECONDS_MAX)
        .orElse(HEALTH_TIMEOUT);
  }

  /** Whether a managed member without a quorum is down and not ready. */
  boolean isHealthStrict() {
    return health().withoutUnknown().get("strict", BalsaProperties::bool).orElse(false);
  }

  /** Whether a member that has failed breaks the application's liveness. */
  boolean breaksLiveness() {
    return health().get("break-liveness", BalsaProperties::bool).orElse(isManaged());
  }

  private PropertyGroup health() {
    return new PropertyGroup(
        environment, "balsa.health", List.of("timeout", "strict", "break-liveness"));
  }

  private static boolean bool(String text) {
    String word = text.strip();
    if (!isTrue(word) && !word.matches("(?i)false|off|no|0")) {
      throw new IllegalArgumentException("found '" + text + "', expected true or false");
    }
    return isTrue(word);
  }

  /** Returns whether Spring reads the word as true. */
  static boolean isTrue(String word) {
    return word.matches("(?i)true|on|yes|1");
  }

  /**
   * Reads a duration, and objects to a number without a unit that may be meant as seconds. Such a
   * number is refused if it comes to less than a second, and otherwise causes a warning.
   *
   * @param secondsMax the largest number that somebody might mean as seconds
   */
  private static Optional<Duration> duration(PropertyGroup group, String name, long secondsMax) {
    return group.get(
        name,
        value -> {
          String text = unquoted(value);
          long number = Quantities.whole(text.replaceFirst("^\\+", "")); // Negative with a unit.
          Duration duration =
              Duration.ofMillis(number < 0 ? Quantities.durationMillis(text) : number);
          if (duration.toMillis() <= 0) {
            throw new IllegalArgumentException(
                "found '"
                    + text
                    + "', expected a positive duration such as 500ms, 10s, 1m30s or PT1M");
          }
          if (number > 0 && number <= secondsMax) {
            if (duration.toSeconds() == 0) {
              throw new IllegalArgumentException(
                  "found '"
                      + text
                      + "', which has no unit and would mean milliseconds; write "
                      + text
                      + "s or "
                      + text
                      + "ms");
            }
            LOG.warn(
                "{} '{}': has no unit, so it means {} milliseconds; add a unit: ms, s, m, h or d",
                group.fullName(name),
                text,
                duration.toMillis());
          }
          return duration;
        });
  }
}
