package io.balsa;

import io.balsa.config.Flag;
import io.balsa.config.Settings;
import io.balsa.machine.Machine;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of an embedded member. They have the names of the server's flags in camel case, and
 * the same defaults, except for the memory budget. Setters of a time end in {@code Millis}. There
 * are no options for logging and tracing, which the application configures, and no variables or
 * file are read. Null stands for the default. A wrong value is refused when the member starts, with
 * a message that names the option.
 */
@DataObject
public class BalsaOptions {
  // The application decides these for its process.
  private static final Set<Flag> OF_PROCESS =
      EnumSet.of(
          Flag.LOG_LEVEL,
          Flag.LOG_FORMAT,
          Flag.TRACING_ENDPOINT,
          Flag.TRACING_SAMPLE_RATIO,
          Flag.CONFIG_FILE);

  /** Where a setter is not named like the flag. */
  private static final Map<String, Flag> NAMES_OF_SETTERS =
      Map.of(
          "listenPeerUrl", Flag.LISTEN_PEER_URLS,
          "advertisePeerUrls", Flag.INITIAL_ADVERTISE_PEER_URLS,
          "heartbeatIntervalMillis", Flag.HEARTBEAT_INTERVAL,
          "electionTimeoutMillis", Flag.ELECTION_TIMEOUT,
          "requestTimeoutMillis", Flag.REQUEST_TIMEOUT,
          "machineTimeoutMillis", Flag.MACHINE_TIMEOUT,
          "watchProgressNotifyIntervalMillis", Flag.WATCH_PROGRESS_NOTIFY_INTERVAL,
          "warningUnaryRequestDurationMillis", Flag.WARNING_UNARY_REQUEST_DURATION);

  private final JsonObject values;
  private final List<Machine<?, ?>> machines = new ArrayList<>();

  /** All defaults: a cluster of its own, in {@code ./balsa-data}, on the ports 2379 and 2380. */
  public BalsaOptions() {
    values = new JsonObject();
  }

  /** A copy. */
  public BalsaOptions(BalsaOptions other) {
    values = other.values.copy();
    machines.addAll(other.machines);
  }

  /**
   * Reads the JSON of {@link #toJson}, also by the names of the setters. Text can stand for
   * numbers: {@code "2GiB"} for bytes, {@code "7s"} for a time.
   *
   * @throws IllegalArgumentException for an unknown option
   */
  public BalsaOptions(JsonObject json) {
    values = new JsonObject();
    for (Map.Entry<String, Object> option : json.copy()) {
      String name = option.getKey();
      String property = flag(name).orElseThrow(() -> unknown(name)).property();
      if (values.containsKey(property)) {
        throw new IllegalArgumentException(
            "options: '" + name + "' and '" + property + "' are the same option");
      }
      values.put(property, option.getValue());
    }
  }

  private static IllegalArgumentException unknown(String name) {
    if (OF_PROCESS.stream().anyMatch(flag -> flag.property().equals(name))) {
      return new IllegalArgumentException(
          "options: unknown option '"
              + name
              + "': only balsa server has it; an application configures logging (the SLF4J logger"
              + " io.balsa) and tracing itself, and gives all other settings as options");
    }
    return new IllegalArgumentException(
        "options: unknown option '"
            + name
            + "'"
            + Flag.nearest(name, flags().map(Flag::property).toList())
                .map(nearest -> ", did you mean " + nearest + "?")
                .orElse(""));
  }

  /** The name of this member, unique in the cluster. */
  public BalsaOptions setName(String name) {
    return put(Flag.NAME, name);
  }

  /** The directory for all data; created if it does not exist. */
  public BalsaOptions setDataDir(String dataDir) {
    return put(Flag.DATA_DIR, dataDir);
  }

  /** URLs to serve clients on, over HTTP and gRPC. */
  public BalsaOptions setListenClientUrls(List<String> listenClientUrls) {
    return put(Flag.LISTEN_CLIENT_URLS, listenClientUrls);
  }

  /** URLs at which clients reach this member; by default those on which it serves them. */
  public BalsaOptions setAdvertiseClientUrls(List<String> advertiseClientUrls) {
    return put(Flag.ADVERTISE_CLIENT_URLS, advertiseClientUrls);
  }

  /** More URLs for metrics and health checks alone; none by default. */
  public BalsaOptions setListenMetricsUrls(List<String> listenMetricsUrls) {
    return put(Flag.LISTEN_METRICS_URLS, listenMetricsUrls);
  }

