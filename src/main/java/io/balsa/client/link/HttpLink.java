package io.balsa.client.link;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Membership;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.link.Connections.Traffic;
import io.balsa.data.Endpoint;
import io.balsa.data.Refusal;
import io.balsa.net.Http2Client;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.JsonField;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * A cluster over the network: its HTTP API at any of several endpoints. It asks one of them as long
 * as that works, then the next. Calls about keys and machines travel in {@link Batches}, and go
 * where the {@link LeaderPreference} says.
 */
public sealed class HttpLink extends RemoteLink permits CommandLink {
  private static final String ANY = "*";
  private static final int CONNECT_MILLIS_MAX = 2_000;
  private static final long BACKUP_IDLE_MILLIS = 30_000;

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
    super(vertx, options.getRequestTimeoutMillis(), limits);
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
  public Future<JsonObject> call(
      RequestKind kind, JsonObject document, Effect effect, OnceKey once) {
    Ask ask;
    try {
      ask = ask(kind, document).once(once);
    } catch (IllegalArgumentException e) {
      return Future.failedFuture(new RefusedException(400, "invalid", e.getMessage()));
    }
    if (kind == RequestKind.GET) {
      return sendForKeys(
              kind,
              document,
              ask,
              effect,
              null,
              reply -> item(JsonField.get(document, "key"), reply.ok()))
          .recover(HttpLink::notFound);
    }
    if (kind.body() == RequestKind.Body.ENCODED) {
      return sendForKeys(kind, document, ask, effect, once, reply -> result(reply.ok()));
    }
    AnswerAttempt.Reader<JsonObject> reader = reply -> new JsonObject(reply.ok().body());
    return kind.writesKeys() || kind == RequestKind.RANGE
        ? sendForKeys(kind, document, ask, effect, once, reader)
        : send(ask, effect, false, reader);
  }

  /**
   * As {@link #send}, but to the leader while that is preferred, and in a batch if there is one.
   */
  private Future<JsonObject> sendForKeys(
      RequestKind kind,
      JsonObject document,
      Ask ask,
      Effect effect,
      OnceKey once,
      AnswerAttempt.Reader<JsonObject> reader) {
    Buffer call = batches == null ? null : batches.encode(kind, document, once);
    return repeat(
        effect,
        this::preferred,
        (endpoint, limitMillis) -> {
          AnswerAttempt.Reader<JsonObject> noting =
              reply -> {
                noteLeadership(endpoint, reply.headers());
                return reader.read(reply);
              };
          LongFunction<Attempt<JsonObject>> alone =
              millis ->
                  start(Traffic.REQUEST, endpoint, ask, millis, kind == RequestKind.RANGE, noting);
          return call == null
              ? alone.apply(limitMillis)
              : batches.start(endpoint, call, limitMillis, alone);
        });
  }

  /** Sends a request, with retries and failover. */
  <T> Future<T> send(Ask ask, Effect effect, boolean isPage, AnswerAttempt.Reader<T> reader) {
    Traffic traffic = effect == Effect.WAIT ? Traffic.WATCH : Traffic.REQUEST;
    return repeat(
        effect,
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
    return members()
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

  /** Puts each field of a request where HTTP has it. */
  private static Ask ask(RequestKind kind, JsonObject document) {
    Set<String> rest = new LinkedHashSet<>(document.getMap().keySet());
    String path = kind.path();
    for (String name : List.of("key", "id", "machine")) {
      if (path.contains('{' + name + '}')) {
        path = path.replace('{' + name + '}', PercentEncoding.encode(take(document, name, rest)));
      }
    }
    Ask ask = new Ask(HttpMethod.valueOf(kind.method()), path);
    if (kind.body() == RequestKind.Body.DOCUMENT) {
      return ask.body(document.toBuffer());
    }
    if (kind.body() == RequestKind.Body.VALUE) {
      ask.body(take(document, "value", rest));
    }
    if (kind.body() == RequestKind.Body.ENCODED) {
      ask.body(take(document, kind.busName(), rest));
    }
    if (rest.remove("ifModRevision")) { // A missing key has no entity tag, but mod revision 0.
      long revision = document.getLong("ifModRevision");
      ask.header(
          revision == 0 ? HttpHeaders.IF_NONE_MATCH : HttpHeaders.IF_MATCH,
          revision == 0 ? ANY : "\"" + revision + "\"");
    }
    if (rest.remove("ifExists")) {
      boolean exists = document.getBoolean("ifExists");
      ask.header(exists ? HttpHeaders.IF_MATCH : HttpHeaders.IF_NONE_MATCH, ANY);
    }
    for (String field : rest) {
      String name = JsonField.name(field);
      Object value = document.getMap().get(field);
      boolean isBytes = value instanceof String || value instanceof Buffer;
      ask.query(
          name,
          PercentEncoding.encode(
              isBytes
                  ? JsonField.find(document, name).orElseThrow()
                  : Buffer.buffer(value.toString())));
    }
    return ask;
  }

  private static Buffer take(JsonObject document, String name, Set<String> rest) {
    rest.removeIf(field -> JsonField.name(field).equals(name));
    return JsonField.find(document, name).orElseThrow();
  }

  /** The answer to a read of one key, whose value is the body as it is. */
  private static JsonObject item(Buffer key, HttpAnswer reply) {
    MultiMap headers = reply.headers();
    String tag = headers.get("etag");
    JsonObject item =
        new JsonObject()
            .put("key", key)
            .put("value", reply.body())
            .put("createRevision", Long.parseLong(headers.get("balsa-create-revision")))
            .put("modRevision", Long.parseLong(tag.substring(1, tag.length() - 1)))
            .put("version", Long.parseLong(headers.get("balsa-version")))
            .put("lease", headers.get("balsa-lease"));
    return new JsonObject().put("found", true).put("item", item);
  }

  /** The answer of a machine. Without its header, it is some other server's response. */
  private static JsonObject result(HttpAnswer reply) {
    long revision = Long.parseLong(reply.headers().get("balsa-revision"));
    return new JsonObject().put("revision", revision).put("result", reply.body());
  }

  private static Future<JsonObject> notFound(Throwable failure) {
    return failure instanceof RefusedException refused && refused.kind().equals("key-not-found")
        ? Future.succeededFuture(new JsonObject().put("found", false))
        : Future.failedFuture(failure);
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

  private <T> Future<T> repeat(Effect effect, Supplier<Endpoint> choice, Asking<T> asking) {
    return repeat(
        effect,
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
