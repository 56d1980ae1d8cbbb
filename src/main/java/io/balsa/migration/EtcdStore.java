package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.AuthGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.AuthStatusRequest;
import io.balsa.api.etcd.proto.etcdserverpb.AuthenticateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.CompactionRequest;
import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseRevokeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import io.balsa.api.etcd.proto.etcdserverpb.TxnResponse;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.WatchRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.data.Endpoint;
import io.balsa.data.OddCharacters;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.net.ConnectFailure;
import io.balsa.net.ForeignText;
import io.balsa.net.Http2Client;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.common.ServiceMethod;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A store with etcd's v3 API. Each call tries one endpoint after the other until one answers. All
 * calls are safe to repeat.
 */
public final class EtcdStore implements AutoCloseable {
  private static final int UNAVAILABLE = GrpcStatus.UNAVAILABLE.code;
  private static final int FAILED_PRECONDITION = GrpcStatus.FAILED_PRECONDITION.code;
  private static final String REMAINING_SECONDS = "balsa-remaining-seconds";
  private static final String RAISE_REVISION = "balsa-raise-revision";
  private static final String NO_TOKEN = ""; // The store has no users.

  private static final long ANSWER_SECONDS_MAX = 30; // For calls with many keys.
  private static final long SMALL_ANSWER_SECONDS_MAX = 5;
  private static final long LOGIN_SECONDS_MAX = 10;
  // For a store that is overloaded, or a new cluster that has yet to agree on its cluster version.
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long PAUSE_MILLIS = 100;
  private static final int ROUNDS_MAX = 3;
  private static final int CALLS_IN_FLIGHT_MAX = 256;
  // A stream costs far more than a message, but a store may answer its messages one by one.
  private static final int RENEWALS_PER_STREAM = 50;
  private static final int MESSAGE_BYTES_MAX = 64 << 20;
  // Half of a connection's stream IDs (RFC 9113 §5.1.1). The other half lets a call finish.
  private static final long STREAMS_PER_CONNECTION = 1 << 29;

  private final Vertx vertx;
  private final StoreOptions options;
  private final long streamsPerConnection;
  private int endpoint;
  private GrpcClient client; // For the current endpoint; null before its first call.
  private long streams; // How many the client has opened.
  private String token;
  private Watch watch; // Null unless one is open.
  // Set when a watch's response was too large. Fragments are not the default, because etcd's time
  // to
  // cut them is quadratic in their number of events: a backlog of small changes would take minutes.
  private volatile boolean needsFragments;

  private record Call<Q, R>(
      ServiceMethod<R, Q> method, Q message, Map<String, String> metadata, long secondsMax) {}

  private interface Attempt<R> {
    R run() throws MigrationException;
  }

  /**
   * A lease to grant.
   *
   * @param leftSeconds until it ends unless it is renewed. Only Balsa heeds this
   */
  record Grant(long lease, long ttlSeconds, long leftSeconds) {}

  private record Watch(
      Changes changes, Future<GrpcClientRequest<WatchRequest, WatchResponse>> request) {}

  /** A store; connects at the first call. */
  public EtcdStore(Vertx vertx, StoreOptions options) {
    this(vertx, options, STREAMS_PER_CONNECTION);
  }

  EtcdStore(Vertx vertx, StoreOptions options, long streamsPerConnection) {
    this.vertx = vertx;
    this.options = options;
    this.streamsPerConnection = streamsPerConnection;
  }

  private <Q, R> Future<GrpcClientRequest<Q, R>> openStream(ServiceMethod<R, Q> method) {
    streams++;
    return client().request(address(), method);
  }

  /**
   * Closes the connection before its stream IDs run out. The watch ends with it, because only calls
   * on the same connection can tell a quiet watch from a dead one.
   */
  private void closeIfWornOut() {
    if (streams >= streamsPerConnection) {
      if (watch != null) {
        watch.changes().end();
        watch = null;
      }
      close();
    }
  }

  private GrpcClient client() {
    if (client == null) {
      HttpClientOptions http =
          Http2Client.options(options.keys(), options.trust())
              .setConnectTimeout(5_000)
              .setSsl(url().tls());
      client =
          GrpcClient.builder(vertx)
              .with(http)
              .with(new GrpcClientOptions().setMaxMessageSize(MESSAGE_BYTES_MAX))
              .build();
    }
    return client;
  }

