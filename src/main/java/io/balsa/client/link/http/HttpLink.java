package io.balsa.client.link.http;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.Membership;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backup;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Endpoints;
import io.balsa.client.link.FailoverLink;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.LargePages;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.MemberInspector;
import io.balsa.client.link.PageSize;
import io.balsa.client.link.Repetition;
import io.balsa.client.link.http.Connections.Traffic;
import io.balsa.data.Endpoint;
import io.balsa.data.Refusal;
import io.balsa.internals.Contexts;
import io.balsa.net.Http2Client;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RangePage;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.SnapshotHeader;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends a client's calls to a cluster's HTTP API, failing over between several endpoints.
 *
 * <p>Calls to keys and state machines are combined into {@link Batches}. Every write is sent as a
 * POST, because proxies do not retry that method.
 *
 * <p>The endpoints are normally the configured URLs of the members' client ports. Alternatively, a
 * client is given seeds: a few addresses from which a {@link MemberListTracker} discovers the other
 * members. Such a client connects to the peer ports, which the members also use to talk to each
 * other.
 */
public sealed class HttpLink extends FailoverLink<HttpConnection> permits CommandLink {
  private static final long BACKUP_IDLE_MILLIS = 30_000;
  private static final long CLUSTER_ID_MILLIS = 2_000;
  private static final long MEMBERS_MILLIS = 5_000;
  private static final long NO_LIMIT = Long.MAX_VALUE;

  final Vertx vertx;
  final Connections connections;
  final Login login; // Null if no user is configured.
  private final Batches batches; // Null if calls are sent singly, to the current endpoint.
  private final SeedAddresses seedAddresses;
  private final MemberListTracker members; // Null if only the configured endpoints are used.

  /**
   * Creates a link that connects on first use.
   *
   * @throws IllegalArgumentException if an option is invalid; the message names it
   */
  public HttpLink(Vertx vertx, BalsaClientOptions options) {
    this(vertx, options, ClientLimits.DEFAULT);
  }

  HttpLink(Vertx vertx, BalsaClientOptions options, ClientLimits limits) {
    this(
        vertx,
        options,
        limits,
        Http2Client.options(null, null).setConnectTimeout(ClientLimits.CONNECT_MILLIS_MAX),
        /* usesBatches= */ true);
  }

  HttpLink(
      Vertx vertx,
      BalsaClientOptions options,
      ClientLimits limits,
      HttpClientOptions base,
      boolean usesBatches) {
    this(vertx, options, SeedOptions.of(options), limits, base, usesBatches);
  }

  private HttpLink(
      Vertx vertx,
      BalsaClientOptions options,
      SeedOptions seeds,
      ClientLimits limits,
      HttpClientOptions base,
      boolean usesBatches) {
    super(
        () -> VertxScheduler.current(vertx),
        options.getRequestTimeoutMillis(),
        limits,
        seeds == null
            ? Endpoints.of(options.getEndpoints(), ClientCertificates.areNamedIn(options))
            : Endpoints.ofSeeds(seeds.seeds()),
        options.getUser() != null);
    this.vertx = vertx;
    if (requestTimeoutMillis < 1) {
      throw new IllegalArgumentException(
          "requestTimeoutMillis: found " + requestTimeoutMillis + ", expected 1 or more");
    }
    connections =
        new Connections(vertx, options, seeds, base, this::onSilence, this::onOpen, this::onClose);
    seedAddresses = new SeedAddresses(connections::resolve, ThreadLocalRandom.current().nextInt());
    login = Login.of(vertx, connections, options);
    batches =
        usesBatches
            ? new Batches(
                vertx,
                (endpoint, ask, limitMillis) ->
                    request(Traffic.REQUEST, endpoint, ask, ask.target(), limitMillis),
                this::noteLeadership)
            : null;
    // The command line, which uses no batches, exits too soon to need member tracking.
    members = seeds == null || !usesBatches ? null : follow(seeds.seeds());
  }

