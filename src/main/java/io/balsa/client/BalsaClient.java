package io.balsa.client;

import io.balsa.client.link.bus.EventBusLink;
import io.balsa.client.link.http.HttpLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.Libraries;
import io.balsa.machine.MachineType;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.function.Function;

/**
 * A client of a Balsa cluster: keys, transactions, watches and leases, and the coordination
 * primitives built on them. There are three kinds of client, which behave the same: {@code
 * Balsa.client()} calls an embedded member in process and without serialization, {@link #create}
 * connects over HTTP, and {@link #onEventBus} uses the event bus.
 *
 * <p>Clients are thread-safe. Futures complete on the caller's context, if it has one. Concurrent
 * calls have no defined order: wait for one before you send a call that depends on it. Unless
 * stated otherwise, arguments must not be null and results are never null.
 *
 * <p><b>Errors.</b> A future or stream fails with a {@link BalsaException}: a {@link
 * RefusedException} if the request had no effect, or an {@link OutcomeUnknownException} if it may
 * have been applied, or may still be. "Refused as {@code x}" means that the future fails with a
 * {@code RefusedException} of the kind {@code x}; see {@link ErrorKinds} and {@code
 * BalsaException.isTemporary()}. Any request can fail as {@code invalid} (an argument is out of
 * range), {@code permission-denied}, {@code too-many-requests}, {@code no-leader}, {@code
 * unreachable} or {@code timeout}, and a write as {@code too-large}, {@code space-exceeded} or
 * {@code disk-full}.
 *
 * <p><b>Retries.</b> The client retries whenever that is safe: reads, and writes that were refused
 * before they reached the log. A write with an unknown outcome is retried only in a session; see
 * {@link #exactlyOnce}. Unless stated otherwise, the request timeout bounds a call with all its
 * retries.
 *
 * <p><b>Timeouts.</b> Limit the wait for a lock, a permit or leadership with {@code
 * LockOptions.setWaitMillis}. A {@code timeout} or an expired {@code await} on the call's future
 * also withdraws the request, and so does disposing an RxJava subscription. A circuit breaker tells
 * Balsa nothing, so put it round {@code withLock}, which always releases its lock.
 *
 * <p><b>Keys and names.</b> A key has 1 to 4,096 bytes; strings are encoded as UTF-8. The prefix
 * {@code balsa/} is reserved: {@code balsa/lock/NAME/}, {@code balsa/semaphore/NAME/} and {@code
 * balsa/election/NAME/} have one key per holder or waiter, and the other primitives use {@code
 * balsa/counter/NAME}, {@code balsa/latch/NAME}, {@code balsa/job/NAME/} and {@code
 * balsa/service/NAME/ID}. A valid name has 1 to 128 characters, without spaces, control characters,
 * commas, slashes or equals signs. Jobs, services and their instances need valid names. Any text
 * but the empty string names a lock, semaphore, election, latch or counter: a text that is not a
 * valid name is escaped in the keys, so {@code a/b} and {@code a%2Fb} are one lock. A counter or
 * latch refuses {@code a%2Fb}, which is the escaped form of another name, as {@code invalid}.
 *
 * <p><b>Lifecycle.</b> A client from {@link #create} or {@link #onEventBus} is closed with the
 * verticle that created it, after that verticle's {@code stop} method. A client created outside a
 * verticle is closed with Vert.x, after the verticles have stopped. The undeployment waits for the
 * holders of the client's locks as {@link #close} does, and then up to 2 s for the release of its
 * leases and registrations. If several verticles share a client, create it outside them. A stream
 * is closed with the verticle that opened it, but a shared client's lock is held until it is
 * unlocked.
 *
 * <p>Undeploying a verticle cancels its jobs and leader tasks before its {@code stop} method, and
 * gives its waiting calls 5 s to get their lock. After that method, it cancels the other scoped
 * calls, and waits up to 30 s for all work, as {@link #close} does. Work that has not ended by then
 * is logged, and its hold is released one TTL later. Vert.x cancels the verticle's timers right
 * after {@code stop}, so work that waits for a timer must end in {@code stop}, or when {@link
 * BalsaLock#ended} or {@link Scope#cancelled} completes.
 *
 * <p>A closed client refuses all requests as {@code client-closed}. Inside a state machine's
 * command or query, a call has no effect and fails immediately with an {@link
 * IllegalStateException}; a method that returns a stream throws it.
 */
