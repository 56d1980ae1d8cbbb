package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.config.MemberConfig;
import io.balsa.data.Bookings;
import io.balsa.data.Endpoint;
import io.balsa.data.InvariantException;
import io.balsa.data.Text;
import io.balsa.discovery.AddressBook;
import io.balsa.discovery.Discovery;
import io.balsa.discovery.HazelcastDiscovery;
import io.balsa.discovery.Sighting;
import io.balsa.engine.PeerInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.disk.KeptGrants;
import io.balsa.engine.disk.MembershipNotes;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.membership.ClusterDescription;
import io.balsa.engine.membership.JoinSettings;
import io.balsa.engine.membership.JoinStep;
import io.balsa.engine.membership.Joining;
import io.balsa.engine.membership.PeerGate;
import io.balsa.engine.replica.snapshot.AdvertisedUrls;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.net.ListenAddresses;
import io.balsa.port.ApiOptions;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import io.balsa.verticle.DiscoveryVerticle;
import io.balsa.verticle.MemberVerticles;
import io.balsa.verticle.SurroundingsVerticle;
import io.balsa.verticle.peer.PeerMetrics;
import io.balsa.verticle.peer.PeerOptions;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.shareddata.LocalMap;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member in a Vert.x, from its data directory to its client port. Any thread.
 *
 * <p>A start takes the listen addresses and the data directory, finds out which member this is, and
 * deploys the verticles. A stop gives all of it back in the opposite order.
 */
public final class Member {
  private static final Logger LOG = LoggerFactory.getLogger(Member.class);
  private static final long FAILED_STOP_MILLIS_MAX = 10_000;
  private static final long LEADER_MILLIS_MAX = 2_000;

  private final Vertx vertx;
  private volatile MemberConfig config; // Gets its ports when the addresses are taken.
  private final Discovery discovery; // Null if the configuration lists the members.
  // Not the context of a verticle, whose thread may end before the last verticle has stopped.
  private final Context context;
  private final Promise<Void> started = Promise.promise(); // Succeeds after a failed start too.
  private final Promise<Void> aborted = Promise.promise(); // Fails if a start must not go on.
  private final Promise<Void> ended = Promise.promise();
  private ListenAddresses listening;
  private final Closeable vertxCloses = this::vertxCloses;
  private MemberTls tls;
  private final Bookings bookings = new Bookings();
  private Addresses addresses;
  private boolean isRegistered; // In runningHere.
  private volatile MemberVerticles verticles;
  private Future<Void> stopped;

  private Member(Vertx vertx, MemberConfig config, Discovery discovery) {
    this.vertx = vertx;
    this.config = config;
    this.discovery = discovery;
    this.context = vertx.getOrCreateContext();
  }

  /**
   * Starts a member whose configuration lists the others: recovers it from its data directory, or
   * lets it found or join its cluster.
   *
   * @return succeeds once clients are served, which does not mean that there is a leader; fails
   *     with a message for people, and then everything is closed
   */
  public static Future<Member> start(Vertx vertx, MemberConfig config) {
    return start(new Member(vertx, config, null));
  }

  /** The same where the others are discovered. */
  public static Future<Member> start(Vertx vertx, MemberConfig config, Discovery discovery) {
    return start(new Member(vertx, config, discovery));
  }

  /**
   * Starts Hazelcast as {@code config} says, and announces this member there. The caller closes it.
   * If Hazelcast is down, a member that has data uses the addresses that it stored.
   */
  public static Future<HazelcastDiscovery> discover(Vertx vertx, MemberConfig config) {
    return HazelcastDiscovery.start(
        vertx,
        config.hazelcast().orElseThrow().besidePeers(config.listenPeerUrl()),
        new Sighting(config.name(), config.advertisePeerUrls(), config.advertiseClientUrls()));
  }

  private static Future<Member> start(Member member) {
    if (member.config.eventBus() == MemberConfig.EventBus.CLUSTERED
        && !member.vertx.isClustered()) {
      return Future.failedFuture(
          new IllegalArgumentException(
              "event bus: found clustered, but this Vert.x is not clustered: expected local or off"
                  + " (--event-bus), or a Vert.x that was built with a cluster manager"));
    }
    return failingOnThrow(member::takeAddresses)
        .compose(done -> member.start())
        .andThen(done -> member.started.complete())
        .map(member);
  }

