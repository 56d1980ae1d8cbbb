package io.balsa.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Settings of etcd 3.4 to 3.6 that Balsa does not have. Most are ignored, so that a member can
 * start with the configuration file or unit of etcd. The others decide who may connect and how, or
 * which cluster is created: they are refused unless they have the value that Balsa goes by. Those
 * that only limit TLS are ignored as long as no port has a certificate.
 */
public final class EtcdSettings {
  private static final Set<String> IGNORED =
      Set.of(
          "auth-token-ttl",
          "backend-batch-interval",
          "backend-batch-limit",
          "bcrypt-cost",
          "client-cert-file",
          "client-key-file",
          "debug",
          "discovery-cacert",
          "discovery-cert",
          "discovery-dial-timeout",
          "discovery-fallback",
          "discovery-insecure-skip-tls-verify",
          "discovery-insecure-transport",
          "discovery-keepalive-time",
          "discovery-keepalive-timeout",
          "discovery-key",
          "discovery-password",
          "discovery-proxy",
          "discovery-request-timeout",
          "discovery-user",
          "enable-grpc-gateway",
          "enable-log-rotation",
          "enable-pprof",
          "enable-v2",
          "feature-gates",
          "grpc-keepalive-interval",
          "grpc-keepalive-min-time",
          "grpc-keepalive-timeout",
          "initial-election-tick-advance",
          "listen-client-http-urls",
          "log-outputs",
          "log-package-levels",
          "log-rotation-config-json",
          "logger",
          "max-snapshots",
          "max-wals",
          "metrics",
          "proxy-dial-timeout",
          "proxy-failure-wait",
          "proxy-read-timeout",
          "proxy-refresh-interval",
          "proxy-write-timeout",
          "raft-read-timeout",
          "raft-write-timeout",
          "self-signed-cert-validity",
          "socket-reuse-address",
          "socket-reuse-port",
          "strict-reconfig-check",
          "unsafe-no-fsync",
          "v2-deprecation",
          "wal-dir");

  /** Also ignored. They have this prefix in some versions and lost it in others. */
  private static final Set<String> IGNORED_EXPERIMENTS =
      Set.of(
          "backend-bbolt-freelist-type",
          "bootstrap-defrag-threshold-megabytes",
          "compact-hash-check-enabled",
          "compact-hash-check-time",
          "compaction-batch-limit",
          "compaction-sleep-interval",
          "corrupt-check-time",
          "distributed-tracing-address",
          "distributed-tracing-instance-id",
          "distributed-tracing-sampling-rate",
          "distributed-tracing-service-name",
          "downgrade-check-time",
          "enable-distributed-tracing",
          "enable-lease-checkpoint",
          "enable-lease-checkpoint-persist",
          "enable-v2v3",
          "initial-corrupt-check",
          "max-learners",
          "memory-mlock",
          "peer-skip-client-san-verification",
          "set-member-localaddr",
          "snapshot-catchup-entries",
          "stop-grpc-service-on-defrag",
          "txn-mode-write-with-shared-buffer",
          "warning-apply-duration");

  private static final String EXPERIMENTAL = "experimental-";

  /** Each is refused unless it has this value, by which Balsa goes. */
  private static final Map<String, String> REFUSED_UNLESS =
      Map.ofEntries(
          Map.entry("auto-tls", "false"),
          Map.entry("cipher-suites", ""),
          Map.entry("client-cert-allowed-hostname", ""),
          Map.entry("client-crl-file", ""),
          Map.entry("discovery-endpoints", ""),
          Map.entry("discovery-srv", ""),
          Map.entry("discovery-srv-name", ""),
          Map.entry("discovery-token", ""),
          Map.entry("force-new-cluster", "false"),
          Map.entry("peer-auto-tls", "false"),
          Map.entry("peer-crl-file", ""),
          Map.entry("proxy", "off"),
          Map.entry("tls-max-version", "TLS1.3"),
          Map.entry("tls-min-version", "TLS1.2"));

  private static final Set<String> TLS_LIMITS =
      Set.of("cipher-suites", "tls-max-version", "tls-min-version");
  private static final String UNSUPPORTED = "is an etcd setting that Balsa does not support";

  private EtcdSettings() {}

  /** The names as YAML keys; none is also the key of a {@link Flag}. */
  public static List<String> keys() {
    return Stream.of(
            IGNORED.stream(),
            IGNORED_EXPERIMENTS.stream(),
            IGNORED_EXPERIMENTS.stream().map(EXPERIMENTAL::concat),
            REFUSED_UNLESS.keySet().stream())
        .flatMap(keys -> keys)
        .filter(key -> Flag.ofKey(key).isEmpty())
        .sorted()
        .toList();
  }

  /** Whether only etcd has a setting with this name. */
  static boolean has(String key) {
    String name = key.startsWith(EXPERIMENTAL) ? key.substring(EXPERIMENTAL.length()) : key;
    return IGNORED.contains(key)
        || IGNORED_EXPERIMENTS.contains(name)
        || REFUSED_UNLESS.containsKey(key);
  }

  /**
   * Checks a setting.
   *
   * @param origin how the operator gave it
   * @return whether it has an effect in etcd, so that the operator should know that it is ignored
   * @throws BadSettingException if it must not be ignored
   */
  public static boolean isIgnored(String origin, String key, String value)
      throws BadSettingException {
    String off = REFUSED_UNLESS.get(key);
    if (off == null) {
      return !value.isEmpty();
    }
    boolean isOff = off.equals("false") ? Setting.isFalse(value) : value.equalsIgnoreCase(off);
    if (value.isEmpty() || isOff) {
      return false;
    }
    if (TLS_LIMITS.contains(key)) {
      return true; // See refuseTlsLimits.
    }
    String instead = key.equals("force-new-cluster") ? ": use balsa recover" : "";
    throw BadSettingException.of(origin, value, UNSUPPORTED + instead);
  }

  /**
   * Refuses the settings that limit TLS. Call this if a port has a certificate.
   *
   * @param ignored the ignored settings, each spelt as a YAML key, a flag or a variable
   */
  static void refuseTlsLimits(List<String> ignored) throws BadSettingException {
    for (String name : ignored) {
      String key = name.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^(--|etcd-)", "");
      if (TLS_LIMITS.contains(key)) {
        throw new BadSettingException(
            name
                + ": "
                + UNSUPPORTED
                + ": remove it to accept TLS 1.2 and 1.3 with the JDK's cipher suites");
      }
    }
  }
}
