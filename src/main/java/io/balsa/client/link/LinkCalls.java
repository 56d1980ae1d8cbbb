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
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.LinkCall.Local;
import io.balsa.client.link.LinkCall.Remote;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request.LockWait.Until;
import io.balsa.protocol.JsonField;
import io.balsa.protocol.RangePage;
import io.balsa.protocol.ReplyJson;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.TxnJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Creates the {@link LinkCall} for each client operation, such as a put or a lease renewal. Each
 * factory method defines how the request is encoded, how the result is decoded, and whether a retry
 * is safe.
 */
public final class LinkCalls {
  private LinkCalls() {}

  // ---- Keys

  public static LinkCall<PutResult> put(Buffer key, Buffer value, PutOptions options) {
    return of(
        RequestKind.PUT,
        Effect.WRITE,
        new Remote<>(() -> options.toJson().put("key", key).put("value", value), PutResult::new),
        new Local<>(() -> LocalFields.put(key, value, options), LocalResults::put));
  }

  /** Reads one key. The result is null if the key does not exist. */
  public static LinkCall<KeyValue> get(Buffer key, GetOptions options) {
    return of(
        RequestKind.GET,
        Effect.READ,
        new Remote<>(
            () -> options.toJson().put("key", key),
            json -> json.getBoolean("found") ? new KeyValue(json.getJsonObject("item")) : null),
        new Local<>(() -> LocalFields.get(key, options), LocalResults::found));
  }

  public static LinkCall<DeleteResult> delete(Buffer key, DeleteOptions options) {
    return of(
        RequestKind.DELETE,
        Effect.WRITE,
        new Remote<>(() -> options.toJson().put("key", key), DeleteResult::new),
        new Local<>(() -> LocalFields.delete(key, options), LocalResults::deleted));
  }

  public static LinkCall<DeleteResult> deletePrefix(Buffer prefix) {
    return of(
        RequestKind.DELETE_PREFIX,
        Effect.WRITE,
        new Remote<>(() -> JsonObject.of("prefix", prefix), DeleteResult::new),
        new Local<>(() -> LocalFields.of("prefix", prefix), LocalResults::deleted));
  }

  public static LinkCall<RangeResult> range(RangeOptions page) {
    return range(page, null);
  }

  /**
   * Reads one page with a size limit. A page with a single item may exceed the limit.
   *
   * @param maxBytes the limit for keys and values, or null for none. With a limit, a link that has
   *     {@link LargePages} accepts more than 1,000 keys
   */
  public static LinkCall<RangeResult> range(RangeOptions page, Long maxBytes) {
    // Copy the options, because they are needed again to decode the result.
    RangeOptions options = new RangeOptions(page);
    Bytes prefix = Bytes.wrap(options.getPrefix().getBytes());
    return of(
        RequestKind.RANGE,
        Effect.READ,
        new Remote<>(
            () ->
                maxBytes == null
                    ? options.toJson()
                    : options.toJson().put(RangePage.MAX_BYTES, maxBytes),
            RangeResult::new,
            result -> result),
        new Local<>(
            () -> LocalFields.range(prefix, options, maxBytes),
            reply ->
                LocalResults.page(
                    reply,
                    RangePage.of(prefix, options.getAfter(), options.getRevision()),
                    options.isKeysOnly())));
  }

  public static LinkCall<TxnResult> txn(Txn txn) {
    return of(
        RequestKind.TXN,
        txn.isReadOnly() ? Effect.READ : Effect.WRITE,
        new Remote<>(() -> TxnDocument.of(txn), TxnResult::new),
        new Local<>(() -> LocalFields.txn(txn), LocalResults::txn));
  }

  /** Runs a transaction on the sole condition that no key has the prefix. */
  public static LinkCall<TxnResult> txnIfNone(String prefix, Txn writes) {
    return txnIfAll(prefix, "version", 0L, writes);
  }

