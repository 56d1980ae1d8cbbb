package io.balsa.client.link;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Membership;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backup;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.Connections.Traffic;
import io.balsa.data.Endpoint;
import io.balsa.data.Refusal;
import io.balsa.net.Http2Client;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.Problem;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;

/**
 * A cluster over the network: its HTTP API at any of several endpoints. It asks one of them as long
 * as that works, then the next. Calls about keys and machines travel in {@link Batches}, and go
 * where the {@link LeaderPreference} says.
 */
public sealed class HttpLink extends RemoteLink permits CommandLink {
  private static final int CONNECT_MILLIS_MAX = 2_000;
  private static final long BACKUP_IDLE_MILLIS = 30_000;

  final Vertx vertx;
  final Endpoints endpoints;
  final Connections connections;
  final Login login; // Null for nobody in particular.
  private final Batches batches; // Null if each call goes alone, to the current endpoint.
  private final LeaderPreference leader = new LeaderPreference(System.nanoTime());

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
        Http2Client.options(null, null).setConnectTimeout(CONNECT_MILLIS_MAX));
  }

  HttpLink(Vertx vertx, BalsaClientOptions options, ClientLimits limits, HttpClientOptions base) {
    super(() -> VertxScheduler.current(vertx), options.getRequestTimeoutMillis(), limits);
    this.vertx = vertx;
    boolean tls = options.getTrustedCaFile() != null || options.getCertFile() != null;
    endpoints = Endpoints.of(options.getEndpoints(), tls);
    if (requestTimeoutMillis < 1) {
      throw new IllegalArgumentException(
          "requestTimeoutMillis: found " + requestTimeoutMillis + ", expected 1 or more");
    }
    connections = new Connections(vertx, options, base);
    login = Login.of(vertx, connections, options);
    batches =
        this instanceof CommandLink // A command chooses its member, and makes few calls.
            ? null
            : new Batches(
                vertx,
                (endpoint, ask, limitMillis) ->
                    request(Traffic.REQUEST, endpoint, ask, ask.target(), limitMillis),
                this::noteLeadership);
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    return exchange(call, call.remote().document().get()).map(call.remote().result());
  }

  private Future<JsonObject> exchange(LinkCall<?> call, JsonObject document) {
    RequestKind kind = call.kind();
    AnswerAttempt.Reader<JsonObject> reader = HttpForm.reader(kind, document);
    Buffer line = batches == null ? null : batches.encode(kind, document, call.once());
    try {
      Future<JsonObject> result;
      if (line != null) {
        result = sendInBatch(call, line, () -> HttpForm.ask(call, document), reader);
      } else if (isAboutKeys(kind)) {
        result = sendAlone(call, HttpForm.ask(call, document), reader);
      } else {
        result = send(HttpForm.ask(call, document), call.effect(), call.deadline(), false, reader);
      }
      return kind == RequestKind.GET ? result.recover(HttpForm::notFound) : result;
    } catch (IllegalArgumentException e) {
      return Future.failedFuture(ClientErrors.invalid(e.getMessage()));
    }
  }

  private static boolean isAboutKeys(RequestKind kind) {
    return kind.writesKeys()
        || kind == RequestKind.GET
        || kind == RequestKind.RANGE
        || kind == RequestKind.QUERY;
  }

  /** The request of its own is made only if the endpoint does not take the call in a batch. */
  private Future<JsonObject> sendInBatch(
      LinkCall<?> call, Buffer line, Supplier<Ask> ask, AnswerAttempt.Reader<JsonObject> reader) {
    return repeat(
        call.effect(),
        call.deadline(),
        this::preferred,
        (endpoint, limitMillis) ->
            batches.start(
                endpoint,
                line,
                limitMillis,
                millis -> startAlone(call, endpoint, ask.get(), millis, reader)));
  }

  private Future<JsonObject> sendAlone(
      LinkCall<?> call, Ask ask, AnswerAttempt.Reader<JsonObject> reader) {
    return repeat(
        call.effect(),
        call.deadline(),
        this::preferred,
        (endpoint, limitMillis) -> startAlone(call, endpoint, ask, limitMillis, reader));
  }

  private Attempt<JsonObject> startAlone(
      LinkCall<?> call,
      Endpoint endpoint,
      Ask ask,
      long limitMillis,
      AnswerAttempt.Reader<JsonObject> reader) {
    return start(
        Traffic.REQUEST,
        endpoint,
        ask,
        limitMillis,
        call.kind() == RequestKind.RANGE,
        reply -> {
          noteLeadership(endpoint, reply.headers());
          return reader.read(reply);
        });
  }

  /** Sends a request, with retries and failover. */
  <T> Future<T> send(
      Ask ask, Effect effect, Deadline deadline, boolean isPage, AnswerAttempt.Reader<T> reader) {
    Traffic traffic = effect == Effect.WAIT ? Traffic.WATCH : Traffic.REQUEST;
    return repeat(
        effect,
        deadline,
        endpoints::current,
        (endpoint, limitMillis) -> start(traffic, endpoint, ask, limitMillis, isPage, reader));
  }

  private <T> Attempt<T> start(
      Traffic traffic,
      Endpoint endpoint,
      Ask ask,
      long limitMillis,
      boolean isPage,
      AnswerAttempt.Reader<T> reader) {
    String target = ask.target(memberMillis(limitMillis));
    return attempt(endpoint, limitMillis, isPage, reader)
        .start(request(traffic, endpoint, ask, target, limitMillis), ask.body());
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
        Deadline.NEVER,
        false,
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
    Ask ask =
        EtcdGateway.ask("maintenance/snapshot", new JsonObject())
            .header("Grpc-Metadata-hasleader", Boolean.toString(needsLeader));
    return request(Traffic.BACKUP, member, ask, ask.target(), requestTimeoutMillis)
        .recover(cause -> Future.failedFuture(Attempt.unreachable(member, cause).asRefused()))
        .map(request -> new HttpBackup(vertx, member, request, ask, idleMillis));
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
    return repeat(
        Effect.READ,
        Deadline.NEVER,
        this::preferred,
        (endpoint, limitMillis) ->
            new WatchAttempt(vertx, endpoint, limitMillis, limits, sink, () -> leave(endpoint))
                .start(request(Traffic.WATCH, endpoint, ask, ask.target(), limitMillis), null));
  }

  @Override
  public Runnable failover() {
    Endpoint asked = endpoints.current();
    return () -> leave(asked);
  }

  @Override
  public Future<Void> close() {
    return super.close().eventually(connections::close);
  }

  // ---- Endpoints

  /** Reads and watches go where the writes go: a follower may not have applied the last one yet. */
  private Endpoint preferred() {
    return leader.choose(endpoints.current(), System.nanoTime());
  }

  private void leave(Endpoint endpoint) {
    leader.left(endpoint, System.nanoTime());
    endpoints.leave(endpoint);
  }

  /** Takes the headers of an answer. Only members since 0.3.0 say there whether they lead. */
  private void noteLeadership(Endpoint endpoint, MultiMap headers) {
    if (batches != null
        && headers.contains(BatchJson.LEADER_HEADER)
        && leader.answered(endpoint, isLeader(headers), System.nanoTime())) {
      endpoints.all().stream().filter(other -> !other.equals(endpoint)).forEach(this::askIfLeader);
    }
  }

  private void askIfLeader(Endpoint endpoint) {
    batches.probe(
        endpoint,
        headers -> {
          if (isLeader(headers)) {
            leader.found(endpoint, System.nanoTime());
          }
        });
  }

  private static boolean isLeader(MultiMap headers) {
    return Boolean.parseBoolean(headers.get(BatchJson.LEADER_HEADER));
  }

  // ---- Attempts

  /** Starts an attempt at an endpoint. */
  private interface Asking<T> {
    RepeatedCall.Attempted<T> start(Endpoint endpoint, long limitMillis);
  }

  private <T> Future<T> repeat(
      Effect effect, Deadline deadline, Supplier<Endpoint> choice, Asking<T> asking) {
    return repeat(
        effect,
        deadline,
        endpoints.count(),
        login != null,
        limitMillis -> {
          Endpoint endpoint = choice.get();
          RepeatedCall.Attempted<T> attempt = asking.start(endpoint, limitMillis);
          attempt
              .outcome()
              .onFailure( // Before the call decides what follows.
                  cause -> {
                    Fault fault = ((FaultException) cause).fault();
                    if (login != null) {
                      login.noteFault(fault, attempt.token());
                    }
                    if (fault.leavesEndpoint()) {
                      leave(endpoint);
                    }
                    if (fault.isOfMember() && endpoints.count() == 1) {
                      connections.replace(attempt.connection());
                    }
                  });
          if (effect == Effect.RENEWAL) {
            // It was only slow, as during an election: a failover may have led to a silent one.
            attempt.outcome().onSuccess(renewed -> endpoints.use(endpoint));
          }
          return attempt;
        });
  }

  /** A request that can be sent, with the token of the user if there is one. */
  private Future<HttpClientRequest> request(
      Traffic traffic, Endpoint endpoint, Ask ask, String target, long limitMillis) {
    if (login == null) {
      return connections.request(traffic, endpoint, ask, target, limitMillis);
    }
    return login
        .token(endpoint, Repetition.limitMillis(limitMillis, endpoints.count()))
        .compose(
            token ->
                connections
                    .request(traffic, endpoint, ask, target, limitMillis)
                    .map(
                        request ->
                            token == null
                                ? request
                                : request.putHeader(HttpHeaders.AUTHORIZATION, token)));
  }
}
