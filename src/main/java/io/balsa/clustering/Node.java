package io.balsa.clustering;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lease.ExpiryLeases;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.Quorum;
import io.balsa.data.Text;
import io.balsa.protocol.NodeListing;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process as a node of the cluster: joins, puts the parts together, and leaves. Confined to
 * the {@link PrivateLoop}, unless a method says otherwise.
 */
final class Node {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  // A write whose outcome is unknown is repeated for this long.
  private static final long SESSION_TTL_SECONDS = 10;
  // Time for another node to find its lease gone and to register again.
  private static final long HOLD_MILLIS_MIN = 3_000;
  private static final long REMINDER_MILLIS = 60_000;

  private final PrivateLoop loop;
  private final BalsaClusterOptions options;
  private final ClusterKeys keys;
  private final String id;
  private final Nodes nodes;
  private final Routes routes;
  private final Promise<Void> joined = Promise.promise();
  private String whyNotJoined = "waiting for the other members";
  private boolean isOverdue; // Whether the join is taking longer than usual.
  private String process;
  private NodeInfo info; // Null until the event bus has started.
  private String member; // The ID of its member; null for a client.
  private volatile HaComponents ha; // Null unless Vert.x has it enabled.
  private Connection connection; // It and what follows are null until the store is reached.
  private InternalClient data;
  private NodeLease lease;
  private LeasedKeys own;
  private ConsumerGroups consumers;
  private ReadBarrier barrier;
  private HeldDeletions others;
  private Locks locks;
  private ExpiryLeases expiry;
  private MapQueue mapQueue;
  private BusProbe probe;
  private NodeBlocklist blocklist;
  private Predecessors predecessors;
  private HaStore haStore;

  Node(PrivateLoop loop, BalsaClusterOptions options, String id, Nodes nodes, Routes routes) {
    this.loop = loop;
    this.options = options;
    this.keys = new ClusterKeys(options.getClusterName());
    this.id = id;
    this.nodes = nodes;
    this.routes = routes;
  }

  /** Completes when this node sees itself in the cluster. After a failure, it must leave. */
  Future<Void> join(Function<Vertx, Future<Connection>> connect, boolean runsMember) {
    long limitMillis = options.getJoinTimeoutMillis();
    Scheduler.Pending timer =
        runsMember && !options.hasJoinTimeout()
            ? Scheduler.Pending.NONE
            : loop.scheduler().after(limitMillis, this::giveUp);
    long usualMillis = Math.min(Quorum.USUAL_START_MILLIS, limitMillis / 2);
    loop.scheduler().after(usualMillis, this::warnUntilJoined);
    loop.scheduler()
        .processName()
        .andThen(ifSucceeded(name -> process = name))
        .compose(name -> loop.onLoop(connect.apply(loop.vertx())))
        .andThen(ifSucceeded(this::assemble))
        .onSuccess(none -> reachMajority(Backoff.ofRounds()))
        .onFailure(joined::tryFail);
    return joined
        .future()
        .andThen(none -> timer.cancel())
        .andThen(
            ifSucceeded(
                none ->
                    LOG.info(
                        "joined cluster={} node={} nodes={}",
                        keys.cluster(),
                        id,
                        nodes.ids().size())));
  }

  private void warnUntilJoined() {
    if (!joined.future().isComplete()) {
      isOverdue = true;
      logWait();
      loop.scheduler().after(REMINDER_MILLIS, this::warnUntilJoined);
    }
  }

  private void waitBecause(String reason) {
    if (!reason.equals(whyNotJoined)) {
      whyNotJoined = reason;
      logWait();
    }
  }

  private void logWait() {
    if (isOverdue) {
      LOG.warn("cannot join yet, retrying reason=\"{}\"", whyNotJoined);
    } else {
      LOG.info("waiting to join reason=\"{}\"", whyNotJoined);
    }
  }

  private void giveUp() {
    joined.tryFail(
        ClientErrors.unavailable(
            Text.format(
                "cannot join cluster %s within %d ms: %s",
                keys.cluster(), options.getJoinTimeoutMillis(), whyNotJoined)));
  }

  private void assemble(Connection opened) {
    connection = opened;
    InternalClient client = opened.client();
    data = client.inSessions(SESSION_TTL_SECONDS);
    lease = new NodeLease(client, options.getTtlSeconds(), () -> own.rewrite());
    own = new LeasedKeys(loop, client::idempotentTxn, lease, keys.mark(id), keys.version());
    consumers = new ConsumerGroups(own, keys.consumers(id));
    barrier = new ReadBarrier(loop, client, keys.version());
    long holdMillis =
        Math.max(HOLD_MILLIS_MIN, TimeUnit.SECONDS.toMillis(options.getTtlSeconds()) / 2);
    others = new HeldDeletions(loop, lease::isOverdue, holdMillis, this::otherChanged);
    locks = new Locks(loop, lease);
    expiry = StoredMap.expiryLeases(client);
    mapQueue = new MapQueue(loop.scheduler());
    probe = new BusProbe(loop.vertx());
    blocklist = new NodeBlocklist(loop.scheduler(), probe, nodes, routes);
    predecessors = new Predecessors(loop.scheduler(), client, keys, id);
    haStore = new HaStore(data, expiry, keys, id);
    if (opened.member() != null) {
      loop.onLoop(opened.member().ended())
          .onComplete(how -> joined.tryFail(ClusterErrors.memberEnded(Connection.whyEnded(how))));
    }
  }

  /** The attempts are not chained, because their number has no limit. */
  private void reachMajority(Backoff backoff) {
    Future.succeededFuture()
        .compose(none -> succeed())
        .onComplete(
            reached -> {
              if (reached.succeeded()) {
                register();
              } else if (ClusterErrors.isTemporary(reached.cause())
                  && !joined.future().isComplete()) {
                waitBecause(reached.cause().getMessage());
                loop.scheduler().pause(backoff).onSuccess(none -> reachMajority(backoff));
              } else {
                joined.tryFail(reached.cause());
              }
            });
  }