@VertxGen
public interface BalsaClient {
  /**
   * Creates an HTTP client that fails over between the given endpoints. It connects on first use.
   *
   * @throws IllegalArgumentException if there is no endpoint, or an endpoint, the request timeout
   *     or a TLS option is invalid
   * @throws IllegalStateException if Vert.x is older than 5.0
   */
  static BalsaClient create(Vertx vertx, BalsaClientOptions options) {
    Libraries.checkForClient();
    return InternalClient.ofCaller(vertx, () -> new HttpLink(vertx, options));
  }

  /**
   * Creates a client for any member on the event bus of this Vert.x instance, including members on
   * other nodes that run with {@code --event-bus clustered}. Requests are refused as {@code
   * no-member} if no member is listening.
   *
   * @param requestTimeoutMillis the timeout of a request, including its retries
   * @throws IllegalStateException if Vert.x is older than 5.0
   */
  static BalsaClient onEventBus(Vertx vertx, long requestTimeoutMillis) {
    Libraries.checkForEventBusClient();
    return InternalClient.ofCaller(vertx, () -> new EventBusLink(vertx, requestTimeoutMillis));
  }

  /** Writes a key. The future completes when the write is durable on a quorum. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, Buffer value) {
    return put(Buffer.buffer(key), value, new PutOptions());
  }

  /**
   * Writes a key, optionally with a lease, a TTL or a condition (compare-and-swap). Refused as
   * {@code precondition-failed} if a condition does not hold, and as {@code lease-not-found} if the
   * lease has expired or was revoked.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, Buffer value, PutOptions options) {
    return put(Buffer.buffer(key), value, options);
  }

  /** Writes a string as UTF-8. Read it back with {@code KeyValue.text()}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, String value) {
    return put(key, value, new PutOptions());
  }

  /**
   * Writes a string as UTF-8. See {@link #put(String, Buffer, PutOptions)} for the options and
   * failures.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, String value, PutOptions options) {
    return put(key, Buffer.buffer(value), options);
  }

  /** Writes a JSON object. Read it back with {@code KeyValue.json()}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, JsonObject value) {
    return put(key, value, new PutOptions());
  }

  /**
   * Writes a JSON object. See {@link #put(String, Buffer, PutOptions)} for the options and
   * failures.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, JsonObject value, PutOptions options) {
    return put(key, value.toBuffer(), options);
  }

  /**
   * Writes a binary key, with the options and failures of {@link #put(String, Buffer, PutOptions)}.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<PutResult> put(Buffer key, Buffer value, PutOptions options);

  /** Reads a key with linearizable consistency. The result is null if the key does not exist. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<@Nullable KeyValue> get(String key) {
    return get(Buffer.buffer(key), new GetOptions());
  }

  /**
   * Reads a key. The result is null if the key does not exist. Refused as {@code compacted} or
   * {@code future-revision} if the requested revision is not available.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<@Nullable KeyValue> get(String key, GetOptions options) {
    return get(Buffer.buffer(key), options);
  }

  /**
   * Reads a binary key, like {@link #get(String, GetOptions)}. The result is null if the key does
   * not exist.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<@Nullable KeyValue> get(Buffer key, GetOptions options);

  /** Deletes a key. Deleting a missing key succeeds, and does not create a revision. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<DeleteResult> delete(String key) {
    return delete(Buffer.buffer(key), new DeleteOptions());
  }

  /**
   * Deletes a key conditionally. Refused as {@code precondition-failed} if the condition does not
   * hold.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<DeleteResult> delete(String key, DeleteOptions options) {
    return delete(Buffer.buffer(key), options);
  }

  /** Deletes a binary key, like {@link #delete(String, DeleteOptions)}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<DeleteResult> delete(Buffer key, DeleteOptions options);

  /**
   * Atomically deletes all keys with a prefix. Refused as {@code invalid} if the prefix is empty.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<DeleteResult> deletePrefix(Buffer prefix);

  /**
   * Reads one page of the keys with a prefix. Refused as {@code compacted} or {@code
   * future-revision} if the revision is not available, and as {@code too-large} or {@code invalid}
   * if the page exceeds the response size limit.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<RangeResult> range(RangeOptions options);

  /** Streams all keys with a prefix; see {@link #scan(RangeOptions)}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default ReadStream<KeyValue> scan(String prefix) {
    return scan(new RangeOptions().setPrefix(Buffer.buffer(prefix)));
  }

  /**
   * Streams all keys with a prefix, in key order and at one revision. Pages are fetched on demand,
   * and only one is buffered. Pages grow while they arrive quickly, but never have more keys than a
   * limit that you have set with {@code RangeOptions.setLimit}. Use the stream's {@code collect}
   * for a range that fits in memory.
   *
   * <p>The stream starts when its handler is set. It fails as {@code compacted} if its revision is
   * compacted before the last page is read. The end handler is called only after the last item, and
   * not after a failure.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  ReadStream<KeyValue> scan(RangeOptions options);

  /**
   * Executes a transaction atomically. A condition that does not hold is not a failure; see {@code
   * succeeded()} of the {@code TxnResult}. Refused as {@code duplicate-key} if the transaction
   * writes a key twice, and as {@code lease-not-found} if a put's lease does not exist.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<TxnResult> txn(Txn txn);

  /**
   * Watches a key or a prefix. The future completes when the watch is established, and no later
   * change is missed. The stream resumes automatically, on another member if necessary, without
   * gaps or duplicates. It delivers events on the caller's context, or on one of the client's if
   * the caller has none. See {@link WatchStream} for how it fails.
   *
   * <p>A watch without a start revision starts after every write that was acknowledged before this
   * call, so opening it requires a quorum. On an embedded member that has not had a quorum since
   * its start, it waits for one. A {@code timeout} on the future, or {@code
   * WatchOptions.setOutageMillis}, limits that wait.
   */
  Future<WatchStream> watch(WatchOptions options);