  private MemberListTracker follow(List<Endpoint> seeds) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    endpoints.use(seeds.get(random.nextInt(seeds.size())));
    return new MemberListTracker(
        endpoints,
        this::fetchMembers,
        all -> {
          connections.retain(seedAddresses.addTo(all));
          batches.retain(all);
        },
        System::nanoTime,
        random.nextInt());
  }

  private Future<JsonObject> fetchMembers(Endpoint endpoint) {
    LinkCall<Membership> call = LinkCalls.members();
    JsonObject document = call.remote().document().get();
    Ask ask = HttpCallCodec.ask(call, document);
    return attempt(endpoint, MEMBERS_MILLIS, false, HttpCallCodec.reader(call.kind(), document))
        .start(
            connections.request(Traffic.REQUEST, endpoint, ask, ask.target(), MEMBERS_MILLIS),
            ask.body())
        .outcome()
        .onSuccess(list -> recordClusterId(list.getString("clusterId")));
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    JsonObject document = call.remote().document().get();
    return call.remote().page() != null
        ? readPage(call, document)
        : exchange(call, document).compose(response -> result(call, response));
  }

  private static <T> Future<T> result(LinkCall<T> call, JsonObject response) {
    try {
      return Future.succeededFuture(call.remote().result().apply(response));
    } catch (BalsaException e) {
      return Future.failedFuture(e);
    } catch (RuntimeException e) { // Fields that are missing or of other types.
      return Future.failedFuture(
          Fault.badAnswer("malformed response: " + Fault.reason(e)).asException());
    }
  }

  @Override
  public Optional<LargePages> largePages() {
    return Optional.of(largePages);
  }

  private <T> Future<T> readPage(LinkCall<T> call, JsonObject document) {
    Ask ask = HttpCallCodec.askForPage(call, document);
    AnswerAttempt.Reader<T> reader = HttpCallCodec.pageReader(call.remote());
    boolean isLarge = document.getLong(RangePage.MAX_BYTES, 0L) > PageSize.BYTES_MAX;
    long receivingNanos = isLarge ? largePages.receivingNanosMax() : NO_LIMIT;
    return sendAlone(call, ask, reader, receivingNanos);
  }

  private Future<JsonObject> exchange(LinkCall<?> call, JsonObject document) {
    RequestKind kind = call.kind();
    AnswerAttempt.Reader<JsonObject> reader = HttpCallCodec.reader(kind, document);
    try {
      Batches.Call carried = batches == null ? null : batches.encode(kind, document, call.once());
      Future<JsonObject> result =
          carried != null
              ? sendInBatch(call, carried, () -> HttpCallCodec.ask(call, document), reader)
              : sendAlone(call, HttpCallCodec.ask(call, document), reader, NO_LIMIT);
      return kind == RequestKind.GET ? result.recover(HttpCallCodec::notFound) : result;
    } catch (IllegalArgumentException | ProblemException e) {
      return Future.failedFuture(ClientErrors.invalid(e.getMessage()));
    }
  }

  /**
   * Sends a call in a batch, or as its own request if the endpoint does not accept it in a batch.
   */
  private Future<JsonObject> sendInBatch(
      LinkCall<?> call,
      Batches.Call carried,
      Supplier<Ask> ask,
      AnswerAttempt.Reader<JsonObject> reader) {
    return repeat(
        call,
        /* bytes= */ 0,
        (endpoint, limitMillis) ->
            notingToken(
                batches.start(
                    endpoint,
                    carried,
                    limitMillis,
                    millis -> startAlone(call, endpoint, ask.get(), millis, reader))));
  }

  /** Sends a call as its own request, whose response may be arriving for the given time. */
  private <T> Future<T> sendAlone(
      LinkCall<?> call, Ask ask, AnswerAttempt.Reader<T> reader, long receivingNanosMax) {
    return repeat(
        call,
        ask.body() == null ? 0 : ask.body().length(),
        (endpoint, limitMillis) ->
            notingToken(
                startAlone(call, endpoint, ask, limitMillis, reader)
                    .receivingWithin(receivingNanosMax)));
  }

  private <T> AnswerAttempt<T> startAlone(
      LinkCall<?> call,
      Endpoint endpoint,
      Ask ask,
      long limitMillis,
      AnswerAttempt.Reader<T> reader) {
    return start(
        connections.trafficOf(call.effect()),
        endpoint,
        ask,
        limitMillis,
        call.kind() == RequestKind.RANGE,
        reply -> {
          if (prefersLeader(call.kind())) {
            noteLeadership(endpoint, reply.headers());
          }
          return reader.read(reply);
        });
  }

  /** Sends a request, with retries and failover. */
  <T> Future<T> send(
      Ask ask, Effect effect, boolean needsQuorum, boolean isPage, AnswerAttempt.Reader<T> reader) {
    return repeat(
        effect,
        needsQuorum,
        (endpoint, limitMillis) ->
            notingToken(start(Traffic.REQUEST, endpoint, ask, limitMillis, isPage, reader)));
  }

  private <T> AnswerAttempt<T> start(
      Traffic traffic,
      Endpoint endpoint,
      Ask ask,
      long limitMillis,
      boolean isPage,
      AnswerAttempt.Reader<T> reader) {
    AnswerAttempt<T> attempt = attempt(endpoint, limitMillis, isPage, reader);
    Ask first = ask.isRepeatableByProxy() ? ask.asPost() : ask;
    // A refusal is not remembered: behind a load balancer, the next request may take another way.
    long startNanos = System.nanoTime();
    attempt
        .orElse(
            first.fallback(),
            other -> {
              long spentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
              return timedRequest(traffic, endpoint, other, Math.max(1, limitMillis - spentMillis));
            })
        .start(timedRequest(traffic, endpoint, first, limitMillis), first.body());
    return attempt;
  }

  /** Opens a request that tells the member how long it may wait. */
  private Future<HttpClientRequest> timedRequest(
      Traffic traffic, Endpoint endpoint, Ask ask, long limitMillis) {
    return request(traffic, endpoint, ask, ask.target(memberMillis(limitMillis)), limitMillis);
  }

  /** Creates an attempt without starting it. */
  <T> AnswerAttempt<T> attempt(
      Endpoint endpoint, long limitMillis, boolean isPage, AnswerAttempt.Reader<T> reader) {
    return new AnswerAttempt<>(vertx, endpoint, limitMillis, isPage, reader);
  }

  @Override
  public Future<Membership> updateMember(String member, List<String> peerUrls) {
    return send(LinkCalls.members())
        .compose(
            before ->
                before
                    .find(member)
                    .map(found -> update(before, found.id(), peerUrls))
                    .orElseGet(() -> Future.failedFuture(noSuchMember(member))));
  }

  private Future<Membership> update(Membership before, String id, List<String> peerUrls) {
    return send(
        EtcdGateway.updateMember(id, peerUrls),
        Effect.WRITE,
        /* needsQuorum= */ true,
        /* isPage= */ false,
        reply -> EtcdGateway.updated(EtcdGateway.result(reply), before, id));
  }

  private static RefusedException noSuchMember(String member) {
    return Fault.of(Problem.of(Refusal.MEMBER_NOT_FOUND, "no member has the name or id " + member))
        .asRefused();
  }

  @Override
  public Future<Backup> backup() {
    return backup(endpoints.current(), true, BACKUP_IDLE_MILLIS);
  }

  /**
   * Starts downloading a backup from the given member.
   *
   * @param needsLeader whether a member without a leader refuses with {@code no-leader}
   * @param idleMillis how long the member may send nothing before the download fails
   */
  public Future<Backup> backup(Endpoint member, boolean needsLeader, long idleMillis) {
    return checkCluster(member, needsLeader)
        .compose(none -> openBackup(member, needsLeader, idleMillis));
  }

  private Future<Backup> openBackup(Endpoint member, boolean needsLeader, long idleMillis) {
    Ask ask =
        EtcdGateway.ask("maintenance/snapshot", new JsonObject())
            .header(HttpHeaders.ACCEPT, BinaryJson.MEDIA_TYPE)
            .header("Grpc-Metadata-hasleader", Boolean.toString(needsLeader))
            .header("Grpc-Metadata-" + SnapshotHeader.NAME, SnapshotHeader.LIVE);
    return request(Traffic.BACKUP, member, ask, ask.target(), requestTimeoutMillis)
        .recover(cause -> Future.failedFuture(Attempt.unreachable(member, cause).asRefused()))
        .map(request -> new HttpBackup(vertx, member, request, ask, idleMillis));
  }

  @Override
  public Optional<MemberInspector> memberInspector() {
    return Optional.of(httpInspector());
  }

  /** Returns an inspector that sends requests to individual members. */
  public HttpMemberInspector httpInspector() {
    return new HttpMemberInspector(this, endpoints.all());
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    Ask ask = new Ask(HttpMethod.GET, "/v1/watch");
    ask.header(HttpHeaders.ACCEPT, BinaryJson.MEDIA_TYPE);
    ask.header("Balsa-Alive-Ms", Long.toString(ClientLimits.aliveMillis(requestTimeoutMillis)));
    if (options.getKey() != null) {
      ask.query("key", PercentEncoding.encode(options.getKey()));
    }
    if (options.getPrefix() != null) {
      ask.query("prefix", PercentEncoding.encode(options.getPrefix()));
    }
    if (options.getSuffix() != null) {
      ask.query("suffix", PercentEncoding.encode(options.getSuffix()));
    }
    if (options.getFrom() != 0) {
      ask.query("from", Long.toString(options.getFrom()));
    }
    if (options.isPrevious()) {
      ask.query("previous", "true");
    }
    return repeatWatch(
        sink,
        (endpoint, limitMillis) ->
            notingToken(
                new WatchAttempt(vertx, endpoint, limitMillis, limits, sink, () -> leave(endpoint))
                    .start(
                        request(Traffic.WATCH, endpoint, ask, ask.target(), limitMillis), null)));
  }

  @Override
  public Future<Void> close() {
    return super.close().eventually(connections::close);
  }

  // ---- Failover

  @Override
  protected final void retire(HttpConnection connection) {
    connections.retire(connection);
  }

  /**
   * Switches to a newly connected endpoint if the current endpoint has no connection. When many
   * clients fail over at once, handshakes outlast the attempts that started them. Without this
   * switch, a client would keep starting handshakes and never use one.
   */
  private void onOpen(Endpoint endpoint) {
    if (members != null && !connections.isConnected(endpoints.current())) {
      endpoints.use(endpoint);
    }
  }

  private void onClose(Endpoint endpoint) {
    disconnected(endpoint);
    if (members != null) {
      members.invalidate(endpoint);
    }
  }

  private Future<Void> onCaller(Future<Void> shared) {
    if (shared.succeeded()) {
      return shared;
    }
    Promise<Void> here = Contexts.promise(vertx);
    shared.onComplete(here);
    return here.future();
  }

  private void onSilence(Endpoint endpoint, HttpConnection connection) {
    handleSilence(endpoint, connection);
    if (members != null) {
      members.invalidate(endpoint);
    }
    if (login != null) {
      login.abandon(endpoint, connection);
    }
  }

  /**
   * Reads from the response headers whether the member is the leader. Clients with seeds ignore
   * this and stay spread over the members, because they may be too many for the leader.
   */
  private void noteLeadership(Endpoint endpoint, MultiMap headers) {
    if (batches != null && members == null && headers.contains(BatchJson.LEADER_HEADER)) {
      answeredWrite(endpoint, isLeader(headers));
    }
  }

  @Override
  protected final void probeLeader(Endpoint endpoint, Runnable ifLeader) {
    batches.probe(
        endpoint,
        headers -> {
          if (isLeader(headers)) {
            ifLeader.run();
          }
        });
  }

  private static boolean isLeader(MultiMap headers) {
    return Boolean.parseBoolean(headers.get(BatchJson.LEADER_HEADER));
  }

  @Override
  protected final Future<List<Endpoint>> addressesOf(Endpoint seed) {
    return seedAddresses.find(seed);
  }

  @Override
  protected final Future<String> fetchClusterId(Endpoint endpoint) {
    if (login == null) {
      return fetchClusterId(endpoint, Future.succeededFuture());
    }
    // Log in separately. The shared login may be waiting for an unresponsive endpoint, and must not
    // delay the probes of the others.
    if (!login.hasToken() && !endpoint.equals(endpoints.current())) {
      return fetchClusterId(endpoint, login.separateToken(endpoint, CLUSTER_ID_MILLIS));
    }
    long loginMillis = Repetition.limitMillis(requestTimeoutMillis, endpoints.count());
    return fetchClusterId(endpoint, login.token(endpoint, loginMillis))
        .recover(
            cause ->
                ((FaultException) cause).fault().isOfToken() // It may be another cluster.
                    ? fetchClusterId(endpoint, login.separateToken(endpoint, CLUSTER_ID_MILLIS))
                    : Future.failedFuture(cause));
  }

  private Future<String> fetchClusterId(Endpoint endpoint, Future<String> token) {
    Ask ask = EtcdGateway.listMembers();
    AnswerAttempt.Reader<String> reader = reply -> EtcdGateway.clusterId(EtcdGateway.result(reply));
    return new AnswerAttempt<>(vertx, endpoint, CLUSTER_ID_MILLIS, false, reader)
        .start(
            withToken(
                token,
                () ->
                    connections.request(
                        Traffic.REQUEST, endpoint, ask, ask.target(), CLUSTER_ID_MILLIS)),
            ask.body())
        .outcome();
  }

  // ---- Tokens

  /** Arranges for a refused token to be discarded before the call's next attempt. */
  private <T> HttpAttempt<T> notingToken(HttpAttempt<T> attempt) {
    if (login != null) {
      attempt
          .outcome()
          .onFailure(cause -> login.noteFault(((FaultException) cause).fault(), attempt.token()));
    }
    return attempt;
  }

  /** Opens a request that is ready to send, with the user's token if there is one. */
  private Future<HttpClientRequest> request(
      Traffic traffic, Endpoint endpoint, Ask ask, String target, long limitMillis) {
    if (members != null) {
      Future<Void> admitted = members.admit(endpoint);
      // Renewals do not wait for this check. A late renewal loses its lease, while a renewal sent
      // to the wrong cluster has no effect.
      if (traffic != Traffic.RENEWAL) {
        return onCaller(admitted)
            .compose(none -> connections.request(traffic, endpoint, ask, target, limitMillis));
      }
    }
    if (login == null) {
      return connections.request(traffic, endpoint, ask, target, limitMillis);
    }
    return withToken(
        login.token(endpoint, Repetition.limitMillis(limitMillis, endpoints.count())),
        () -> connections.request(traffic, endpoint, ask, target, limitMillis));
  }

  /** Waits for the token, and then opens the request. A null token means that none is needed. */
  private static Future<HttpClientRequest> withToken(
      Future<String> issued, Supplier<Future<HttpClientRequest>> open) {
    return issued.compose(
        token ->
            open.get()
                .map(
                    request ->
                        token == null
                            ? request
                            : request.putHeader(HttpHeaders.AUTHORIZATION, token)));
  }
}
