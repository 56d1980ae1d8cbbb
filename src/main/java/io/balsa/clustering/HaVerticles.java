package io.balsa.clustering;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.client.core.ClientErrors;
import io.balsa.clustering.HaEntry.Verticle;
import io.balsa.clustering.HaStore.OwnKeys;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undeploys this node's high availability (HA) verticles when the node is cut off from the cluster,
 * before its lease can expire and other nodes take them over.
 *
 * <p>When the node reconnects, this class redeploys only the verticles that were not failed over.
 * Vert.x's own handling of a lost quorum would redeploy all of them, and so create duplicates.
 *
 * <p>Use this class only on the cluster manager's event loop, {@link PrivateLoop}.
 */
final class HaVerticles {
  private static final Logger LOG = LoggerFactory.getLogger(HaVerticles.class);
  private static final long CHECK_MILLIS = 100;
  private static final long STOP_SECONDS_MAX = 60;

  /** Gives access to the node on which the verticles run. */
  interface Host {
    /**
     * Returns the ID of the node's lease, or null if the node is unlisted or the lease may soon
     * expire.
     */
    String safeLease();

    NodeInfo eventBus();

    /** Called when the node has stopped its verticles, or has rejoined. */
    void quorumChanged();
  }

  private enum State {
    RUNNING,
    STOPPING,
    STOPPED,
    RETURNING
  }

  private final PrivateLoop loop;
  private final Context application;
  private final HaStore store;
  private final Host host;
  private final List<Verticle> stopped = new ArrayList<>();
  private final List<Verticle> restarting = new ArrayList<>();
  // Verticles that a failover has deployed here, but that the store still lists under an orphan.
  private final Set<Verticle> inherited = new HashSet<>();
  private final Set<Promise<?>> calls = new HashSet<>();
  // The verticles of the orphans in the current failover.
  private List<Verticle> offered = List.of();
  private HaEntry reported; // The latest entry from Vert.x; null until its HA has started.
  // The latest write. Writes are chained to keep their order.
  private Future<Boolean> writing = Future.succeededFuture();
  private State state = State.RUNNING;
  private String lease;

  HaVerticles(PrivateLoop loop, Context application, HaStore store, Host host) {
    this.loop = loop;
    this.application = application;
    this.store = store;
    this.host = host;
  }

  /** Whether the node has no verticles and no quorum, because it is cut off. */
  boolean isCutOff() {
    return state == State.STOPPED || state == State.RETURNING;
  }

  String group() {
    return reported.group();
  }

  /**
   * Runs a store operation. The result fails as soon as the node is cut off, so that no caller
   * stays blocked.
   */
  <T> Future<T> whileRunning(Supplier<Future<T>> work) {
    check();
    if (state != State.RUNNING) {
      return Future.failedFuture(cutOff());
    }
    Promise<T> call = Promise.promise();
    calls.add(call);
    work.get().onComplete(call::tryComplete, call::tryFail);
    return call.future().andThen(done -> calls.remove(call));
  }

  private static RuntimeException cutOff() {
    return ClientErrors.unavailable("this node is cut off from the cluster");
  }

  // ---- The entry

  /**
   * Stores the entry that Vert.x has reported. While the node is cut off, the write is deferred.
   */
  Future<Void> report(HaEntry entry) {
    if (reported == null) {
      lease = host.safeLease();
      loop.scheduler().after(CHECK_MILLIS, this::poll);
    } else {
      entry.verticles().stream().filter(each -> !reported.has(each)).forEach(this::deployed);
    }
    reported = entry;
    if (state != State.RUNNING) {
      undeployAll();
    }
    return write(null).recover(this::unlessCutOff);
  }

  private void deployed(Verticle verticle) {
    Verticle before = restarting.stream().filter(verticle::isLike).findFirst().orElse(null);
    if (!restarting.remove(before) && offered.stream().anyMatch(verticle::isLike)) {
      inherited.add(verticle);
    }
  }

  private Future<Void> unlessCutOff(Throwable failure) {
    return state == State.RUNNING ? Future.failedFuture(failure) : Future.succeededFuture();
  }

  private Future<Void> write(String orphan) {
    return whileRunning(() -> writing = writing.transform(earlier -> send(orphan)))
        .compose(
            isWritten -> {
              if (isWritten) {
                return Future.succeededFuture();
              }
              stop();
              return Future.failedFuture(cutOff());
            });
  }

  private Future<Boolean> send(String orphan) {
    List<Verticle> taken = orphan == null ? List.of() : List.copyOf(inherited);
    return store
        .write(entry(orphan != null), orphan)
        .andThen(
            isWritten -> {
              if (Boolean.TRUE.equals(isWritten.result())) {
                taken.forEach(inherited::remove);
              }
            });
  }