  /** Clears away what the earlier runs of the application have left. */
  private Future<Void> succeed() {
    return new HaLeftovers(haStore, probe)
        .clear()
        .compose(cleared -> connection.memberId())
        .andThen(ifSucceeded(found -> member = found))
        .compose(
            found -> found == null ? Future.succeededFuture() : predecessors.retireByMember(found));
  }

  private void register() {
    whyNotJoined = "its registration was not confirmed";
    new ClusterMirror(loop, connection.client(), keys, this::changed).start();
    // The write is repeated after a timeout. Anything else, such as a missing permission, is final.
    write()
        .onFailure(
            failure -> {
              if (failure instanceof BalsaException stall
                  && !stall.kind().equals(ErrorKinds.TIMEOUT)) {
                joined.tryFail(
                    ClientErrors.refused(
                        stall.status(),
                        stall.kind(),
                        "cannot join cluster " + keys.cluster() + ": " + own.lastFailure()));
              } else {
                waitBecause(failure.getMessage());
              }
            });
  }

  /** Passes a change of the live keys to the part that it concerns. */
  private void changed(String key, Buffer value, long modRevision) {
    if (key.equals(keys.version())) {
      barrier.reached(modRevision);
      if (nodes.ids().contains(id)) { // The version comes last, so the copy has all other nodes.
        joined.tryComplete();
      }
    } else if (key.equals(keys.nodes() + id)) {
      nodes.set(id, value);
      if (ha != null) {
        ha.ownKeyChanged();
      }
      own.noticed(key, modRevision);
    } else if (key.equals(keys.mark(id)) || key.startsWith(keys.consumers(id))) {
      own.noticed(key, modRevision);
    } else {
      others.changed(key, value, modRevision);
    }
  }

  private void otherChanged(String key, Buffer value, long modRevision) {
    if (key.startsWith(keys.consumers())) {
      String owner = key.substring(keys.consumers().length()).split("/", 2)[0];
      routes.setGroup(key, owner, ConsumerGroups.parse(value));
    } else if (key.startsWith(keys.nodes())) {
      nodes.set(key.substring(keys.nodes().length()), value);
    }
  }

  Future<Void> leave() {
    joined.tryFail(ClusterErrors.left());
    return connection == null ? Future.succeededFuture() : connection.close();
  }

  /** Any thread, once it has joined. */
  boolean isConnected() {
    return lease.isFresh() && !own.isStalled();
  }

  /** Any thread, once it has joined. */
  Connection connection() {
    return connection;
  }

  // ---- HA

  /** Any thread, once it has joined. */
  synchronized Map<String, String> haMap(Context application) {
    if (ha == null) {
      ha = new HaComponents(loop, application, nodes, lease, haStore, () -> info);
    }
    return ha.map();
  }

  /** Any thread, once it has joined. */
  void listener(NodeListener listener) {
    if (ha == null) {
      nodes.listener(listener);
    } else {
      ha.listener(listener, locks);
    }
  }

  // ---- Event bus

  Future<Void> publish(NodeInfo published) {
    info = published;
    Future<Void> written = predecessors.retireByAddress(published).compose(none -> write());
    // A failure would end the start, and so stop the member. The write is repeated anyway.
    return connection.member() == null ? written : written.otherwiseEmpty();
  }

  private Future<Void> write() {
    own.put(keys.nodes() + id, () -> Nodes.value(info, member));
    return list();
  }

  /**
   * Asks the cluster if the copy lacks it: a new node's request may arrive first, and needs a
   * reply.
   */
  Future<NodeInfo> info(String node) {
    if (!node.equals(id)) {
      blocklist.connecting(node);
    }
    return nodes
        .info(node)
        .map(Future::succeededFuture)
        .orElseGet(
            () ->
                connection
                    .client()
                    .get(keys.nodes() + node)
                    .map(
                        item ->
                            Optional.ofNullable(item).map(KeyValue::value).flatMap(Nodes::parse))
                    .map(found -> found.orElseThrow(() -> ClusterErrors.unknownNode(node))));
  }

  Future<Void> addConsumer(long sequence, String address) {
    consumers.add(sequence, address);
    return list();
  }

  Future<Void> removeConsumer(long sequence) {
    consumers.remove(sequence);
    return list();
  }

  /** Updates the node's listing, and completes when all that was changed is written. */
  private Future<Void> list() {
    own.put(NodeListing.key(keys.cluster(), id), this::listing);
    return own.written();
  }

  private Buffer listing() {
    String eventBus = info == null ? "" : info.host() + ":" + info.port();
    return new NodeListing(keys.cluster(), id, eventBus, process, consumers.count())
        .value()
        .toBuffer();
  }

  /** As {@link ReadBarrier#pass}. */
  Future<Void> catchUp() {
    return barrier.pass();
  }

  // ---- Shared data

  /** Any thread, once it has joined. */
  StoredMap map(String name) {
    return new StoredMap(loop.scheduler(), data, mapQueue, expiry, keys.map(name));
  }

  /** Any thread, once it has joined. */
  StoredMap syncMap(String name) {
    return new StoredMap(loop.scheduler(), data, mapQueue, expiry, keys.syncMap(name));
  }

  /** Any thread, once it has joined. */
  io.balsa.client.Counter counter(String name) {
    return data.counterAt(keys.counter(name));
  }

  Future<Lock> lock(String name, long timeoutMillis) {
    return locks.acquire(name, keys.lock(name), timeoutMillis);
  }
}