  /** The name of the store in messages. */
  String name() {
    return options.name();
  }

  /**
   * Keys from {@code key} (inclusive) to {@code end} (exclusive), in order.
   *
   * @param revision 0 for the newest
   * @param limit of the keys returned
   */
  RangeResponse range(ByteString key, ByteString end, long revision, long limit)
      throws MigrationException {
    return range(key, end, revision, limit, /* isKeysOnly= */ false);
  }

  RangeResponse range(ByteString key, ByteString end, long revision, long limit, boolean isKeysOnly)
      throws MigrationException {
    return call(
        KVGrpcClient.Range,
        RangeRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(end)
            .setRevision(revision)
            .setLimit(limit)
            .setKeysOnly(isKeysOnly)
            .build());
  }

  /** The number of keys, and the revision of the store. */
  RangeResponse count(ByteString key, ByteString end, long revision) throws MigrationException {
    return call(
        KVGrpcClient.Range,
        RangeRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(end)
            .setRevision(revision)
            .setCountOnly(true)
            .build());
  }

  /**
   * The revision of the store, by a linearizable read. Tries each endpoint once.
   *
   * @param key one that the user may read
   */
  long revision(ByteString key) throws MigrationException {
    RangeRequest request = RangeRequest.newBuilder().setKey(key).setCountOnly(true).build();
    return call(new Call<>(KVGrpcClient.Range, request, Map.of(), SMALL_ANSWER_SECONDS_MAX), 1)
        .getHeader()
        .getRevision();
  }

  /** Runs all operations in one transaction; returns its revision. */
  long apply(List<RequestOp> operations) throws MigrationException {
    return call(KVGrpcClient.Txn, TxnRequest.newBuilder().addAllSuccess(operations).build())
        .getHeader()
        .getRevision();
  }

  /** Sends transactions without waiting for each other. The responses have the same order. */
  List<TxnResponse> applyConcurrently(List<TxnRequest> transactions) throws MigrationException {
    return callForEach(
        transactions,
        ANSWER_SECONDS_MAX,
        each -> send(new Call<>(KVGrpcClient.Txn, each, Map.of(), ANSWER_SECONDS_MAX)));
  }

  /**
   * Raises the store's revision, unless it is that high, and compacts the history below it. etcd
   * takes the call for a compaction, and refuses it as one of a future revision.
   */
  void raiseRevision(long revision) throws MigrationException {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    Map<String, String> metadata = Map.of(RAISE_REVISION, "true");
    long sinceNanos = System.nanoTime();
    while (true) {
      try {
        call(new Call<>(KVGrpcClient.Compact, request, metadata, ANSWER_SECONDS_MAX), 1);
        return;
      } catch (MigrationException e) {
        if (!e.isOfMember()) {
          throw e;
        }
        pauseOrThrow(e, sinceNanos);
      }
    }
  }

  /** Whether a client can read a key with neither a password nor a certificate. */
  boolean isOpen(ByteString key) throws MigrationException {
    revision(key); // Finds a member that answers.
    StoreOptions anonymous =
        new StoreOptions(name(), List.of(url()), "", "", null, options.trust());
    try (EtcdStore store = new EtcdStore(vertx, anonymous)) {
      store.revision(key);
      return true;
    } catch (MigrationException e) {
      revision(key); // A refused handshake looks like an outage, which must not count as a refusal.
      return false;
    }
  }

  /** Whether the store has authentication enabled. */
  boolean requiresLogin() throws MigrationException {
    if (!options.user().isEmpty()) {
      return retried(ROUNDS_MAX, () -> !token.equals(NO_TOKEN));
    }
    try { // A client certificate may name the user.
      return call(small(AuthGrpcClient.AuthStatus, AuthStatusRequest.getDefaultInstance()), 1)
          .getEnabled();
    } catch (MigrationException e) {
      if (e.isOfMember()) {
        throw e;
      }
      return !e.is(GrpcStatus.UNIMPLEMENTED.code); // etcd 3.4 lacks the call.
    }
  }

  /** Reads the times of leases concurrently. The responses have the order of {@code leases}. */
  List<LeaseTimeToLiveResponse> timeToLive(List<Long> leases) throws MigrationException {
    return callForEach(
        leases,
        SMALL_ANSWER_SECONDS_MAX,
        lease ->
            send(
                small(
                    LeaseGrpcClient.LeaseTimeToLive,
                    LeaseTimeToLiveRequest.newBuilder().setID(lease).build())));
  }

