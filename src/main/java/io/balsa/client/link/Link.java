package io.balsa.client.link;

import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.client.GetOptions;
import io.balsa.client.Identity;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaseInfo;
import io.balsa.client.Membership;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.protocol.JsonField;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;

/**
 * One way to reach a cluster. Every request is answered within the link's request timeout; futures
 * fail with a {@link io.balsa.client.BalsaException} and complete on the context of the caller.
 *
 * <p>A link repeats what is safe to repeat: reads, writes that were refused before they reached a
 * log, writes with a {@link OnceKey}, and all requests for leases, of which one that nobody learnt
 * of expires. Where it repeats a write of which an attempt may have been done, a refusal that tells
 * only of the last attempt, such as one for want of a leader or of the session, is an {@link
 * io.balsa.client.OutcomeUnknownException}: refused means that none was or will be done. Any
 * thread, unless a method says otherwise.
 */
public interface Link {
  /**
   * Sends a request.
   *
   * @param document its fields as {@link io.balsa.protocol.Requests} reads them; bytes are text or
   *     buffers, see {@link JsonField}
   * @param once null for a write that may not be repeated
   * @return the document of the answer
   */
  Future<JsonObject> call(RequestKind kind, JsonObject document, Effect effect, OnceKey once);

  /** Writes a key. */
  default Future<PutResult> put(Buffer key, Buffer value, PutOptions options, OnceKey once) {
    JsonObject document = options.toJson().put("key", key).put("value", value);
    return write(RequestKind.PUT, document, once).map(PutResult::new);
  }

  /** Reads a key; null if it does not exist. */
  default Future<KeyValue> get(Buffer key, GetOptions options) {
    return call(RequestKind.GET, options.toJson().put("key", key), Effect.READ, null)
        .map(
            answer ->
                answer.getBoolean("found") ? new KeyValue(answer.getJsonObject("item")) : null);
  }

  /** Deletes a key. */
  default Future<DeleteResult> delete(Buffer key, DeleteOptions options, OnceKey once) {
    return write(RequestKind.DELETE, options.toJson().put("key", key), once).map(DeleteResult::new);
  }

  /** Deletes the keys with a prefix, which must not be empty. */
  default Future<DeleteResult> deletePrefix(Buffer prefix, OnceKey once) {
    return write(RequestKind.DELETE_PREFIX, new JsonObject().put("prefix", prefix), once)
        .map(DeleteResult::new);
  }

  /** Reads a page of keys. */
  default Future<RangeResult> range(RangeOptions options) {
    return call(RequestKind.RANGE, options.toJson(), Effect.READ, null).map(RangeResult::new);
  }

  /** Does a transaction; the key is ignored where it cannot write. */
  default Future<TxnResult> txn(Txn txn, OnceKey once) {
    return (txn.isReadOnly()
            ? call(RequestKind.TXN, txn.toJson(), Effect.READ, null)
            : write(RequestKind.TXN, txn.toJson(), once))
        .map(TxnResult::new);
  }

  /** Sends a transaction that writes. The caller repeats it if its outcome is unknown. */
  default Future<TxnResult> txnAttempt(Txn txn, OnceKey once) {
    return call(RequestKind.TXN, txn.toJson(), Effect.WRITE, once).map(TxnResult::new);
  }

  /** Sends a transaction that may be applied any number of times, so that it is safe to repeat. */
  default Future<TxnResult> idempotentTxn(Txn txn) {
    return call(RequestKind.TXN, txn.toJson(), Effect.LEASE, null).map(TxnResult::new);
  }

  /** Deletes a key that nobody writes again, so that the request is safe to repeat. */
  default Future<Void> deleteForGood(Buffer key) {
    return call(RequestKind.DELETE, new JsonObject().put("key", key), Effect.LEASE, null)
        .mapEmpty();
  }

  /**
   * Waits for some seconds until a key is the oldest of its lock. The caller repeats the request if
   * its outcome is unknown. Members before 0.3.0 refuse it.
   *
   * @return {@code first}, {@code waiting} or {@code gone}
   */
  default Future<String> waitForLock(String key, long createRevision) {
    JsonObject document = new JsonObject().put("key", key).put("createRevision", createRevision);
    return call(RequestKind.LOCK_WAIT, document, Effect.WAIT, null)
        .map(answer -> answer.getString("state"));
  }

  /** Sends a machine's encoded command, and returns the encoded result. */
  default Future<Buffer> submit(String machine, byte[] command, OnceKey once) {
    return write(RequestKind.COMMAND, machineCall(machine, "commandBase64", command), once)
        .map(answer -> JsonField.get(answer, "result"));
  }

