package io.balsa.api.etcd.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Text;
import io.balsa.port.EventLoopState;
import io.balsa.port.UnbufferedResponse;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;
import java.nio.charset.StandardCharsets;

/**
 * A streaming call as JSON over HTTP. The body of the request is a sequence of objects, and the
 * response has one line for each message.
 */
class JsonStream extends StreamCall {
  // 30 to 45 s by default. Debian's HAProxy closes a silent connection after 50 s.
  private static final int QUIET_CHECKS_MAX = 3;

  private final JsonGateway.Route route;
  private int quietChecks; // Since the last message or padding.
  // The position in the current object, which may arrive in several parts.
  private int scanned;
  private int depth;
  private boolean quoted;
  private boolean escaped;
  private boolean malformed; // The client's newest object could not be read.

  JsonStream(EventLoopState loop, HttpServerRequest request, JsonGateway.Route route) {
    this(loop, request, request, route);
  }

  JsonStream(
      EventLoopState loop,
      HttpServerRequest request,
      ReadStream<Buffer> in,
      JsonGateway.Route route) {
    super(loop, request, in);
    this.route = route;
  }

  @Override
  byte[] poll() {
    malformed = true; // Until the end of this method is reached.
    String object = pollObject();
    if (object == null) {
      // Base64 takes four characters for three bytes.
      if (unreadBytes() > 2 * messageBytesMax(loop.options())) {
        throw Errors.tooLarge();
      }
      malformed = unreadBytes() > 0;
      return null;
    }
    try {
      byte[] message = ProtoJson.read(route.request(), object);
      malformed = false;
      return message;
    } catch (InvalidProtocolBufferException e) {
      throw new StatusException(GrpcCode.UNKNOWN, e.getMessage());
    }
  }

  /** The next object; null if it has not arrived completely. */
  private String pollObject() {
    while (scanned < unreadBytes()) {
      byte next = byteAt(scanned);
      if (depth == 0 && next != '{') {
        if (next != ' ' && next != '\n' && next != '\r' && next != '\t') {
          throw new StatusException(
              GrpcCode.UNKNOWN,
              Text.format("invalid character '%c' looking for beginning of value", next & 0xff));
        }
        skip(1);
      } else {
        scanned++;
        if (isEnd(next)) {
          String object = new String(read(scanned), StandardCharsets.UTF_8);
          scanned = 0;
          return object;
        }
      }
    }
    return null;
  }

  /** Whether the byte ends an object. */
  private boolean isEnd(byte next) {
    if (escaped) {
      escaped = false;
    } else if (quoted) {
      escaped = next == '\\';
      quoted = next != '"';
    } else if (next == '"') {
      quoted = true;
    } else if (next == '{') {
      depth++;
    } else if (next == '}') {
      depth--;
      return depth == 0;
    }
    return false;
  }

  /** A message without fields, as in etcd's gateway. */
  @Override
  public byte[] missingMessage() {
    return new byte[0];
  }

  @Override
  void append(Buffer out, ProtoWriter message) {
    quietChecks = 0;
    out.appendString(JsonCall.part(route, message));
  }

  /**
   * An election has nothing to say while its leader stays. The other streams have messages of their
   * own, and get no padding: some of their clients parse each chunk by itself.
   */
  @Override
  protected void keepAlive() {
    if (request.path().endsWith("/election/observe") && ++quietChecks >= QUIET_CHECKS_MAX) {
      quietChecks = 0;
      pad(" "); // Not a line break: each line is a message.
    }
  }

  /** Each piece is written as a message, whose only array stays open until the last. */
  @Override
  void appendPiece(Buffer out, ProtoWriter piece, int length, boolean isLast) {
    String line = JsonCall.part(route, piece);
    String text = isLast ? line : line.substring(0, line.lastIndexOf(']'));
    out.appendString(length > 0 ? text : "," + text.substring(text.indexOf('[') + 1));
  }

  @Override
  void head() {
    if (!response.headWritten()) {
      UnbufferedResponse.mark(response)
          .setChunked(true)
          .putHeader(HttpHeaders.CONTENT_TYPE, JsonCall.JSON);
    }
  }

  /** As in etcd's gateway, a malformed first message is answered like that of a unary call. */
  @Override
  Future<Void> end(Buffer rest, StatusException status) {
    boolean isFirst = !response.headWritten() && rest.length() == 0;
    head();
    if (status == null) {
      return response.end(rest);
    }
    if (isFirst) {
      response.setStatusCode(JsonCall.httpStatus(status.code()));
    }
    return isFirst && malformed
        ? response.end(JsonCall.error(status))
        : response.end(
            rest.appendString((isWithinMessage() ? "\n" : "") + JsonCall.lastPart(status)));
  }

  @Override
  public String metadata(CharSequence name) {
    return JsonCall.metadata(request, name);
  }
}
