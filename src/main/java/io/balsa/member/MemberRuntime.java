package io.balsa.member;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.Addresses;
import io.balsa.bus.StopSteps;
import io.balsa.config.MemberConfig;
import io.balsa.engine.PeerInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.join.Joining;
import io.balsa.engine.membership.join.PeerProber;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.recovery.BackupView;
import io.balsa.storage.DataDir;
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
 * Deploys and stops the Vert.x verticles that make up a running member: its storage, its peer
 * transport and its engine. It owns the member's open store. Each start of a member uses a new
 * instance.
 */
final class MemberRuntime {
  /** The time limit for stopping a runtime that has failed. */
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

  /** Receives events from the verticles, on any thread. */
  interface Events {
    /** This member has announced its stop, and the other members no longer need it. */
    void dismissed();

    /** The member was removed from its cluster. */
    void removed();

    /** A verticle has failed and cannot continue. */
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
    verticles.firstLeader().onSuccess(member.firstLeader()::tryComplete);
  }

  /**
   * Deploys the verticles. The caller must {@link #stop} them, even after a failure.
   *
   * @param data the recovered data, which is not retained because its log and initial state are
   *     large
   * @param discoveryState present if members are discovered by their names
   * @param cluster supplies the member list if the log does not have it yet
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

  /**
   * Gives the transport the member list. A joining member has no state that lists the members yet,
   * and could not otherwise respond to its leader.
   */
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
        DataDir.rootOf(config.dataDir()).toString(),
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

  /** Tells the verticles that Vert.x is closing. This method is thread-safe. */
  void vertxCloses() {
    verticles.vertxCloses();
  }

  /** Returns the transport's counters for each peer. This method is thread-safe. */
  List<PeerStats> peerStats() {
    return hasTransport ? verticles.peers().stats() : List.of();
  }

  /**
   * Refuses the pending calls, which would otherwise wait until they time out. This method is
   * thread-safe.
   */
  void refuseCalls() {
    verticles.out().toReplica(new ReplicaInput.Stop());
  }

  MemberStore store() {
    return store;
  }

  /** Creates the peer prober of a managed member. Call this method after {@link #deploy}. */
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

  /**
   * Prepares for {@link #stop}, while client calls are still served. Repeating it has no effect.
   */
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

  /** Hands leadership over, makes everything durable, and releases the data directory. */
  Future<Void> stop() {
    endRenewal.run();
    return verticles
        .undeploy()
        .eventually(() -> StopSteps.attempt("close the store", this::closeStore));
  }

  /** Closes the store if its verticle has not, because it was never deployed or could not stop. */
  private Future<Void> closeStore() {
    return verticles.isStoreClosed()
        ? Future.succeededFuture()
        : member.close(() -> verticles.closeStore(store));
  }

  /** Releases the data directory without using an event loop. This method blocks. */
  void abandon() throws InterruptedException, StorageException {
    verticles.abandon();
    verticles.closeStore(store);
  }
}
