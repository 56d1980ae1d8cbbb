package io.balsa.api.etcd.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.data.ProtoWriter;
import io.balsa.port.EventLoopState;
import io.balsa.port.UnbufferedResponse;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.GrpcCode;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;

/**
 * A unary call as JSON over HTTP.
 *
 * <p>Balsa's clients accept only {@link BinaryJson} for a snapshot, the one call with several
 * results. They get the same documents in that encoding, with each result as protobuf bytes.
 */
final class JsonCall extends UnaryCall {
  static final CharSequence JSON = HttpHeaders.createOptimized("application/json");

  private final JsonGateway.Route route;
  private final boolean isBinary;

  JsonCall(EventLoopState loop, HttpServerRequest request, JsonGateway.Route route) {
    super(loop, request, route.unary());
    this.route = route;
    this.isBinary =
        route.isStreaming() && BinaryJson.MEDIA_TYPE.equals(request.getHeader(HttpHeaders.ACCEPT));
  }

  @Override
  int bodyBytesMax() {
    return 2 * messageBytesMax(loop.options()); // Base64 takes four characters for three bytes.
  }

  @Override
  long announcedBytes() {
    String declared = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    return declared == null ? bodyBytesMax() : Long.parseLong(declared); // Netty has checked it.
  }

  @Override
  StatusException tooLarge(long bytes) {
    return Errors.tooLarge();
  }

  @Override
  byte[] message() {
    try {
      return ProtoJson.read(
          route.request(), new String(read(unreadBytes()), StandardCharsets.UTF_8));
    } catch (InvalidProtocolBufferException e) {
      throw new StatusException(GrpcCode.INVALID_ARGUMENT, e.getMessage());
    }
  }

  @Override
  public String metadata(CharSequence name) {
    return metadata(request, name);
  }

  /** The gateway takes metadata from headers with this prefix. */
  static String metadata(HttpServerRequest request, CharSequence name) {
    return request.getHeader("Grpc-Metadata-" + name);
  }

  @Override
  void write(ProtoWriter message) {
    Buffer json = Buffer.buffer(ProtoJson.write(route.response(), message));
    endOrRefuse(
        json,
        () ->
            response
                .putHeader(HttpHeaders.CONTENT_TYPE, JSON)
                .putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(json.length())));
  }

  @Override
  void head() {
    if (!response.headWritten()) {
      response
          .setChunked(true)
          .putHeader(HttpHeaders.CONTENT_TYPE, isBinary ? BinaryJson.MEDIA_TYPE : JSON);
      if (route.isStreaming()) {
        UnbufferedResponse.mark(response);
      }
    }
  }

  @Override
  public AnswerFormat.Factory answerFormat() {
    return (header, answer) -> AnswerFormat.json(route.response(), header, answer);
  }

  @Override
  public Future<Void> writePart(ProtoWriter message) {
    head();
    return isBinary
        ? response.write(binary(JsonObject.of("result", message.toArray())))
        : response.write(part(route, message));
  }

  private static Buffer binary(JsonObject document) {
    return JoinedBuffers.of(DocumentFormat.BINARY.encode(document));
  }

  @Override
  void endParts() {
    response.end();
  }

  @Override
  void write(StatusException status) {
    if (isBinary && response.headWritten()) {
      response.end(binary(lastDocument(status)));
      return;
    }
    if (!response.headWritten()) {
      response.setStatusCode(httpStatus(status.code())).putHeader(HttpHeaders.CONTENT_TYPE, JSON);
    }
    response.end(route.isStreaming() ? lastPart(status) : error(status));
  }

  /** One message of several: a line of its own. */
  static String part(JsonGateway.Route route, ProtoWriter message) {
    return "{\"result\":" + ProtoJson.write(route.response(), message) + "}\n";
  }

  /**
   * An error that ends an answer of several messages, with the fields that etcd's gateways of all
   * versions use.
   */
  static String lastPart(StatusException status) {
    return lastDocument(status).encode() + "\n";
  }

  private static JsonObject lastDocument(StatusException status) {
    int http = httpStatus(status.code());
    JsonObject error =
        new JsonObject()
            .put("grpc_code", status.code().number())
            .put("http_code", http)
            .put("code", status.code().number())
            .put("message", status.getMessage())
            .put("http_status", HttpResponseStatus.valueOf(http).reasonPhrase());
    return new JsonObject().put("error", error);
  }

  /**
   * An error that is the whole answer, with the fields that etcd's gateways of all versions use.
   */
  static String error(StatusException status) {
    return new JsonObject()
        .put("error", status.getMessage())
        .put("message", status.getMessage())
        .put("code", status.code().number())
        .encode();
  }

  /** The HTTP status of a code, as etcd's gateway maps them. */
  static int httpStatus(GrpcCode code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, OUT_OF_RANGE, FAILED_PRECONDITION -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case CANCELLED -> 408;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
    };
  }
}
