package io.balsa.api.etcd.transport;

import io.balsa.data.ProtoWriter;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Messages of gRPC that are compressed with gzip. A client that sends such messages gets such
 * answers.
 */
final class GrpcEncoding {
  private static final CharSequence ENCODING = HttpHeaders.createOptimized("grpc-encoding");
  private static final CharSequence ACCEPTED = HttpHeaders.createOptimized("grpc-accept-encoding");
  private static final String GZIP = "gzip";
  private static final String IDENTITY = "identity";
  // Longer answers are sent as they are: to compress them would hold up all other calls.
  private static final int PACKED_BYTES_MAX = 64 << 10;

  private GrpcEncoding() {}

  /** Whether a client may compress its messages with gzip; refuses any other way. */
  static boolean isGzip(HttpServerRequest request) {
    String encoding = request.getHeader(ENCODING);
    if (encoding == null || encoding.equals(IDENTITY)) {
      return false;
    }
    if (!encoding.equals(GZIP)) {
      request.response().putHeader(ACCEPTED, GZIP);
      throw new StatusException(
          GrpcCode.UNIMPLEMENTED,
          "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\"");
    }
    return true;
  }

  /** Tells the client that messages may be compressed. */
  static void putHeader(HttpServerRequest request) {
    request.response().putHeader(ENCODING, GZIP);
  }

  /**
   * The bytes of a message.
   *
   * @param flag the first byte of its prefix: 0 if it is not compressed
   */
  static byte[] unpack(boolean isGzip, byte flag, byte[] message, int bytesMax) {
    if (flag == 0) {
      return message;
    }
    if (flag != 1) {
      throw internal("grpc: received unexpected payload format " + flag);
    }
    if (!isGzip) {
      throw internal("grpc: compressed flag set with identity or empty encoding");
    }
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(message))) {
      byte[] unpacked = in.readNBytes(bytesMax + 1);
      if (unpacked.length > bytesMax) {
        throw new StatusException(
            GrpcCode.RESOURCE_EXHAUSTED,
            "grpc: received message after decompression larger than max " + bytesMax);
      }
      return unpacked;
    } catch (IOException e) {
      throw internal("grpc: failed to decompress the received message: " + e.getMessage());
    }
  }

  private static StatusException internal(String text) {
    return new StatusException(GrpcCode.INTERNAL, text);
  }

  /** Appends a message with its prefix, compressed unless it is long. */
  static Buffer append(Buffer out, ProtoWriter message) {
    int length = message.size();
    if (length > PACKED_BYTES_MAX) {
      return GrpcCall.append(out, message);
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream(length / 2 + 32);
    try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(message.array(), message.array().length - length, length);
    } catch (IOException e) {
      throw new IllegalStateException("memory cannot be written", e);
    }
    return out.appendByte((byte) 1).appendInt(packed.size()).appendBytes(packed.toByteArray());
  }
}
