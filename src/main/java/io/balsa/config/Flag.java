package io.balsa.config;

import io.balsa.data.LeaderPriority;
import io.balsa.discovery.HazelcastOptions;
import io.balsa.engine.ManagedSettings;
import io.balsa.port.WebAccess;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Every setting of a member. Names, units and defaults are those of etcd if etcd has the setting. A
 * default of null depends on other settings.
 */
public enum Flag {
  /** {@link MemberConfig#name}. */
  NAME("default", "NAME", "Member name, unique within the cluster"),
  /** {@link MemberConfig#dataDir}. */
  DATA_DIR("./balsa-data", "DIR", "Data directory"),
  /** The YAML file, which cannot name another file. */
  CONFIG_FILE(
      null,
      "FILE",
      "YAML configuration file. Its keys are the flag names without the leading dashes"),
  /** {@link MemberConfig#listenClientUrls}. */
  LISTEN_CLIENT_URLS(
      "http://127.0.0.1:2379",
      "URLS",
      "URLs to listen on for client traffic. A single member can take a free port with port 0"),
  /** {@link MemberConfig#advertiseClientUrls}. */
  ADVERTISE_CLIENT_URLS(null, "URLS", "Client URLs to advertise. Default: --listen-client-urls"),
  /** {@link MemberConfig#listenMetricsUrls}. */
  LISTEN_METRICS_URLS(
      null, "URLS", "Additional http URLs that serve only /metrics, /health, /livez and /readyz"),
  /** {@link MemberConfig#listenPeerUrls}. */
  LISTEN_PEER_URLS("http://127.0.0.1:2380", "URLS", "URLs to listen on for peer traffic"),
  /** {@link MemberConfig#managed}. */
  MEMBERSHIP(
      "manual",
      "MODE",
      "managed: the cluster adds, replaces and removes its members itself, and the name and peer URL default to this host's. manual: an operator does"),
  /** {@link ManagedConfig#seeds}. */
  SEEDS(
      null,
      "HOST,...",
      "Where to find the other instances: hosts, host:port or peer URLs. A DNS name stands for all its addresses. Default: the URLs of --initial-cluster"),
  /** {@link ManagedSettings#bootstrapUntilMillis}. */
  FOUND(
      null,
      "DATE",
      "Last day (UTC) on which empty instances may found a new cluster, at most 7 days ahead. always: also start empty after a total loss. local: the same, but only on loopback"),
  /** {@link ManagedSettings#instancesMin}. */
  MIN_INSTANCES(
      "3",
      "N",
      "The fewest instances that you run. Founding needs that many, and scaling down keeps that many voters. 1 without seeds or hazelcast"),
  /** {@link ManagedSettings#zone}. */
  ZONE(null, "NAME", "This instance's failure domain. Votes are spread over zones"),
  /** {@link ManagedSettings#node}. */
  NODE(
      null,
      "NAME",
      "The machine that this instance runs on. Within the zones, votes are spread over nodes"),
  /** {@link ManagedSettings#voterTimeoutMillis}. */
  VOTER_TIMEOUT(
      "30s",
      "DURATION",
      "A voter that is silent or cannot store for this long loses its vote to a learner; at least 3 election timeouts"),
  /** {@link ManagedSettings#upgradeDelayMillis}. */
  UPGRADE_DELAY(
      "24h",
      "DURATION",
      "How long an upgrade of Balsa can be rolled back, before the cluster version rises"),
  /** {@link ManagedSettings#restore}. */
  RESTORE_FROM(
      null,
      "PATH[@DATE]",
      "After a total loss: found the cluster from this backup, or the newest one in this directory or s3://bucket/prefix. DATE is the last day on which that may happen. Default for DATE: --found"),
  /** {@link ManagedSettings#recovery}. */
  RECOVER(
      null,
      "ORDER",
      "After a lost majority: continue with the data of one survivor. The warning no-quorum has the value"),
  /** {@link MemberConfig#advertisePeerUrls}. */
  INITIAL_ADVERTISE_PEER_URLS(
      null,
      "URLS",
      "Peer URLs to advertise, as in --initial-cluster. After member update, ignored until"
          + " changed. Default: --listen-peer-urls"),
  /** {@link MemberConfig#initialCluster}. */
  INITIAL_CLUSTER(
      null,
      "NAME=URL,...",
      "Names and peer URLs of the initial members, identical on all of them. Default: only this"
          + " member"),
  /** {@link MemberConfig#isNew}. */
  INITIAL_CLUSTER_STATE("new", "STATE", "new: bootstrap a cluster. existing: join one"),
  /** {@link InitialCluster#token}. */
  INITIAL_CLUSTER_TOKEN(
      "balsa-cluster",
      "TOKEN",
      "Distinguishes clusters whose members have the same names and URLs"),
  /** {@link MemberConfig#hazelcast}. */
  DISCOVERY("static", "METHOD", "Discovery method: static (--initial-cluster) or hazelcast"),
  /** {@link MemberConfig#initialCluster}. */
  FOUNDERS(
      null,
      "NAME,...",
      "With hazelcast: names of the members that bootstrap the cluster, identical on all members"),
  /** {@link MemberConfig#votersMax}. */
  MAX_VOTERS(
      "0",
      "N",
      "With managed membership: the target number of voters, odd; 0 means 3. Otherwise, with hazelcast: a discovered member stays a learner while the cluster has this many voters,"
          + " and replaces a voter that is removed; 0 means no limit"),
  /** {@link HazelcastOptions#join}. */
  HAZELCAST_JOIN("tcp-ip", "METHOD", "Hazelcast join method: tcp-ip, multicast or kubernetes"),
  /** {@link HazelcastOptions.TcpIp}. */
  HAZELCAST_MEMBERS(
      null, "HOST:PORT,...", "With tcp-ip: addresses of some or all Hazelcast members"),
  /** {@link HazelcastOptions.Kubernetes}. */
  HAZELCAST_SERVICE_DNS(null, "NAME", "With kubernetes: DNS name of the members' headless service"),
  /** {@link HazelcastOptions#port}. */
  HAZELCAST_PORT("5701", "PORT", "Hazelcast port, without auto-increment"),
  /** {@link HazelcastOptions#listenAddress}. */
  HAZELCAST_INTERFACE(
      null,
      "ADDRESS",
      "IP address that Hazelcast binds to. Default: that of the peer URL, or of the interface that reaches the peers"),
  /** {@link HazelcastOptions#configFile}. */
  HAZELCAST_CONFIG(
      null, "FILE", "Hazelcast configuration file (XML or YAML). Explicit flags override it"),
  /** {@link MemberConfig.Timing#heartbeatMillis}. */
  HEARTBEAT_INTERVAL("100", "MS", "Heartbeat interval, in milliseconds or with a unit"),
  /** {@link MemberConfig.Timing#electionMillis}. */
  ELECTION_TIMEOUT(
      "1000",
      "MS",
      "Election timeout, in milliseconds or with a unit; at least 5 heartbeat intervals"),
  /** {@link MemberConfig#preVote}. */
  PRE_VOTE(
      "true",
      "BOOL",
      "Enable Raft PreVote, so that a rejoining member does not disrupt the leader"),
  /** {@link MemberConfig#leaderPriority}. */
  LEADER_PRIORITY(
      String.valueOf(LeaderPriority.DEFAULT),
      "N",
      "From 0 to 100. Leadership moves to the voter with the highest priority. 0 means never lead"),
  /** {@link MemberConfig.Timing#requestMillis}. */
  REQUEST_TIMEOUT("7s", "DURATION", "How long a request waits for a quorum"),
  /** {@link MemberConfig.Timing#watchProgressMillis}. */
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      "10m",
      "DURATION",
      "Interval of progress notifications on idle etcd watches. 0 means the default"),
  /** {@link MemberConfig.Timing#slowRequestMillis}. */
  WARNING_UNARY_REQUEST_DURATION(
      "300ms", "DURATION", "Log slower requests, with a latency breakdown. 0 disables this"),
  /** {@link MemberConfig.Limits#snapshotCount}. */
  SNAPSHOT_COUNT(
      "100000",
      "N",
      "Log entries that trigger a snapshot. Snapshots above 1 MiB are taken less often"),
  /** {@link MemberConfig.Limits#quotaBytes}. */
  QUOTA_BACKEND_BYTES(
      "2GiB", "BYTES", "Quota for all keys and their current values. 0 means the default"),
  /** {@link MemberConfig.Limits#requestBytesMax}. */
  MAX_REQUEST_BYTES("1572864", "BYTES", "Maximum size of a value or a transaction"),
  /** {@link MemberConfig.Limits#txnOpsMax}. */
  MAX_TXN_OPS("128", "N", "Maximum number of operations in a transaction"),
  /** {@link MemberConfig.Limits#streamsMax}. */
  MAX_CONCURRENT_STREAMS(
      "4294967295", "N", "Maximum concurrent streams per HTTP/2 client connection"),
  /** {@link MemberConfig.Limits#historyBytes}. */
  HISTORY_BYTES("256MiB", "BYTES", "Size of the history to retain before compacting"),
  /** {@link MemberConfig#budget}. */
  MEMORY_BUDGET_BYTES(
      null,
      "BYTES",
      "Heap budget for index, cache, log, requests and watches. Default: the whole heap"),
  /** {@link MemberConfig#autoCompaction}. */
  AUTO_COMPACTION_MODE(
      "periodic", "MODE", "Retain history by age (periodic) or by count (revision)"),
  /** {@link MemberConfig#autoCompaction}. */
  AUTO_COMPACTION_RETENTION(
      "0",
      "AMOUNT",
      "History to retain: a duration such as 30m, a number of hours, or a number of revisions. 0"
          + " disables auto-compaction"),
  /** {@link BackupConfig#location}. */
  BACKUP_DIR(
      null,
      "DIR",
      "Directory or s3://bucket/prefix for scheduled backups, which the leader writes. Default: no backups"),
  /** {@link BackupConfig#intervalMillis}. */
  BACKUP_INTERVAL("1h", "DURATION", "Time between scheduled backups"),
  /** {@link BackupConfig#kept}. */
  BACKUP_KEEP("24", "N", "How many scheduled backups of a cluster to keep"),
  /** {@link MemberConfig#clientTls}. */
  CERT_FILE(
      null, "FILE", "Certificate for https client URLs (PEM, or a PKCS12 key store with its key)"),
  /** {@link MemberConfig#clientTls}. */
  KEY_FILE(null, "FILE", "Private key of --cert-file (PEM)"),
  /** {@link MemberConfig#clientTls}. */
  TRUSTED_CA_FILE(
      null, "FILE", "CA certificates (PEM or PKCS12) for client certificates. Enables mutual TLS"),
  /** {@link MemberConfig#clientTls}. */
  CLIENT_CERT_AUTH(
      "false", "BOOL", "Require client certificates. Needs --trusted-ca-file, which implies it"),
  /** {@link MemberConfig#clientTls}. */
  KEYSTORE_PASSWORD(null, "PASSWORD", "Password of --cert-file, if that is a key store"),
  /** {@link MemberConfig#clientTls}. */
  TRUSTSTORE_PASSWORD(null, "PASSWORD", "Password of --trusted-ca-file, if that is a key store"),
  /** {@link MemberConfig#peerSecurity}. */
  CLUSTER_SECRET(
      null,
      "SECRET,...",
      "Shared secret for mutual TLS among members. With several, the first is presented and all are accepted. Other processes can read a command line, so prefer the variable or --cluster-secret-file"),
  /** {@link MemberConfig#peerSecurity}. */
  CLUSTER_SECRET_FILE(null, "FILE", "File with the cluster secrets, one on each line"),
  /** {@link MemberConfig#peerSecurity}. */
  INSECURE_PEERS(
      "false",
      "BOOL",
      "Allow unauthenticated peer traffic in plain text. With a secret: only until all members have it"),
  /** {@link MemberConfig#peerTls}. */
  PEER_CERT_FILE(
      null, "FILE", "Certificate for https peer URLs (PEM, or a PKCS12 key store with its key)"),
  /** {@link MemberConfig#peerTls}. */
  PEER_KEY_FILE(null, "FILE", "Private key of --peer-cert-file (PEM)"),
  /** {@link MemberConfig#peerTls}. */
  PEER_TRUSTED_CA_FILE(
      null, "FILE", "CA certificates (PEM or PKCS12) for peer certificates. Enables mutual TLS"),
  /** {@link MemberConfig#peerTls}. */
  PEER_CLIENT_CERT_AUTH(
      "false", "BOOL", "Require peer certificates. Needs --peer-trusted-ca-file, which implies it"),
  /** {@link MemberConfig#peerTls}. */
  PEER_CLIENT_CERT_FILE(
      null, "FILE", "Certificate for connections to other members. Default: --peer-cert-file"),
  /** {@link MemberConfig#peerTls}. */
  PEER_CLIENT_KEY_FILE(null, "FILE", "Private key of --peer-client-cert-file (PEM)"),
  /** {@link MemberConfig#peerTls}. */
  PEER_KEYSTORE_PASSWORD(
      null,
      "PASSWORD",
      "Password of --peer-cert-file and --peer-client-cert-file, if they are key stores"),
  /** {@link MemberConfig#peerTls}. */
  PEER_TRUSTSTORE_PASSWORD(
      null, "PASSWORD", "Password of --peer-trusted-ca-file, if that is a key store"),
  /** {@link MemberConfig.PeerTls#allowedCommonNames}. */
  PEER_CERT_ALLOWED_CN(null, "NAME,...", "Allowed common names (CN) in peer certificates"),
  /** {@link MemberConfig.PeerTls#allowedHostnames}. */
  PEER_CERT_ALLOWED_HOSTNAME(null, "NAME,...", "Allowed host names in peer certificates"),
  /** {@link WebAccess#origins}. */
  CORS(null, "ORIGIN,...", "Allowed CORS origins, or * for all. Default: same origin only"),
  /** {@link WebAccess#hosts}. */
  HOST_WHITELIST(
      null,
      "HOST,...",
      "Host names to serve in HTTP requests beside the member's own, or * for all. Default: all, but only its own on loopback without TLS or a login"),
  /** {@link WebAccess#pageWrites}. */
  PAGE_WRITES("false", "BOOL", "Allow the live page at / to change keys, as the logged-in user"),
  /** {@link MemberConfig#eventBus}. */
  EVENT_BUS(
      "local",
      "MODE",
      "Who may send requests over the event bus: off (nobody), local (this process) or"
          + " clustered (all nodes)"),
  /** {@link MemberConfig#signedTokens}. */
  AUTH_TOKEN(
      "simple",
      "SPEC",
      "Authentication tokens: simple, or jwt,sign-method=RS256,priv-key=FILE,ttl=5m"),
  /** {@link MemberConfig#machines}. */
  MACHINES(
      null,
      "CLASS,...",
      "The application's state machines: public classes that implement io.balsa.machine.Machine and have a constructor without arguments"),
  /** {@link MemberConfig#machines}. */
  MACHINE_CLASS_PATH(null, "PATH,...", "Jars and directories with the machines' classes"),
  /** {@link MemberConfig.Timing#machineMillis}. */
  MACHINE_TIMEOUT(
      "5s",
      "DURATION",
      "How long a state machine's command, timer or query may run before it is refused. Keep it below --request-timeout"),
  /** {@link MemberConfig#machines}. */
  SKIP_COMMANDS(
      null,
      "ID,...",
      "Machine commands to refuse without running them, because they never return. Only for logs of release 0.3.0 (cluster version 3). Must be the same on all members"),
  /** {@link ProcessConfig#logLevel}. */
  LOG_LEVEL("info", "LEVEL", "Minimum log level: debug, info, warn or error"),
  /** {@link ProcessConfig#logFormat}. */
  LOG_FORMAT("text", "FORMAT", "Log format: text, or json (one object per line)"),
  /** {@link ProcessConfig.Tracing#endpoint}. */
  TRACING_ENDPOINT(
      null,
      "URL",
      "OTLP/HTTP endpoint to export traces to, such as http://127.0.0.1:4318. Default: no tracing"),
  /** {@link ProcessConfig.Tracing#sampleRatio}. */
  TRACING_SAMPLE_RATIO(
      "0",
      "RATIO",
      "Fraction of requests to sample, from 0 to 1, in addition to those that clients trace");

  private static final String PREFIX = "BALSA_";
  private static final Map<String, Flag> BY_KEY = new HashMap<>();

  static {
    for (Flag flag : values()) {
      BY_KEY.put(flag.key(), flag);
      flag.formerKey().ifPresent(key -> BY_KEY.put(key, flag));
    }
  }

  private final String standard;
  private final String placeholder;
  private final String help;

  Flag(String standard, String placeholder, String help) {
    this.standard = standard;
    this.placeholder = placeholder;
    this.help = help;
  }

  /** The YAML key, and the flag without its dashes. */
  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The key that etcd had for the setting before version 3.6, which is read too. */
  public Optional<String> formerKey() {
    return this == WATCH_PROGRESS_NOTIFY_INTERVAL || this == WARNING_UNARY_REQUEST_DURATION
        ? Optional.of("experimental-" + key())
        : Optional.empty();
  }

  /** The name of the option of an embedded member. */
  public String property() {
    StringBuilder name = new StringBuilder();
    for (String word : key().split("-")) {
      name.append(
          name.isEmpty()
              ? word
              : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1));
    }
    return name.toString();
  }

  /** The flag on the command line. */
  public String option() {
    return "--" + key();
  }

  /** The environment variable. */
  public String variable() {
    return PREFIX + name();
  }

  /** The default value; empty if it depends on other settings. */
  public Optional<String> standard() {
    return Optional.ofNullable(standard);
  }

  /** The name of the value in the help text. */
  public String placeholder() {
    return placeholder;
  }

  /** The help text, with the default. */
  public String help() {
    return help + (standard == null ? "." : ". Default: " + standard + ".");
  }

  /** The heading under which the help lists it. */
  public String heading() {
    return switch (this) {
      case NAME -> "Member";
      case MEMBERSHIP -> "Managed membership";
      case INITIAL_ADVERTISE_PEER_URLS -> "Cluster";
      case HAZELCAST_JOIN -> "Hazelcast";
      case HEARTBEAT_INTERVAL -> "Elections and timeouts";
      case SNAPSHOT_COUNT -> "Limits and compaction";
      case BACKUP_DIR -> "Backups";
      case CERT_FILE -> "Client TLS";
      case CLUSTER_SECRET -> "Peer TLS";
      case CORS -> "Access";
      case MACHINES -> "State machines";
      case LOG_LEVEL -> "Logging and tracing";
      default -> values()[ordinal() - 1].heading();
    };
  }

  /** Whether the bare flag means true. */
  public boolean isSwitch() {
    return placeholder.equals("BOOL");
  }

  /** The setting with this key. */
  public static Optional<Flag> ofKey(String key) {
    return Optional.ofNullable(BY_KEY.get(key));
  }

  /** Whether a variable is meant for Balsa. */
  static boolean claims(String variable) {
    return variable.startsWith(PREFIX);
  }
}