  /** The URL to serve the other members on: exactly one. */
  public BalsaOptions setListenPeerUrls(List<String> listenPeerUrls) {
    return put(Flag.LISTEN_PEER_URLS, listenPeerUrls);
  }

  /** The same as {@link #setListenPeerUrls}. */
  public BalsaOptions setListenPeerUrl(String listenPeerUrl) {
    return put(Flag.LISTEN_PEER_URLS, listenPeerUrl);
  }

  /**
   * URLs at which the other members reach this member; by default the one on which it serves them.
   */
  public BalsaOptions setInitialAdvertisePeerUrls(List<String> initialAdvertisePeerUrls) {
    return put(Flag.INITIAL_ADVERTISE_PEER_URLS, initialAdvertisePeerUrls);
  }

  /** The same as {@link #setInitialAdvertisePeerUrls}. */
  public BalsaOptions setAdvertisePeerUrls(List<String> advertisePeerUrls) {
    return setInitialAdvertisePeerUrls(advertisePeerUrls);
  }

  /**
   * The founding members, {@code n1=http://...,n2=http://...}, the same on all of them; by default
   * only this one.
   */
  public BalsaOptions setInitialCluster(String initialCluster) {
    return put(Flag.INITIAL_CLUSTER, initialCluster);
  }

  /** {@code new} founds the cluster, {@code existing} joins one. */
  public BalsaOptions setInitialClusterState(String initialClusterState) {
    return put(Flag.INITIAL_CLUSTER_STATE, initialClusterState);
  }

  /** Distinguishes clusters whose members have the same names and URLs. */
  public BalsaOptions setInitialClusterToken(String initialClusterToken) {
    return put(Flag.INITIAL_CLUSTER_TOKEN, initialClusterToken);
  }

  /** Time between two heartbeats of the leader. */
  public BalsaOptions setHeartbeatIntervalMillis(long heartbeatIntervalMillis) {
    return put(Flag.HEARTBEAT_INTERVAL, heartbeatIntervalMillis);
  }

  /** Time without a leader before an election, at least five heartbeats. */
  public BalsaOptions setElectionTimeoutMillis(long electionTimeoutMillis) {
    return put(Flag.ELECTION_TIMEOUT, electionTimeoutMillis);
  }

  /** How long a request waits for a majority of the members. */
  public BalsaOptions setRequestTimeoutMillis(long requestTimeoutMillis) {
    return put(Flag.REQUEST_TIMEOUT, requestTimeoutMillis);
  }

  /** How long an etcd watch is quiet before its client is told the revision, if it asked for it. */
  public BalsaOptions setWatchProgressNotifyIntervalMillis(long watchProgressNotifyIntervalMillis) {
    return put(Flag.WATCH_PROGRESS_NOTIFY_INTERVAL, watchProgressNotifyIntervalMillis);
  }

  /** Requests that take longer are logged, with where their time went; 0 logs none. */
  public BalsaOptions setWarningUnaryRequestDurationMillis(long warningUnaryRequestDurationMillis) {
    return put(Flag.WARNING_UNARY_REQUEST_DURATION, warningUnaryRequestDurationMillis);
  }

  /** The largest number of log entries between two snapshots. */
  public BalsaOptions setSnapshotCount(long snapshotCount) {
    return put(Flag.SNAPSHOT_COUNT, snapshotCount);
  }

  /** The size of keys and current values above which writes are refused. */
  public BalsaOptions setQuotaBackendBytes(long quotaBackendBytes) {
    return put(Flag.QUOTA_BACKEND_BYTES, quotaBackendBytes);
  }

  /** The largest value or transaction. */
  public BalsaOptions setMaxRequestBytes(long maxRequestBytes) {
    return put(Flag.MAX_REQUEST_BYTES, maxRequestBytes);
  }

  /** The most operations in a transaction. */
  public BalsaOptions setMaxTxnOps(long maxTxnOps) {
    return put(Flag.MAX_TXN_OPS, maxTxnOps);
  }

  /** The most calls at once on one HTTP/2 connection of a client. */
  public BalsaOptions setMaxConcurrentStreams(long maxConcurrentStreams) {
    return put(Flag.MAX_CONCURRENT_STREAMS, maxConcurrentStreams);
  }

  /** The size of the old revisions to keep. */
  public BalsaOptions setHistoryBytes(long historyBytes) {
    return put(Flag.HISTORY_BYTES, historyBytes);
  }

  /**
   * The heap that this member may use, for keys, cache, log, requests and watches together. By
   * default a quarter of the JVM's heap, which suits up to three members beside an application.
   */
  public BalsaOptions setMemoryBudgetBytes(long memoryBudgetBytes) {
    return put(Flag.MEMORY_BUDGET_BYTES, memoryBudgetBytes);
  }

