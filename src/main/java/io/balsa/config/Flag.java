package io.balsa.config;

import io.balsa.discovery.HazelcastOptions;
import io.balsa.port.WebAccess;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Every setting of a member. Names, units and defaults are those of etcd if etcd has the setting. A
 * default of null depends on other settings.
 */
public enum Flag {
  /** {@link MemberConfig#name}. */
  NAME("default", "NAME", "Name of this member, unique in its cluster"),
  /** {@link MemberConfig#dataDir}. */
  DATA_DIR("./balsa-data", "DIR", "Directory for all data of this member"),
  /** The YAML file, which cannot name another file. */
  CONFIG_FILE(
      null, "FILE", "YAML file with these settings. Its keys are the flags without the dashes"),
  /** {@link MemberConfig#listenClientUrls}. */
  LISTEN_CLIENT_URLS("http://127.0.0.1:2379", "URLS", "URLs to serve clients on"),
  /** {@link MemberConfig#advertiseClientUrls}. */
  ADVERTISE_CLIENT_URLS(
      null, "URLS", "URLs at which clients reach this member. Default: --listen-client-urls"),
  /** {@link MemberConfig#listenMetricsUrls}. */
  LISTEN_METRICS_URLS(
      null,
      "URLS",
      "More URLs (http) for /metrics, /health, /livez and /readyz alone, without certificates"),
  /** {@link MemberConfig#listenPeerUrl}. */
  LISTEN_PEER_URLS("http://127.0.0.1:2380", "URLS", "URL to serve the other members on"),
  /** {@link MemberConfig#advertisePeerUrls}. */
  INITIAL_ADVERTISE_PEER_URLS(
      null,
      "URLS",
      "URLs at which the other members reach this member, as in --initial-cluster. After member"
          + " update they are ignored until they change. Default: --listen-peer-urls"),
  /** {@link MemberConfig#initialCluster}. */
  INITIAL_CLUSTER(
      null,
      "NAME=URL,...",
      "Names and peer URLs of the founding members, the same on each of them. Default:"
          + " only this member"),
  /** {@link MemberConfig#isNew}. */
  INITIAL_CLUSTER_STATE("new", "STATE", "new: found the cluster. existing: join it"),
  /** {@link InitialCluster#token}. */
  INITIAL_CLUSTER_TOKEN(
      "balsa-cluster",
      "TOKEN",
      "Distinguishes clusters whose members have the same names and URLs"),
  /** {@link MemberConfig#hazelcast}. */
  DISCOVERY(
      "static", "WAY", "How members find each other: static (by --initial-cluster) or hazelcast"),
  /** {@link MemberConfig#initialCluster}. */
  FOUNDERS(
      null,
      "NAME,...",
      "With hazelcast: names of the founding members, the same on all members. Other"
          + " members join the cluster"),
  /** {@link HazelcastOptions#join}. */
  HAZELCAST_JOIN(
      "tcp-ip", "WAY", "How Hazelcast members find each other: tcp-ip, multicast or kubernetes"),
  /** {@link HazelcastOptions.TcpIp}. */
  HAZELCAST_MEMBERS(
      null, "HOST:PORT,...", "With tcp-ip: addresses of some or all Hazelcast members"),
  /** {@link HazelcastOptions.Kubernetes}. */
  HAZELCAST_SERVICE_DNS(
      null, "NAME", "With kubernetes: DNS name of the headless service of the members"),
  /** {@link HazelcastOptions#port}. */
  HAZELCAST_PORT("5701", "PORT", "Port of Hazelcast. No other port is tried"),
  /** {@link HazelcastOptions#listenAddress}. */
  HAZELCAST_INTERFACE(
      null,
      "ADDRESS",
      "IP address on which Hazelcast listens. Default: that of --listen-peer-urls"),
  /** {@link HazelcastOptions#configFile}. */
  HAZELCAST_CONFIG(
      null,
      "FILE",
      "Hazelcast's own configuration file (XML or YAML). Flags that are given override it"),
  /** {@link MemberConfig.Timing#heartbeatMillis}. */
  HEARTBEAT_INTERVAL("100", "MS", "Milliseconds between two heartbeats of the leader"),
  /** {@link MemberConfig.Timing#electionMillis}. */
  ELECTION_TIMEOUT(
      "1000",
      "MS",
      "Milliseconds without a heartbeat before an election starts, at least 5 heartbeat"
          + " intervals"),
  /** {@link MemberConfig#preVote}. */
  PRE_VOTE(
      "true",
      "BOOL",
      "Ask the other members before an election, so that a returning member does not"
          + " disturb the leader"),
  /** {@link MemberConfig.Timing#requestMillis}. */
  REQUEST_TIMEOUT("7s", "DURATION", "How long a request waits for a majority of the members"),
  /** {@link MemberConfig.Timing#watchProgressMillis}. */
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      "10m",
      "DURATION",
      "How long an etcd watch is quiet before its client is told the revision, if it asked for"
          + " that. 0 means the default"),
  /** {@link MemberConfig.Timing#slowRequestMillis}. */
  WARNING_UNARY_REQUEST_DURATION(
      "300ms",
      "DURATION",
      "Log requests that take longer, with where their time went. 0: log none"),
  /** {@link MemberConfig.Limits#snapshotCount}. */
  SNAPSHOT_COUNT("100000", "N", "Largest number of log entries between two snapshots"),
  /** {@link MemberConfig.Limits#quotaBytes}. */
  QUOTA_BACKEND_BYTES(
      "2GiB",
      "BYTES",
      "Size of all keys and their current values above which writes are refused. 0"
          + " means the default"),
  /** {@link MemberConfig.Limits#requestBytesMax}. */
  MAX_REQUEST_BYTES("1572864", "BYTES", "Largest size of a value or a transaction"),
  /** {@link MemberConfig.Limits#txnOpsMax}. */
  MAX_TXN_OPS("128", "N", "Largest number of operations in a transaction"),
  /** {@link MemberConfig.Limits#streamsMax}. */
  MAX_CONCURRENT_STREAMS(
      "4294967295", "N", "Largest number of calls at once on one HTTP/2 connection of a client"),
  /** {@link MemberConfig.Limits#historyBytes}. */
  HISTORY_BYTES("256MiB", "BYTES", "Size of the old revisions to keep"),
  /** {@link MemberConfig#budget}. */
  MEMORY_BUDGET_BYTES(
      null,
      "BYTES",
      "Heap that this member may use for keys, cache, log, requests and watches together. Default: the whole heap"),
  /** {@link MemberConfig#autoCompaction}. */
  AUTO_COMPACTION_MODE(
      "periodic", "MODE", "Keep old revisions by age (periodic) or by number (revision)"),
  /** {@link MemberConfig#autoCompaction}. */
  AUTO_COMPACTION_RETENTION(
      "0",
      "AMOUNT",
      "Age or number of the old revisions to keep: 30m, a number of hours, or a number of"
          + " revisions. 0: no automatic compaction"),
  /** {@link MemberConfig#clientTls}. */
  CERT_FILE(null, "FILE", "Certificate for https client URLs (PEM)"),
  /** {@link MemberConfig#clientTls}. */
  KEY_FILE(null, "FILE", "Private key of --cert-file (PEM)"),
  /** {@link MemberConfig#clientTls}. */
  TRUSTED_CA_FILE(
      null, "FILE", "CA certificates (PEM). Clients must show a certificate signed by one of them"),
  /** {@link MemberConfig#clientTls}. */
  CLIENT_CERT_AUTH(
      "false",
      "BOOL",
      "Require a certificate from clients. Needs --trusted-ca-file, which implies it"),
  /** {@link MemberConfig#peerTls}. */
  PEER_CERT_FILE(null, "FILE", "Certificate for https peer URLs (PEM)"),
  /** {@link MemberConfig#peerTls}. */
  PEER_KEY_FILE(null, "FILE", "Private key of --peer-cert-file (PEM)"),
  /** {@link MemberConfig#peerTls}. */
  PEER_TRUSTED_CA_FILE(
      null, "FILE", "CA certificates (PEM). Members must show a certificate signed by one of them"),
  /** {@link MemberConfig#peerTls}. */
  PEER_CLIENT_CERT_AUTH(
      "false",
      "BOOL",
      "Require a certificate from members. Needs --peer-trusted-ca-file, which implies it"),
  /** {@link MemberConfig.PeerTls#allowedCommonNames}. */
  PEER_CERT_ALLOWED_CN(
      null, "NAME,...", "Common names, one of which the certificate of a member must have"),
  /** {@link MemberConfig.PeerTls#allowedHostnames}. */
  PEER_CERT_ALLOWED_HOSTNAME(
      null, "NAME,...", "Host names, for one of which the certificate of a member must be valid"),
  /** {@link WebAccess#origins}. */
  CORS(
      null,
      "ORIGIN,...",
      "Origins of web pages that may send requests, or * for all. Default: only the"
          + " origins of this member"),
  /** {@link WebAccess#hosts}. */
  HOST_WHITELIST(
      "*", "HOST,...", "Host names that HTTP requests may use for this member, or * for all"),
  /** {@link WebAccess#pageWrites}. */
  PAGE_WRITES("false", "BOOL", "Let the live page at / change keys, as the user who is logged in"),
  /** {@link MemberConfig#eventBus}. */
  EVENT_BUS(
      "local",
      "MODE",
      "Who may send requests over the event bus: off (nobody), local (this process) or"
          + " clustered (all nodes)"),
  /** {@link MemberConfig#signedTokens}. */
  AUTH_TOKEN(
      "simple", "SPEC", "Login tokens: simple, or jwt,sign-method=RS256,priv-key=FILE,ttl=5m"),
  /** {@link ProcessConfig#logLevel}. */
  LOG_LEVEL("info", "LEVEL", "Least severe messages to log: debug, info, warn or error"),
  /** {@link ProcessConfig#logFormat}. */
  LOG_FORMAT("text", "FORMAT", "Format of the log: text, or json (one object a line)"),
  /** {@link ProcessConfig.Tracing#endpoint}. */
  TRACING_ENDPOINT(
      null,
      "URL",
      "Collector for traces (OTLP over HTTP), such as http://127.0.0.1:4318. Default: no tracing"),
  /** {@link ProcessConfig.Tracing#sampleRatio}. */
  TRACING_SAMPLE_RATIO(
      "0", "RATIO", "Share of requests to trace, from 0 to 1, beside those that clients trace");

  private static final String PREFIX = "BALSA_";
  private static final Map<String, Flag> BY_KEY = new HashMap<>();
  private static final int SHORT_WORD = 3; // With dashes. Many words begin with the same letter.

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
      case INITIAL_ADVERTISE_PEER_URLS -> "Cluster";
      case HAZELCAST_JOIN -> "Hazelcast";
      case HEARTBEAT_INTERVAL -> "Elections and timeouts";
      case SNAPSHOT_COUNT -> "Limits and compaction";
      case CERT_FILE -> "TLS for clients";
      case PEER_CERT_FILE -> "TLS between members";
      case CORS -> "Access";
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

  /**
   * The candidate that {@code word} probably misspells: the only one that begins with it, or the
   * one that differs least.
   */
  public static Optional<String> nearest(String word, List<String> candidates) {
    List<String> longer = candidates.stream().filter(each -> each.startsWith(word)).toList();
    if (longer.size() == 1 && word.length() > SHORT_WORD) {
      return Optional.of(longer.get(0));
    }
    String best = null;
    int bestDistance = Math.max(2, word.length() / 3) + 1;
    for (String candidate : candidates) {
      int distance = distance(word, candidate);
      if (distance < bestDistance) {
        bestDistance = distance;
        best = candidate;
      }
    }
    return Optional.ofNullable(best);
  }

  /** Insertions, deletions and replacements from one word to the other (Levenshtein). */
  private static int distance(String from, String to) {
    int[] row = new int[to.length() + 1];
    Arrays.setAll(row, i -> i);
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(diagonal, row[j - 1]));
      }
    }
    return row[to.length()];
  }
}