  /** Grants leases concurrently. The result for a lease is false if the store has it already. */
  List<Boolean> grant(List<Grant> grants) throws MigrationException {
    return callForEach(grants, SMALL_ANSWER_SECONDS_MAX, this::sendGrant);
  }

  private Future<Boolean> sendGrant(Grant grant) {
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setID(grant.lease()).setTTL(grant.ttlSeconds()).build();
    Map<String, String> metadata = Map.of(REMAINING_SECONDS, Long.toString(grant.leftSeconds()));
    return send(new Call<>(LeaseGrpcClient.LeaseGrant, request, metadata, SMALL_ANSWER_SECONDS_MAX))
        .map(true)
        .recover(
            failure ->
                failure instanceof MigrationException refusal && refusal.is(FAILED_PRECONDITION)
                    ? Future.succeededFuture(false)
                    : Future.failedFuture(failure));
  }

  /** Revokes those of the leases that exist and have no keys, concurrently. */
  void revokeIfEmpty(List<Long> leases) throws MigrationException {
    callForEach(leases, 2 * SMALL_ANSWER_SECONDS_MAX, this::sendRevocationIfEmpty);
  }

  private Future<Boolean> sendRevocationIfEmpty(long lease) {
    LeaseTimeToLiveRequest read =
        LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    LeaseRevokeRequest revocation = LeaseRevokeRequest.newBuilder().setID(lease).build();
    return send(small(LeaseGrpcClient.LeaseTimeToLive, read))
        .compose(
            found ->
                found.getTTL() < 0 || found.getKeysCount() > 0
                    ? Future.succeededFuture(false)
                    : send(small(LeaseGrpcClient.LeaseRevoke, revocation)).map(true))
        .otherwise(false); // The lease then expires by itself.
  }

  /** Renews leases concurrently. The result for a lease is false if the store does not have it. */
  List<Boolean> keepAlive(List<Long> leases) throws MigrationException {
    return callForEach(
            parts(leases, RENEWALS_PER_STREAM), SMALL_ANSWER_SECONDS_MAX, this::sendRenewals)
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private Future<List<Boolean>> sendRenewals(List<Long> leases) {
    String shown = token;
    return openStream(LeaseGrpcClient.LeaseKeepAlive)
        .compose(
            request -> {
              prepare(request, shown);
              for (long lease : leases) {
                request.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
              }
              request.end();
              return request.response().compose(response -> renewals(response, leases.size()));
            });
  }

  private Future<List<Boolean>> renewals(
      GrpcClientResponse<?, LeaseKeepAliveResponse> response, int count) {
    if (isRefused(response)) {
      return failed(response);
    }
    List<Boolean> isRenewed = new ArrayList<>();
    response.handler(each -> isRenewed.add(each.getTTL() > 0));
    return response
        .end()
        .transform(
            ended -> {
              if (isRenewed.size() == count) {
                return Future.succeededFuture(isRenewed);
              }
              return isRefused(response)
                  ? failed(response)
                  : Future.failedFuture(
                      new MigrationException(
                          UNAVAILABLE,
                          Text.format(
                              "%s: %s answered only %d of %d renewals",
                              name(), url(), isRenewed.size(), count)));
            });
  }

  private static boolean isRefused(GrpcClientResponse<?, ?> response) {
    return response.status() != null && response.status() != GrpcStatus.OK;
  }

  /**
   * Watches keys at the member that answered the last call, until {@link #cancelWatch}. The watch
   * fails when that member has no leader, or when a later call leaves it.
   *
   * @param after the last revision that is not wanted
   */
  Changes watch(KeySpan span, long after) {
    // One revision early: some releases of etcd omit a deletion at the very revision of a
    // compaction, in place of cancelling the watch.
    WatchRequest create =
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(span.key())
                    .setRangeEnd(span.end())
                    .setStartRevision(after)
                    .setFragment(needsFragments)
                    .setProgressNotify(true))
            .build();
    Endpoint member = url();
    String shown = token;
    Changes changes = new Changes(after);
    watch = new Watch(changes, openStream(WatchGrpcClient.Watch));
    watch
        .request()
        .compose(
            request -> {
              prepare(request, shown);
              request.headers().set("hasleader", "true");
              request.write(create);
              // On the event loop: a stage that the caller's thread adds could miss responses.
              return request.response().compose(response -> read(response, changes, member));
            })
        .onComplete(
            (message, failure) ->
                changes.fail(
                    endOfWatch(
                        member,
                        failure == null ? message : ConnectFailure.phrase(failure, member.tls()))));
    return changes;
  }

