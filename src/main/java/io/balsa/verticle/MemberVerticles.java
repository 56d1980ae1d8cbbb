package io.balsa.verticle;

import io.balsa.api.eventbus.EventBusOptions;
import io.balsa.bus.Addresses;
import io.balsa.data.Bookings;
import io.balsa.data.Endpoint;
import io.balsa.engine.Outbox;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.engine.consensus.RaftLoopOptions;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.KeptGrants;
import io.balsa.engine.disk.ValueKeeper;
import io.balsa.engine.membership.PeerGate;
import io.balsa.engine.replica.Replica;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.net.ListenAddresses;
import io.balsa.port.ApiOptions;
import io.balsa.storage.MemberStore;
import io.balsa.verticle.peer.PeerOptions;
import io.balsa.verticle.trace.TracedOutbox;
import io.balsa.verticle.trace.Traces;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Makes and deploys the verticles of one member. Each must be deployed after those that it sends
 * to: store, peers, engine, APIs. They are undeployed in the opposite order, so that requests under
 * way can finish. Any thread, one call at a time.
 */
public final class MemberVerticles {
  // With fewer, a separate event loop for the replica only adds thread switches.
  private static final int PROCESSORS_OF_SEPARATE_LOOPS = 4;

  private final Vertx vertx;
  private final Addresses addresses;
  private final long tickMillis;
  private final Handler<Throwable> failed;
  private final Traces traces; // Null if this Vert.x has no tracer.
  private final BusOutbox bus;
  private final Outbox out;
  private final SplittableRandom random = new SplittableRandom(new SecureRandom().nextLong());
  private final Deque<Supplier<Future<Void>>> undeployments = new ArrayDeque<>(); // In order.
  private final List<ApiVerticle> apis = new ArrayList<>();
  // Raft does nothing that does not pass through the peers' loop, so it has none of its own.
  private final SharedLoop sharedLoop = new SharedLoop();
  private PeerVerticle peers;
  private volatile ReplicaVerticle replicaVerticle; // Null before the engine is deployed.
  private volatile boolean closesStore;

  /**
   * The verticles of a member.
   *
   * @param removed called when the member was removed from its cluster
   * @param failed called when a verticle cannot go on
   */
  public MemberVerticles(
      Vertx vertx, long member, long tickMillis, Runnable removed, Handler<Throwable> failed) {

    this.vertx = vertx;
    this.addresses = Addresses.of(member);
    this.tickMillis = tickMillis;
    this.failed = failed;
    this.traces = Traces.of(vertx, member);
    this.bus = new BusOutbox(vertx, addresses, removed);
    this.out = traces == null ? bus : new TracedOutbox(bus, traces, member);
  }

  /** Sends to the verticles. */
  public Outbox out() {
    return out;
  }

  /** Deploys the writers of log and values, each on a thread that may wait for the disk. */
  public Future<Void> deployStore(MemberStore store) {
    DiskVerticle disk = new DiskVerticle(new DiskWriter(store, out), addresses, failed);
    ValueVerticle values = new ValueVerticle(new ValueKeeper(store, out), addresses, failed);
    return deployWorker(disk, addresses.disk())
        .compose(
            done -> {
              closesStore = true;
              return deployWorker(values, addresses.values());
            });
  }

  /** Whether {@link #undeploy} closes the store. */
  public boolean closesStore() {
    return closesStore;
  }

  private Future<Void> deployWorker(Deployable verticle, String thread) {
    DeploymentOptions oneWorker =
        new DeploymentOptions()
            .setThreadingModel(ThreadingModel.WORKER)
            .setWorkerPoolName(thread)
            .setWorkerPoolSize(1);
    return deploy(new DiskThread(thread)).compose(done -> deploy(() -> verticle, oneWorker));
  }

  /**
   * Deploys the transport to the other members.
   *
   * @param grants present if members are discovered
   */
  public Future<Void> deployPeers(PeerOptions options, PeerGate gate, Optional<KeptGrants> grants) {
    peers = new PeerVerticle(options, addresses, gate, grants, traces);
    return deploy(sharedLoop).compose(done -> deployShared(peers));
  }