  /**
   * Streams the current items of a key or prefix and then every change, to maintain a local cache.
   * The stream outlasts outages, compactions and restores, and then reports what has changed; see
   * {@link MirrorStream}.
   *
   * @param options the keys to mirror; the start revision {@code from} must not be set
   * @throws RefusedException of the kind {@code invalid} if {@code from} is set
   */
  MirrorStream mirror(WatchOptions options);

  /**
   * Grants a lease, and keeps it alive until it is revoked or the client is closed. If the response
   * to a grant is lost, that lease expires on its own.
   *
   * @param ttlSeconds the time to live (TTL), at least 1; the cluster may raise it to one and a
   *     half election timeouts. See {@link Lease} for how to choose it
   */
  Future<Lease> lease(long ttlSeconds);

  /**
   * Acquires a lock as {@link #lock(String, LockOptions)} does with the default options, waiting
   * indefinitely.
   */
  default Future<BalsaLock> lock(String name) {
    return lock(name, new LockOptions());
  }

  /**
   * Acquires a fair, exclusive, non-reentrant distributed lock. An unresponsive holder loses it
   * when its lease expires; see {@link BalsaLock} for how to guard against that.
   *
   * <p>A client's requests for one lock queue in the client, in order, and only the first of them
   * waits in the cluster, so the lock rotates among clients. If that one gives up, the next
   * inherits its place. Acquiring and releasing cost one log entry each.
   *
   * <p>Refused as {@code lock-timeout} if the wait time elapses, and as {@code lock-lost} if the
   * waiter's key or lease is gone, as after an outage longer than the TTL. In both cases the
   * request leaves the queue. Refused as {@code invalid} if the name is empty or an option is
   * invalid.
   */
  Future<BalsaLock> lock(String name, LockOptions options);