  /** Turns whatever {@code step} throws into a failure, also the error for a missing class. */
  private static <T> Future<T> failingOnThrow(Supplier<Future<T>> step) {
    return Future.succeededFuture().compose(none -> step.get());
  }

  /** Before anything else: a member that cannot listen must not touch files of another one. */
  private Future<Void> takeAddresses() {
    if (!((VertxInternal) vertx).closeFuture().add(vertxCloses)) {
      return Future.failedFuture(vertxClosed(config));
    }
    PassThroughCodec.register(vertx);
    String owner = Text.format("member %s (data directory %s)", config.name(), config.dataDir());
    return vertx
        .executeBlocking(() -> take(owner))
        .onSuccess(this::listenOn)
        .onFailure(failure -> ((VertxInternal) vertx).removeCloseHook(vertxCloses))
        .mapEmpty();
  }

  private ListenAddresses take(String owner) throws IOException {
    ListenAddresses taken = ListenAddresses.take(owner, config.listenUrls());
    if (config.hasPeerUrl()) { // An empty founder must not take this member for absent.
      taken.occupyLast();
    }
    return taken;
  }

  private void listenOn(ListenAddresses taken) {
    listening = taken;
    config = config.listeningOn(taken.urls());
  }

  private void vertxCloses(Completable<Void> done) {
    aborted.tryFail(vertxClosed(config));
    if (verticles != null) {
      verticles.vertxCloses();
    }
    // Once Vert.x is closed, a start could neither fail nor release its addresses and its
    // directory.
    started
        .future()
        .onComplete(
            over -> {
              if (listening != null) { // Even if nobody stops this member.
                listening.close();
              }
              done.succeed();
            });
  }

  /** The failure of a start that the closing of Vert.x has overtaken. */
  public static IllegalStateException vertxClosed(MemberConfig config) {
    return new IllegalStateException(
        "Vert.x was closed before member " + config.name() + " had started");
  }

  private Future<Void> start() {
    MachineCode code = config.machines();
    code.names()
        .forEach(
            name -> LOG.info("machine installed name={} versions={}", name, code.versions(name)));
    if (!code.skipped().isEmpty()) {
      LOG.warn(
          "skipping commands ids={}: remove --skip-commands once all members are past them",
          code.skipped().stream().map(HexFormat.of()::toHexDigits).sorted().toList());
    }
    return failingOnThrow(() -> MemberTls.open(vertx, config))
        .compose(
            opened -> {
              tls = opened;
              return open()
                  .compose(
                      data ->
                          failingOnThrow(() -> deploy(data))
                              .recover(failure -> undo(data, failure)))
                  .onFailure(failure -> tls.close());
            })
        .onFailure(failure -> leaveAddresses());
  }

  /**
   * How the member ends by itself: succeeds when it was removed from the cluster, fails with the
   * reason when it cannot go on. In both cases it has stopped then. {@link #stop} alone does not
   * complete it.
   */
  public Future<Void> ended() {
    return ended.future();
  }

  /** The event bus addresses of its verticles in this Vert.x. */
  public Addresses addresses() {
    return addresses;
  }

  /** Where a client in its process books memory. */
  public Bookings bookings() {
    return bookings;
  }

  /** The ports on which clients are served, in the order of the configuration. */
  public List<Integer> clientPorts() {
    return clientUrls().stream().map(Endpoint::port).toList();
  }

  /** Their URLs. */
  public List<Endpoint> clientUrls() {
    return config.listenClientUrls();
  }

  /** Succeeds when the other members no longer need this one. */
  public Future<Void> announceStop() {
    return Future.succeededFuture();
  }

  /**
   * Lets requests under way finish, hands leadership over, makes everything durable and gives the
   * data directory back.
   */
  public synchronized Future<Void> stop() {
    if (stopped == null) {
      tls.close();
      stopped =
          (verticles == null ? Future.<Void>succeededFuture() : verticles.undeploy())
              .onComplete(
                  done -> {
                    leaveAddresses();
                    if (isRegistered) {
                      runningHere().remove(addresses.prefix());
                    }
                  });
    }
    return stopped;
  }

