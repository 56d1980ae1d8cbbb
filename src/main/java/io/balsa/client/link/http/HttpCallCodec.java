package io.balsa.client.link.http;

import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.PageSize;
import io.balsa.data.Bytes;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.BinaryPages;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.JsonField;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.RangePage;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Encodes a client call as a request to the HTTP API, and decodes the response into the call's JSON
 * result. It is used for calls that are not sent in a batch.
 */
final class HttpCallCodec {
  private static final String ANY = "*";

  private HttpCallCodec() {}

  /** Builds the HTTP request, placing each field in the path, query, headers or body. */
  static Ask ask(LinkCall<?> call, JsonObject document) {
    RequestKind kind = call.kind();
    if (kind == RequestKind.TXN) {
      return askForTxn(call, document);
    }
    Set<String> rest = new LinkedHashSet<>(document.getMap().keySet());
    String path = kind.path();
    for (String name : List.of("key", "id", "machine")) {
      if (path.contains('{' + name + '}')) {
        path = path.replace('{' + name + '}', PercentEncoding.encode(take(document, name, rest)));
      }
    }
    Ask ask = new Ask(HttpMethod.valueOf(kind.method()), path).once(call.once());
    if (kind.body() == RequestKind.Body.DOCUMENT) {
      return ask.body(document.toBuffer());
    }
    if (kind.body() == RequestKind.Body.OPTIONS) {
      JsonObject options = new JsonObject();
      rest.forEach(field -> options.put(field, document.getValue(field)));
      return ask.body(options.toBuffer());
    }
    if (kind.body() == RequestKind.Body.VALUE) {
      ask.body(take(document, "value", rest));
    }
    if (kind.body() == RequestKind.Body.ENCODED) {
      ask.body(take(document, kind.busName(), rest));
    }
    Long revision = rest.remove("ifModRevision") ? document.getLong("ifModRevision") : null;
    Boolean exists = rest.remove("ifExists") ? document.getBoolean("ifExists") : null;
    addConditions(ask, revision, exists);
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

  /**
   * Builds the request for a transaction. Its body is binary only if JSON would need base64, so
   * that a proxy which allows only JSON seldom has to refuse it first.
   */
  private static Ask askForTxn(LinkCall<?> call, JsonObject document) {
    Supplier<Ask> asJson =
        () -> txn(call).body(JoinedBuffers.of(DocumentFormat.JSON.encode(document)));
    if (JsonField.buffers(document).stream()
        .allMatch(bytes -> JsonText.isText(Bytes.wrap(bytes.getBytes())))) {
      return asJson.get();
    }
    return withBinaryBody(txn(call))
        .body(JoinedBuffers.of(DocumentFormat.BINARY.encode(document)))
        .orElse(HttpAnswer::refusesBinaryBody, asJson);
  }

  private static Ask txn(LinkCall<?> call) {
    return new Ask(HttpMethod.POST, RequestKind.TXN.path())
        .once(call.once())
        .header(HttpHeaders.ACCEPT, BinaryJson.MEDIA_TYPE);
  }

  /** Declares that a request's body is in {@link BinaryJson}. */
  static Ask withBinaryBody(Ask ask) {
    return ask.query(BinaryJson.BODY_PARAMETER, "true")
        .header(HttpHeaders.CONTENT_TYPE, BinaryJson.MEDIA_TYPE);
  }

  /**
   * Builds the request for a page, preferably in binary. The query names a size that is small
   * enough to parse as JSON.
   */
  static Ask askForPage(LinkCall<?> call, JsonObject document) {
    int limit = document.getInteger("limit");
    long maxBytes = document.getLong(RangePage.MAX_BYTES, Long.MAX_VALUE);
    JsonObject query = new JsonObject(new LinkedHashMap<>(document.getMap()));
    if (document.containsKey(RangePage.MAX_BYTES)) { // Otherwise the application chose the size.
      query
          .put("limit", Math.min(limit, Requests.LIMIT_MAX))
          .put(RangePage.MAX_BYTES, Math.min(maxBytes, PageSize.BYTES_MAX));
    }
    return ask(call, query).header(HttpHeaders.ACCEPT, BinaryPages.accept(limit, maxBytes));
  }

  /** Returns a reader that decodes a page in the encoding that the member has chosen. */
  static <T> AnswerAttempt.Reader<T> pageReader(LinkCall.Remote<T> remote) {
    return reply ->
        BinaryPages.isMediaType(reply.ok().headers().get(HttpHeaders.CONTENT_TYPE))
            ? remote.page().apply(BinaryPageReader.read(reply.body()))
            : remote.result().apply(new JsonObject(reply.body()));
  }

  /**
   * Adds the conditional headers. Either condition may be null. HTTP does not allow {@code *}
   * together with an entity tag in one header.
   */
  private static void addConditions(Ask ask, Long revision, Boolean exists) {
    if (revision != null && revision < 0) {
      throw new IllegalArgumentException(
          "ifModRevision: found " + revision + ", expected 0 or more");
    }
    boolean hasTag = revision != null && revision > 0; // A missing key has mod revision 0.
    if (hasTag || Boolean.TRUE.equals(exists)) {
      ask.header(HttpHeaders.IF_MATCH, hasTag ? "\"" + revision + "\"" : ANY);
    }
    if ((revision != null && !hasTag) || Boolean.FALSE.equals(exists)) {
      ask.header(HttpHeaders.IF_NONE_MATCH, ANY);
    }
  }

  /** Returns a reader that converts the HTTP response into the call's JSON result. */
  static AnswerAttempt.Reader<JsonObject> reader(RequestKind kind, JsonObject document) {
    if (kind == RequestKind.GET) {
      return reply -> item(JsonField.get(document, "key"), reply.ok());
    }
    return kind.body() == RequestKind.Body.ENCODED
        ? reply -> result(reply.ok())
        : reply -> reply.ok().document();
  }

  private static Buffer take(JsonObject document, String name, Set<String> rest) {
    rest.removeIf(field -> JsonField.name(field).equals(name));
    return JsonField.get(document, name);
  }

  /** Decodes the response to a read of one key. The body is the raw value. */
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

  /**
   * Decodes a state machine's result. A response without the revision header fails, because it
   * comes from some other server.
   */
  private static JsonObject result(HttpAnswer reply) {
    long revision = Long.parseLong(reply.headers().get("balsa-revision"));
    return new JsonObject().put("revision", revision).put("result", reply.body());
  }

  /** Converts the error for a missing key into a successful read that found nothing. */
  static Future<JsonObject> notFound(Throwable failure) {
    return failure instanceof RefusedException refused
            && refused.kind().equals(ErrorKinds.KEY_NOT_FOUND)
        ? Future.succeededFuture(new JsonObject().put("found", false))
        : Future.failedFuture(failure);
  }
}
