package io.balsa.client.link.http;

import io.balsa.client.BalsaClientOptions;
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
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.MemberInspector;
import io.balsa.client.link.Repetition;
import io.balsa.client.link.http.Connections.Traffic;
import io.balsa.data.Endpoint;
import io.balsa.data.Refusal;
import io.balsa.net.Http2Client;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.Problem;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A cluster over the network: its HTTP API at any of several endpoints. Calls about keys and
 * machines travel in {@link Batches}. Every write is sent as a POST, which proxies do not repeat.
 * With seeds, the endpoints are the members' peer ports, and a {@link MemberListTracker} adds to
 * them.
 */
public sealed class HttpLink extends FailoverLink<HttpConnection> permits CommandLink {
  private static final long BACKUP_IDLE_MILLIS = 30_000;
  private static final long CLUSTER_ID_MILLIS = 2_000;
  private static final long MEMBERS_MILLIS = 5_000;

  final Vertx vertx;
  final Connections connections;
  final Login login; // Null for nobody in particular.
  private final Batches batches; // Null if each call goes alone, to the current endpoint.
  private final SeedAddresses seedAddresses;
  private final MemberListTracker members; // Null if only the options name endpoints.

  /**
   * Connects when it is used.
   *
   * @throws IllegalArgumentException naming the option that breaks a rule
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
    // A command, which uses no batches, ends too soon to follow the members.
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
    return exchange(call, call.remote().document().get()).map(call.remote().result());
  }

  private Future<JsonObject> exchange(LinkCall<?> call, JsonObject document) {
    RequestKind kind = call.kind();
    AnswerAttempt.Reader<JsonObject> reader = HttpCallCodec.reader(kind, document);
    Buffer line = batches == null ? null : batches.encode(kind, document, call.once());
    try {
      Future<JsonObject> result =
          line != null
              ? sendInBatch(call, line, () -> HttpCallCodec.ask(call, document), reader)
              : sendAlone(call, HttpCallCodec.ask(call, document), reader);
      return kind == RequestKind.GET ? result.recover(HttpCallCodec::notFound) : result;
    } catch (IllegalArgumentException e) {
      return Future.failedFuture(ClientErrors.invalid(e.getMessage()));
    }
  }

  /** The request of its own is made only if the endpoint does not take the call in a batch. */
  private Future<JsonObject> sendInBatch(
      LinkCall<?> call, Buffer line, Supplier<Ask> ask, AnswerAttempt.Reader<JsonObject> reader) {
    return repeat(
        call,
        (endpoint, limitMillis) ->
            notingToken(
                batches.start(
                    endpoint,
                    line,
                    limitMillis,
                    millis -> startAlone(call, endpoint, ask.get(), millis, reader))));
  }

  private Future<JsonObject> sendAlone(
      LinkCall<?> call, Ask ask, AnswerAttempt.Reader<JsonObject> reader) {
    return repeat(
        call,
        (endpoint, limitMillis) ->
            notingToken(startAlone(call, endpoint, ask, limitMillis, reader)));
  }