  private void leaveAddresses() {
    listening.close();
    ((VertxInternal) vertx).removeCloseHook(vertxCloses);
  }

  /** The data directories of the members in this Vert.x, by the prefix of their addresses. */
  private LocalMap<String, String> runningHere() {
    return vertx.sharedData().getLocalMap("balsa.members");
  }

  // ---- Data directory

  /**
   * The opened data directory.
   *
   * @param discovered null if the configuration lists the members
   * @param cluster as it was described to a member that has just joined
   */
  private record Data(
      MemberStore store,
      MemberStart start,
      Discovered discovered,
      Optional<ClusterDescription> cluster,
      boolean peerUrlsChanged) {
    Recovery recovery() {
      return start.recovery();
    }
  }

  /** What the data directory keeps about members that are discovered. */
  private record Discovered(KeptGrants grants, AddressBook addresses) {
    static Discovered open(DataDir directory) throws StorageException {
      return new Discovered(
          KeptGrants.open(directory), AddressBook.open(directory.note("addresses")));
    }
  }

  private Future<Data> open() {
    return vertx
        .executeBlocking(() -> DataDir.open(new LocalFileSystem(), config.dataDir()))
        .compose(directory -> open(directory).recover(failure -> closed(directory, failure)))
        .recover(
            failure ->
                Future.failedFuture(
                    failure instanceof DamagedException damage
                        ? Replacement.explain(damage, config)
                        : failure));
  }

  private Future<Data> open(DataDir directory) {
    return vertx
        .executeBlocking(() -> discovery == null ? null : Discovered.open(directory))
        .compose(
            discovered ->
                vertx
                    .executeBlocking(directory::identity)
                    .compose(
                        stored ->
                            stored.map(this::own).orElseGet(() -> join(directory, discovered)))
                    .compose(
                        admitted ->
                            vertx.executeBlocking(() -> open(directory, admitted, discovered))));
  }

  private Future<JoinStep.Admitted> own(Identity stored) {
    if (!stored.name().equals(config.name())) {
      return Future.failedFuture(
          new StorageException(
              Text.format(
                  "data directory %s belongs to member %s, not to %s",
                  config.dataDir(), stored.name(), config.name())));
    }
    return Future.succeededFuture(new JoinStep.Admitted(stored, Optional.empty()));
  }

  private Future<JoinStep.Admitted> join(DataDir directory, Discovered discovered) {
    MembershipNotes notes = new MembershipNotes(directory);
    Optional<KeptGrants> grants = Optional.ofNullable(discovered).map(Discovered::grants);
    PeerOptions port = new MemberOptions(config, new Identity(0, 0, config.name())).peers(tls);
    return vertx
        .executeBlocking(
            () ->
                Joining.ofEmpty(
                    joinSettings(),
                    grants.isPresent() ? grants.get().nonce(new SecureRandom()) : 0,
                    notes.declined()))
        .compose(joining -> drive(joining).answering(port, grants).run())
        .compose(
            last ->
                last instanceof JoinStep.Refused refused
                    ? vertx
                        .executeBlocking(() -> notes.refuse(refused))
                        .compose(Future::failedFuture)
                    : Future.succeededFuture((JoinStep.Admitted) last));
  }

  private JoinDriver drive(Joining joining) {
    return new JoinDriver(vertx, tls, discovery, joining, aborted.future());
  }

  private JoinSettings joinSettings() {
    return new JoinSettings(
        config.name(),
        config.dataDir().toString(),
        config.hasPeerUrl() ? config.advertisePeerUrls() : List.of(),
        config.initialCluster().clusterId(),
        config.initialCluster().members(),
        config.isNew(),
        discovery != null);
  }

