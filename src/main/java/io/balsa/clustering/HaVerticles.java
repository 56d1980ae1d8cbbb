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
 * This node's HA verticles. They are undeployed before its lease can expire. When the node is back,
 * those that no other node has taken are deployed again. Vert.x's own handling of a lost quorum
 * would deploy all of them again. Confined to the {@link PrivateLoop}.
 */
final class HaVerticles {
  private static final Logger LOG = LoggerFactory.getLogger(HaVerticles.class);
  private static final long CHECK_MILLIS = 100;
  private static final long STOP_SECONDS_MAX = 60;

  /** What it needs of its node. */
  interface Host {
    /** The ID of the lease that keeps the node listed for some time yet; else null. */
    String safeLease();

    NodeInfo eventBus();

    /** The node has stopped its verticles, or is back. */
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
  private final Set<Verticle> inherited = new HashSet<>(); // Still an orphan's, in the store.
  private final Set<Promise<?>> calls = new HashSet<>();
  private List<Verticle> offered = List.of(); // By the orphans of the present failover.
  private HaEntry reported; // By Vert.x; null until its HA has started.
  private Future<Boolean> writing = Future.succeededFuture(); // One at a time, to keep their order.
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

  /** Runs work on the store. It fails as soon as the node is cut off, and so blocks nobody. */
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

  /** Takes the entry from Vert.x. While the node is cut off, it is stored later. */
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

  /** After a lost quorum, Vert.x lists a verticle under its old ID as well as its new one. */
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

  /** Vert.x may deploy these from now on, until {@link #endFailover}. */
  void beginFailover(List<Verticle> ofOrphans) {
    offered = ofOrphans;
  }

  /** Vert.x has deployed the verticles of this orphan. */
  Future<Void> inherit(String orphan) {
    return write(orphan);
  }

  /** The next failover would deploy again what this one could not record. */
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

  /** Stops the verticles if other nodes can soon take them, or could have. */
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
              lease = ownKeys.lease(); // Nobody can declare the node dead while that lives.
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