  private Attempt<JsonObject> startAlone(
      LinkCall<?> call,
      Endpoint endpoint,
      Ask ask,
      long limitMillis,
      AnswerAttempt.Reader<JsonObject> reader) {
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

  private <T> Attempt<T> start(
      Traffic traffic,
      Endpoint endpoint,
      Ask ask,
      long limitMillis,
      boolean isPage,
      AnswerAttempt.Reader<T> reader) {
    Attempt<T> attempt = attempt(endpoint, limitMillis, isPage, reader);
    if (!ask.isRepeatableByProxy()) {
      return attempt.start(timedRequest(traffic, endpoint, ask, limitMillis), ask.body());
    }
    // Members before 0.6.0 refuse the POST. That is not remembered: behind a load balancer, the
    // next write may reach a member that takes it.
    long startNanos = System.nanoTime();
    return attempt
        .orElse(
            () -> {
              long spentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
              return timedRequest(traffic, endpoint, ask, Math.max(1, limitMillis - spentMillis));
            },
            ask.body())
        .start(timedRequest(traffic, endpoint, ask.asPost(), limitMillis), ask.body());
  }

  /** A request that tells the member how long it may wait. */
  private Future<HttpClientRequest> timedRequest(
      Traffic traffic, Endpoint endpoint, Ask ask, long limitMillis) {
    return request(traffic, endpoint, ask, ask.target(memberMillis(limitMillis)), limitMillis);
  }

  /** An attempt that is not started yet. */
  <T> Attempt<T> attempt(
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
   * Begins a backup of any member.
   *
   * @param needsLeader whether a member without a leader refuses it as {@code no-leader}
   * @param idleMillis the longest silence of the member
   */
  public Future<Backup> backup(Endpoint member, boolean needsLeader, long idleMillis) {
    return checkCluster(member, needsLeader)
        .compose(none -> openBackup(member, needsLeader, idleMillis));
  }

  private Future<Backup> openBackup(Endpoint member, boolean needsLeader, long idleMillis) {
    Ask ask =
        EtcdGateway.ask("maintenance/snapshot", new JsonObject())
            .header("Grpc-Metadata-hasleader", Boolean.toString(needsLeader));
    return request(Traffic.BACKUP, member, ask, ask.target(), requestTimeoutMillis)
        .recover(cause -> Future.failedFuture(Attempt.unreachable(member, cause).asRefused()))
        .map(request -> new HttpBackup(vertx, member, request, ask, idleMillis));
  }

  @Override
  public Optional<MemberInspector> memberInspector() {
    return Optional.of(httpInspector());
  }

  /** For requests to one chosen member. */
  public HttpMemberInspector httpInspector() {
    return new HttpMemberInspector(this, endpoints.all());
  }

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    Ask ask = new Ask(HttpMethod.GET, "/v1/watch");
    ask.header("Balsa-Alive-Ms", Long.toString(ClientLimits.aliveMillis(requestTimeoutMillis)));
    if (options.getKey() != null) {
      ask.query("key", PercentEncoding.encode(options.getKey()));
    }
    if (options.getPrefix() != null) {
      ask.query("prefix", PercentEncoding.encode(options.getPrefix()));
    }
    if (options.getFrom() != 0) {
      ask.query("from", Long.toString(options.getFrom()));
    }
    if (options.isPrevious()) {
      ask.query("previous", "true");
    }
    return repeatWatch(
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
   * When many clients fail over at once, handshakes outlast the attempts that began them. A client
   * returns to the member whose handshake ends first, or it would only ever begin further ones.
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
    Promise<Void> here = ((ContextInternal) vertx.getOrCreateContext()).promise();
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
   * Takes the headers of an answer. Only members since 0.3.0 say there whether they lead. Clients
   * with seeds stay spread over the members: they may be too many for the leader.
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
    // The calls' login may wait for a silent endpoint, which must not delay the others' answers.
    if (!login.hasToken() && !endpoint.equals(endpoints.current())) {
      return fetchClusterId(endpoint, login.separateToken(endpoint, CLUSTER_ID_MILLIS));
    }
    long loginMillis = Repetition.limitMillis(requestTimeoutMillis, endpoints.count());
    return fetchClusterId(endpoint, login.token(endpoint, loginMillis))
        .recover(
            cause ->
                ((FaultException) cause).fault().isOfToken() // As in another cluster.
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

  /** A token that the attempt finds refused is forgotten before the call makes the next one. */
  private <T> HttpAttempt<T> notingToken(HttpAttempt<T> attempt) {
    if (login != null) {
      attempt
          .outcome()
          .onFailure(cause -> login.noteFault(((FaultException) cause).fault(), attempt.token()));
    }
    return attempt;
  }

  /** A request that can be sent, with the token of the user if there is one. */
  private Future<HttpClientRequest> request(
      Traffic traffic, Endpoint endpoint, Ask ask, String target, long limitMillis) {
    if (members != null) {
      Future<Void> admitted = members.admit(endpoint);
      // A late renewal loses its lease, and one that reaches another cluster renews nothing.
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

  /** Opens the request when the token is there, which is null if none is needed. */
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
