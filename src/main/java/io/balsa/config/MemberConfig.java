package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.data.LeaderPriority;
import io.balsa.discovery.HazelcastOptions;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.ReplicaOptions.AutoCompaction;
import io.balsa.engine.machine.MachineCode;
import io.balsa.net.TlsSources;
import io.balsa.port.SignedTokens;
import io.balsa.port.WebAccess;
import io.balsa.storage.DataDir;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of one member, complete and free of contradictions. Command line, YAML file and
 * {@code BalsaOptions} all end here, and every part of a member reads its settings from here.
 *
 * @param name unique in the cluster
 * @param dataDir created if it does not exist
 * @param listenClientUrls empty if only its own JVM uses the member
 * @param advertiseClientUrls none a wildcard; empty only if those are
 * @param listenMetricsUrls for metrics and health checks only; none is https, and none has a port
 *     of the others
 * @param listenPeerUrls all of one scheme, and without a port of {@code listenClientUrls}; empty if
 *     the member stays alone
 * @param advertisePeerUrls none a wildcard, as in {@code initialCluster}; empty without a peer URL
 * @param initialCluster the founders. A member that joins an existing cluster asks them for the
 *     present members
 * @param hazelcast present if members discover each other; {@code initialCluster} then has the
 *     founders' names but no URLs, and need not have this member
 * @param managed present if the cluster manages its own members; {@code initialCluster} then has
 *     the founders of a converted cluster or no members, and {@code isNew} has no meaning
 * @param isNew whether the founders create the cluster; false to join an existing one. Ignored
 *     unless the data directory is empty
 * @param votersMax discovered members are promoted only while the cluster has fewer voters; {@link
 *     Integer#MAX_VALUE} for no limit. With {@code managed}, the target number of voters
 * @param leaderPriority see {@link LeaderPriority}
 * @param budget no larger than the heap, and large enough for the largest request
 * @param clientTls present if a client URL is https
 * @param peerTls present if the peer URL is https, or the member can dial those that are
 * @param peerSecurity what else protects the peer port
 * @param backups present if backups are scheduled
 * @param web limits on requests from browsers
 * @param signedTokens empty if the members remember the tokens that they issue
 * @param machines the application's, in all their versions
 * @param isEmbedded whether it runs in an application, not as a server
 * @param process what does not concern the member alone
 * @param review objections to settings that are valid
 */
public record MemberConfig(
    String name,
    Path dataDir,
    List<Endpoint> listenClientUrls,
    List<String> advertiseClientUrls,
    List<Endpoint> listenMetricsUrls,
    List<Endpoint> listenPeerUrls,
    List<String> advertisePeerUrls,
    InitialCluster initialCluster,
    Optional<HazelcastOptions> hazelcast,
    Optional<ManagedConfig> managed,
    boolean isNew,
    int votersMax,
    int leaderPriority,
    Timing timing,
    Limits limits,
    MemoryBudget budget,
    AutoCompaction autoCompaction,
    boolean preVote,
    EventBus eventBus,
    Optional<TlsSources> clientTls,
    Optional<PeerTls> peerTls,
    PeerSecurity peerSecurity,
    Optional<BackupConfig> backups,
    Optional<AutoCloseable> s3Client,
    WebAccess web,
    Optional<SignedTokens> signedTokens,
    MachineCode machines,
    boolean isEmbedded,
    ProcessConfig process,
    SettingsReview review) {
  /** The peer URL of a member that opens no port for others, and so stays alone. */
  public static final Endpoint NO_PEER_URL = new Endpoint(false, "127.0.0.1", -1);

  private static final long BYTES_MIN = 1L << 10;
  private static final long STORE_BYTES_MAX = 1L << 40;
  // An entry passes through memory, the WAL and the network in one piece.
  private static final long REQUEST_BYTES_MAX = 32L << 20;
  private static final long SNAPSHOT_COUNT_MAX = 1_000_000_000;
  private static final long VOTERS_MAX = 64; // A cluster has no more members.
  private static final long TXN_OPS_MAX = 100_000;
  private static final long STREAMS_MAX = (1L << 32) - 1; // RFC 9113 §6.5.2.
  private static final Duration ELECTION_MAX = Duration.ofSeconds(50); // As etcd.
  private static final int HEARTBEATS_PER_ELECTION_MIN = 5; // As etcd.
  private static final Duration REQUEST_TIMEOUT_MIN = Duration.ofMillis(10);
  static final Duration REQUEST_TIMEOUT_MAX = Duration.ofMinutes(10);
  private static final long WATCH_PROGRESS_MILLIS_MIN = 100; // As etcd.
  private static final Duration WATCH_PROGRESS_MAX = Duration.ofDays(1);
  private static final Duration SLOW_REQUEST_MAX = Duration.ofMinutes(10);
  private static final Duration RETENTION_MAX = Duration.ofDays(3_660);
  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  public MemberConfig {
    listenClientUrls = List.copyOf(listenClientUrls);
    advertiseClientUrls = List.copyOf(advertiseClientUrls);
    listenMetricsUrls = List.copyOf(listenMetricsUrls);
    listenPeerUrls = List.copyOf(listenPeerUrls);
    advertisePeerUrls = List.copyOf(advertisePeerUrls);
  }

  /** Whether it opens a port for other members. */
  public boolean hasPeerUrl() {
    return !listenPeerUrls.isEmpty();
  }

  /** The main peer URL, which is loopback only if all are; or {@link #NO_PEER_URL}. */
  public Endpoint listenPeerUrl() {
    return main(listenPeerUrls);
  }

  private static Endpoint main(List<Endpoint> peerUrls) {
    return peerUrls.isEmpty() ? NO_PEER_URL : peerUrls.get(0);
  }

  /** Everything that it listens on: for clients, for metrics, and for peers. */
  public List<Endpoint> listenUrls() {
    return Stream.of(listenClientUrls, listenMetricsUrls, listenPeerUrls)
        .flatMap(List::stream)
        .toList();
  }

  /**
   * The same with the ports that were chosen in place of port 0.
   *
   * @param chosen the {@link #listenUrls}, in that order
   */
  public MemberConfig listeningOn(List<Endpoint> chosen) {
    int metricsEnd = listenClientUrls.size() + listenMetricsUrls.size();
    List<Endpoint> clients = chosen.subList(0, listenClientUrls.size());
    List<Endpoint> peers = chosen.subList(metricsEnd, chosen.size());
    return new MemberConfig(
        name,
        dataDir,
        clients,
        clients.equals(listenClientUrls) ? advertiseClientUrls : reachable(clients),
        chosen.subList(clients.size(), metricsEnd),
        peers,
        peers.equals(listenPeerUrls) ? advertisePeerUrls : reachable(peers),
        initialCluster,
        hazelcast,
        managed,
        isNew,
        votersMax,
        leaderPriority,
        timing,
        limits,
        budget,
        autoCompaction,
        preVote,
        eventBus,
        clientTls,
        peerTls,
        peerSecurity,
        backups,
        s3Client,
        web,
        signedTokens,
        machines,
        isEmbedded,
        process,
        review);
  }

  /** No URL to advertise can name a port that is chosen later, so a wildcard becomes loopback. */
  private static List<String> reachable(List<Endpoint> urls) {
    return urls.stream()
        .map(url -> url.isWildcard() ? new Endpoint(url.tls(), "localhost", url.port()) : url)
        .map(Endpoint::toString)
        .toList();
  }

  /**
   * Intervals and timeouts.
   *
   * @param electionMillis at least five times {@code heartbeatMillis}
   * @param watchProgressMillis how long a watch of etcd's API is quiet before its client is told
   *     the revision
   * @param slowRequestMillis requests that take longer are logged; 0 for none
   * @param machineMillis a machine's command, timer or query that runs longer is refused
   */
  public record Timing(
      long heartbeatMillis,
      long electionMillis,
      long requestMillis,
      long watchProgressMillis,
      long slowRequestMillis,
      long machineMillis) {}

  /** Limits on sizes and counts. */
  public record Limits(
      long snapshotCount,
      long quotaBytes,
      int requestBytesMax,
      int txnOpsMax,
      long historyBytes,
      long streamsMax) {}

  /**
   * TLS between members.
   *
   * @param files with authorities, both ends of a connection must show a certificate
   * @param clientFiles present if the member dials with another certificate than it serves with
   * @param allowedCommonNames if not empty, a certificate must have one of these common names
   * @param allowedHostnames if not empty, a certificate must be valid for one of these host names
   */
  public record PeerTls(
      TlsSources files,
      Optional<TlsSources> clientFiles,
      List<String> allowedCommonNames,
      List<String> allowedHostnames) {
    public PeerTls {
      allowedCommonNames = List.copyOf(allowedCommonNames);
      allowedHostnames = List.copyOf(allowedHostnames);
    }
  }

  /** Who may send requests to a member over the event bus of its Vert.x. */
  public enum EventBus {
    /** Nobody. */
    OFF,
    /** Code in the same Vert.x. */
    LOCAL,
    /** Every node of the clustered event bus; the Vert.x must be clustered. */
    CLUSTERED
  }

  private enum DiscoveryWay {
    STATIC,
    HAZELCAST
  }

  private enum HazelcastJoin {
    TCP_IP,
    MULTICAST,
    KUBERNETES
  }

  private enum ClusterState {
    NEW,
    EXISTING
  }

  private enum CompactionMode {
    PERIODIC,
    REVISION
  }

  /**
   * Reads all settings and checks each alone and against the others.
   *
   * @throws BadSettingException for the first that breaks a rule
   */
  public static MemberConfig of(Settings settings) throws BadSettingException {
    return of(settings, new ThisHost(), Instant.now());
  }

  static MemberConfig of(Settings given, ThisHost host, Instant now) throws BadSettingException {
    boolean isManaged = ManagedConfig.isChosen(given);
    Settings settings = isManaged ? ManagedDefaults.withDefaults(given, host) : given;
    Setting name = settings.get(Flag.NAME);
    name.name(); // Other rules quote it.
    List<Endpoint> listenClientUrls = ListenUrls.of(settings, Flag.LISTEN_CLIENT_URLS);
    List<Endpoint> listenPeerUrls = ListenUrls.of(settings, Flag.LISTEN_PEER_URLS);
    for (Endpoint peerUrl : listenPeerUrls) {
      checkPorts(settings, listenClientUrls, peerUrl);
    }
    List<Endpoint> listening =
        Stream.concat(listenClientUrls.stream(), listenPeerUrls.stream()).toList();
    List<String> advertisePeerUrls = advertisePeerUrls(settings);
    boolean byHazelcast = byHazelcast(settings);
    checkDiscovery(settings, byHazelcast, isManaged);
    Limits limits = limits(settings);
    SecretSetting.Secrets secrets = SecretSetting.read(settings);
    SettingsReview review = SettingsReview.of(settings, secrets, now);
    Optional<ManagedConfig> managed =
        isManaged
            ? Optional.of(
                ManagedConfig.of(
                    settings,
                    advertisePeerUrls,
                    timing(settings).electionMillis(),
                    review.mistakes(),
                    now))
            : Optional.empty();
    boolean isNew =
        settings.get(Flag.INITIAL_CLUSTER_STATE).oneOf(ClusterState.class) == ClusterState.NEW;
    boolean mayBootstrap =
        managed
            .map(ManagedConfig::settings)
            .map(own -> own.isAlone() || own.mayBootstrap(now.toEpochMilli()))
            .orElse(isNew);
    if (mayBootstrap) { // The review would refuse only after the directory has been created.
      DataDirPath.refuseNearMiss(settings.get(Flag.DATA_DIR));
    }
    Optional<PeerTls> peerTls = PeerSecurity.certificates(settings);
    if (peerTls.isPresent() || listenClientUrls.stream().anyMatch(Endpoint::tls)) {
      EtcdSettings.refuseTlsLimits(given.ignoredKeys());
    }
    return new MemberConfig(
        name.value(),
        settings.get(Flag.DATA_DIR).directory(),
        listenClientUrls,
        ListenUrls.areFixed(listenClientUrls)
            ? AdvertiseUrls.ofClients(settings, advertisePeerUrls)
            : reachable(listenClientUrls),
        metricsUrls(settings, listening),
        listenPeerUrls,
        advertisePeerUrls,
        isManaged ? ManagedConfig.formerFounders(given) : founders(settings),
        byHazelcast ? Optional.of(hazelcast(settings, listening, host)) : Optional.empty(),
        managed,
        isNew,
        isManaged ? managed.get().settings().voters() : votersMax(settings, byHazelcast),
        settings.get(Flag.LEADER_PRIORITY).priority(),
        timing(settings),
        limits,
        BudgetSetting.budget(settings, Runtime.getRuntime().maxMemory(), limits.requestBytesMax()),
        autoCompaction(settings),
        settings.get(Flag.PRE_VOTE).bool(),
        settings.get(Flag.EVENT_BUS).oneOf(EventBus.class),
        TlsSettings.ofClients(settings),
        peerTls,
        PeerSecurity.of(settings, secrets, main(listenPeerUrls), peerTls, isManaged),
        BackupConfig.of(settings),
        settings.s3Client(),
        web(settings, listenClientUrls),
        AuthTokenSetting.signedTokens(settings.get(Flag.AUTH_TOKEN)),
        MachineSettings.read(settings),
        settings.isEmbedded(),
        ProcessConfig.of(settings),
        review);
  }

  static boolean byHazelcast(Settings settings) throws BadSettingException {
    return settings.get(Flag.DISCOVERY).oneOf(DiscoveryWay.class) == DiscoveryWay.HAZELCAST;
  }

  private static List<String> advertisePeerUrls(Settings settings) throws BadSettingException {
    List<Endpoint> listening = ListenUrls.of(settings, Flag.LISTEN_PEER_URLS);
    return ListenUrls.areFixed(listening) ? AdvertiseUrls.ofPeers(settings) : reachable(listening);
  }

  static InitialCluster founders(Settings settings) throws BadSettingException {
    if (byHazelcast(settings)) {
      return InitialCluster.ofNames(
          settings.get(Flag.INITIAL_CLUSTER_TOKEN).name(), settings.get(Flag.FOUNDERS).names());
    }
    return ListenUrls.areFixed(ListenUrls.of(settings, Flag.LISTEN_PEER_URLS))
        ? initialCluster(settings, settings.get(Flag.NAME), advertisePeerUrls(settings))
        : soleFounder(settings, settings.get(Flag.NAME), advertisePeerUrls(settings));
  }

  private static void checkPorts(Settings settings, List<Endpoint> clientUrls, Endpoint peerUrl)
      throws BadSettingException {
    for (Endpoint client : clientUrls) {
      boolean overlap =
          peerUrl.host().equals(client.host()) || peerUrl.isWildcard() || client.isWildcard();
      if (peerUrl.port() == client.port() && client.port() != Endpoint.ANY_PORT && overlap) {
        Setting peers = settings.get(Flag.LISTEN_PEER_URLS);
        Setting clients = settings.get(Flag.LISTEN_CLIENT_URLS);
        Setting blamed = peers.given() ? peers : clients;
        Setting other = peers.given() ? clients : peers;
        throw blamed.refused("must use a different port from " + other.mention());
      }
    }
  }

  private static List<Endpoint> metricsUrls(Settings settings, List<Endpoint> others)
      throws BadSettingException {
    Optional<Setting> setting = settings.find(Flag.LISTEN_METRICS_URLS);
    List<Integer> taken =
        others.stream().map(Endpoint::port).filter(port -> port != Endpoint.ANY_PORT).toList();
    List<Endpoint> urls = setting.isEmpty() ? List.of() : setting.get().endpointsToListenOn();
    for (Endpoint url : urls) {
      if (url.tls()) {
        throw setting.get().refused("must be http, because metrics are served without TLS: " + url);
      } else if (taken.contains(url.port())) {
        throw setting.get().refused("must not use the client or peer ports");
      }
    }
    return urls;
  }

  /** Refuses settings that have no effect with this way of discovery. */
  private static void checkDiscovery(Settings settings, boolean byHazelcast, boolean isManaged)
      throws BadSettingException {
    List<Flag> others =
        byHazelcast
            ? List.of(Flag.INITIAL_CLUSTER, Flag.INITIAL_CLUSTER_STATE)
            : List.of(
                Flag.FOUNDERS,
                Flag.HAZELCAST_JOIN,
                Flag.HAZELCAST_MEMBERS,
                Flag.HAZELCAST_SERVICE_DNS,
                Flag.HAZELCAST_PORT,
                Flag.HAZELCAST_INTERFACE,
                Flag.HAZELCAST_CONFIG);
    for (Flag other : others) {
      Optional<Setting> setting = settings.find(other);
      boolean isIgnored =
          isManaged && (other == Flag.FOUNDERS || other == Flag.INITIAL_CLUSTER_STATE);
      if (setting.isPresent() && setting.get().given() && !isIgnored) {
        throw setting
            .get()
            .refused("needs " + Flag.DISCOVERY.option() + (byHazelcast ? " static" : " hazelcast"));
      }
    }
    if (byHazelcast && !isManaged && settings.find(Flag.FOUNDERS).isEmpty()) {
      throw settings.get(Flag.DISCOVERY).refused("needs " + Flag.FOUNDERS.option());
    }
  }

  private static HazelcastOptions hazelcast(
      Settings settings, List<Endpoint> listening, ThisHost host) throws BadSettingException {
    Setting port = settings.get(Flag.HAZELCAST_PORT);
    Optional<Setting> file = settings.find(Flag.HAZELCAST_CONFIG);
    int number = file.isPresent() && !port.given() ? HazelcastOptions.PORT_OF_FILE : port.port();
    if (listening.stream().anyMatch(url -> url.port() == number)) {
      throw port.refused("must differ from the client and peer ports");
    }
    Optional<HazelcastOptions.Join> join = hazelcastJoin(settings, file.isPresent());
    return new HazelcastOptions(
        settings.get(Flag.INITIAL_CLUSTER_TOKEN).name(),
        number,
        HazelcastAddress.of(settings, advertisePeerUrls(settings), host),
        file.isPresent() ? Optional.of(file.get().xmlOrYaml()) : Optional.empty(),
        join,
        settings.get(Flag.EVENT_BUS).oneOf(EventBus.class) == EventBus.CLUSTERED);
  }

  /** Empty if it is left to the Hazelcast file, or to the application's Hazelcast. */
  private static Optional<HazelcastOptions.Join> hazelcastJoin(Settings settings, boolean hasFile)
      throws BadSettingException {
    Setting way = settings.get(Flag.HAZELCAST_JOIN);
    Optional<Setting> members = settings.find(Flag.HAZELCAST_MEMBERS);
    Optional<Setting> dns = settings.find(Flag.HAZELCAST_SERVICE_DNS);
    HazelcastJoin join = way.oneOf(HazelcastJoin.class);
    if (members.isPresent() && join != HazelcastJoin.TCP_IP) {
      throw members.get().refused("needs " + Flag.HAZELCAST_JOIN.option() + " tcp-ip");
    }
    if (dns.isPresent() && join != HazelcastJoin.KUBERNETES) {
      throw dns.get().refused("needs " + Flag.HAZELCAST_JOIN.option() + " kubernetes");
    }
    if ((hasFile || settings.isEmbedded()) && !way.given() && members.isEmpty()) {
      return Optional.empty();
    }
    if (join == HazelcastJoin.TCP_IP) {
      Setting blamed = way.given() ? way : settings.get(Flag.DISCOVERY);
      return Optional.of(
          new HazelcastOptions.TcpIp(
              needed(blamed, members, Flag.HAZELCAST_MEMBERS).hostsAndPorts()));
    }
    return Optional.of(
        join == HazelcastJoin.KUBERNETES
            ? new HazelcastOptions.Kubernetes(needed(way, dns, Flag.HAZELCAST_SERVICE_DNS).host())
            : new HazelcastOptions.Multicast());
  }

  /** The setting of {@code flag}, which {@code by} cannot do without. */
  private static Setting needed(Setting by, Optional<Setting> setting, Flag flag)
      throws BadSettingException {
    return setting.orElseThrow(() -> by.refused("needs " + flag.option()));
  }

  static InitialCluster initialCluster(
      Settings settings, Setting name, List<String> advertisePeerUrls) throws BadSettingException {
    String token = settings.get(Flag.INITIAL_CLUSTER_TOKEN).name();
    Optional<Setting> setting = settings.find(Flag.INITIAL_CLUSTER);
    if (setting.isEmpty()) {
      return InitialCluster.of(token, Map.of(name.value(), advertisePeerUrls));
    }
    Map<String, Endpoint> members = setting.get().members();
    Endpoint self = members.get(name.value());
    if (self == null) {
      throw setting.get().refused("must name this member, which is " + name.mention());
    }
    if (!advertisePeerUrls.equals(List.of(self.toString()))) {
      Setting advertised =
          settings
              .find(Flag.INITIAL_ADVERTISE_PEER_URLS)
              .orElse(settings.get(Flag.LISTEN_PEER_URLS));
      throw advertised.refused(
          "must be the URL of " + name.value() + " in " + setting.get().origin() + ": " + self);
    }
    Map<String, List<String>> peerUrls = new LinkedHashMap<>();
    members.forEach((member, url) -> peerUrls.put(member, List.of(url.toString())));
    return InitialCluster.of(token, peerUrls);
  }

  /** Without a port to tell such clusters apart, the data directory does. */
  private static InitialCluster soleFounder(Settings settings, Setting name, List<String> peerUrls)
      throws BadSettingException {
    String token = settings.get(Flag.INITIAL_CLUSTER_TOKEN).name();
    Path directory = DataDir.rootOf(settings.get(Flag.DATA_DIR).directory());
    return InitialCluster.of(token + " in " + directory, Map.of(name.value(), peerUrls));
  }

  private static int votersMax(Settings settings, boolean byHazelcast) throws BadSettingException {
    Setting limit = settings.get(Flag.MAX_VOTERS);
    int voters = (int) limit.number(0, VOTERS_MAX, "voters");
    if (voters == 0) {
      return Integer.MAX_VALUE;
    }
    if (!byHazelcast) {
      throw limit.refused("needs " + Flag.DISCOVERY.option() + " hazelcast");
    }
    int founders = settings.get(Flag.FOUNDERS).names().size();
    if (voters < founders) {
      throw limit.refused("must be at least the number of founders, " + founders);
    }
    return voters;
  }

  private static Timing timing(Settings settings) throws BadSettingException {
    Setting heartbeat = settings.get(Flag.HEARTBEAT_INTERVAL);
    Setting election = settings.get(Flag.ELECTION_TIMEOUT);
    long heartbeatMillis =
        heartbeat.millis(Duration.ofMillis(1), ELECTION_MAX.dividedBy(HEARTBEATS_PER_ELECTION_MIN));
    long electionMillis =
        election.millis(Duration.ofMillis(HEARTBEATS_PER_ELECTION_MIN), ELECTION_MAX);
    if (electionMillis < heartbeatMillis * HEARTBEATS_PER_ELECTION_MIN) {
      String times = HEARTBEATS_PER_ELECTION_MIN + " times ";
      throw election.given()
          ? election.refused("must be at least " + times + heartbeat.mention())
          : heartbeat.refused(election.mention() + " must be at least " + times + "this");
    }
    return new Timing(
        heartbeatMillis,
        electionMillis,
        settings.get(Flag.REQUEST_TIMEOUT).millis(REQUEST_TIMEOUT_MIN, REQUEST_TIMEOUT_MAX),
        Math.max(
            WATCH_PROGRESS_MILLIS_MIN,
            unlessZero(settings, Flag.WATCH_PROGRESS_NOTIFY_INTERVAL)
                .etcdMillis(Duration.ofMillis(1), WATCH_PROGRESS_MAX)),
        settings
            .get(Flag.WARNING_UNARY_REQUEST_DURATION)
            .etcdMillis(Duration.ZERO, SLOW_REQUEST_MAX),
        settings.get(Flag.MACHINE_TIMEOUT).millis(REQUEST_TIMEOUT_MIN, REQUEST_TIMEOUT_MAX));
  }

  private static Limits limits(Settings settings) throws BadSettingException {
    return new Limits(
        unlessZero(settings, Flag.SNAPSHOT_COUNT).number(1, SNAPSHOT_COUNT_MAX, "entries"),
        unlessZero(settings, Flag.QUOTA_BACKEND_BYTES).bytes(BYTES_MIN, STORE_BYTES_MAX),
        (int) settings.get(Flag.MAX_REQUEST_BYTES).bytes(BYTES_MIN, REQUEST_BYTES_MAX),
        (int) settings.get(Flag.MAX_TXN_OPS).number(1, TXN_OPS_MAX, "operations"),
        settings.get(Flag.HISTORY_BYTES).bytes(BYTES_MIN, STORE_BYTES_MAX),
        settings.get(Flag.MAX_CONCURRENT_STREAMS).number(1, STREAMS_MAX, "calls"));
  }

  /** The setting, or its default if it is 0, as in etcd. */
  private static Setting unlessZero(Settings settings, Flag flag) {
    Setting setting = settings.get(flag);
    return setting.isZero() ? settings.standard(flag).orElseThrow() : setting;
  }

  private static AutoCompaction autoCompaction(Settings settings) throws BadSettingException {
    Setting mode = settings.get(Flag.AUTO_COMPACTION_MODE);
    Setting retention = settings.get(Flag.AUTO_COMPACTION_RETENTION);
    boolean byRevision = mode.oneOf(CompactionMode.class) == CompactionMode.REVISION;
    long retained =
        byRevision
            ? retention.number(
                0, Long.MAX_VALUE / 2, "revisions, because " + mode.mention() + " is set,")
            : retention.durationMillis(HOUR_MILLIS);
    if (!byRevision && (retained < 0 || retained > RETENTION_MAX.toMillis())) {
      throw retention.refused(
          "must be a duration such as 30m or 72h, or a whole number of hours, up to "
              + RETENTION_MAX.toHours()
              + "h");
    }
    return retained == 0
        ? AutoCompaction.NONE
        : new AutoCompaction(
            byRevision ? AutoCompaction.Mode.REVISION : AutoCompaction.Mode.PERIODIC, retained);
  }

  private static WebAccess web(Settings settings, List<Endpoint> clientUrls)
      throws BadSettingException {
    Optional<Setting> origins = settings.find(Flag.CORS);
    Optional<Setting> hosts = settings.find(Flag.HOST_WHITELIST);
    // Clients on a network use names that the member cannot know, such as that of a load balancer.
    boolean isPlainTextLocal =
        clientUrls.stream().allMatch(url -> url.tls() || Endpoint.isLoopback(url.host()));
    List<String> defaultHosts = isPlainTextLocal ? List.of() : List.of(WebAccess.ALL);
    return new WebAccess(
        origins.isPresent() ? origins.get().origins() : List.of(),
        hosts.isPresent() ? hosts.get().texts() : defaultHosts,
        List.of(),
        settings.get(Flag.PAGE_WRITES).bool());
  }
}
