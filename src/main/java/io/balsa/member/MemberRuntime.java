package io.balsa.member;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.Addresses;
import io.balsa.config.MemberConfig;
import io.balsa.engine.PeerInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.join.Joining;
import io.balsa.engine.membership.join.PeerProber;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.recovery.BackupView;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.DiscoveryVerticle;
import io.balsa.verticle.MemberVerticles;
import io.balsa.verticle.SurroundingsVerticle;
import io.balsa.verticle.peer.PeerStats;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One run of a member on one opened data directory: the verticles of its store, its transport and
 * its engine. It owns the store, and is used once.
 */
final class MemberRuntime {
  /** How long the stop of one that has failed may take. */
  static final long FAILED_STOP_MILLIS_MAX = 10_000;

  private static final long LEADER_MILLIS_MAX = 2_000;

  private final MemberContext member;
  private final Addresses addresses;
  private final MemberStore store;
  private final MemberVerticles verticles;
  private PeerGate gate;
  private Runnable endRenewal = () -> {};
  private volatile boolean hasTransport;
  private volatile boolean isStopping;

  /** What its verticles report, on any thread. */
  interface Events {
    /** The other members no longer need this one, which has announced its stop. */
    void dismissed();

    /** The member was removed from its cluster. */
    void removed();

    /** A verticle cannot go on. */
    void failed(Throwable cause);
  }

  MemberRuntime(MemberContext member, Addresses addresses, MemberStore store, Events events) {
    this.member = member;
    this.addresses = addresses;
    this.store = store;
    this.verticles =
        new MemberVerticles(
            member.vertx(),
            member.eventLoopPlacement(),
            addresses,
            store.identity().memberId(),
            member.config().timing().heartbeatMillis(),
            events::dismissed,
            events::removed,
            events::failed);
  }

  /**
   * Deploys the verticles. The caller must {@link #stop} them, also after a failure.
   *
   * @param data is not kept, because its log and its first state are large
   * @param discoveryState present if members are discovered by their names
   * @param cluster is asked if the log does not list the members yet
   */
  Future<Void> deploy(
      MemberData data,
      Optional<DiscoveryState> discoveryState,
      Supplier<Future<ClusterDescription>> cluster) {
    MemberTls tls = member.tls();
    MemberOptions options = member.options(store.identity());
    gate = data.start().gate(verticles.out()::toDisk);
    return verticles
        .deployStore(store)
        .compose(
            done ->
                verticles.deployPeers(
                    options.peers(tls), gate, discoveryState.map(DiscoveryState::grants)))
        .andThen(
            ifSucceeded(
                done -> {
                  hasTransport = true;
                  endRenewal = tls.useForPeers(verticles.peers()::renew);
                }))
        .compose(done -> introduceMembers(data, cluster))
        .compose(
            done ->
                verticles.deployEngine(
                    data.recovery(),
                    options
                        .replica()
                        .withPeerUrlsChanged(data.peerUrlsChanged())
                        .withPast(data.start().service(), data.backupListing()),
                    options.raft()))
        .compose(done -> verticles.deploy(surroundings()))
        .compose(
            done ->
                discoveryState.isEmpty()
                    ? Future.succeededFuture()
                    : verticles.deploy(
                        new DiscoveryVerticle(
                            addresses, member.discovery(), discoveryState.get().addresses())));
  }

  /** A joining member has no state yet that lists the members, and could not answer its leader. */
  private Future<Void> introduceMembers(
      MemberData data, Supplier<Future<ClusterDescription>> cluster) {
    if (member.config().managed().isEmpty()) {
      verticles.out().toPeers(new PeerInput.Listed(member.joinSettings().listedPeers()));
    }
    if (data.recovery().knowsMembers()) {
      return Future.succeededFuture();
    }
    return cluster
        .get()
        .andThen(ifSucceeded(described -> verticles.out().toPeers(described.toMemberList())))
        .mapEmpty();
  }

  private SurroundingsVerticle surroundings() {
    MemberConfig config = member.config();
    return new SurroundingsVerticle(
        addresses,
        config.dataDir().toAbsolutePath().normalize().toString(),
        config.hasPeerUrl() ? config.listenPeerUrl().toString() : "",
        member.tls()::ends,
        verticles.peers()::stats,
        () -> gate.foreign(System.nanoTime()),
        member::discoveryTrouble,
        member.warnings(),
        member.backups()::state);
  }

  /** Completes when the member knows a leader, or after a short time without one. */
  Future<Void> awaitLeader() {
    return verticles.awaitLeader(
        Math.min(LEADER_MILLIS_MAX, member.config().timing().electionMillis()));
  }

  /** Any thread. */
  void vertxCloses() {
    verticles.vertxCloses();
  }

  /** Any thread. */
  List<PeerStats> peerStats() {
    return hasTransport ? verticles.peers().stats() : List.of();
  }

  /** Refuses the calls under way, which would otherwise wait until they time out. Any thread. */
  void refuseCalls() {
    verticles.out().toReplica(new ReplicaInput.Stop());
  }

  MemberStore store() {
    return store;
  }

  /** For a managed member, after its deployment. */
  Joining peerProber(BackupView backups) {
    return new PeerProber(
        member.joinSettings(),
        member.managed(),
        store.identity(),
        gate,
        verticles.out(),
        backups,
        System::currentTimeMillis);
  }

  /** Announces the stop to the other members. */
  void leave() {
    verticles.out().toReplica(new ReplicaInput.Leave());
  }

  /** Precedes {@link #stop}; calls are still served. Only the first call counts. */
  void beginStop() {
    if (!isStopping) {
      isStopping = true;
      verticles.beginStop();
    }
  }

  /** Hands leadership over and ends the raft loop. May precede {@link #stop}. */
  Future<Void> leaveConsensus() {
    return verticles.undeployRaft();
  }

  /** Hands leadership over, makes everything durable and gives the data directory back. */
  Future<Void> stop() {
    endRenewal.run();
    return verticles.undeploy().eventually(this::closeStore);
  }

  /** If no verticle has: it was never deployed, or could not stop. */
  private Future<Void> closeStore() {
    return verticles.isStoreClosed()
        ? Future.succeededFuture()
        : member.close(() -> verticles.closeStore(store));
  }

  /** Gives the data directory back without an event loop. Blocks. */
  void abandon() throws InterruptedException, StorageException {
    verticles.abandon();
    verticles.closeStore(store);
  }
}
