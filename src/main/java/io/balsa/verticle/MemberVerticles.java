package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.bus.EventLoopPlacement;
import io.balsa.engine.Outbox;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.engine.consensus.RaftLoopOptions;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.disk.ValueKeeper;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.replica.Replica;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerOptions;
import io.balsa.verticle.trace.TracedOutbox;
import io.balsa.verticle.trace.Traces;
import io.balsa.watchdog.ErrorTrap;
import io.balsa.watchdog.Watchdog;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Makes and deploys the verticles of one member ID. Each must be deployed after those that it sends
 * to: store, peers, engine. They are undeployed in the opposite order. Any thread, one call at a
 * time.
 */
public final class MemberVerticles {
  // With fewer, a separate event loop for the replica only adds thread switches.
  private static final int PROCESSORS_OF_SEPARATE_LOOPS = 4;

  private final Vertx vertx;
  private final Addresses addresses;
  private final long tickMillis;
  private final Handler<Throwable> failed;
  private final ErrorTrap trap;
  private final Watchdog.Check mailCheck = this::checkMail;
  private final StoreGate storeGate = new StoreGate();
  private final Traces traces; // Null if this Vert.x has no tracer.
  private final BusOutbox bus;
  private final Outbox out;
  private final SplittableRandom random = new SplittableRandom(new SecureRandom().nextLong());
  private final Deployments deployments;
  // Raft does nothing that does not pass through the peers' loop, so it has none of its own.
  private final SharedLoop sharedLoop = new SharedLoop();
  private volatile PeerVerticle peers;
  private volatile ReplicaVerticle replicaVerticle; // Null before the engine is deployed.
  private volatile RaftVerticle raftVerticle; // As above.
  private volatile Long raftEndedNanos; // Null unless it has ended before the others.

  /**
   * The verticles of a member.
   *
   * @param dismissed called when the others no longer need a member that has announced its stop
   * @param removed called when the member was removed from its cluster
   * @param failed called when a verticle cannot go on
   */
  public MemberVerticles(
      Vertx vertx,
      EventLoopPlacement eventLoopPlacement,
      Addresses addresses,
      long member,
      long tickMillis,
      Runnable dismissed,
      Runnable removed,
      Handler<Throwable> failed) {
    this.vertx = vertx;
    this.addresses = addresses;
    this.trap = new ErrorTrap(vertx, failed);
    this.deployments = new Deployments(vertx, eventLoopPlacement, trap::guard);
    this.tickMillis = tickMillis;
    this.failed = cause -> fail(cause, failed);
    this.traces = Traces.of(vertx, member);
    this.bus = new BusOutbox(vertx, addresses, dismissed, removed);
    this.out = traces == null ? bus : new TracedOutbox(bus, traces, member);
  }

  /** After an error, there may be no memory to stop with: the trap waits for it. */
  private void fail(Throwable cause, Handler<Throwable> owner) {
    if (ErrorTrap.stemsFromError(cause)) {
      trap.report(cause);
    } else {
      owner.handle(cause);
    }
  }

  private long checkMail() {
    if (bus.mailboxes().stream().anyMatch(Mailbox::hasLostMessage)) {
      trap.report(new OutOfMemoryError("the event bus lost a message while the heap was full"));
    }
    return Watchdog.ROUND_NANOS;
  }

  private void endChecks() {
    Watchdog.remove(mailCheck);
    trap.close();
  }

  /** Sends to the verticles. */
  public Outbox out() {
    return out;
  }

  /** Deploys the writers of log and values, each on a thread that may wait for the disk. */
  public Future<Void> deployStore(MemberStore store) {
    trap.open();
    Watchdog.add(mailCheck);
    DiskVerticle disk =
        new DiskVerticle(new DiskWriter(store, out), addresses, bus.disk, storeGate, failed);
    ValueVerticle values =
        new ValueVerticle(new ValueKeeper(store, out), bus.values, storeGate, failed);
    return deployWorker(disk, addresses.disk())
        .compose(done -> deployWorker(values, addresses.values()));
  }

  /** Whether the store is closed, or is being closed. */
  public boolean isStoreClosed() {
    return storeGate.isClaimed();
  }

  /** Closes the store as soon as no thread uses it, unless a verticle has. Blocks. */
  public void closeStore(MemberStore store) throws InterruptedException, StorageException {
    storeGate.shut();
    if (storeGate.claimClose()) {
      store.close();
    }
  }

  private Future<Void> deployWorker(Deployable verticle, String thread) {
    DeploymentOptions oneWorker =
        new DeploymentOptions()
            .setThreadingModel(ThreadingModel.WORKER)
            .setWorkerPoolName(thread)
            .setWorkerPoolSize(1);
    return deploy(new DiskThread(thread))
        .compose(done -> deployments.deploy(() -> verticle, oneWorker));
  }

  /**
   * Deploys the transport to the other members.
   *
   * @param grants present if members are discovered
   */
  public Future<Void> deployPeers(
      PeerOptions options, PeerGate gate, Optional<JoinGrantStore> grants) {
    peers = new PeerVerticle(options, addresses, bus.peer, gate, grants, traces);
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
            bus.replica,
            tickMillis,
            failed);
    boolean isSeparate = Runtime.getRuntime().availableProcessors() >= PROCESSORS_OF_SEPARATE_LOOPS;
    return (isSeparate ? deploy(replicaVerticle) : deployShared(replicaVerticle))
        .compose(
            done -> {
              raftVerticle =
                  new RaftVerticle(
                      new RaftLoop(
                          raft, recovery.recovered(), recovery.replayed(), random.split(), out),
                      bus.raft,
                      tickMillis,
                      failed);
              return deployShared(raftVerticle);
            });
  }

  /** Completes when the member first knows a leader, on any thread. */
  public Future<Void> firstLeader() {
    return bus.firstLeader();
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
    endChecks();
    bus.vertxCloses();
  }

  public PeerVerticle peers() {
    return peers;
  }

  private Future<Void> deployShared(Deployable verticle) {
    return sharedLoop
        .deploy(verticle)
        .map(done -> deployments.add(() -> sharedLoop.undeploy(verticle)));
  }

  /** Deploys a verticle on an event loop. */
  public Future<Void> deploy(Deployable verticle) {
    return deployments.deploy(verticle);
  }

  /** Must precede {@link #undeploy}, and the draining of the APIs, which the raft loop outlasts. */
  public void beginStop() {
    out.toRaft(new RaftInput.Stopping());
    if (replicaVerticle != null && !trap.hasCaught()) {
      replicaVerticle.stopsInOrder();
    }
  }

  /** Ends the raft loop, after {@link #beginStop}. The replica still answers from its own state. */
  public Future<Void> undeployRaft() {
    return sharedLoop
        .undeploy(raftVerticle)
        .andThen(
            done -> {
              bus.raft.close(); // It would keep every message that nobody takes.
              raftEndedNanos = System.nanoTime();
            });
  }

  /** Undeploys all, one after the other, the last deployed first. */
  public Future<Void> undeploy() {
    if (raftEndedNanos != null) { // A last backup does not use up the time for the last snapshot.
      replicaVerticle.prolongStop(System.nanoTime() - raftEndedNanos);
    }
    Watchdog.remove(mailCheck); // A message to a verticle that has stopped is not lost.
    return deployments.undeploy().andThen(done -> endChecks()).andThen(done -> bus.engineStopped());
  }

  /** Cuts the verticles off from each other, and undeploys those that still respond. */
  public void abandon() {
    endChecks();
    bus.mailboxes().forEach(Mailbox::close);
    deployments.abandon();
  }
}