  /** Runs a transaction on the sole condition that no key with the prefix has a lease. */
  public static LinkCall<TxnResult> txnIfNoLease(String prefix, Txn txn) {
    return txnIfAll(prefix, "lease", "0", txn);
  }

  private static LinkCall<TxnResult> txnIfAll(String prefix, String target, Object value, Txn txn) {
    return of(
        RequestKind.TXN,
        txn.isReadOnly() ? Effect.READ : Effect.WRITE,
        new Remote<>(
            () -> TxnJson.ifAll(prefix, target, value, TxnDocument.of(txn)), TxnResult::new),
        new Local<>(() -> LocalFields.txnIfAll(prefix, target, value, txn), LocalResults::txn));
  }

  /**
   * Adds to the number stored in a key. The result is the previous number. This call needs cluster
   * version 4 or later.
   *
   * @param stopsAtZero whether a sum of 0 or less deletes the key
   */
  public static LinkCall<Long> add(String key, long delta, boolean stopsAtZero) {
    return of(
        RequestKind.ADD,
        Effect.WRITE,
        new Remote<>(
            () -> JsonObject.of("key", key, "delta", delta, "stopAtZero", stopsAtZero),
            json -> json.getLong("previous")),
        new Local<>(
            () -> LocalFields.of("key", key).with("delta", delta).with("stopAtZero", stopsAtZero),
            ReplyJson::previousNumber));
  }

  // ---- Leases and locks

  /** Grants a lease. A retry is safe, because a lease whose response was lost simply expires. */
  public static LinkCall<LeaseStatus> grantLease(long ttlSeconds) {
    return lease(RequestKind.LEASE_GRANT, Effect.LEASE, "ttlSeconds", ttlSeconds);
  }

  /** Grants a lease that the cluster drops once it has had no keys for {@code emptySeconds}. */
  public static LinkCall<LeaseStatus> grantLease(long ttlSeconds, long emptySeconds) {
    return of(
        RequestKind.LEASE_GRANT,
        Effect.LEASE,
        new Remote<>(
            () -> JsonObject.of("ttlSeconds", ttlSeconds, "emptySeconds", emptySeconds),
            LinkCalls::leaseStatus),
        new Local<>(
            () -> LocalFields.of("ttlSeconds", ttlSeconds).with("emptySeconds", emptySeconds),
            LocalResults::lease));
  }

  public static LinkCall<LeaseStatus> keepAlive(String leaseId) {
    return lease(RequestKind.LEASE_KEEP_ALIVE, Effect.RENEWAL, "id", leaseId);
  }

  /** A linearizable read of a lease with its keys. */
  public static LinkCall<LeaseStatus> readLease(String leaseId) {
    return lease(RequestKind.LEASE_GET, Effect.READ, "id", leaseId);
  }

  private static LinkCall<LeaseStatus> lease(
      RequestKind kind, Effect effect, String field, Object value) {
    return of(
        kind,
        effect,
        new Remote<>(() -> JsonObject.of(field, value), LinkCalls::leaseStatus),
        new Local<>(() -> LocalFields.of(field, value), LocalResults::lease));
  }

  private static LeaseStatus leaseStatus(JsonObject json) {
    return new LeaseStatus(
        new LeaseInfo(json),
        json.getString("clusterId"),
        json.getJsonArray("keys", new JsonArray()).stream()
            .map(String::valueOf)
            .collect(Collectors.toSet()));
  }

  /**
   * Revokes a lease. A retry fails with {@code lease-not-found} if an earlier attempt succeeded.
   */
  public static LinkCall<Void> revokeLease(String leaseId) {
    return of(
        RequestKind.LEASE_REVOKE,
        Effect.LEASE,
        new Remote<Void>(() -> JsonObject.of("id", leaseId), json -> null),
        new Local<>(() -> LocalFields.of("id", leaseId), reply -> null));
  }