  /**
   * Returns the verticles that are really deployed. After a lost quorum, Vert.x lists a verticle
   * under both its old and its new ID.
   */
  private List<Verticle> running() {
    Set<String> ids = application.owner().deploymentIDs();
    return reported.verticles().stream()
        .filter(each -> ids.contains(each.id()) && !stopped.contains(each))
        .toList();
  }

  private HaEntry entry(boolean withInherited) {
    return reported.with(
        Stream.of(running(), stopped, restarting)
            .flatMap(List::stream)
            .filter(each -> withInherited || !inherited.contains(each))
            .toList(),
        host.eventBus());
  }

  // ---- Failovers to this node

  /** Records the verticles that Vert.x may take over from orphans until {@link #endFailover}. */
  void beginFailover(List<Verticle> ofOrphans) {
    offered = ofOrphans;
  }

  /** Moves an orphan's verticles into this node's entry, after Vert.x has deployed them. */
  Future<Void> inherit(String orphan) {
    return write(orphan);
  }

  /**
   * Ends a failover. If a takeover could not be stored, this node stops its verticles, because the
   * next failover would deploy the inherited verticles again.
   */
  void endFailover() {
    offered = List.of();
    if (!inherited.isEmpty()) {
      stop();
    }
  }

  // ---- Leaving and returning

  private void poll() {
    if (!loop.isClosing()) {
      check();
      if (state == State.STOPPED && host.safeLease() != null) {
        rejoin();
      }
      loop.scheduler().after(CHECK_MILLIS, this::poll);
    }
  }

  /**
   * Stops the verticles if the lease may soon expire or was replaced, because other nodes can then
   * take them over.
   */
  void check() {
    if (reported != null && (lease == null || !lease.equals(host.safeLease()))) {
      stop();
    }
  }

  private void stop() {
    if (state != State.RUNNING || loop.isClosing()) {
      return;
    }
    LOG.warn(
        "the node may lose its lease, undeploying its HA verticles count={}", running().size());
    state = State.STOPPING;
    List.copyOf(calls).forEach(call -> call.tryFail(cutOff()));
    undeployAll()
        .onComplete(
            done -> {
              state = State.STOPPED;
              host.quorumChanged();
            });
  }

  private Future<?> undeployAll() {
    List<Verticle> running = running();
    stopped.addAll(running);
    return Future.join(running.stream().map(this::undeploy).toList());
  }

  private Future<?> undeploy(Verticle verticle) {
    return inApplication(
            () ->
                application
                    .owner()
                    .undeploy(verticle.id())
                    .timeout(STOP_SECONDS_MAX, TimeUnit.SECONDS))
        .andThen(
            ifFailed(failure -> LOG.warn("cannot undeploy verticle={}", verticle.name(), failure)));
  }

  private void rejoin() {
    state = State.RETURNING;
    writing
        .transform(earlier -> store.ownKeys())
        .compose(
            ownKeys -> {
              lease = ownKeys.lease(); // The node cannot be declared dead while this lease lives.
              if (lease == null || !lease.equals(host.safeLease())) {
                return Future.succeededFuture(false);
              }
              stopped.removeIf(verticle -> isTaken(verticle, ownKeys));
              inherited.clear();
              return store.reinstate(entry(true), ownKeys);
            })
        .onComplete(
            isBack -> {
              state = State.STOPPED;
              if (Boolean.TRUE.equals(isBack.result()) && inherited.isEmpty()) {
                restart();
              }
            });
  }

  private boolean isTaken(Verticle verticle, OwnKeys ownKeys) {
    boolean isTaken =
        ownKeys.notice().filter(notice -> notice.entry().has(verticle)).isPresent()
            || (inherited.contains(verticle)
                && ownKeys.entry().filter(own -> own.entry().has(verticle)).isEmpty());
    if (isTaken) {
      LOG.info(
          "not redeploying an HA verticle that is subject to failover verticle={}",
          verticle.name());
    }
    return isTaken;
  }

  private void restart() {
    LOG.info("the node is back, deploying its HA verticles count={}", stopped.size());
    state = State.RUNNING;
    host.quorumChanged();
    List<Verticle> own = List.copyOf(stopped);
    stopped.clear();
    restarting.addAll(own);
    for (Verticle verticle : own) {
      inApplication(() -> application.owner().deployVerticle(verticle.name(), verticle.options()))
          .onFailure(
              failure -> {
                LOG.error("cannot redeploy verticle={}", verticle.name(), failure);
                restarting.remove(verticle);
              });
    }
  }

  private <T> Future<T> inApplication(Supplier<Future<T>> work) {
    Promise<T> done = Promise.promise();
    application.runOnContext(
        none -> Future.succeededFuture().compose(same -> work.get()).onComplete(done));
    return loop.onLoop(done.future());
  }
}
