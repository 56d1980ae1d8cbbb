package io.balsa.client.recipe;

import io.balsa.bus.MachineThreads;
import io.balsa.client.Admin;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.Counter;
import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.client.Election;
import io.balsa.client.GetOptions;
import io.balsa.client.Identity;
import io.balsa.client.KeyValue;
import io.balsa.client.Latch;
import io.balsa.client.Leadership;
import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.client.LockOptions;
import io.balsa.client.MirrorStream;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Service;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.link.Link;
import io.balsa.client.link.OnceKey;
import io.balsa.machine.MachineType;
import io.vertx.core.Closeable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;

/**
 * A client over a link. It passes requests on, and owns the watches, leases and sessions until it
 * is closed.
 *
 * <p>Counters and latches use only the public methods of this class. So those of a client with a
 * session send their writes in this session. Locks and elections have leases of that client.
 */
public final class StandardClient implements BalsaClient {
  private final ClientContext clientContext;
  private final Link link;
  private final WriteSender writer;
  private final CommandSession commands; // Unused if the writer is a session.
  private final Supplier<Future<Void>> release; // Called last by close.
  // Each with the hook that ends it with the verticle that reads it.
  private final Map<ResumingWatch, Closeable> watches = new ConcurrentHashMap<>();
  // Used on the client context only.
  private final Set<KeptLease> leases = new LinkedHashSet<>();
  private final Set<StandardClient> sessions = new LinkedHashSet<>();
  private final Set<Future<?>> granting = new LinkedHashSet<>();
  private final Map<String, AdditionBatcher> additions = new HashMap<>();
  private final Map<Long, SharedLease> sharedLeases = new HashMap<>(); // By time to live.
  private Future<Void> closed; // Null while it is open.

  private StandardClient(
      ClientContext clientContext, Link link, WriteSender writer, Supplier<Future<Void>> release) {
    this.clientContext = clientContext;
    this.link = link;
    this.writer = writer;
    this.commands =
        new CommandSession(clientContext, () -> grant(clientContext, CommandSession.TTL_SECONDS));
    this.release = release;
  }

  /** A client that closes this link when it is closed. Any thread. */
  public static StandardClient over(Vertx vertx, Link link) {
    return create(vertx, link, link::close);
  }

  /**
   * A client that is closed with the calling verticle, or else with the Vert.x. Any thread.
   *
   * @param link opens the link, before this method returns
   */
  public static StandardClient ofCaller(Vertx vertx, Supplier<Link> link) {
    return Ownership.create(vertx, link);
  }

  static StandardClient create(Vertx vertx, Link link, Supplier<Future<Void>> release) {
    return new StandardClient(ClientContext.create(vertx), link, WriteSender.PLAIN, release);
  }

  Link link() {
    return link;
  }

  ClientContext context() {
    return clientContext;
  }

  // ---- Keys

  @Override
  public Future<PutResult> put(Buffer key, Buffer value, PutOptions options) {
    return write(once -> link.put(key, value, options, once));
  }

  @Override
  public Future<KeyValue> get(Buffer key, GetOptions options) {
    return call(() -> link.get(key, options));
  }

  @Override
  public Future<DeleteResult> delete(Buffer key, DeleteOptions options) {
    return write(once -> link.delete(key, options, once));
  }

  @Override
  public Future<DeleteResult> deletePrefix(Buffer prefix) {
    return write(once -> link.deletePrefix(prefix, once));
  }

  @Override
  public Future<RangeResult> range(RangeOptions options) {
    return call(() -> link.range(options));
  }

  @Override
  public ReadStream<KeyValue> scan(RangeOptions options) {
    return new ItemStream(this, options);
  }

  @Override
  public Future<TxnResult> txn(Txn txn) {
    return txn.isReadOnly() ? call(() -> link.txn(txn, null)) : write(once -> link.txn(txn, once));
  }