  /** Whether old revisions are kept by age, {@code periodic}, or by number, {@code revision}. */
  public BalsaOptions setAutoCompactionMode(String autoCompactionMode) {
    return put(Flag.AUTO_COMPACTION_MODE, autoCompactionMode);
  }

  /** The age or number of old revisions to keep, such as {@code 30m}; {@code 0} is off. */
  public BalsaOptions setAutoCompactionRetention(String autoCompactionRetention) {
    return put(Flag.AUTO_COMPACTION_RETENTION, autoCompactionRetention);
  }

  /**
   * Whether a member asks the others before an election, so that a returning member does not
   * disturb the leader.
   */
  public BalsaOptions setPreVote(boolean preVote) {
    return put(Flag.PRE_VOTE, preVote);
  }

  /**
   * From 0 to 100, by default 50. Leadership moves to the healthy voter with the highest priority.
   * A member with priority 0 leads only while no other voter can.
   */
  public BalsaOptions setLeaderPriority(int leaderPriority) {
    return put(Flag.LEADER_PRIORITY, leaderPriority);
  }

  /** The certificate for https client URLs (PEM). */
  public BalsaOptions setCertFile(String certFile) {
    return put(Flag.CERT_FILE, certFile);
  }

  /** The private key of that certificate (PEM). */
  public BalsaOptions setKeyFile(String keyFile) {
    return put(Flag.KEY_FILE, keyFile);
  }

  /** Clients must show a certificate signed by one of these (PEM). */
  public BalsaOptions setTrustedCaFile(String trustedCaFile) {
    return put(Flag.TRUSTED_CA_FILE, trustedCaFile);
  }

  /** The certificate for https peer URLs (PEM). */
  public BalsaOptions setPeerCertFile(String peerCertFile) {
    return put(Flag.PEER_CERT_FILE, peerCertFile);
  }

  /** The private key of that certificate (PEM). */
  public BalsaOptions setPeerKeyFile(String peerKeyFile) {
    return put(Flag.PEER_KEY_FILE, peerKeyFile);
  }

  /** Members must show a certificate signed by one of these (PEM). */
  public BalsaOptions setPeerTrustedCaFile(String peerTrustedCaFile) {
    return put(Flag.PEER_TRUSTED_CA_FILE, peerTrustedCaFile);
  }

  /** Members must show a certificate with one of these common names. */
  public BalsaOptions setPeerCertAllowedCn(List<String> peerCertAllowedCn) {
    return put(Flag.PEER_CERT_ALLOWED_CN, peerCertAllowedCn);
  }

  /** Members must show a certificate for one of these host names. */
  public BalsaOptions setPeerCertAllowedHostname(List<String> peerCertAllowedHostname) {
    return put(Flag.PEER_CERT_ALLOWED_HOSTNAME, peerCertAllowedHostname);
  }

  /** Web pages from these origins may send requests, {@code *} for all. */
  public BalsaOptions setCors(List<String> cors) {
    return put(Flag.CORS, cors);
  }

  /** Host names that HTTP requests may use for this member, {@code *} for all. */
  public BalsaOptions setHostWhitelist(List<String> hostWhitelist) {
    return put(Flag.HOST_WHITELIST, hostWhitelist);
  }

  /** Whether the live page at {@code /} may change keys. */
  public BalsaOptions setPageWrites(boolean pageWrites) {
    return put(Flag.PAGE_WRITES, pageWrites);
  }

  /**
   * How members find each other: {@code static} or {@code hazelcast}. This member uses the
   * Hazelcast of the application if that has the port of {@link #setHazelcastPort}, or if no option
   * says how to join; otherwise it starts its own.
   */
  public BalsaOptions setDiscovery(String discovery) {
    return put(Flag.DISCOVERY, discovery);
  }

  /** With {@code hazelcast}: the names of the founding members. */
  public BalsaOptions setFounders(List<String> founders) {
    return put(Flag.FOUNDERS, founders);
  }

  /**
   * With {@code hazelcast}: discovered members stay learners while the cluster has this many
   * voters. The default, 0, is no limit.
   */
  public BalsaOptions setMaxVoters(int maxVoters) {
    return put(Flag.MAX_VOTERS, maxVoters);
  }

  /**
   * How Hazelcast members find each other: {@code tcp-ip}, {@code multicast} or {@code kubernetes}.
   */
  public BalsaOptions setHazelcastJoin(String hazelcastJoin) {
    return put(Flag.HAZELCAST_JOIN, hazelcastJoin);
  }

