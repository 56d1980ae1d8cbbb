package io.balsa.api.etcd.transport;

import io.balsa.data.ProtoWriter;
import io.balsa.data.Text;
import io.balsa.port.EventLoopState;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.port.netty.ShortAnswers;
import io.balsa.protocol.GrpcCode;
import io.balsa.protocol.Problem;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A unary call over gRPC: an HTTP/2 stream with one message in each direction. Most calls are of
 * this kind. Serving them here takes about half the processor time of a general gRPC server ({@code
 * GrpcPuts} in the tests measures it).
 */
public final class GrpcCall extends UnaryCall implements ShortAnswers.Call {
  static final int PREFIX_BYTES = 5; // Of a message: whether it is compressed, and its length.
  private static final String GRPC = "application/grpc";
  private static final CharSequence CONTENT_TYPE = HttpHeaders.createOptimized(GRPC);
  private static final CharSequence STATUS = HttpHeaders.createOptimized("grpc-status");
  private static final CharSequence MESSAGE = HttpHeaders.createOptimized("grpc-message");
  private static final CharSequence TIMEOUT = HttpHeaders.createOptimized("grpc-timeout");
  private static final long NO_TIMEOUT = Long.MAX_VALUE;
  private static final CharSequence OK = HttpHeaders.createOptimized("0");

  private final ShortAnswers answers;
  private final GrpcMetrics.Method metrics;
  private final long startNanos = System.nanoTime();
  private boolean isGzip; // The client compresses its messages.

  public GrpcCall(
      EventLoopState loop,
      ShortAnswers answers,
      GrpcMetrics.Method metrics,
      HttpServerRequest request,
      UnaryMethod method) {
    super(loop, request, method);
    this.answers = answers;
    this.metrics = metrics;
  }

  @Override
  int bodyBytesMax() {
    return messageBytesMax(loop.options()) + PREFIX_BYTES;
  }

  @Override
  long announcedBytes() {
    return unreadBytes() < PREFIX_BYTES ? bodyBytesMax() : PREFIX_BYTES + numberAt(1);
  }

  @Override
  StatusException tooLarge(long bytes) {
    return tooLarge(bytes - PREFIX_BYTES, messageBytesMax(loop.options()));
  }

  static StatusException tooLarge(long messageBytes, int messageBytesMax) {
    return new StatusException(
        GrpcCode.RESOURCE_EXHAUSTED,
        Text.format(
            "grpc: received message larger than max (%d vs. %d)", messageBytes, messageBytesMax));
  }

  @Override
  byte[] message() {
    int length = unreadBytes() - PREFIX_BYTES;
    if (length < 0) {
      throw new StatusException(GrpcCode.INTERNAL, "grpc: no message in the request");
    }
    isGzip = GrpcEncoding.isGzip(request);
    byte flag = byteAt(0);
    if (numberAt(1) != length) {
      throw new StatusException(GrpcCode.INTERNAL, "grpc: not one whole message in the request");
    }
    skip(PREFIX_BYTES);
    return GrpcEncoding.unpack(isGzip, flag, read(length), messageBytesMax(loop.options()));
  }

  @Override
  public long wantedMillis() {
    return wantedMillis(request);
  }

  /** How long the client of a call waits, 0 for no limit; throws if that is over or malformed. */
  static long wantedMillis(HttpServerRequest request) {
    long millis = statedMillis(request);
    if (millis < 0) {
      throw new StatusException(
          GrpcCode.INTERNAL,
          "malformed grpc-timeout: " + Problem.quote(request.getHeader(TIMEOUT)));
    }
    if (millis == 0) {
      throw Errors.deadlineExceeded();
    }
    return millis == NO_TIMEOUT ? 0 : millis;
  }

  @Override
  boolean isPastDeadline() {
    return System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(statedMillis(request));
  }

  @Override
  long refusalMillisMax() {
    return statedMillis(request) / 2;
  }

  /** The timeout of the client: {@link #NO_TIMEOUT} for none, -1 if it is malformed. */
  private static long statedMillis(HttpServerRequest request) {
    String stated = request.getHeader(TIMEOUT);
    return stated == null ? NO_TIMEOUT : millis(stated);
  }