  /** A transaction that may be applied any number of times: it fails over as a read does. */
  public Future<TxnResult> idempotentTxn(Txn txn) {
    return call(() -> link.idempotentTxn(txn));
  }

  @Override
  public Future<Identity> whoAmI() {
    return call(link::whoAmI);
  }

  @Override
  public Admin admin() {
    return new StandardAdmin(this);
  }

  /** Makes a request outside of any session, unless the client is closed. */
  <T> Future<T> call(Supplier<Future<T>> request) {
    if (MachineThreads.isCurrent()) {
      return Future.failedFuture(MachineThreads.callRefused());
    }
    return CallSite.mark(clientContext.isClosed() ? refusedAsClosed() : request.get());
  }

  /** Sends a write, in the session if there is one. */
  <T> Future<T> write(Function<OnceKey, Future<T>> request) {
    if (MachineThreads.isCurrent()) {
      return Future.failedFuture(MachineThreads.callRefused());
    }
    return CallSite.mark(clientContext.isClosed() ? refusedAsClosed() : writer.send(request));
  }

  private <T> Future<T> refusedAsClosed() {
    Promise<T> promise = ClientContext.promise();
    promise.fail(clientContext.closedError());
    return promise.future();
  }

  // ---- Machines

  @Override
  public <C, R> TypedMachine<C, R> machine(MachineType<C, R> type) {
    return new TypedMachine<>(this, Objects.requireNonNull(type, "type"));
  }

  /** Sends the command of a machine, in a session unless the store is too full to open one. */
  <T> Future<T> command(Function<OnceKey, Future<T>> request) {
    return writer instanceof Session session
        ? session.sendCommand(request)
        : commands.sendEvenIfFull(request);
  }

  // ---- Watches

  @Override
  public Future<WatchStream> watch(WatchOptions options) {
    return watch(options, reason -> {});
  }

  /** The same; {@code onLoss} gets the reason once for each outage, on the stream's context. */
  public Future<WatchStream> watch(WatchOptions options, Consumer<String> onLoss) {
    if (MachineThreads.isCurrent()) {
      return Future.failedFuture(MachineThreads.callRefused());
    }
    ContextInternal context = clientContext.contextOfCaller();
    WatchOptions copy = new WatchOptions(options);
    ResumingWatch watch =
        new ResumingWatch(
            clientContext, context, link, copy, onLoss, over -> forget(over, context));
    Promise<WatchStream> placed = ClientContext.promise();
    Closeable hook =
        done -> {
          watch.cut();
          done.succeed();
        };
    // Its timers end with the verticle, so it could not resume.
    if (context.isDeployment() && !context.closeFuture().add(hook)) {
      placed.fail(ClientErrors.streamClosed());
      return placed.future();
    }
    watches.put(watch, hook);
    if (context.isRunningOnContext()) {
      open(watch, copy, placed);
    } else {
      context.runOnContext(none -> open(watch, copy, placed));
    }
    return CallSite.mark(placed.future());
  }

  private void forget(ResumingWatch watch, ContextInternal context) {
    Closeable hook = watches.remove(watch);
    if (hook != null && context.isDeployment()) {
      context.closeFuture().remove(hook);
    }
  }

  @Override
  public MirrorStream mirror(WatchOptions options) {
    if (options.getFrom() != 0) {
      throw ClientErrors.invalid(
          "from: found " + options.getFrom() + ", expected none: a mirror begins with all items");
    }
    return new RangeMirror(this, new WatchOptions(options));
  }

  private void open(ResumingWatch watch, WatchOptions options, Promise<WatchStream> placed) {
    long from = options.getFrom();
    // Resolve "now" to a revision, so that the watch can resume before its first event.
    Future<Long> start =
        from == 0
            ? call(() -> ResumingWatch.revision(link, options)).map(now -> now + 1)
            : Future.succeededFuture(from);
    start
        .compose(
            first ->
                clientContext.isClosed()
                    ? Future.failedFuture(clientContext.closedError())
                    : watch.open(first))
        .onFailure(failure -> watch.cut())
        .onComplete(placed);
  }