  /** With {@code tcp-ip}: addresses of Hazelcast members, {@code host:port}. */
  public BalsaOptions setHazelcastMembers(List<String> hazelcastMembers) {
    return put(Flag.HAZELCAST_MEMBERS, hazelcastMembers);
  }

  /** With {@code kubernetes}: the name of the headless service. */
  public BalsaOptions setHazelcastServiceDns(String hazelcastServiceDns) {
    return put(Flag.HAZELCAST_SERVICE_DNS, hazelcastServiceDns);
  }

  /** The port of Hazelcast. */
  public BalsaOptions setHazelcastPort(int hazelcastPort) {
    return put(Flag.HAZELCAST_PORT, hazelcastPort);
  }

  /**
   * The address on which Hazelcast listens; by default that of the peer URL, or all addresses if
   * the URL has a host name.
   */
  public BalsaOptions setHazelcastInterface(String hazelcastInterface) {
    return put(Flag.HAZELCAST_INTERFACE, hazelcastInterface);
  }

  /** A file with Hazelcast's own configuration, XML or YAML. */
  public BalsaOptions setHazelcastConfig(String hazelcastConfig) {
    return put(Flag.HAZELCAST_CONFIG, hazelcastConfig);
  }

  /**
   * Who may send requests to this member over the event bus: {@code off}, {@code local} or {@code
   * clustered}.
   */
  public BalsaOptions setEventBus(String eventBus) {
    return put(Flag.EVENT_BUS, eventBus);
  }

  /**
   * The tokens that users get when they log in: {@code simple}, which the members remember, or
   * {@code jwt,sign-method=RS256,priv-key=FILE,ttl=5m}, which are signed.
   */
  public BalsaOptions setAuthToken(String authToken) {
    return put(Flag.AUTH_TOKEN, authToken);
  }

  /**
   * Installs a state machine, or one more version of it. Every member needs the same machines. The
   * JSON of these options does not include it; see {@link #setMachines}.
   */
  @GenIgnore
  public BalsaOptions addMachine(Machine<?, ?> machine) {
    machines.add(Objects.requireNonNull(machine, "machine"));
    return this;
  }

  /** More state machines, by the names of public classes with a constructor without arguments. */
  public BalsaOptions setMachines(List<String> machines) {
    return put(Flag.MACHINES, machines);
  }

  /** Jars and directories with those classes, if they are not on the application's class path. */
  public BalsaOptions setMachineClassPath(List<String> machineClassPath) {
    return put(Flag.MACHINE_CLASS_PATH, machineClassPath);
  }

  /**
   * How long a state machine's command, timer or query may run before it is refused. Keep it below
   * the {@linkplain #setRequestTimeoutMillis request timeout}, so that the caller gets the refusal.
   */
  public BalsaOptions setMachineTimeoutMillis(long machineTimeoutMillis) {
    return put(Flag.MACHINE_TIMEOUT, machineTimeoutMillis);
  }

  /**
   * The ids of machine commands to refuse without running them, because they never return. Only for
   * logs of release 0.3.0 (cluster version 3). Must be the same on all members.
   */
  public BalsaOptions setSkipCommands(List<String> skipCommands) {
    return put(Flag.SKIP_COMMANDS, skipCommands);
  }

  /** The options that were set. */
  public JsonObject toJson() {
    return values.copy();
  }

  Settings settings() {
    Map<Flag, String> settings = new EnumMap<>(Flag.class);
    values.forEach(
        value -> {
          if (value.getValue() != null) {
            settings.put(flag(value.getKey()).orElseThrow(), text(value.getValue()));
          }
        });
    return Settings.embedded(settings).withMachines(machines);
  }

  private BalsaOptions put(Flag flag, List<String> list) {
    return put(flag, (Object) new JsonArray(List.copyOf(list)));
  }

  private BalsaOptions put(Flag flag, Object value) {
    values.put(flag.property(), value);
    return this;
  }

  private static String text(Object value) {
    if (value instanceof JsonArray list) {
      return list.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
    return String.valueOf(value);
  }

  private static Optional<Flag> flag(String property) {
    return Optional.ofNullable(NAMES_OF_SETTERS.get(property))
        .or(() -> flags().filter(flag -> flag.property().equals(property)).findFirst());
  }

  private static Stream<Flag> flags() {
    return Arrays.stream(Flag.values()).filter(flag -> !OF_PROCESS.contains(flag));
  }
}
