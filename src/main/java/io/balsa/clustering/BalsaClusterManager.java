package io.balsa.clustering;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.core.AwaitableFuture;
import io.balsa.internals.CloseHooks;
import io.balsa.internals.Contexts;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A Vert.x cluster manager backed by Balsa. It is never loaded from the class path: pass it to
 * {@code Vertx.builder().withClusterManager(...)}. A manager serves one Vert.x instance, and cannot
 * be reused. The {@linkplain io.balsa.clustering package documentation} describes failures, high
 * availability, the event bus and maps.
 *
 * <p>Maps, counters and locks are linearizable, and require a quorum of the members. Their futures
 * fail with a {@link BalsaException}: a {@link io.balsa.client.RefusedException} if nothing has
 * changed, or an {@link io.balsa.client.OutcomeUnknownException} if the write may have been
 * applied. The manager retries writes itself, and applies each at most once. Messages are routed
 * from a local copy, even without a quorum.
 *
 * <p><b>A Vert.x {@code Lock} cannot report that it was lost.</b> When it is acquired, at least
 * half of the node's TTL is left. If the node is then paused or partitioned for longer, another
 * node can acquire the lock while this one still works under it. Where that must not happen, use a
 * {@link io.balsa.client.BalsaLock}, which reports its loss and has a fencing token.
 *
 * <p>Locks are not reentrant. A node's requests are served in the order of their calls, and a
 * contended lock rotates among nodes. A request that times out is refused as {@code lock-timeout}.
 * A node accepts 10,000 waiting requests, and refuses more. {@code release()} returns before the
 * release is committed, so a request on another node with a timeout of a few milliseconds can still
 * time out.
 *
 * <p>Applications call only the factories, {@link #isConnected}, {@link #isReady}, {@link
 * #client()}, {@link #ended()} and {@link #isEnded}, and {@link #leave} to abandon a start; the
 * other methods are for Vert.x. This class is thread-safe.
 */
public final class BalsaClusterManager implements ClusterManager {
  private final Function<Vertx, Future<Connection>> connect;
  private final boolean runsMember;
  private final BalsaClusterOptions options;
  private final String nodeId = UUID.randomUUID().toString();
  private final Nodes nodes = new Nodes();
  private final Promise<Void> ended = Promise.promise();
  private final Future<Void> awaitableEnd = AwaitableFuture.of(ended.future());
  private final Closeable stopHook = this::announceStop; // Vert.x holds its hooks weakly.
  private volatile Vertx vertx;
  private volatile Context context; // The application's: Vert.x must not go on in the private loop.
  private volatile RegistrationListener registrationListener;
  private volatile NodeInfo nodeInfo;
  private volatile PrivateLoop loop;
  private volatile Routes routes;
  private volatile Node node; // Null until it begins to join.
  private volatile FirstReadiness readiness; // Null without a managed member.
  private volatile boolean isActive;

  private BalsaClusterManager(
      Function<Vertx, Future<Connection>> connect,
      boolean runsMember,
      BalsaClusterOptions options) {
    this.connect = connect;
    this.runsMember = runsMember;
    this.options = new BalsaClusterOptions(options);
  }

  /**
   * Creates a manager with the default options for a node that runs a member; see {@link
   * #member(BalsaOptions, BalsaClusterOptions)}.
   */
  public static BalsaClusterManager member(BalsaOptions member) {
    return member(member, new BalsaClusterOptions());
  }

  /**
   * Creates a manager for a node that runs a member, which starts and stops with the node. Both
   * options are copied. If the member cannot start, {@code buildClustered} fails. A managed member
   * announces its stop when Vert.x begins to close.
   *
   * <p>{@code buildClustered} waits while the member has no quorum or the store is full, and logs
   * the reason. That wait has no limit unless you {@linkplain
   * BalsaClusterOptions#setJoinTimeoutMillis set one}. To end it earlier, for example in a shutdown
   * hook, call {@link #leave}: the member stops, and {@code buildClustered} fails.
   */
  public static BalsaClusterManager member(BalsaOptions member, BalsaClusterOptions options) {
    BalsaOptions copy = new BalsaOptions(member);
    return new BalsaClusterManager(
        own -> Connection.ofMember(own, copy), /* runsMember= */ true, options);
  }

  /** Creates a manager with the default options for a node that is a client of remote members. */
  public static BalsaClusterManager client(BalsaClientOptions client) {
    return client(client, new BalsaClusterOptions());
  }

  /**
   * Creates a manager for a node that is a client of remote members. Both options are copied. If
   * the client options are invalid, {@code buildClustered} fails.
   */
  public static BalsaClusterManager client(BalsaClientOptions client, BalsaClusterOptions options) {
    BalsaClientOptions copy = new BalsaClientOptions(client);
    return new BalsaClusterManager(
        own -> Connection.ofClient(own, copy), /* runsMember= */ false, options);
  }

  /**
   * Returns whether a quorum has renewed this node's lease within half of its TTL, and accepts its
   * registrations. Does no I/O. Use it for a readiness check, not for liveness.
   */
  public boolean isConnected() {
    return isActive && node.isConnected();
  }

  /**
   * Returns whether the application should get traffic. With a managed member, that is from the
   * first time that the member is ready until it ends, even without a quorum: a platform that
   * replaces unready instances would destroy the survivors of an outage. For any other node, it is
   * {@link #isConnected}. Does no I/O.
   */
  public boolean isReady() {
    return readiness == null
        ? isConnected()
        : isActive && readiness.isReached() && !ended.future().isComplete();
  }

  /**
   * Returns the node's client, for features that Vert.x shared data lacks, such as fenced locks and
   * watches. Do not close it: it keeps the node's lease alive, and is closed when the node leaves.
   *
   * @throws IllegalStateException if the node has not joined yet, or has left
   */
  public BalsaClient client() {
    if (!isActive) {
      throw new IllegalStateException("this node has no client: it has not joined, or has left");
    }
    return node.connection().client();
  }

  /**
   * Returns a future that completes like {@link Balsa#ended} of the node's member. The node cannot
   * rejoin after that, so restart the application. It never completes for a client node.
   */
  public Future<Void> ended() {
    return awaitableEnd;
  }

  /** Returns whether {@link #ended} has completed. It does no I/O, so it suits a liveness probe. */
  public boolean isEnded() {
    return ended.future().isComplete();
  }

  // ---- Life cycle

  @Override
  public synchronized void init(Vertx vertx) {
    if (this.vertx != null) {
      throw new IllegalStateException(
          "this cluster manager has a Vert.x instance already: create another");
    }
    this.vertx = vertx;
  }

  @Override
  public void registrationListener(RegistrationListener registrationListener) {
    this.registrationListener = registrationListener;
  }

  @Override
  public void join(Completable<Void> done) {
    context = Contexts.create(vertx);
    routes = new Routes(context, registrationListener);
    PrivateLoop started = new PrivateLoop();
    loop = started;
    Future<Void> joined =
        started
            .start()
            .compose(
                none ->
                    started.call(
                        () -> {
                          node = new Node(started, options, nodeId, nodes, routes);
                          return node.join(connect, runsMember);
                        }))
            .andThen(ifSucceeded(none -> activate()))
            .recover(failure -> stop().transform(none -> Future.failedFuture(failure)));
    answer(joined, done);
  }

  private void activate() {
    if (node.connection().isManaged()) {
      readiness = new FirstReadiness(loop, node.connection().client());
      readiness.poll();
      // Vert.x calls leave() only after it has undeployed all verticles.
      CloseHooks.of(vertx).add(stopHook);
    }
    isActive = true;
    Balsa member = node.connection().member();
    if (member != null) {
      answer(member.ended(), ended);
    }
  }

  private void announceStop(Completable<Void> done) {
    node.connection().announceStop();
    done.succeed();
  }

  @Override
  public void leave(Completable<Void> done) {
    if (loop == null) {
      done.succeed();
    } else {
      answer(stop(), done);
    }
  }

  private Future<Void> stop() {
    isActive = false;
    nodes.close();
    return loop.close(() -> node == null ? Future.succeededFuture() : node.leave());
  }

  @Override
  public boolean isActive() {
    return isActive;
  }

  private <T> void answer(Future<T> future, Completable<T> done) {
    future.onComplete(
        (result, failure) -> context.runOnContext(none -> done.complete(result, failure)));
  }

  // ---- Nodes

  @Override
  public String getNodeId() {
    return nodeId;
  }

  @Override
  public List<String> getNodes() {
    return nodes.ids();
  }

  @Override
  public void nodeListener(NodeListener listener) {
    if (node == null) {
      nodes.listener(listener);
    } else {
      node.listener(listener);
    }
  }

  @Override
  public void setNodeInfo(NodeInfo nodeInfo, Completable<Void> done) {
    this.nodeInfo = nodeInfo;
    answer(loop.call(() -> node.publish(nodeInfo)), done);
  }

  @Override
  public NodeInfo getNodeInfo() {
    return nodeInfo;
  }

  @Override
  public void getNodeInfo(String id, Completable<NodeInfo> done) {
    answer(loop.call(() -> node.info(id)), done);
  }

  // ---- Event bus

  @Override
  public void addRegistration(
      String address, RegistrationInfo registration, Completable<Void> done) {
    if (!registration.localOnly() && address.length() > ConsumerGroups.ADDRESS_CHARACTERS_MAX) {
      answer(Future.failedFuture(ClusterErrors.addressTooLong(address)), done);
      return;
    }
    routes.addOwn(address, registration);
    answer(
        registration.localOnly()
            ? routes.published()
            : loop.call(() -> node.addConsumer(registration.seq(), address)),
        done);
  }

  @Override
  public void removeRegistration(
      String address, RegistrationInfo registration, Completable<Void> done) {
    routes.removeOwn(address, registration);
    answer(
        registration.localOnly() || !isActive // Its keys have gone with the lease.
            ? routes.published()
            : loop.call(() -> node.removeConsumer(registration.seq())),
        done);
  }

  @Override
  public void getRegistrations(String address, Completable<List<RegistrationInfo>> done) {
    routes.lookUp(address, () -> loop.call(() -> node.catchUp()), done);
  }

  // ---- Shared data

  @Override
  public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> done) {
    done.succeed(new SharedMap<>(node.map(name), codec(), callers()));
  }

  @Override
  @SuppressWarnings("unchecked") // Vert.x knows the types of its map.
  public <K, V> Map<K, V> getSyncMap(String name) {
    if (name.equals(HaStore.MAP)) {
      return (Map<K, V>) node.haMap(context);
    }
    return new BlockingMap<>(new SharedMap<>(node.syncMap(name), codec(), loop));
  }

  @Override
  public void getCounter(String name, Completable<Counter> done) {
    done.succeed(new SharedCounter(node.counter(name), callers()));
  }

  @Override
  public void getLockWithTimeout(String name, long timeoutMillis, Completable<Lock> done) {
    answer(loop.call(() -> node.lock(name, timeoutMillis)), done);
  }

  private ValueCodec codec() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return new ValueCodec(
        new AllowList(options.getAllowedClasses()),
        loader == null ? getClass().getClassLoader() : loader);
  }

  /** Runs work on the private loop, and completes on the context of each caller. */
  private Caller callers() {
    return new Caller() {
      @Override
      public <T> Future<T> call(Supplier<Future<T>> work) {
        Promise<T> promise = Contexts.promise(vertx);
        loop.call(work).onComplete(promise);
        return AwaitableFuture.ifVirtual(promise.future());
      }
    };
  }
}