  /**
   * Runs work under a lock as {@link #withLock(String, LockOptions, Function)} does with the
   * default options.
   */
  default <T> Future<T> withLock(String name, Function<BalsaLock, Future<T>> work) {
    return withLock(name, new LockOptions(), work);
  }

  /**
   * Acquires a lock as {@link #lock(String, LockOptions)}, calls the work on the caller's context,
   * and releases the lock when the work has thrown or its future has completed. The result is the
   * work's, and follows the release. The work must not complete while one of its steps is still
   * running; see {@link Scope}.
   *
   * <p>If the work succeeds but the lock was lost meanwhile, the future fails with an {@link
   * OutcomeUnknownException} of the loss's kind. The work learns of a loss from {@link
   * BalsaLock#ended}. That also fails, as {@code client-closed}, when the client is being closed or
   * the verticle undeployed. The lock is kept until the work ends, but the outcome of work that has
   * listened is unknown then.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default <T> Future<T> withLock(
      String name, LockOptions options, Function<BalsaLock, Future<T>> work) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement withLock()");
  }

  /**
   * Returns a handle that reads and commands the job with this name, whatever its schedule is.
   *
   * @throws RefusedException of the kind {@code invalid} if the name is invalid
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default JobHandle job(String name) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement job()");
  }

  /**
   * Returns the job with this name, whose periods have this length and are counted in UTC.
   *
   * @throws RefusedException of the kind {@code invalid} if the name or the period is invalid
   */
  default Job job(String name, long periodMillis) {
    return job(name, new JobOptions().setPeriodMillis(periodMillis));
  }

  /**
   * Returns the job with this name, which runs once per period in the whole cluster.
   *
   * @throws RefusedException of the kind {@code invalid} if the name or an option is invalid
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Job job(String name, JobOptions options) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement job()");
  }

  /**
   * Lists all jobs that have keys in the store, sorted by name. A user must be allowed to read the
   * prefix {@code balsa/job/}.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<List<JobInfo>> jobs() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement jobs()");
  }

  /**
   * Limits how many runs of scheduled jobs this client and its sessions perform at the same time. A
   * run waits for its turn before it takes its job's lock, so another instance can take the run
   * meanwhile. Calls of {@code runIfDue} are not counted.
   *
   * <p>There is no limit by default. Jobs that wait for each other can deadlock under a limit.
   *
   * @throws IllegalArgumentException if the limit is less than 1
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default void limitConcurrentJobRuns(int limit) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement limitConcurrentJobRuns()");
  }

  /**
   * Acquires the read lock of this name. Readers share it, and exclude the holder of {@link
   * #lock(String, LockOptions)}, which is the write lock. Requests are served in order, so a reader
   * queues behind a waiting writer, and adjacent readers enter together. It fails and can be lost
   * like the write lock.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<BalsaLock> readLock(String name, LockOptions options) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement readLock()");
  }

  /**
   * Acquires one permit of a semaphore, which up to {@code permits} holders share. Requests are
   * served in order. It fails and can be lost like {@link #lock(String, LockOptions)}.
   *
   * @param permits 1 to 10,000, or the request is refused as {@code invalid}. If clients disagree,
   *     the lowest number among the holders and earlier waiters applies
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<BalsaLock> permit(String semaphore, int permits, LockOptions options) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement permit()");
  }

  /**
   * Returns the leader election with this name.
   *
   * @throws RefusedException of the kind {@code invalid} if the name is empty
   */
  Election election(String name);