  // ---- Leases and sessions

  @Override
  public Future<Lease> lease(long ttlSeconds) {
    return keptLease(ttlSeconds).map(lease -> lease);
  }

  /** Grants a lease that nobody renews or revokes: it ends after its time to live. */
  public Future<LeaseInfo> expiringLease(long ttlSeconds) {
    return call(() -> link.grantLease(ttlSeconds));
  }

  /** Grants a lease, and keeps it alive through outages of any length. */
  public Future<StandingLease> standingLease(long ttlSeconds) {
    return clientContext.call(
        () -> grant(clientContext, ttlSeconds).map(lease -> new StandingLease(this, lease)));
  }

  /** Keeps another owner's lease alive while the stream is open. Its items are the renewals. */
  public ReadStream<LeaseInfo> keepAlive(String leaseId) {
    return new RenewalStream(this, leaseId);
  }

  Future<KeptLease> keptLease(long ttlSeconds) {
    return clientContext.call(() -> grant(clientContext, ttlSeconds));
  }

  /** The lease for another key of a lock. On the client context. */
  SharedLease sharedLease(long ttlSeconds) {
    SharedLease lease = sharedLeases.get(ttlSeconds);
    if (lease != null && lease.takesKeys()) {
      return lease;
    }
    if (lease != null) {
      lease.retire();
    }
    lease =
        new SharedLease(
            clientContext,
            keptLease(ttlSeconds),
            retired -> sharedLeases.remove(ttlSeconds, retired));
    if (lease.takesKeys()) { // Or it was refused at once.
      sharedLeases.put(ttlSeconds, lease);
    }
    return lease;
  }

  /** Grants a lease to this client or to one of its sessions. */
  private Future<KeptLease> grant(ClientContext owner, long ttlSeconds) {
    long asked = System.nanoTime();
    Promise<KeptLease> granted = Promise.promise();
    Future<KeptLease> future = granted.future();
    granting.add(future);
    // The lambda holds this client: while it has a lease, its owner can close it.
    link.grantLease(ttlSeconds)
        .map(info -> new KeptLease(owner, link, info, asked, over -> leases.remove(over)))
        .onComplete(
            answer -> {
              granting.remove(future);
              if (answer.succeeded()) {
                leases.add(answer.result());
              }
              if (answer.succeeded() && clientContext.isClosed()) {
                // The close method waits for this lease and revokes it.
                granted.fail(clientContext.closedError());
              } else {
                granted.handle(answer);
              }
            });
    return future.compose(KeptLease::usable);
  }

  @Override
  public Future<BalsaClient> exactlyOnce(long ttlSeconds) {
    ClientContext shared = clientContext.share();
    return clientContext.call(() -> grant(shared, ttlSeconds).map(lease -> session(shared, lease)));
  }

  /**
   * As {@link #exactlyOnce}, but opens a session at its first write, and another whenever that has
   * ended. It is closed together with this client.
   */
  public StandardClient inSessions(long ttlSeconds) {
    WriteSender sender = new CommandSession(clientContext, () -> grant(clientContext, ttlSeconds));
    return new StandardClient(clientContext, link, sender, this::close);
  }

  private BalsaClient session(ClientContext shared, KeptLease lease) {
    Session session = new Session(shared, lease);
    StandardClient client = new StandardClient(shared, link, session, session::end);
    sessions.add(client);
    lease.ended().onComplete(none -> sessions.remove(client));
    return client;
  }

  // ---- Recipes

  @Override
  public Future<BalsaLock> lock(String name, LockOptions options) {
    return lock(name, options, Promise.promise().future());
  }