  /** Reads {@code grpc-timeout}: up to eight digits and a unit; -1 if the text is malformed. */
  public static long millis(String timeout) {
    int last = timeout.length() - 1;
    if (last < 1 || last > 8) {
      return -1;
    }
    long value = 0;
    for (int i = 0; i < last; i++) {
      int digit = timeout.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      value = 10 * value + digit;
    }
    return switch (timeout.charAt(last)) {
      case 'H' -> value * 3_600_000;
      case 'M' -> value * 60_000;
      case 'S' -> value * 1_000;
      case 'm' -> value;
      case 'u' -> (value + 999) / 1_000; // Rounded up: a put can take less than a millisecond.
      case 'n' -> (value + 999_999) / 1_000_000;
      default -> -1;
    };
  }

  @Override
  void write(ProtoWriter message) {
    if (isGzip || !answers.offer(this, request, message)) {
      writeFramed(message);
    }
  }

  @Override
  public void written(int bytes) {
    answered(GrpcCode.OK, bytes);
  }

  @Override
  public void writeFramed(ProtoWriter message) {
    if (!canAnswer()) {
      return;
    }
    if (isGzip) {
      GrpcEncoding.putHeader(request);
    }
    Buffer frame =
        isGzip
            ? GrpcEncoding.append(Buffer.buffer(PREFIX_BYTES + message.size()), message)
            : framed(message);
    endOrRefuse(
        frame,
        () -> {
          answered(GrpcCode.OK, frame.length());
          response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE).putTrailer(STATUS, OK);
        });
  }

  @Override
  void head() {
    putContentType(response);
  }

  @Override
  public AnswerFormat.Factory answerFormat() {
    return AnswerFormat::message;
  }

  @Override
  public Future<Void> writePart(ProtoWriter message) {
    head();
    return response.write(framed(message));
  }

  @Override
  void endParts() {
    answered(GrpcCode.OK, response.bytesWritten());
    response.putTrailer(STATUS, OK).end();
  }

  @Override
  void write(StatusException status) {
    answered(status.code(), response.bytesWritten());
    if (response.headWritten()) {
      putTrailers(response, status);
      response.end();
    } else {
      refuse(response, status);
    }
  }

  /** Counts the call in the metrics. */
  private void answered(GrpcCode code, long sentBytes) {
    metrics.answered(code, startNanos, request.bytesRead(), sentBytes);
  }

  /** Returns a message with its prefix. A long message is not copied. */
  static Buffer framed(ProtoWriter message) {
    List<ByteBuffer> pieces = message.toBuffers();
    pieces.add(0, ByteBuffer.allocate(PREFIX_BYTES).putInt(1, message.size()));
    return JoinedBuffers.of(pieces);
  }

  /** Appends a message with its prefix. */
  static Buffer append(Buffer out, ProtoWriter message) {
    int length = message.size();
    byte[] array = message.array();
    return appendPrefix(out, length).appendBytes(array, array.length - length, length);
  }

  /** Appends the prefix of a message of so many bytes. */
  static Buffer appendPrefix(Buffer out, int length) {
    return out.appendByte((byte) 0).appendInt(length);
  }

  /** Answers with an error alone. */
  public static void refuse(HttpServerResponse response, StatusException status) {
    response
        .putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE)
        .putHeader(STATUS, Integer.toString(status.code().number()))
        .putHeader(MESSAGE, escape(status.getMessage()))
        .end();
  }

  static void putContentType(HttpServerResponse response) {
    if (!response.headWritten()) {
      response.putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE);
    }
  }

  /** Sets how a response with messages ends; {@code status} is null for success. */
  static void putTrailers(HttpServerResponse response, StatusException status) {
    if (status == null) {
      response.putTrailer(STATUS, OK);
    } else {
      response
          .putTrailer(STATUS, Integer.toString(status.code().number()))
          .putTrailer(MESSAGE, escape(status.getMessage()));
    }
  }

  /** The form of {@code grpc-message}: percent-encoded UTF-8. */
  public static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      if (each >= ' ' && each <= '~' && each != '%') {
        escaped.append((char) each);
      } else {
        escaped.append(Text.format("%%%02X", each & 0xff));
      }
    }
    return escaped.toString();
  }
}
