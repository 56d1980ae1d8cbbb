package io.balsa;

import io.balsa.config.Flag;
import io.balsa.config.Settings;
import io.balsa.machine.Machine;
import io.balsa.names.Typos;
import io.balsa.net.TlsSource;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of an embedded member. They are the flags of {@code balsa server} in camel case
 * ({@code --data-dir} is {@code dataDir}), with the same defaults except for the memory budget.
 * Setters for durations end in {@code Millis}. Logging and tracing are configured by the
 * application, and no environment variables or configuration file are read.
 *
 * <p>A null string or JSON value selects the default. A null list causes a {@link
 * NullPointerException}. Setters do not validate values: an invalid one fails {@link Balsa#start}
 * with a message that names the option.
 *
 * <p>A single member can bind to a free port with port 0 in any of its URLs, or open no port with
 * {@code none} in place of its client or peer URLs. Neither can be combined with an initial
 * cluster, discovery or advertised URLs, except for the client URLs of a managed member. A member
 * does not share its listen addresses, so no other server in the application can bind to them.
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
      Map.ofEntries(
          Map.entry("listenPeerUrl", Flag.LISTEN_PEER_URLS),
          Map.entry("advertisePeerUrls", Flag.INITIAL_ADVERTISE_PEER_URLS),
          Map.entry("heartbeatIntervalMillis", Flag.HEARTBEAT_INTERVAL),
          Map.entry("electionTimeoutMillis", Flag.ELECTION_TIMEOUT),
          Map.entry("requestTimeoutMillis", Flag.REQUEST_TIMEOUT),
          Map.entry("voterTimeoutMillis", Flag.VOTER_TIMEOUT),
          Map.entry("upgradeDelayMillis", Flag.UPGRADE_DELAY),
          Map.entry("machineTimeoutMillis", Flag.MACHINE_TIMEOUT),
          Map.entry("watchProgressNotifyIntervalMillis", Flag.WATCH_PROGRESS_NOTIFY_INTERVAL),
          Map.entry("warningUnaryRequestDurationMillis", Flag.WARNING_UNARY_REQUEST_DURATION),
          Map.entry("backupIntervalMillis", Flag.BACKUP_INTERVAL));

  // A number is milliseconds by the contract of their setters. A text without a unit is doubted.
  private static final Set<Flag> DOUBTED_WITHOUT_UNIT =
      EnumSet.of(
          Flag.REQUEST_TIMEOUT,
          Flag.MACHINE_TIMEOUT,
          Flag.VOTER_TIMEOUT,
          Flag.UPGRADE_DELAY,
          Flag.BACKUP_INTERVAL);

  private final JsonObject values;
  private final List<Machine<?, ?>> machines = new ArrayList<>();
  private final Map<Flag, TlsSource> supplied = new EnumMap<>(Flag.class);
  private AutoCloseable s3Client;

  /**
   * Creates the default options: a single-member cluster in {@code ./balsa-data}, on ports 2379 and
   * 2380.
   */
  public BalsaOptions() {
    values = new JsonObject();
  }

  /** Creates a copy of {@code other}. */
  public BalsaOptions(BalsaOptions other) {
    values = other.values.copy();
    machines.addAll(other.machines);
    supplied.putAll(other.supplied);
    s3Client = other.s3Client;
  }

  /**
   * Creates options from the JSON form that {@link #toJson} returns. The setters' names are
   * accepted as field names too. Sizes and durations may be strings, such as {@code "2GiB"} and
   * {@code "7s"}.
   *
   * @throws IllegalArgumentException if an option is unknown, or is given under both of its names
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
      Object value = option.getValue();
      values.put(
          property,
          name.endsWith("Millis") && value instanceof String text && text.matches("[0-9]{1,18}")
              ? (Object) Long.parseLong(text)
              : value);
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
            + Typos.nearest(name, flags().map(Flag::property).toList())
                .map(nearest -> ", did you mean " + nearest + "?")
                .orElse(""));
  }

  /** Sets the name of this member, unique in the cluster. */
  public BalsaOptions setName(String name) {
    return put(Flag.NAME, name);
  }

  /** Sets the data directory, which is created if it does not exist. */
  public BalsaOptions setDataDir(String dataDir) {
    return put(Flag.DATA_DIR, dataDir);
  }

  /** Sets the URLs to listen on for HTTP and gRPC clients; {@code none} for no client port. */
  public BalsaOptions setListenClientUrls(List<String> listenClientUrls) {
    return put(Flag.LISTEN_CLIENT_URLS, listenClientUrls);
  }

  /** Sets the client URLs to advertise; by default the listen URLs. */
  public BalsaOptions setAdvertiseClientUrls(List<String> advertiseClientUrls) {
    return put(Flag.ADVERTISE_CLIENT_URLS, advertiseClientUrls);
  }

  /** Sets additional URLs that serve only metrics and health checks; none by default. */
  public BalsaOptions setListenMetricsUrls(List<String> listenMetricsUrls) {
    return put(Flag.LISTEN_METRICS_URLS, listenMetricsUrls);
  }

  /** Sets the URLs to listen on for peers: all http, or all https. */
  public BalsaOptions setListenPeerUrls(List<String> listenPeerUrls) {
    return put(Flag.LISTEN_PEER_URLS, listenPeerUrls);
  }

  /** Equivalent to {@link #setListenPeerUrls} with a single URL. */
  public BalsaOptions setListenPeerUrl(String listenPeerUrl) {
    return put(Flag.LISTEN_PEER_URLS, listenPeerUrl);
  }

  /**
   * Sets who changes the cluster's members: {@code manual}, the default, or {@code managed}. A
   * managed cluster adds, replaces and removes its members itself, and all instances can have the
   * same options: the name and the peer URL default to those of the host.
   */
  public BalsaOptions setMembership(String membership) {
    return put(Flag.MEMBERSHIP, membership);
  }

  /**
   * Sets where a managed member finds the other instances: hosts, {@code host:port} or peer URLs. A
   * DNS name stands for all its addresses. Scheme and port default to those of the own peer URL.
   */
  public BalsaOptions setSeeds(List<String> seeds) {
    return put(Flag.SEEDS, seeds);
  }

  /**
   * Sets the last day (UTC) on which empty managed members may found a cluster, such as {@code
   * 2027-01-05}; at most seven days ahead. With {@code always}, they also start empty after a total
   * loss. Write a fixed date: one that is computed at each start amounts to {@code always}. For a
   * trial on one machine, {@code local} works like {@code always}, but only with loopback peer
   * URLs.
   */
  public BalsaOptions setFound(String found) {
    return put(Flag.FOUND, found);
  }

  /**
   * Sets the fewest instances of a managed cluster that you run; by default 3. Founding needs that
   * many, and scaling down keeps that many voters.
   */
  public BalsaOptions setMinInstances(int minInstances) {
    return put(Flag.MIN_INSTANCES, minInstances);
  }

  /** Sets the failure domain of a managed member. Votes are spread over zones. */
  public BalsaOptions setZone(String zone) {
    return put(Flag.ZONE, zone);
  }

  /** Sets the machine of a managed member. Within the zones, votes are spread over nodes. */
  public BalsaOptions setNode(String node) {
    return put(Flag.NODE, node);
  }

  /**
   * Sets how long a voter of a managed cluster may be silent or unable to store before a learner
   * takes its vote; at least three election timeouts.
   */
  public BalsaOptions setVoterTimeoutMillis(long voterTimeoutMillis) {
    return put(Flag.VOTER_TIMEOUT, voterTimeoutMillis);
  }

  /**
   * Sets how long an upgrade of Balsa in a managed cluster can be rolled back; by default a day.
   */
  public BalsaOptions setUpgradeDelayMillis(long upgradeDelayMillis) {
    return put(Flag.UPGRADE_DELAY, upgradeDelayMillis);
  }

  /** Sets the backup that empty instances found their cluster from, as {@code PATH@DATE}. */
  public BalsaOptions setRestoreFrom(String restoreFrom) {
    return put(Flag.RESTORE_FROM, restoreFrom);
  }

  /** Sets the order to recover from a lost majority, as the warning {@code no-quorum} gives it. */
  public BalsaOptions setRecover(String recover) {
    return put(Flag.RECOVER, recover);
  }

  /** Sets the peer URLs to advertise to the other members; by default the listen URL. */
  public BalsaOptions setInitialAdvertisePeerUrls(List<String> initialAdvertisePeerUrls) {
    return put(Flag.INITIAL_ADVERTISE_PEER_URLS, initialAdvertisePeerUrls);
  }

  /** Equivalent to {@link #setInitialAdvertisePeerUrls}. */
  public BalsaOptions setAdvertisePeerUrls(List<String> advertisePeerUrls) {
    return setInitialAdvertisePeerUrls(advertisePeerUrls);
  }

  /**
   * Sets the founding members, as in {@code n1=http://...,n2=http://...}; by default only this
   * member. The value must be the same on all founders.
   */
  public BalsaOptions setInitialCluster(String initialCluster) {
    return put(Flag.INITIAL_CLUSTER, initialCluster);
  }

  /** Sets whether to bootstrap a cluster ({@code new}) or join one ({@code existing}). */
  public BalsaOptions setInitialClusterState(String initialClusterState) {
    return put(Flag.INITIAL_CLUSTER_STATE, initialClusterState);
  }

  /** Sets the token that distinguishes clusters whose members have the same names and URLs. */
  public BalsaOptions setInitialClusterToken(String initialClusterToken) {
    return put(Flag.INITIAL_CLUSTER_TOKEN, initialClusterToken);
  }

  /** Sets the interval between the leader's heartbeats. */
  public BalsaOptions setHeartbeatIntervalMillis(long heartbeatIntervalMillis) {
    return put(Flag.HEARTBEAT_INTERVAL, heartbeatIntervalMillis);
  }

  /** Sets the election timeout, which must be at least five heartbeat intervals. */
  public BalsaOptions setElectionTimeoutMillis(long electionTimeoutMillis) {
    return put(Flag.ELECTION_TIMEOUT, electionTimeoutMillis);
  }

  /** Sets how long a request waits for a quorum. */
  public BalsaOptions setRequestTimeoutMillis(long requestTimeoutMillis) {
    return put(Flag.REQUEST_TIMEOUT, requestTimeoutMillis);
  }

  /** Sets the interval of progress notifications on idle etcd watches that request them. */
  public BalsaOptions setWatchProgressNotifyIntervalMillis(long watchProgressNotifyIntervalMillis) {
    return put(Flag.WATCH_PROGRESS_NOTIFY_INTERVAL, watchProgressNotifyIntervalMillis);
  }

  /** Sets the duration above which a request is logged with a latency breakdown; 0 for never. */
  public BalsaOptions setWarningUnaryRequestDurationMillis(long warningUnaryRequestDurationMillis) {
    return put(Flag.WARNING_UNARY_REQUEST_DURATION, warningUnaryRequestDurationMillis);
  }

  /** Sets the maximum number of log entries between two snapshots. */
  public BalsaOptions setSnapshotCount(long snapshotCount) {
    return put(Flag.SNAPSHOT_COUNT, snapshotCount);
  }

  /** Sets the storage quota: the size of keys and current values above which writes are refused. */
  public BalsaOptions setQuotaBackendBytes(long quotaBackendBytes) {
    return put(Flag.QUOTA_BACKEND_BYTES, quotaBackendBytes);
  }

  /** Sets the maximum size of a value or transaction. */
  public BalsaOptions setMaxRequestBytes(long maxRequestBytes) {
    return put(Flag.MAX_REQUEST_BYTES, maxRequestBytes);
  }

  /** Sets the maximum number of operations in a transaction. */
  public BalsaOptions setMaxTxnOps(long maxTxnOps) {
    return put(Flag.MAX_TXN_OPS, maxTxnOps);
  }

  /** Sets the maximum number of concurrent streams on a client's HTTP/2 connection. */
  public BalsaOptions setMaxConcurrentStreams(long maxConcurrentStreams) {
    return put(Flag.MAX_CONCURRENT_STREAMS, maxConcurrentStreams);
  }

  /** Sets the size of the revision history to retain. */
  public BalsaOptions setHistoryBytes(long historyBytes) {
    return put(Flag.HISTORY_BYTES, historyBytes);
  }

  /**
   * Sets the heap that this member may use for keys, cache, log, requests and watches together. The
   * default is a quarter of the JVM's heap, which suits up to three members beside an application.
   * With more members, set budgets that add up to less than the heap; the sum is not checked.
   */
  public BalsaOptions setMemoryBudgetBytes(long memoryBudgetBytes) {
    return put(Flag.MEMORY_BUDGET_BYTES, memoryBudgetBytes);
  }

  /**
   * Sets whether old revisions are retained by age ({@code periodic}) or by count ({@code
   * revision}).
   */
  public BalsaOptions setAutoCompactionMode(String autoCompactionMode) {
    return put(Flag.AUTO_COMPACTION_MODE, autoCompactionMode);
  }

  /** Sets the age or number of revisions to retain, such as {@code 30m}; {@code 0} disables it. */
  public BalsaOptions setAutoCompactionRetention(String autoCompactionRetention) {
    return put(Flag.AUTO_COMPACTION_RETENTION, autoCompactionRetention);
  }

  /** Sets the directory for scheduled backups; by default there are none. */
  public BalsaOptions setBackupDir(String backupDir) {
    return put(Flag.BACKUP_DIR, backupDir);
  }

  /** Sets the time between scheduled backups; by default an hour. */
  public BalsaOptions setBackupIntervalMillis(long backupIntervalMillis) {
    return put(Flag.BACKUP_INTERVAL, backupIntervalMillis);
  }

  /** Sets how many scheduled backups of a cluster are kept; by default 24. */
  public BalsaOptions setBackupKeep(int backupKeep) {
    return put(Flag.BACKUP_KEEP, backupKeep);
  }

  /**
   * Sets whether to use Raft's pre-vote phase, which keeps a rejoining member from disrupting the
   * leader.
   */
  public BalsaOptions setPreVote(boolean preVote) {
    return put(Flag.PRE_VOTE, preVote);
  }

  /**
   * Sets the leader priority, from 0 to 100; by default 50. Leadership moves to the healthy voter
   * with the highest priority. A member with priority 0 leads only while no other voter can.
   */
  public BalsaOptions setLeaderPriority(int leaderPriority) {
    return put(Flag.LEADER_PRIORITY, leaderPriority);
  }

  /** Sets the certificate for {@code https} client URLs: PEM, or a key store with its key. */
  public BalsaOptions setCertFile(String certFile) {
    return put(Flag.CERT_FILE, certFile);
  }

  /** Sets the PEM file with the private key for {@link #setCertFile}. */
  public BalsaOptions setKeyFile(String keyFile) {
    return put(Flag.KEY_FILE, keyFile);
  }

  /** Sets the file with the CAs for clients, which must then present a certificate. */
  public BalsaOptions setTrustedCaFile(String trustedCaFile) {
    return put(Flag.TRUSTED_CA_FILE, trustedCaFile);
  }

  /** Sets the password of the certificate file, if that is a key store. */
  public BalsaOptions setKeystorePassword(String keystorePassword) {
    return put(Flag.KEYSTORE_PASSWORD, keystorePassword);
  }

  /** Sets the password of the trusted CA file, if that is a key store. */
  public BalsaOptions setTruststorePassword(String truststorePassword) {
    return put(Flag.TRUSTSTORE_PASSWORD, truststorePassword);
  }

  /**
   * Takes the client port's certificate and CAs from the application, in place of files. The
   * suppliers are called on worker threads every second, and new connections use what they return.
   * They are not part of the JSON form.
   *
   * @param certificate the private key with its chain
   * @param trustStore the CAs of client certificates, which enable mutual TLS; null for none
   * @throws NullPointerException if {@code certificate} is null
   */
  @GenIgnore
  public BalsaOptions supplyTls(
      Supplier<KeyStore.PrivateKeyEntry> certificate, Supplier<KeyStore> trustStore) {
    return supply("the supplied", Flag.CERT_FILE, certificate, Flag.TRUSTED_CA_FILE, trustStore);
  }

  /** As {@link #supplyTls}, for the connections between members. */
  @GenIgnore
  public BalsaOptions supplyPeerTls(
      Supplier<KeyStore.PrivateKeyEntry> certificate, Supplier<KeyStore> trustStore) {
    return supply(
        "the supplied peer",
        Flag.PEER_CERT_FILE,
        certificate,
        Flag.PEER_TRUSTED_CA_FILE,
        trustStore);
  }

  /**
   * Supplies the client for a {@code backup-dir} or {@code restore-from} in an S3 bucket. Without
   * it, the member creates a client from the AWS SDK's own settings. The member does not close a
   * supplied client, which must stay open until the member has stopped.
   *
   * @param client a {@code software.amazon.awssdk.services.s3.S3Client}. The parameter has a
   *     general type because the SDK is optional
   */
  public BalsaOptions supplyS3Client(AutoCloseable client) {
    s3Client = Objects.requireNonNull(client, "client");
    return this;
  }

  private BalsaOptions supply(
      String name,
      Flag certFlag,
      Supplier<KeyStore.PrivateKeyEntry> certificate,
      Flag caFlag,
      Supplier<KeyStore> trustStore) {
    Objects.requireNonNull(certificate, "certificate");
    supplied.put(certFlag, TlsSource.key(name + " certificate", certificate));
    supplied.put(caFlag, TlsSource.trustStore(name + " trust store", trustStore));
    return this;
  }

  /**
   * Sets the secrets for mutual TLS among members. The first is presented, and all are accepted.
   */
  public BalsaOptions setClusterSecret(List<String> clusterSecret) {
    return put(Flag.CLUSTER_SECRET, clusterSecret);
  }

  /** Sets a file with the cluster secrets, one on each line. */
  public BalsaOptions setClusterSecretFile(String clusterSecretFile) {
    return put(Flag.CLUSTER_SECRET_FILE, clusterSecretFile);
  }

  /** Sets whether members may talk in plain text; with a secret, only until all of them have it. */
  public BalsaOptions setInsecurePeers(boolean insecurePeers) {
    return put(Flag.INSECURE_PEERS, insecurePeers);
  }

  /** Sets the certificate for {@code https} peer URLs: PEM, or a key store with its key. */
  public BalsaOptions setPeerCertFile(String peerCertFile) {
    return put(Flag.PEER_CERT_FILE, peerCertFile);
  }

  /** Sets the PEM file with the private key for {@link #setPeerCertFile}. */
  public BalsaOptions setPeerKeyFile(String peerKeyFile) {
    return put(Flag.PEER_KEY_FILE, peerKeyFile);
  }

  /** Sets the file with the CAs for peers, which must then present a certificate. */
  public BalsaOptions setPeerTrustedCaFile(String peerTrustedCaFile) {
    return put(Flag.PEER_TRUSTED_CA_FILE, peerTrustedCaFile);
  }

  /** Sets a separate certificate for connections to other members. */
  public BalsaOptions setPeerClientCertFile(String peerClientCertFile) {
    return put(Flag.PEER_CLIENT_CERT_FILE, peerClientCertFile);
  }

  /** Sets the private key of the peer client certificate. */
  public BalsaOptions setPeerClientKeyFile(String peerClientKeyFile) {
    return put(Flag.PEER_CLIENT_KEY_FILE, peerClientKeyFile);
  }

  /** Sets the password of the peer certificate files, if they are key stores. */
  public BalsaOptions setPeerKeystorePassword(String peerKeystorePassword) {
    return put(Flag.PEER_KEYSTORE_PASSWORD, peerKeystorePassword);
  }

  /** Sets the password of the peer CA file, if that is a key store. */
  public BalsaOptions setPeerTruststorePassword(String peerTruststorePassword) {
    return put(Flag.PEER_TRUSTSTORE_PASSWORD, peerTruststorePassword);
  }

  /** Sets the common names that are allowed in peer certificates. */
  public BalsaOptions setPeerCertAllowedCn(List<String> peerCertAllowedCn) {
    return put(Flag.PEER_CERT_ALLOWED_CN, peerCertAllowedCn);
  }

  /** Sets the host names that are allowed in peer certificates. */
  public BalsaOptions setPeerCertAllowedHostname(List<String> peerCertAllowedHostname) {
    return put(Flag.PEER_CERT_ALLOWED_HOSTNAME, peerCertAllowedHostname);
  }

  /** Sets the origins that are allowed to send cross-origin requests; {@code *} for all. */
  public BalsaOptions setCors(List<String> cors) {
    return put(Flag.CORS, cors);
  }

  /**
   * Sets the host names that this member serves in HTTP requests beside its own; {@code *} for all.
   * By default it serves all names, but only its own on loopback without TLS or a login.
   */
  public BalsaOptions setHostWhitelist(List<String> hostWhitelist) {
    return put(Flag.HOST_WHITELIST, hostWhitelist);
  }

  /** Sets whether the live page at {@code /} may change keys. */
  public BalsaOptions setPageWrites(boolean pageWrites) {
    return put(Flag.PAGE_WRITES, pageWrites);
  }

  /**
   * Sets how members discover each other: {@code static} or {@code hazelcast}. The member reuses
   * the application's Hazelcast instance if that listens on {@link #setHazelcastPort}, or if no
   * option specifies how to join; otherwise it starts its own.
   */
  public BalsaOptions setDiscovery(String discovery) {
    return put(Flag.DISCOVERY, discovery);
  }

  /** Sets the names of the founding members, for Hazelcast discovery. */
  public BalsaOptions setFounders(List<String> founders) {
    return put(Flag.FOUNDERS, founders);
  }

  /**
   * Sets the maximum number of voters, for Hazelcast discovery. Members that are discovered beyond
   * it stay learners. The default, 0, means no limit. In a managed cluster, it is the target number
   * of voters: odd, and 3 by default.
   */
  public BalsaOptions setMaxVoters(int maxVoters) {
    return put(Flag.MAX_VOTERS, maxVoters);
  }

  /** Sets Hazelcast's join mechanism: {@code tcp-ip}, {@code multicast} or {@code kubernetes}. */
  public BalsaOptions setHazelcastJoin(String hazelcastJoin) {
    return put(Flag.HAZELCAST_JOIN, hazelcastJoin);
  }

  /** Sets the {@code host:port} addresses of Hazelcast members, for {@code tcp-ip}. */
  public BalsaOptions setHazelcastMembers(List<String> hazelcastMembers) {
    return put(Flag.HAZELCAST_MEMBERS, hazelcastMembers);
  }

  /** Sets the DNS name of the headless service, for {@code kubernetes}. */
  public BalsaOptions setHazelcastServiceDns(String hazelcastServiceDns) {
    return put(Flag.HAZELCAST_SERVICE_DNS, hazelcastServiceDns);
  }

  /** Sets the port on which Hazelcast listens. */
  public BalsaOptions setHazelcastPort(int hazelcastPort) {
    return put(Flag.HAZELCAST_PORT, hazelcastPort);
  }

  /**
   * Sets the address on which Hazelcast listens; by default that of the peer URL. Behind NAT, the
   * default is the address of the interface that reaches the peers.
   */
  public BalsaOptions setHazelcastInterface(String hazelcastInterface) {
    return put(Flag.HAZELCAST_INTERFACE, hazelcastInterface);
  }

  /** Sets the path of a Hazelcast configuration file, in XML or YAML. */
  public BalsaOptions setHazelcastConfig(String hazelcastConfig) {
    return put(Flag.HAZELCAST_CONFIG, hazelcastConfig);
  }

  /**
   * Sets the scope in which this member serves event bus requests: {@code off}, {@code local} or
   * {@code clustered}.
   */
  public BalsaOptions setEventBus(String eventBus) {
    return put(Flag.EVENT_BUS, eventBus);
  }

  /**
   * Sets the type of authentication token: {@code simple} for tokens that the members store, or
   * {@code jwt,sign-method=RS256,priv-key=FILE,ttl=5m} for signed ones.
   */
  public BalsaOptions setAuthToken(String authToken) {
    return put(Flag.AUTH_TOKEN, authToken);
  }

  /**
   * Installs a state machine, or another version of one. Every member needs the same machines. The
   * machine is not part of the JSON form; see {@link #setMachines}.
   *
   * @throws NullPointerException if {@code machine} is null
   */
  @GenIgnore
  public BalsaOptions addMachine(Machine<?, ?> machine) {
    machines.add(Objects.requireNonNull(machine, "machine"));
    return this;
  }

  /**
   * Sets further state machines to install, as names of public classes with a no-argument
   * constructor.
   */
  public BalsaOptions setMachines(List<String> machines) {
    return put(Flag.MACHINES, machines);
  }

  /**
   * Sets the jars and directories with the classes of {@link #setMachines}, if they are not on the
   * application's class path.
   */
  public BalsaOptions setMachineClassPath(List<String> machineClassPath) {
    return put(Flag.MACHINE_CLASS_PATH, machineClassPath);
  }

  /**
   * Sets how long a state machine's command, timer or query may run before it is refused. Keep it
   * below the {@linkplain #setRequestTimeoutMillis request timeout}, so that the caller gets the
   * refusal.
   */
  public BalsaOptions setMachineTimeoutMillis(long machineTimeoutMillis) {
    return put(Flag.MACHINE_TIMEOUT, machineTimeoutMillis);
  }

  /**
   * Sets the IDs of machine commands to refuse without running them, because they never return.
   * Applies only to logs of release 0.3.0 (cluster version 3), and must be the same on all members.
   */
  public BalsaOptions setSkipCommands(List<String> skipCommands) {
    return put(Flag.SKIP_COMMANDS, skipCommands);
  }

  /** Returns the JSON form of the options that were set. */
  public JsonObject toJson() {
    return values.copy();
  }

  Settings settings() {
    Map<Flag, String> settings = new EnumMap<>(Flag.class);
    values.forEach(
        value -> {
          if (value.getValue() != null) {
            Flag flag = flag(value.getKey()).orElseThrow();
            boolean isMillis =
                DOUBTED_WITHOUT_UNIT.contains(flag)
                    && (value.getValue() instanceof Long || value.getValue() instanceof Integer);
            settings.put(flag, text(value.getValue()) + (isMillis ? "ms" : ""));
          }
        });
    Settings all = Settings.embedded(settings).withMachines(machines).withS3Client(s3Client);
    supplied.forEach(all::withSupplied);
    return all;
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