  /** The same, but refused as {@code lock-timeout} if it would have to wait after {@code stop}. */
  public Future<BalsaLock> lock(String name, LockOptions options, Future<?> stop) {
    LockOptions copy = new LockOptions(options);
    return clientContext.call(
        () -> {
          String prefix = RecipeKeys.lock(name);
          Future<String> holder =
              copy.getHolder() == null
                  ? ProcessName.get()
                  : Future.succeededFuture(copy.getHolder());
          return holder
              .compose(text -> QueuedLock.acquire(this, prefix, Buffer.buffer(text), copy, stop))
              .map(lock -> lock);
        });
  }

  @Override
  public Election election(String name) {
    return new QueueElection(this, RecipeKeys.election(name));
  }

  /** As {@link Election#campaign}, with the {@code stop} of a lock. */
  public Future<Leadership> campaign(
      String name, Buffer value, LockOptions options, Future<?> stop) {
    return new QueueElection(this, RecipeKeys.election(name)).campaign(value, options, stop);
  }

  /** As {@link Election#observe}, but outlasts any outage. */
  public ReadStream<KeyValue> leaders(String name) {
    return new LeaderStream(this, RecipeKeys.election(name), Outage.ENDLESS);
  }

  @Override
  public Counter counter(String name) {
    return counterAt(RecipeKeys.counter(name));
  }

  /** A counter in a key of the caller's choice. */
  public Counter counterAt(String key) {
    return new KeyCounter(this, key);
  }

  @Override
  public Latch latch(String name) {
    return new KeyLatch(this, RecipeKeys.latch(name));
  }

  @Override
  public Service service(String name) {
    return new KeyService(this, RecipeKeys.service(name));
  }

  /** The batcher of a number, created by its first addition. On the client context. */
  AdditionBatcher additions(NumberKey number, LongBinaryOperator rule) {
    return additions.computeIfAbsent(
        number.key(), key -> new AdditionBatcher(number, rule, () -> additions.remove(key)));
  }

  // ---- Closing

  @Override
  public Future<Void> close() {
    if (MachineThreads.isCurrent()) {
      return Future.failedFuture(MachineThreads.callRefused());
    }
    Promise<Void> promise = ClientContext.promise();
    clientContext.run(
        () -> {
          if (closed == null) {
            closed = end();
          }
          closed.onComplete(promise);
        });
    return promise.future();
  }

  /**
   * Closes the client because its link is gone for good. Requests, streams and leases fail with the
   * reason; no lease is revoked. Any thread.
   */
  public Future<Void> abort(String reason) {
    clientContext.run(
        () -> {
          if (closed == null) {
            RefusedException why = ClientErrors.closed(reason);
            fail(why);
            lose(why);
          }
        });
    return close();
  }

  private void fail(RefusedException why) {
    clientContext.fail(why);
    sessions.forEach(session -> session.fail(why));
  }

  private void lose(RefusedException why) {
    // A session leaves the set when its lease is lost, so it is closed here.
    List<StandardClient> open = List.copyOf(sessions);
    List.copyOf(leases).forEach(lease -> lease.lose(why));
    for (StandardClient session : open) {
      session.lose(why);
      session.close();
    }
  }

  /** Closes the link now, so that a close which waits for the cluster ends. */
  Future<Void> release() {
    return release.get();
  }

  private Future<Void> end() {
    clientContext.close();
    commands.end();
    List<Future<?>> ending = new ArrayList<>();
    watches.keySet().forEach(watch -> ending.add(watch.cut()));
    List.copyOf(sessions).forEach(session -> ending.add(session.close()));
    ending.addAll(granting);
    return settled(ending)
        .compose(none -> settled(List.copyOf(leases).stream().map(KeptLease::end).toList()))
        .compose(none -> release())
        .otherwiseEmpty();
  }

  /** Ignores failures: leases that cannot be revoked now expire. */
  private static Future<Void> settled(List<? extends Future<?>> futures) {
    return futures.isEmpty()
        ? Future.succeededFuture()
        : Future.join(futures).<Void>mapEmpty().otherwiseEmpty();
  }
}
