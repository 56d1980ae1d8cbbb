package io.balsa.api.http;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Once;
import io.balsa.port.ApiOptions;
import io.balsa.port.LongAnswer;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.BinaryPages;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.Fields;
import io.balsa.protocol.JsonInParts;
import io.balsa.protocol.PageRead;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.MIMEHeader;
import java.util.Optional;
import java.util.function.Function;

/** Every {@link RequestKind} whose answer is a document, or on request a binary page. */
final class DocumentResource {
  /** For a read that must wait for room. */
  static final Request.InParts ALWAYS = new Request.InParts(-1, JsonInParts::itemBytes);

  private static final Request.InParts SHORT_READ =
      new Request.InParts(LongAnswer.WHOLE_READ_BYTES, JsonInParts::itemBytes);
  private static final Request.InParts SHORT_WRITE =
      new Request.InParts(LongAnswer.BYTES_MIN, JsonInParts::itemBytes);
  private static final Bytes NO_OPTIONS = Bytes.utf8("{}");
  private static final int BODY_BYTES_MAX = 64 << 10;
  // Beside the values of a transaction: keys, names of fields, conditions.
  private static final int TXN_FRAME_BYTES_MAX = 512 << 10;
  // A condition is five JSON values, and so is a put; there are three lists of operations.
  private static final int VALUES_PER_OP = 16;

  private final ApiOptions options;
  private final Requests.Limits limits;

  DocumentResource(ApiOptions options) {
    this.options = options;
    this.limits = new Requests.Limits(options.request().maxBytes(), options.request().maxTxnOps());
  }

  /** Serves a request whose fields stand in the query or the body, but for an id in the path. */
  void serve(Exchange exchange, RequestKind kind) {
    Query query = exchange.query();
    String id = exchange.pathId();
    serve(exchange, kind, id == null ? query : query.withPath("id", Bytes.utf8(id)));
  }

  /** Serves a request, of which {@code query} has what stands in the path and the headers. */
  void serve(Exchange exchange, RequestKind kind, Query query) {
    if (kind.body() == RequestKind.Body.DOCUMENT) {
      int valuesMax = options.request().maxTxnOps() * VALUES_PER_OP;
      boolean isBinary = kind == RequestKind.TXN && bodyFormat(query) == DocumentFormat.BINARY;
      serveBody(
          exchange,
          kind,
          end(query),
          body -> isBinary ? Fields.ofBinary(body, valuesMax) : Fields.of(body, valuesMax));
    } else if (kind.body() == RequestKind.Body.OPTIONS) {
      String id = query.text("id");
      serveBody(
          exchange,
          kind,
          end(query),
          body -> Fields.of(body.isEmpty() ? NO_OPTIONS : body).withText("id", id));
    } else if (kind == RequestKind.RANGE) {
      servePage(exchange, query);
    } else {
      Requests.Asked asked = read(kind, query, exchange.once());
      call(exchange, kind, asked, end(query));
    }
  }

  private void servePage(Exchange exchange, Query query) {
    PageRead read = Requests.page(query);
    long timeoutMillis = end(query);
    Optional<MIMEHeader> binary = exchange.accepted(BinaryPages.MEDIA_TYPE);
    if (binary.isEmpty()) {
      call(exchange, RequestKind.RANGE, Requests.range(read), timeoutMillis);
      return;
    }
    PageRead resized = BinaryPages.resize(read, binary.get().parameters());
    Request request = resized.request().with(SHORT_READ);
    callForItems(exchange, ItemEncoding.binaryPage(resized), request, timeoutMillis);
  }

  private void serveBody(
      Exchange exchange, RequestKind kind, long timeoutMillis, Function<Bytes, Fields> parse) {
    exchange.body(
        bodyBytesMax(kind),
        "a JSON document",
        /* isOptional= */ kind.body() == RequestKind.Body.OPTIONS,
        body -> {
          Fields fields = parse.apply(body);
          Requests.Asked asked = read(kind, fields, exchange.once());
          fields.end();
          call(exchange, kind, asked, timeoutMillis);
        });
  }

  private int bodyBytesMax(RequestKind kind) {
    return kind == RequestKind.TXN
        ? options.request().maxBytes() / 3 * 4 + TXN_FRAME_BYTES_MAX // All base64.
        : BODY_BYTES_MAX;
  }

  Requests.Limits limits() {
    return limits;
  }

  Requests.Asked read(RequestKind kind, Fields fields, Once once) {
    return Requests.read(kind, fields, once, limits);
  }

  /** Reads the format of the request's body from its query. */
  static DocumentFormat bodyFormat(Query query) {
    return query.flag(BinaryJson.BODY_PARAMETER, false)
        ? DocumentFormat.BINARY
        : DocumentFormat.JSON;
  }

  /** Ends a query with how long the request waits, in milliseconds. */
  long end(Query query) {
    long timeoutMillis = query.timeoutMillis(options.timeouts().requestMillis());
    query.end();
    return timeoutMillis;
  }

  private static void call(
      Exchange exchange, RequestKind kind, Requests.Asked asked, long timeoutMillis) {
    DocumentFormat format =
        kind == RequestKind.TXN ? exchange.acceptedFormat() : DocumentFormat.JSON;
    if (asked.request() instanceof Request.Read read) {
      callForItems(
          exchange, ItemEncoding.document(asked, format), read.with(SHORT_READ), timeoutMillis);
    } else if (kind == RequestKind.TXN) {
      Request write = ((Request.Write) asked.request()).with(SHORT_WRITE);
      callForItems(exchange, ItemEncoding.document(asked, format), write, timeoutMillis);
    } else {
      if (kind == RequestKind.LOCK_WAIT) { // It leaves its place to requests that end soon.
        exchange.enterWatch();
      }
      exchange.call(
          asked.request(),
          timeoutMillis,
          Reply.class,
          reply -> JsonReply.send(exchange, reply, asked.answer().apply(reply)));
    }
  }

  /**
   * Sends a short answer at once. A long one, or a read that must wait for room, comes in parts.
   */
  private static void callForItems(
      Exchange exchange, ItemEncoding encoding, Request request, long timeoutMillis) {
    exchange.call(
        request,
        timeoutMillis,
        Reply.class,
        reply -> {
          if (reply instanceof Reply.AnswerOpened opened) {
            LongAnswer answer = LongAnswer.of(exchange, opened, request instanceof Request.Write);
            exchange.setPartType(encoding.contentType());
            answer.send(encoding.inParts().apply(opened.result()));
            return;
          }
          Buffer body = encoding.whole().apply(reply);
          if (request instanceof Request.Read read && !exchange.hasRoomFor(body.length())) {
            callForItems(exchange, encoding, read.with(ALWAYS), timeoutMillis);
          } else {
            exchange.replyHeld(encoding.contentType(), body);
          }
        });
  }
}
