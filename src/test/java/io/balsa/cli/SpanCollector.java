package io.balsa.cli;

import static io.balsa.kit.Await.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.balsa.data.Endpoint;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A collector on loopback that takes OTLP over HTTP. It reads the fields that tests need. */
public final class SpanCollector {
  /** A span; the ids are hexadecimal. */
  public record Span(
      String traceId,
      String spanId,
      String parentId,
      String name,
      Map<String, String> attributes,
      String instance) {}

  private final List<Span> spans = new CopyOnWriteArrayList<>();
  private final HttpServer server;

  public SpanCollector(Vertx vertx) {
    server =
        await(
            vertx
                .createHttpServer()
                .requestHandler(
                    request ->
                        request
                            .body()
                            .onSuccess(
                                body -> {
                                  if (request.path().equals("/v1/traces")) {
                                    take(body);
                                  }
                                  request.response().end();
                                }))
                .listen(0, "127.0.0.1"));
  }

  public Endpoint endpoint() {
    return new Endpoint(false, "127.0.0.1", server.actualPort());
  }

  /** The spans of a trace that have arrived. */
  public List<Span> of(String traceId) {
    return spans.stream().filter(span -> span.traceId().equals(traceId)).toList();
  }

  /** All spans that have arrived. */
  public List<Span> all() {
    return spans;
  }

  // The numbers of the fields are those of opentelemetry/proto/trace/v1/trace.proto.
  private void take(Buffer body) {
    for (UnknownFieldSet resourceSpans : messages(fields(body.getBytes()), 1)) {
      UnknownFieldSet resource = messages(resourceSpans, 1).get(0);
      String instance = attributes(resource, 1).getOrDefault("service.instance.id", "");
      for (UnknownFieldSet scopeSpans : messages(resourceSpans, 2)) {
        for (UnknownFieldSet span : messages(scopeSpans, 2)) {
          spans.add(
              new Span(
                  hex(span, 1),
                  hex(span, 2),
                  hex(span, 4),
                  text(span, 5),
                  attributes(span, 9),
                  instance));
        }
      }
    }
  }

  private static Map<String, String> attributes(UnknownFieldSet owner, int field) {
    Map<String, String> attributes = new TreeMap<>();
    for (UnknownFieldSet attribute : messages(owner, field)) {
      attributes.put(text(attribute, 1), text(messages(attribute, 2).get(0), 1));
    }
    return attributes;
  }

  private static List<UnknownFieldSet> messages(UnknownFieldSet owner, int field) {
    return owner.getField(field).getLengthDelimitedList().stream()
        .map(ByteString::toByteArray)
        .map(SpanCollector::fields)
        .toList();
  }

  private static UnknownFieldSet fields(byte[] message) {
    try {
      return UnknownFieldSet.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static ByteString bytes(UnknownFieldSet owner, int field) {
    List<ByteString> values = owner.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.get(0);
  }

  private static String text(UnknownFieldSet owner, int field) {
    return bytes(owner, field).toStringUtf8();
  }

  private static String hex(UnknownFieldSet owner, int field) {
    return HexFormat.of().formatHex(bytes(owner, field).toByteArray());
  }
}