  /** Deploys replica and raft, which start with {@code recovery}. */
  public Future<Void> deployEngine(
      Recovery recovery, ReplicaOptions replica, RaftLoopOptions raft) {
    long firstNumber =
        recovery.firstNumber(raft.memberId(), System.currentTimeMillis(), random.split());
    replicaVerticle =
        new ReplicaVerticle(
            new Replica(replica, recovery, firstNumber, random.split(), out, System.nanoTime()),
            addresses,
            tickMillis,
            failed);
    boolean isSeparate = Runtime.getRuntime().availableProcessors() >= PROCESSORS_OF_SEPARATE_LOOPS;
    return (isSeparate ? deploy(replicaVerticle) : deployShared(replicaVerticle))
        .compose(
            done ->
                deployShared(
                    new RaftVerticle(
                        new RaftLoop(
                            raft, recovery.recovered(), recovery.replayed(), random.split(), out),
                        addresses,
                        tickMillis,
                        failed)));
  }

  /** Completes when the member knows a leader, or after some time without one. */
  public Future<Void> awaitLeader(long millisMax) {
    return bus.firstLeader()
        .timeout(millisMax, TimeUnit.MILLISECONDS)
        .recover(
            failure ->
                failure instanceof TimeoutException
                    ? Future.succeededFuture()
                    : Future.failedFuture(failure));
  }

  /** Vert.x closes, and with it the timer of {@link #awaitLeader}, which fails now. */
  public void vertxCloses() {
    bus.vertxCloses();
  }

  public Future<Void> deployEventBusApi(EventBusOptions options, Bookings bookings) {
    return deploy(new EventBusApiVerticle(options, addresses, bookings));
  }

  /** Deploys the client port, with its connections spread over {@code instances} event loops. */
  public Future<Void> deployApis(ApiOptions options, int instances) {
    return deploy(
            () -> {
              ApiVerticle api = new ApiVerticle(options, addresses);
              apis.add(api);
              return api;
            },
            new DeploymentOptions().setInstances(instances))
        .map(done -> deployed(this::closeClientPorts));
  }

  /**
   * Before any instance stops. Otherwise a client that one of them sends away would reconnect just
   * as the last one closes, and not know whether its request was served.
   */
  private Future<Void> closeClientPorts() {
    apis.forEach(ApiVerticle::closePorts);
    return ListenAddresses.closedPortsAreReleased(vertx);
  }

  /** Deploys the addresses for metrics and health checks only, if there are any. */
  public Future<Void> deployMetrics(ApiOptions options, List<Endpoint> listen) {
    return listen.isEmpty()
        ? Future.succeededFuture()
        : deploy(new MetricsVerticle(options, listen, addresses));
  }

  /** One for all instances: they share their sockets. */
  public ApiVerticle api() {
    return apis.get(0);
  }

  public PeerVerticle peers() {
    return peers;
  }

  private Future<Void> deployShared(Deployable verticle) {
    return sharedLoop.deploy(verticle).map(done -> deployed(() -> sharedLoop.undeploy(verticle)));
  }

  /** Deploys a verticle on an event loop. */
  public Future<Void> deploy(Deployable verticle) {
    return deploy(() -> verticle, new DeploymentOptions());
  }

  private Future<Void> deploy(Supplier<Deployable> verticle, DeploymentOptions options) {
    return vertx
        .deployVerticle(verticle, options)
        .map(deployment -> deployed(() -> vertx.undeploy(deployment)));
  }

  private synchronized Void deployed(Supplier<Future<Void>> undeployment) {
    undeployments.push(undeployment);
    return null;
  }

  /** Undeploys all, one after the other, the last deployed first. */
  public synchronized Future<Void> undeploy() {
    out.toRaft(new RaftInput.Stopping()); // The raft loop stops only after the APIs have drained.
    if (replicaVerticle != null) {
      replicaVerticle.stopsInOrder();
    }
    Future<Void> undeployed = Future.succeededFuture();
    for (Supplier<Future<Void>> undeployment : undeployments) {
      undeployed = undeployed.eventually(undeployment);
    }
    return undeployed;
  }
}
