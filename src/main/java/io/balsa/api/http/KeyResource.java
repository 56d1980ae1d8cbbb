package io.balsa.api.http;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Precondition;
import io.balsa.port.EventLoopState;
import io.balsa.port.LongAnswer;
import io.balsa.protocol.HexId;
import io.balsa.protocol.Keys;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.ReplyJson;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;

/**
 * One key: {@code /v1/kv/{key}}. Its value is the body as it is, and all else about it stands in
 * headers.
 */
final class KeyResource {
  static final CharSequence BALSA_REVISION = HttpHeaders.createOptimized("Balsa-Revision");
  private static final CharSequence ETAG = HttpHeaders.createOptimized("ETag");
  private static final CharSequence BALSA_CREATE_REVISION =
      HttpHeaders.createOptimized("Balsa-Create-Revision");
  private static final CharSequence BALSA_VERSION = HttpHeaders.createOptimized("Balsa-Version");
  private static final CharSequence BALSA_LEASE = HttpHeaders.createOptimized("Balsa-Lease");
  static final CharSequence NO_SNIFF = HttpHeaders.createOptimized("X-Content-Type-Options");
  static final CharSequence NO_SNIFF_VALUE = HttpHeaders.createOptimized("nosniff");
  private static final CharSequence NO_CACHE = HttpHeaders.createOptimized("no-cache");
  static final CharSequence OCTETS = HttpHeaders.createOptimized("application/octet-stream");
  private static final int KEY_OFFSET = Route.KEY.template().indexOf("{key}");
  private static final int OK = 200;
  private static final int NOT_MODIFIED = 304;

  private final EventLoopState loop;
  private final DocumentResource documents;

  KeyResource(EventLoopState loop, DocumentResource documents) {
    this.loop = loop;
    this.documents = documents;
  }

  /** The rest of the path as it was sent, without any normalisation. */
  private static Bytes key(Exchange exchange) {
    String escaped = exchange.path().substring(KEY_OFFSET);
    return Keys.key(PercentCoding.decode(escaped, false, "key"), "key");
  }

  void get(Exchange exchange) {
    Bytes key = key(exchange);
    Query query = exchange.query().withPath("key", key);
    Request.Read read = (Request.Read) documents.read(RequestKind.GET, query, null).request();
    long timeoutMillis = documents.end(query);
    Precondition precondition = EntityTags.of(exchange.request().headers());
    exchange.call(
        read,
        timeoutMillis,
        Reply.Done.class,
        done -> {
          List<KeyValue> items = ((OpResult.Ranged) done.result()).items();
          if (!items.isEmpty() && !exchange.hasRoomFor(items.get(0).value().length())) {
            getInTurn(exchange, read, timeoutMillis, precondition);
            return;
          }
          Buffer value = describe(exchange, shown(read, done.revision()), items, precondition);
          if (value != null) {
            exchange.replyHeld(OCTETS, value);
          }
        });
  }

  /** Reads the key again, and its value only when there is room for it. */
  private static void getInTurn(
      Exchange exchange, Request.Read read, long timeoutMillis, Precondition precondition) {
    exchange.call(
        read.with(DocumentResource.ALWAYS),
        timeoutMillis,
        Reply.AnswerOpened.class,
        opened ->
            LongAnswer.of(exchange, opened, false)
                .send(
                    (items, last) -> {
                      long revision = shown(read, opened.result().revision());
                      Buffer value = describe(exchange, revision, items, precondition);
                      if (value != null) {
                        exchange.head(OK, OCTETS, value);
                      }
                      return value;
                    }));
  }

  private static long shown(Request.Read read, long presentRevision) {
    long asked = ((Op.Range) read.op()).revision();
    return asked > 0 ? asked : presentRevision;
  }

  /** Checks all but the value before it reads the body: a client may wait for 100 (Continue). */
  void put(Exchange exchange) {
    Bytes key = key(exchange);
    Query query = exchange.query();
    Precondition onlyIf = EntityTags.of(exchange.request().headers());
    long lease = Requests.lease(query);
    long timeoutMillis = documents.end(query);
    exchange.body(
        loop.options().request().maxBytes(),
        "the value",
        value ->
            exchange.call(
                new Request.Write(Op.Put.of(key, value, lease), onlyIf, exchange.once()),
                timeoutMillis,
                Reply.Done.class,
                done -> {
                  if (exchange.isOpen()) {
                    long revision = ((OpResult.Put) done.result()).revision();
                    exchange.response().putHeader(ETAG, EntityTags.tag(revision));
                  }
                  JsonReply.send(exchange, done, ReplyJson.put(done));
                }));
  }

  void delete(Exchange exchange) {
    Bytes key = key(exchange);
    Query query =
        exchange
            .query()
            .withPath("key", key)
            .withPrecondition(EntityTags.of(exchange.request().headers()));
    documents.serve(exchange, RequestKind.DELETE, query);
  }

  /** Sets the headers of the key; returns its value, or null if the request needs none. */
  private static Buffer describe(
      Exchange exchange, long revision, List<KeyValue> items, Precondition precondition) {
    HttpServerResponse response = exchange.response();
    if (exchange.isOpen()) {
      response.putHeader(BALSA_REVISION, Long.toString(revision));
    }
    if (items.isEmpty()) {
      throw new ProblemException(Problem.keyNotFound());
    }
    if (!exchange.isOpen()) {
      exchange.reply(OK); // Only to count it.
      return null;
    }
    KeyValue item = items.get(0);
    response.putHeader(ETAG, EntityTags.tag(item.modRevision()));
    if (precondition.anyOf() != null && !precondition.anyOf().contains(item.modRevision())) {
      String detail = "the key exists, its mod revision is " + item.modRevision();
      throw new ProblemException(Problem.of(Refusal.PRECONDITION_FAILED, detail));
    }
    response.putHeader(BALSA_CREATE_REVISION, Long.toString(item.createRevision()));
    response.putHeader(BALSA_VERSION, Long.toString(item.version()));
    if (item.lease() != 0) {
      response.putHeader(BALSA_LEASE, HexId.format(item.lease()));
    }
    response.putHeader(HttpHeaders.CACHE_CONTROL, NO_CACHE);
    if (Boolean.FALSE.equals(precondition.exists())
        || precondition.noneOf().contains(item.modRevision())) {
      exchange.reply(NOT_MODIFIED);
      return null;
    }
    // A value is whatever its writer made it: no browser may take it for a page.
    response.putHeader(NO_SNIFF, NO_SNIFF_VALUE);
    return Buffer.buffer(item.value().toArray());
  }
}