  /** The same for a query. */
  default Future<Buffer> query(String machine, byte[] query) {
    return call(RequestKind.QUERY, machineCall(machine, "queryBase64", query), Effect.READ, null)
        .map(answer -> JsonField.get(answer, "result"));
  }

  /** In base64, so that input and result keep their exact bytes on every link. */
  private static JsonObject machineCall(String machine, String field, byte[] input) {
    return JsonObject.of("machine", machine, field, Base64.getEncoder().encodeToString(input));
  }

  /** Makes a lease. */
  default Future<LeaseInfo> grantLease(long ttlSeconds) {
    JsonObject document = new JsonObject().put("ttlSeconds", ttlSeconds);
    return call(RequestKind.LEASE_GRANT, document, Effect.LEASE, null).map(LeaseInfo::new);
  }

  /** Starts the time of a lease anew. */
  default Future<LeaseInfo> keepAlive(String leaseId) {
    JsonObject document = new JsonObject().put("id", leaseId);
    return call(RequestKind.LEASE_KEEP_ALIVE, document, Effect.RENEWAL, null).map(LeaseInfo::new);
  }

  /**
   * Returns an action for a request that is sent now and stays unanswered. It makes later requests
   * go to another member, and leaves those in flight alone. It does nothing if the link has moved
   * on by then, or cannot choose the member.
   */
  default Runnable failover() {
    return () -> {};
  }

  /** Ends a lease; refused as {@code lease-not-found} also if an earlier attempt has ended it. */
  default Future<Void> revokeLease(String leaseId) {
    JsonObject document = new JsonObject().put("id", leaseId);
    return call(RequestKind.LEASE_REVOKE, document, Effect.LEASE, null).mapEmpty();
  }

  /** Asks as whom the member knows this client. */
  default Future<Identity> whoAmI() {
    return call(RequestKind.WHO_AM_I, new JsonObject(), Effect.READ, null).map(Identity::new);
  }

  /** The members, as known to the one that answers. */
  default Future<Membership> members() {
    return call(RequestKind.MEMBERS, new JsonObject(), Effect.READ, null).map(Membership::new);
  }

  /** Changes the peer URLs of a member, which is given by name or id. */
  default Future<Membership> updateMember(String member, List<String> peerUrls) {
    return Future.failedFuture(Fault.notOnEventBus().asRefused());
  }

  /**
   * Begins a backup of the member that serves this link. It must be used on the caller's context.
   */
  default Future<Backup> backup() {
    return Future.failedFuture(Fault.notOnEventBus().asRefused());
  }

  private Future<JsonObject> write(RequestKind kind, JsonObject document, OnceKey once) {
    return call(kind, document, once == null ? Effect.WRITE : Effect.WRITE_ONCE, once);
  }

  /**
   * Opens a watch once: it ends with the connection or the member, and is not resumed here. Must be
   * called on a context, on which the sink is called and the watch must be used.
   *
   * @return completes when the watch is in place; no call of the sink comes before
   */
  Future<OpenWatch> watch(WatchOptions options, WatchSink sink);

  /** For how long a stream tries to resume, unless its options say otherwise. */
  default long outageMillis() {
    return Long.MAX_VALUE;
  }

  /** Lets go of connections. What is under way fails. */
  Future<Void> close();

  /** Takes what a watch delivers, in order. One of the last four is the last call. */
  interface WatchSink {
    /**
     * All changes of one revision.
     *
     * @param bytes what must be given back by {@link OpenWatch#credit} when the event is read
     */
    void changed(WatchEvent event, long bytes);

    /** Every change up to this revision has been delivered. */
    void progress(long revision);

    /** The member has this revision; changes before it may still come. */
    default void reached(long revision) {}

    /** The revision from which the watch should begin is compacted. */
    void compacted(long compactRevision);

    /** The watch was cut off because it was not read. */
    void slow(long resumeFrom);

    /**
     * The watch must not resume: its user may not see the keys, or an event cannot be delivered.
     */
    void denied(RefusedException why);

    /** The connection is gone, or the member is gone, silent or cut off from its cluster. */
    void ended(String reason);
  }

  /** A watch in place. */
  interface OpenWatch {
    /** Lets as many bytes of further events come. */
    void credit(long bytes);

    /** Ends it; the sink is not called any more. */
    void close();
  }

  /** A snapshot file that is read part by part. */
  interface Backup {
    /**
     * Bytes of the file.
     *
     * @param remainingBytes an estimate of what follows
     */
    record Part(Buffer bytes, long remainingBytes) {}

    /** The next part, which may be empty; null after the last. One call at a time. */
    Future<Part> next();

    /** Releases it. Not while a part is awaited. */
    void close();
  }
}