  /**
   * Returns the partitions with this name, which the instances of an application share out.
   *
   * @param count 1 to 4,096
   * @throws RefusedException of the kind {@code invalid} if the name is empty or the count invalid
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Partitions partitions(String name, int count) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement partitions()");
  }

  /**
   * Returns the typed value that is stored as JSON in this key.
   *
   * @param type a type that {@code Codec.json} supports, usually a record
   * @param defaults the value while the key is missing; it also supplies missing components
   * @throws RefusedException of the kind {@code invalid} if the key is empty, or the defaults
   *     cannot be stored
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default <T> SharedValue<T> value(String key, Class<T> type, T defaults) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement value()");
  }

  /**
   * Returns the typed values that are stored as JSON under this prefix, one for each name.
   *
   * @param prefix ends with a slash, and does not begin with {@code balsa/}
   * @param type as for {@link #value}
   * @param defaults the value of a missing entry; it also supplies missing components
   * @throws RefusedException of the kind {@code invalid} if the prefix is invalid, or the defaults
   *     cannot be stored
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default <T> SharedValues<T> values(String prefix, Class<T> type, T defaults) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement values()");
  }

  /**
   * Returns the atomic counter with this name, which is initially 0.
   *
   * @throws RefusedException of the kind {@code invalid} if the name is empty
   */
  Counter counter(String name);

  /**
   * Returns the countdown latch with this name, which is open until its count is set.
   *
   * @throws RefusedException of the kind {@code invalid} if the name is empty
   */
  Latch latch(String name);

  /**
   * Returns the service with this name, to register and discover its instances.
   *
   * @throws RefusedException of the kind {@code invalid} if the name is invalid
   */
  Service service(String name);

  /**
   * Returns a client for the state machine of this type, which must be installed on the members.
   *
   * @throws NullPointerException if {@code type} is null
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default <C, R> MachineClient<C, R> machine(MachineType<C, R> type) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement machine()");
  }

  /**
   * Opens a session, and returns a client whose writes are idempotent: each takes effect once,
   * however often it is retried. A write with an unknown outcome is retried while the session
   * lives, for at most its TTL, and only then fails with an {@link OutcomeUnknownException}. Up to
   * 128 writes are in flight and 1,024 queued; further ones are refused as {@code
   * too-many-requests}.
   *
   * <p>The session is a lease that is kept alive. Once it has ended, all writes are refused as
   * {@code lease-not-found}; open a new session to continue. Closing the returned client ends the
   * session, and leaves this client open. Leases, including those of locks, are granted outside the
   * session, because a duplicate grant is harmless.
   *
   * @param ttlSeconds the session's TTL, as for {@link #lease}
   */
  Future<BalsaClient> exactlyOnce(long ttlSeconds);

  /** Returns the authenticated user and its roles, for example to check them at startup. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Identity> whoAmI();

  /**
   * Returns the administration API: members, machines, status and backups.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Admin admin() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement admin()");
  }

  /**
   * Closes the client. It first cancels its routines and scoped calls, and waits up to 30 s for
   * their work, which can still use the client. Then it ends its watches and sessions, revokes its
   * leases, which releases its locks, leaderships and registrations, and closes its connections.
   * This method is idempotent. It succeeds even if a lease cannot be revoked; that lease expires
   * after its TTL.
   *
   * <p>The holder of a lock, permit or leadership is notified through {@link BalsaLock#ended}, and
   * the close waits up to one TTL for the release. A lock that is not released by then is logged,
   * and expires after its TTL.
   *
   * <p>Work that has not ended within the 30 s is logged, and no lease is revoked: they all expire.
   * If the work's function itself calls this method, the future succeeds at once, and the client
   * closes when the work has ended. A later stage of the work must not wait for the future.
   */
  Future<Void> close();
}
