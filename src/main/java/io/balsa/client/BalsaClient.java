package io.balsa.client;

import io.balsa.client.link.EventBusLink;
import io.balsa.client.link.HttpLink;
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

/**
 * A client of a Balsa cluster: keys, transactions, watches and leases, and what applications build
 * on them. There are three ways to get one, and all behave alike: {@code Balsa.client} of a member
 * in the same Vert.x, {@link #create} over the network, {@link #onEventBus} over the event bus.
 *
 * <p>Any thread. Futures complete on the context of the caller where it has one. A failed future
 * has a {@link BalsaException}: {@link RefusedException} when nothing has happened, {@link
 * OutcomeUnknownException} when that cannot be told.
 *
 * <p>A client repeats by itself what is safe to repeat: reads, and writes that were refused before
 * they reached a log. Everything else it repeats only with a session, see {@link #exactlyOnce}.
 *
 * <p>Keys have 1 to 4,096 bytes; where they are given as text they are its UTF-8 form. Those that
 * begin with {@code balsa/} are for what this client makes itself: {@code balsa/lock/NAME/}, {@code
 * balsa/semaphore/NAME/} and {@code balsa/election/NAME/} with a key for each who wants it, {@code
 * balsa/counter/NAME}, {@code balsa/latch/NAME}, {@code balsa/service/NAME/ID}. Such names have 1
 * to 128 characters without spaces, control characters, commas, slashes and equals signs.
 *
 * <p>A client of {@link #create} or {@link #onEventBus} is closed with the verticle that created
 * it, or else with the Vert.x, and gives its leases, locks and registrations back. That end waits
 * up to 2 s for the cluster. A stream also ends with the verticle that opened it.
 *
 * <p>Once it is closed, a client refuses everything as {@code client-closed}. Inside a machine's
 * command or query, a call fails at once with an {@link IllegalStateException} and has no effect; a
 * method that returns a stream throws it.
 */
@VertxGen
public interface BalsaClient {
  /**
   * A client over the network, HTTP to any of several endpoints. Connects when it is used.
   *
   * @throws IllegalStateException if Vert.x is older than 5.0
   */
  static BalsaClient create(Vertx vertx, BalsaClientOptions options) {
    Libraries.checkForClient();
    return InternalClient.ofCaller(vertx, () -> new HttpLink(vertx, options));
  }

  /**
   * A client over the event bus of this Vert.x, for a member in the same JVM or, where members were
   * started with a clustered event bus, anywhere in its cluster.
   *
   * @param requestTimeoutMillis how long a request waits for its answer
   * @throws IllegalStateException if Vert.x is older than 5.0
   */
  static BalsaClient onEventBus(Vertx vertx, long requestTimeoutMillis) {
    Libraries.checkForClient();
    return InternalClient.ofCaller(vertx, () -> new EventBusLink(vertx, requestTimeoutMillis));
  }

  /** Writes a key. Done when a quorum has it on disk. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, Buffer value) {
    return put(Buffer.buffer(key), value, new PutOptions());
  }

  /** Writes a key if the conditions hold: refused as {@code precondition-failed} if they do not. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, Buffer value, PutOptions options) {
    return put(Buffer.buffer(key), value, options);
  }

  /** Writes text, as UTF-8: {@link KeyValue#text} reads it. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, String value) {
    return put(key, value, new PutOptions());
  }

  /** Writes text if the conditions hold, as {@link #put(String, Buffer, PutOptions)}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, String value, PutOptions options) {
    return put(key, Buffer.buffer(value), options);
  }

  /** Writes a JSON object: {@link KeyValue#json} reads it. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, JsonObject value) {
    return put(key, value, new PutOptions());
  }

  /** Writes a JSON object if the conditions hold, as {@link #put(String, Buffer, PutOptions)}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<PutResult> put(String key, JsonObject value, PutOptions options) {
    return put(key, value.toBuffer(), options);
  }

  /** Writes a key of any bytes, as {@link #put(String, Buffer, PutOptions)}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<PutResult> put(Buffer key, Buffer value, PutOptions options);

  /** Reads a key, linearizable; null if it does not exist. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<@Nullable KeyValue> get(String key) {
    return get(Buffer.buffer(key), new GetOptions());
  }

  /** Reads a key; null if it does not exist. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<@Nullable KeyValue> get(String key, GetOptions options) {
    return get(Buffer.buffer(key), options);
  }

  /** Reads a key of any bytes; null if it does not exist. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<@Nullable KeyValue> get(Buffer key, GetOptions options);

  /** Deletes a key; a missing one deletes nothing and takes no revision. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<DeleteResult> delete(String key) {
    return delete(Buffer.buffer(key), new DeleteOptions());
  }

  /** Deletes a key if the conditions hold: refused as {@code precondition-failed} if not. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<DeleteResult> delete(String key, DeleteOptions options) {
    return delete(Buffer.buffer(key), options);
  }

  /** Deletes a key of any bytes, as {@link #delete(String, DeleteOptions)}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<DeleteResult> delete(Buffer key, DeleteOptions options);

  /** Deletes every key that begins so, in one step; the prefix must not be empty. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<DeleteResult> deletePrefix(Buffer prefix);

  /** Reads one page of keys that begin alike. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<RangeResult> range(RangeOptions options);

  /** Reads all keys that begin so, see {@link #scan(RangeOptions)}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default ReadStream<KeyValue> scan(String prefix) {
    return scan(
        new RangeOptions().setPrefix(Buffer.buffer(prefix)).setLimit(RangeOptions.LIMIT_MAX));
  }

  /**
   * Reads all keys that begin alike, in their order and at one revision, however many they are. It
   * reads them page by page as they are taken, and holds one page; {@link RangeOptions#setLimit}
   * has the most keys of a page, which has fewer where values are large. {@code collect} of the
   * stream makes a list of a range that fits in memory.
   *
   * <p>The stream begins when it gets a handler. It fails as {@code compacted} if its revision is
   * compacted before all is read. Its end handler is called only when all is read.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  ReadStream<KeyValue> scan(RangeOptions options);

  /** Does a transaction in one step. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<TxnResult> txn(Txn txn);

  /**
   * Watches keys. The future completes when the watch is in place: no change after that is missed.
   * The stream resumes by itself, without gap or repeat, on another member too. It delivers on the
   * context of the caller, or on one of the client's where the caller has none.
   *
   * <p>A watch from now on begins behind every write that was acknowledged before it was asked for:
   * so a quorum must answer for it to open.
   */
  Future<WatchStream> watch(WatchOptions options);