  /**
   * Waits up to a few seconds for a key's turn in its lock's queue. The caller retries if the
   * outcome is unknown.
   */
  public static LinkCall<Reply.LockPlace> waitForLock(
      String key, long createRevision, Until until) {
    String end = until.name().toLowerCase(Locale.ROOT);
    return of(
        RequestKind.LOCK_WAIT,
        Effect.WAIT,
        new Remote<>(
            () -> {
              JsonObject wait = JsonObject.of("key", key, "createRevision", createRevision);
              return until == Until.FIRST ? wait : wait.put("until", end);
            },
            json ->
                new Reply.LockPlace(
                    Reply.LockPlace.State.valueOf(json.getString("state").toUpperCase(Locale.ROOT)),
                    json.getLong("revision"))),
        new Local<>(
            () ->
                LocalFields.of("key", key)
                    .with("createRevision", createRevision)
                    .with("until", end),
            Reply.LockPlace.class::cast));
  }

  /**
   * Reads the oldest key of a lock's queue.
   *
   * @param revision the revision to read at, or 0 for now
   */
  public static LinkCall<OldestKey> oldest(String prefix, long revision) {
    return of(
        RequestKind.LOCK_OLDEST,
        Effect.READ,
        new Remote<>(
            () -> JsonObject.of("prefix", prefix, "revision", revision), LinkCalls::oldestKey),
        new Local<>(
            () -> LocalFields.of("prefix", prefix).with("revision", revision),
            reply ->
                new OldestKey(
                    revision > 0 ? revision : ((Reply.Done) reply).revision(),
                    LocalResults.found(reply))));
  }

  private static OldestKey oldestKey(JsonObject json) {
    JsonArray items = json.getJsonArray("items");
    return new OldestKey(
        json.getLong("revision"), items.isEmpty() ? null : new KeyValue(items.getJsonObject(0)));
  }

  // ---- Machines

  /** Submits an encoded command to a state machine. The result is encoded too. */
  public static LinkCall<Buffer> submit(String machine, byte[] command) {
    return machineCall(RequestKind.COMMAND, Effect.WRITE, machine, command);
  }

  /** Sends an encoded query to a state machine. The result is encoded too. */
  public static LinkCall<Buffer> query(String machine, byte[] query) {
    return machineCall(RequestKind.QUERY, Effect.READ, machine, query);
  }

  /** The input is an array, so that it and the result keep their exact bytes in any encoding. */
  private static LinkCall<Buffer> machineCall(
      RequestKind kind, Effect effect, String machine, byte[] input) {
    String field = kind.busName();
    return new LinkCall<>(
        kind,
        effect,
        new Remote<>(
            () -> JsonObject.of("machine", machine, field, input),
            json -> JsonField.get(json, "result")),
        new Local<>(
            () -> LocalFields.of("machine", machine).with(field, Bytes.wrap(input.clone())),
            LocalResults::answer),
        machine,
        null,
        Deadline.NEVER);
  }

  // ---- Administration

  public static LinkCall<Identity> whoAmI() {
    return document(RequestKind.WHO_AM_I, new JsonObject(), Effect.READ, Identity::new);
  }

  /** Lists the members that the responding member knows. */
  public static LinkCall<Membership> members() {
    return document(RequestKind.MEMBERS, new JsonObject(), Effect.READ, Membership::new);
  }

  /**
   * Creates a call of any kind from its JSON form.
   *
   * @param document the request, with byte fields as text or buffers; see {@link JsonField}
   */
  public static LinkCall<JsonObject> document(
      RequestKind kind, JsonObject document, Effect effect) {
    return document(kind, document, effect, Function.identity());
  }

  private static <T> LinkCall<T> document(
      RequestKind kind, JsonObject document, Effect effect, Function<JsonObject, T> result) {
    return of(kind, effect, new Remote<>(() -> document, result), null);
  }

  private static <T> LinkCall<T> of(
      RequestKind kind, Effect effect, Remote<T> remote, Local<T> local) {
    return new LinkCall<>(kind, effect, remote, local, null, null, Deadline.NEVER);
  }
}