  /** Completes with the status message when the call has ended. */
  private Future<String> read(
      GrpcClientResponse<WatchRequest, WatchResponse> response, Changes changes, Endpoint member) {
    response.handler(
        each -> {
          take(each, changes, member);
          if (changes.isOver()) {
            response.request().cancel(); // The rest would be dropped, and may be gigabytes.
          }
        });
    return response
        .end()
        .transform(
            ended -> {
              if (ended.cause() instanceof MessageSizeOverflowException && !needsFragments) {
                needsFragments = true;
                changes.end();
              }
              return Future.succeededFuture(response.statusMessage());
            });
  }

  private void take(WatchResponse response, Changes changes, Endpoint member) {
    if (response.getCanceled() && response.getCompactRevision() == 0) {
      changes.fail(endOfWatch(member, response.getCancelReason()));
    } else {
      changes.add(response);
    }
  }

  /** A cancelled watch has a reason in words, and no status. */
  private MigrationException endOfWatch(Endpoint member, String reason) {
    String text = reason == null || reason.isEmpty() ? "connection lost" : ForeignText.of(reason);
    return new MigrationException(
        text.endsWith("permission denied") ? GrpcStatus.PERMISSION_DENIED.code : UNAVAILABLE,
        Text.format("%s: the watch at %s has ended: %s", name(), member, text));
  }

  /** Ends the watch, if there is one. If it has broken, the next call goes to another member. */
  void cancelWatch() {
    if (watch != null) {
      Watch ended = watch;
      watch = null;
      if (ended.changes().isBroken()) {
        leave();
      } else {
        ended.request().onSuccess(GrpcClientRequest::cancel);
      }
    }
  }