  /**
   * Reads the items of a key or prefix and then each change, without a gap, also after a compaction
   * or a restore: for configuration, routes and all else that an application keeps a copy of.
   *
   * @param options which keys; {@code from} must not be set
   * @throws RefusedException if it is
   */
  MirrorStream mirror(WatchOptions options);

  /**
   * Makes a lease and keeps it alive until it is revoked or the client is closed. One that was made
   * though its answer was lost ends by itself.
   *
   * @param ttlSeconds how long it outlives this client, 1 or more; the cluster may raise it to one
   *     and a half election timeouts
   */
  Future<Lease> lease(long ttlSeconds);

  /** Waits for a lock as long as it takes, see {@link #lock(String, LockOptions)}. */
  default Future<BalsaLock> lock(String name) {
    return lock(name, new LockOptions());
  }

  /**
   * Waits for a lock that one holder has at a time. Clients take turns, and the requests of one
   * client are served in order. A holder that stops responding loses it when its lease ends: see
   * {@link BalsaLock} for what that asks of the code under the lock.
   *
   * <p>Refused as {@code lock-timeout} if it was not had in time, and as {@code lock-lost} if the
   * place in the queue was lost, as when the cluster did not answer for the whole time to live; in
   * either case the place is given up.
   */
  Future<BalsaLock> lock(String name, LockOptions options);

  /**
   * Waits for the lock of this name as a reader. Readers hold it together, and exclude the holder
   * of {@link #lock(String, LockOptions)}, which is the write lock. Requests are served in order,
   * so a reader waits behind a waiting writer. It is lost and refused as that lock is.
   *
   * @throws UnsupportedOperationException if this client is not Balsa's own, and predates the
   *     method
   */
  default Future<BalsaLock> readLock(String name, LockOptions options) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement readLock()");
  }

  /**
   * Waits for one permit of a semaphore: a lock that up to {@code permits} holders have at a time.
   * Requests are served in order. It is lost and refused as {@link #lock(String, LockOptions)} is.
   *
   * @param permits 1 to 10,000. If clients disagree, the lowest number of a holder or an earlier
   *     waiter applies
   * @throws UnsupportedOperationException if this client is not Balsa's own, and predates the
   *     method
   */
  default Future<BalsaLock> permit(String semaphore, int permits, LockOptions options) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement permit()");
  }

  /**
   * The election of this name.
   *
   * @throws RefusedException if the name breaks the rule
   */
  Election election(String name);

  /**
   * The counter of this name, 0 until it is changed.
   *
   * @throws RefusedException if the name breaks the rule
   */
  Counter counter(String name);

  /**
   * The latch of this name, open until it is set.
   *
   * @throws RefusedException if the name breaks the rule
   */
  Latch latch(String name);

  /**
   * The service of this name: its instances, and a place in their list.
   *
   * @throws RefusedException if the name breaks the rule
   */
  Service service(String name);

  /**
   * The application's state machine of this type, which must be installed on the members.
   *
   * @throws UnsupportedOperationException if this client is not Balsa's own, and predates the
   *     method
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default <C, R> MachineClient<C, R> machine(MachineType<C, R> type) {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement machine()");
  }

  /**
   * A client with a session: each of its writes takes effect once however often it has to be sent.
   * One whose outcome is not known is sent again for as long as the session lives, and for its time
   * to live at most; only then it ends as {@link OutcomeUnknownException}. At most 128 writes are
   * under way at once, 1,024 more wait their turn, and those beyond are refused as {@code
   * too-many-requests}.
   *
   * <p>The session is a lease, kept alive. Once it has ended, every further write is refused as
   * {@code lease-not-found}; the way on is another session. Closing the client ends the session,
   * and leaves this client as it is. Leases are made as without a session, also those of locks:
   * there it costs nothing to make one twice.
   *
   * @param ttlSeconds how long the session outlives this client, as for {@link #lease}
   */
  Future<BalsaClient> exactlyOnce(long ttlSeconds);

  /**
   * As whom the cluster knows this client: for a check at the start that its user may do what it
   * needs, and for support.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Identity> whoAmI();

  /**
   * The cluster's members, machines, status and backups.
   *
   * @throws UnsupportedOperationException if this client is not Balsa's own, and predates the
   *     method
   */
  default Admin admin() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement admin()");
  }

  /**
   * Ends its watches and sessions, revokes its leases, and with them lets go of its locks and
   * offices; then lets go of its connections. Always succeeds: a lease that the cluster does not
   * revoke when it is asked once more ends with its time to live.
   */
  Future<Void> close();
}