  private Data open(DataDir directory, JoinStep.Admitted admitted, Discovered discovered)
      throws StorageException {
    Identity identity = admitted.identity();
    WalOptions wal = WalOptions.forStoreOf(config.limits().quotaBytes());
    MemberStore store = MemberStore.open(directory, identity, wal, System::nanoTime);
    try {
      store
          .recovered()
          .report()
          .tornTail()
          .ifPresent(torn -> LOG.warn("truncated a torn tail of the log: {}", torn));
      store.recovered().report().quarantined().forEach(why -> LOG.warn("{}", why));
      MemberStart start =
          MemberStart.of(
                  store, joinSettings(), ValueOptions.ofBudget(config.budget()), new SecureRandom())
              .withLeaseTimes(store, MachineClock.name(), System.nanoTime());
      Recovery recovery = start.recovery();
      if (!config.hasPeerUrl() && mayHavePeers(recovery)) {
        throw new StorageException(
            Text.format(
                "members were added to the cluster of data directory %s: listenPeerUrls must not be none",
                config.dataDir()));
      }
      LOG.info(
          "recovered member={} name={} cluster={} snapshotIndex={} appliedIndex={} entries={}",
          Long.toHexString(identity.memberId()),
          identity.name(),
          Long.toHexString(identity.clusterId()),
          recovery.recovered().snapshot().last().index(),
          recovery.replayed().state().last().index(),
          recovery.recovered().entries().size());
      return new Data(
          store,
          start,
          discovered,
          admitted.cluster(),
          AdvertisedUrls.haveChanged(
              directory, recovery, identity.memberId(), config.advertisePeerUrls()));
    } catch (StorageException | RuntimeException | Error e) {
      store.close();
      throw e;
    }
  }

  private static boolean mayHavePeers(Recovery recovery) {
    return recovery.state().membership().members().size() > 1
        || recovery.recovered().entries().stream()
            .anyMatch(entry -> entry.type() != EntryType.NORMAL);
  }

  private <T> Future<T> closed(AutoCloseable opened, Throwable failure) {
    return vertx
        .executeBlocking(
            () -> {
              opened.close();
              return null;
            })
        .onFailure(failure::addSuppressed)
        .transform(done -> Future.failedFuture(failure));
  }

  // ---- Verticles

  private Future<Void> deploy(Data data) {
    if (aborted.future().failed()) {
      return aborted.future();
    }
    Identity identity = data.store().identity();
    addresses = Addresses.of(identity.memberId());
    String other = runningHere().putIfAbsent(addresses.prefix(), config.dataDir().toString());
    if (other != null) { // Each would get messages for the other.
      return Future.failedFuture(
          new StorageException(
              Text.format(
                  "member %s (%x) already runs in this Vert.x, with data directory %s",
                  identity.name(), identity.memberId(), other)));
    }
    isRegistered = true;
    MemberOptions options = new MemberOptions(config, identity, bookings);
    Optional<Discovered> discovered = Optional.ofNullable(data.discovered());
    verticles =
        new MemberVerticles(
            vertx,
            identity.memberId(),
            config.timing().heartbeatMillis(),
            this::removed,
            this::fail);
    PeerGate gate = data.start().gate(verticles.out()::toDisk);
    return verticles
        .deployStore(data.store())
        .compose(
            done ->
                verticles.deployPeers(options.peers(tls), gate, discovered.map(Discovered::grants)))
        .onSuccess(done -> tls.useForPeers(verticles.peers()::renew))
        .compose(done -> introduceMembers(data))
        .compose(
            done ->
                verticles.deployEngine(
                    data.recovery(),
                    options.replica().withPeerUrlsChanged(data.peerUrlsChanged()),
                    options.raft()))
        .compose(
            done ->
                verticles.deploy(
                    new SurroundingsVerticle(
                        addresses,
                        config.dataDir().toAbsolutePath().normalize().toString(),
                        config.hasPeerUrl() ? config.listenPeerUrl().toString() : "",
                        tls::ends,
                        verticles.peers()::stats,
                        () -> gate.foreign(System.nanoTime()),
                        discovery == null ? Optional::empty : discovery::failure)))
        .compose(
            done ->
                discovered.isEmpty()
                    ? Future.succeededFuture()
                    : verticles.deploy(
                        new DiscoveryVerticle(addresses, discovery, discovered.get().addresses())))
        .compose(
            done ->
                config.eventBus() == MemberConfig.EventBus.OFF
                    ? Future.succeededFuture()
                    : verticles.deployEventBusApi(options.eventBus(), bookings))
        // After an outage all clients come at once. Before there is a leader they would only take
        // the time in which the members find each other.
        .compose(done -> verticles.awaitLeader(leaderMillisMax()))
        .compose(done -> deployApis(options))
        .compose(done -> aborted.future().failed() ? aborted.future() : Future.succeededFuture());
  }

