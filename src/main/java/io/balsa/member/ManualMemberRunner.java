package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.config.BadSettingException;
import io.balsa.config.MemberConfig;
import io.balsa.data.Text;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.disk.MembershipFiles;
import io.balsa.engine.membership.join.Joining;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerStats;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/**
 * Starts and stops a member whose cluster is administered manually, without {@code
 * membership=managed}.
 *
 * <p>The member's name determines its ID. The member never restarts within the process, so it has a
 * single {@link MemberRuntime}. The start completes only when that runtime is running.
 */
final class ManualMemberRunner implements MemberRunner, MemberRuntime.Events {
  private final MemberContext member;
  private final Vertx vertx;
  private final MemberConfig config;
  private final Future<Void> aborted;
  private final EndListener endListener;
  private Addresses addresses;
  private volatile MemberRuntime runtime; // Null until it is registered in runningHere.

  /**
   * Creates a runner that has not started yet.
   *
   * @param aborted a future that fails to abort the start
   */
  ManualMemberRunner(MemberContext member, Future<Void> aborted, EndListener endListener) {
    this.member = member;
    this.vertx = member.vertx();
    this.config = member.config();
    this.aborted = aborted;
    this.endListener = endListener;
  }

  /**
   * Holds the contents of the opened data directory.
   *
   * @param cluster a peer's description of the cluster, if this member has just joined
   */
  private record Opened(
      MemberData data,
      Optional<DiscoveryState> discoveryState,
      Optional<ClusterDescription> cluster) {}

  @Override
  public Future<Void> start() {
    return member
        .openDirectory(this::open)
        .recover(
            failure ->
                Future.failedFuture(
                    failure instanceof DamagedException damage
                        ? Replacement.explain(damage, config)
                        : failure))
        .compose(this::deploy);
  }

  private Future<Opened> open(DataDir directory) {
    return vertx
        .executeBlocking(
            () ->
                Optional.ofNullable(
                    member.discovery() == null ? null : DiscoveryState.open(directory)))
        .compose(
            discoveryState ->
                vertx
                    .executeBlocking(directory::identity)
                    .compose(
                        stored ->
                            stored
                                .map(this::admitStored)
                                .orElseGet(() -> join(directory, discoveryState)))
                    .compose(
                        admitted ->
                            vertx.executeBlocking(
                                () ->
                                    new Opened(
                                        read(directory, admitted.identity()),
                                        discoveryState,
                                        admitted.cluster()))));
  }

  private MemberData read(DataDir directory, Identity identity) throws StorageException {
    return MemberData.open(
        member,
        directory,
        identity,
        (store, values) ->
            MemberStart.of(store, member.joinSettings(), values, new SecureRandom()));
  }

  private Future<JoinStep.Admitted> admitStored(Identity stored) {
    if (!stored.name().equals(config.name())) {
      return Future.failedFuture(
          new StorageException(
              Text.format(
                  "data directory %s belongs to member %s, not to %s",
                  config.dataDir(), stored.name(), config.name())));
    }
    return Future.succeededFuture(new JoinStep.Admitted(stored, Optional.empty()));
  }

  private Future<JoinStep.Admitted> join(
      DataDir directory, Optional<DiscoveryState> discoveryState) {
    MembershipFiles notes = new MembershipFiles(directory);
    Optional<JoinGrantStore> grants = discoveryState.map(DiscoveryState::grants);
    return vertx
        .executeBlocking(
            () ->
                Joining.ofEmpty(
                    member.joinSettings(),
                    grants.isPresent() ? grants.get().nonce(new SecureRandom()) : 0,
                    notes.declined()))
        .compose(
            joining -> new JoinDriver(member, joining, aborted).answering(directory, grants).run())
        .compose(
            last ->
                last instanceof JoinStep.Refused refused
                    ? vertx
                        .executeBlocking(() -> notes.refuse(refused))
                        .compose(Future::failedFuture)
                    : checkBootstrapSettings((JoinStep.Admitted) last));
  }

  /**
   * Refuses to bootstrap if the settings have mistakes. An admission without a cluster description
   * means that this member is a founder.
   */
  private Future<JoinStep.Admitted> checkBootstrapSettings(JoinStep.Admitted admitted) {
    List<String> mistakes = config.review().mistakes();
    return admitted.cluster().isEmpty() && !mistakes.isEmpty()
        ? Future.failedFuture(new BadSettingException(String.join("; ", mistakes)))
        : Future.succeededFuture(admitted);
  }

  private Future<Void> deploy(Opened opened) {
    MemberStore store = opened.data().store();
    return member
        .closingOnFailure(store, () -> register(store))
        .compose(
            done ->
                runtime.deploy(
                    opened.data(),
                    opened.discoveryState(),
                    () ->
                        opened
                            .cluster()
                            .map(Future::succeededFuture)
                            .orElseGet(() -> fetchMembers(store.identity()))));
  }

  private Future<Void> register(MemberStore store) {
    if (aborted.failed()) {
      return aborted;
    }
    Identity identity = store.identity();
    addresses = Addresses.of(identity.memberId());
    MemberRuntime only = new MemberRuntime(member, addresses, store, this);
    String other = runningHere().putIfAbsent(addresses.prefix(), config.dataDir().toString());
    if (other != null) { // Two members with one ID would receive each other's messages.
      return Future.failedFuture(
          new StorageException(
              Text.format(
                  "member %s (%x) already runs in this Vert.x, with data directory %s",
                  identity.name(), identity.memberId(), other)));
    }
    runtime = only;
    return Future.succeededFuture();
  }

  /** The data directories of the members in this Vert.x, by the prefix of their addresses. */
  private LocalMap<String, String> runningHere() {
    return vertx.sharedData().getLocalMap("balsa.members");
  }

  private Future<ClusterDescription> fetchMembers(Identity identity) {
    return new JoinDriver(member, Joining.ofAdmitted(member.joinSettings(), identity), aborted)
        .run()
        .compose(
            last ->
                last instanceof JoinStep.Refused refused
                    ? Future.failedFuture(new StorageException(refused.reason()))
                    : Future.succeededFuture(((JoinStep.Admitted) last).cluster().orElseThrow()));
  }

  @Override
  public void dismissed() {} // A manual member never announces a stop.

  @Override
  public void removed() {
    runtime.refuseCalls();
    endListener.removed();
  }

  @Override
  public void failed(Throwable found) {
    runtime.refuseCalls();
    endListener.failed(
        found instanceof DamagedException damage
                && damage.file().equals(MembershipFiles.DISQUALIFIED)
            ? Replacement.explain(damage, config)
            : found);
  }

  @Override
  public Addresses addresses() {
    return addresses;
  }

  @Override
  public Future<Void> awaitLeader() {
    return runtime.awaitLeader();
  }

  @Override
  public List<PeerStats> peerStats() {
    return runtime.peerStats();
  }

  @Override
  public Future<Void> announceStop() {
    return Future.succeededFuture();
  }

  @Override
  public void beginStop() {
    if (runtime != null) {
      runtime.beginStop();
    }
  }

  @Override
  public Future<Void> stop() {
    return runtime == null
        ? Future.succeededFuture()
        : runtime.stop().andThen(done -> runningHere().remove(addresses.prefix()));
  }

  @Override
  public void abandon() throws InterruptedException, StorageException {
    if (runtime != null) {
      runtime.abandon();
    }
  }

  @Override
  public Future<Void> vertxCloses() {
    if (runtime != null) {
      runtime.vertxCloses();
    }
    return Future.succeededFuture();
  }
}