  /** Goes on to the next endpoint. A connection that has failed is never used again. */
  private void leave() {
    close();
    token = null;
    needsFragments = false;
    endpoint = (endpoint + 1) % options.endpoints().size();
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
      streams = 0;
    }
  }

  private <Q, R> R call(ServiceMethod<R, Q> method, Q message) throws MigrationException {
    return call(new Call<>(method, message, Map.of(), ANSWER_SECONDS_MAX), ROUNDS_MAX);
  }

  private static <Q, R> Call<Q, R> small(ServiceMethod<R, Q> method, Q message) {
    return new Call<>(method, message, Map.of(), SMALL_ANSWER_SECONDS_MAX);
  }

  private <Q, R> R call(Call<Q, R> call, int rounds) throws MigrationException {
    return retried(rounds, () -> ask(call));
  }

  /** Makes a call for each item, many at once. A retry begins at the call that failed. */
  private <T, R> List<R> callForEach(List<T> items, long secondsMax, Function<T, Future<R>> send)
      throws MigrationException {
    if (items.isEmpty()) {
      return List.of();
    }
    List<R> results = new ArrayList<>();
    return retried(
        ROUNDS_MAX,
        () -> {
          Deque<Future<R>> inFlight = new ArrayDeque<>();
          while (results.size() < items.size()) {
            int next = results.size() + inFlight.size();
            if (next < items.size() && inFlight.size() < CALLS_IN_FLIGHT_MAX) {
              inFlight.add(send.apply(items.get(next)));
            } else {
              results.add(await(inFlight.remove(), secondsMax));
            }
          }
          return results;
        });
  }

  /** Divides a list into consecutive parts. */
  static <T> List<List<T>> parts(List<T> all, int sizeMax) {
    List<List<T>> parts = new ArrayList<>();
    for (int first = 0; first < all.size(); first += sizeMax) {
      parts.add(all.subList(first, Math.min(all.size(), first + sizeMax)));
    }
    return parts;
  }

  private <R> R retried(int rounds, Attempt<R> attempt) throws MigrationException {
    closeIfWornOut();
    int attemptsLeft = rounds * options.endpoints().size();
    boolean isRenewed = options.user().isEmpty();
    long sinceNanos = System.nanoTime();
    while (true) {
      try {
        logIn();
        return attempt.run();
      } catch (MigrationException e) {
        if (e.isOfToken() && !isRenewed) { // It has expired.
          isRenewed = true;
          token = null;
          continue;
        }
        if (e.is(Refusal.TOO_MANY_REQUESTS)) {
          pauseOrThrow(e, sinceNanos);
          continue;
        }
        if (!e.isOfMember()) {
          throw e;
        }
        if (watch != null) {
          watch.changes().fail(e);
          watch = null;
        }
        leave();
        if (--attemptsLeft == 0) {
          throw e;
        }
      }
    }
  }

  /** Pauses before the next attempt, unless the attempts have taken too long. */
  private void pauseOrThrow(MigrationException failure, long sinceNanos) throws MigrationException {
    if (System.nanoTime() - sinceNanos > PATIENCE_NANOS) {
      throw failure;
    }
    await(vertx.timer(PAUSE_MILLIS), SMALL_ANSWER_SECONDS_MAX);
  }

  private void logIn() throws MigrationException {
    if (token == null && !options.user().isEmpty()) {
      AuthenticateRequest request =
          AuthenticateRequest.newBuilder()
              .setName(options.user())
              .setPassword(options.password())
              .build();
      try {
        token =
            ask(new Call<>(AuthGrpcClient.Authenticate, request, Map.of(), LOGIN_SECONDS_MAX))
                .getToken();
      } catch (MigrationException e) {
        if (e.is(GrpcStatus.INVALID_ARGUMENT.code)) {
          throw new MigrationException(
              GrpcStatus.INVALID_ARGUMENT.code,
              e.getMessage()
                  + OddCharacters.hint(
                      "the name or password", options.user() + options.password()));
        }
        if (!e.is(FAILED_PRECONDITION)) {
          throw e;
        }
        token = NO_TOKEN;
      }
    }
  }

  private <Q, R> R ask(Call<Q, R> call) throws MigrationException {
    return await(send(call), call.secondsMax());
  }

  private <Q, R> Future<R> send(Call<Q, R> call) {
    String shown = token;
    return openStream(call.method())
        .compose(
            request -> {
              prepare(request, shown);
              request.headers().addAll(call.metadata());
              request.end(call.message());
              return request.response().compose(this::result);
            });
  }

  private <R> R await(Future<R> answer, long secondsMax) throws MigrationException {
    try {
      return answer.toCompletionStage().toCompletableFuture().get(secondsMax, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MigrationException told) {
        throw told;
      }
      if (e.getCause() instanceof MessageSizeOverflowException) {
        throw new MigrationException(
            GrpcStatus.RESOURCE_EXHAUSTED.code,
            Text.format(
                "%s: %s has sent a response of more than %d bytes: migrate offline",
                name(), url(), MESSAGE_BYTES_MAX));
      }
      throw new MigrationException(
          UNAVAILABLE,
          Text.format(
              "%s: %s %s", name(), url(), ConnectFailure.phrase(e.getCause(), url().tls())));
    } catch (TimeoutException e) {
      throw new MigrationException(
          UNAVAILABLE,
          Text.format("%s: %s does not respond within %d s", name(), url(), secondsMax));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MigrationException(name() + ": interrupted");
    }
  }

  private <R> Future<R> result(GrpcClientResponse<?, R> response) {
    if (isRefused(response)) {
      return failed(response);
    }
    return response
        .last()
        .compose(
            message ->
                response.status() == GrpcStatus.OK
                    ? Future.succeededFuture(message)
                    : failed(response))
        .recover(
            failure ->
                failure instanceof MigrationException
                        || failure instanceof MessageSizeOverflowException
                        || response.status() == null
                    ? Future.failedFuture(failure)
                    : failed(response));
  }

  private <R> Future<R> failed(GrpcClientResponse<?, ?> response) {
    return Future.failedFuture(
        new MigrationException(
            response.status().code,
            response.statusMessage(),
            Text.format("%s: %s: %s", name(), url(), response.statusMessage())));
  }

  private static void prepare(GrpcClientRequest<?, ?> request, String token) {
    request.connection().exceptionHandler(lost -> {}); // Its calls fail with the reason.
    if (token != null && !token.equals(NO_TOKEN)) {
      request.headers().set("token", token);
    }
  }

  private Endpoint url() {
    return options.endpoints().get(endpoint);
  }

  private SocketAddress address() {
    return SocketAddress.inetSocketAddress(url().port(), url().urlHost()); // Also the authority.
  }
}