  /** Releases what a failed deployment has left. */
  private Future<Void> undo(Data data, Throwable failure) {
    return stop()
        .transform(
            done ->
                verticles != null && verticles.closesStore()
                    ? Future.failedFuture(failure)
                    : closed(data.store(), failure));
  }

  private long leaderMillisMax() {
    return Math.min(LEADER_MILLIS_MAX, config.timing().electionMillis());
  }

  /** A joining member has no state yet that lists the members, and could not answer its leader. */
  private Future<Void> introduceMembers(Data data) {
    verticles.out().toPeers(new PeerInput.Listed(joinSettings().listedPeers()));
    if (data.recovery().knowsMembers()) {
      return Future.succeededFuture();
    }
    return data.cluster()
        .map(Future::succeededFuture)
        .orElseGet(() -> askForMembers(data.store().identity()))
        .onSuccess(cluster -> verticles.out().toPeers(cluster.introduction()))
        .mapEmpty();
  }

  private Future<ClusterDescription> askForMembers(Identity identity) {
    return drive(Joining.ofAdmitted(joinSettings(), identity))
        .run()
        .compose(
            last ->
                last instanceof JoinStep.Refused refused
                    ? Future.failedFuture(new StorageException(refused.reason()))
                    : Future.succeededFuture(((JoinStep.Admitted) last).cluster().orElseThrow()));
  }

  private Future<Void> deployApis(MemberOptions options) {
    boolean hasClientUrls = !config.listenClientUrls().isEmpty();
    if (!hasClientUrls && config.listenMetricsUrls().isEmpty()) {
      return Future.succeededFuture();
    }
    int instances = hasClientUrls ? Runtime.getRuntime().availableProcessors() : 1;
    ApiOptions api =
        options
            .api(tls, instances)
            .withMoreMetrics(new PeerMetrics(() -> verticles.peers().stats()));
    return verticles
        .deployApis(api, instances)
        .onSuccess(done -> tls.useForClients(verticles.api()::renew))
        .compose(done -> verticles.deployMetrics(api, config.listenMetricsUrls()));
  }

  // ---- End

  private void removed() {
    LOG.info("removed from the cluster name={}", config.name());
    // No other member answers it any more: requests must not wait for that.
    verticles.out().toReplica(new ReplicaInput.Stop());
    stopByItself().onComplete(done -> ended.tryComplete());
  }

  private void fail(Throwable found) {
    Throwable cause =
        found instanceof DamagedException damage
                && damage.file().equals(MembershipNotes.DISQUALIFIED)
            ? Replacement.explain(damage, config)
            : found;
    if (cause instanceof StorageException || cause instanceof InvariantException) {
      LOG.error("must stop name={} reason={}", config.name(), cause.getMessage());
    } else { // A bug: log where it is.
      LOG.error("must stop name={} reason={}", config.name(), cause.toString(), cause);
    }
    // Without memory, a stop may neither succeed nor fail.
    vertx.setTimer(FAILED_STOP_MILLIS_MAX, none -> ended.tryFail(cause));
    // Otherwise requests that cannot be served would keep their clients here until they time out.
    verticles.out().toReplica(new ReplicaInput.Stop());
    context.runOnContext(none -> aborted.tryFail(cause));
    stopByItself().onComplete(done -> ended.tryFail(cause));
  }

  /** Not before the start is over, which would go on to deploy verticles that nobody stops. */
  private Future<Void> stopByItself() {
    Promise<Void> done = Promise.promise();
    started.future().onComplete(over -> context.runOnContext(none -> stop().onComplete(done)));
    return done.future();
  }
}
