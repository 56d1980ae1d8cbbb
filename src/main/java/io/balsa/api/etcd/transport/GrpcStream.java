package io.balsa.api.etcd.transport;

import io.balsa.data.ProtoWriter;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

/** A streaming call over gRPC. */
public final class GrpcStream extends StreamCall {
  private boolean isGzip; // The client compresses its messages.

  public GrpcStream(EventLoopState loop, HttpServerRequest request) {
    super(loop, request, request);
  }

  @Override
  public long wantedMillis() {
    return GrpcCall.wantedMillis(request);
  }

  @Override
  byte[] poll() {
    if (unreadBytes() < GrpcCall.PREFIX_BYTES) {
      return null;
    }
    isGzip = GrpcEncoding.isGzip(request);
    byte flag = byteAt(0);
    long length = numberAt(1);
    int lengthMax = messageBytesMax(loop.options());
    if (length > lengthMax) {
      throw GrpcCall.tooLarge(length, lengthMax);
    }
    if (unreadBytes() - GrpcCall.PREFIX_BYTES < length) {
      return null;
    }
    skip(GrpcCall.PREFIX_BYTES);
    return GrpcEncoding.unpack(isGzip, flag, read((int) length), lengthMax);
  }

  @Override
  public byte[] missingMessage() {
    throw new StatusException(GrpcCode.INTERNAL, "grpc: no message in the request");
  }

  @Override
  void append(Buffer out, ProtoWriter message) {
    if (isGzip) {
      GrpcEncoding.append(out, message);
    } else {
      GrpcCall.append(out, message);
    }
  }

  @Override
  void appendPiece(Buffer out, ProtoWriter piece, int length, boolean isLast) {
    if (length > 0) {
      GrpcCall.appendPrefix(out, length);
    }
    out.appendBytes(piece.array(), piece.array().length - piece.size(), piece.size());
  }

  @Override
  void head() {
    if (isGzip && !response.headWritten()) {
      GrpcEncoding.putHeader(request);
    }
    GrpcCall.putContentType(response);
  }

  @Override
  Future<Void> end(Buffer rest, StatusException status) {
    head();
    GrpcCall.putTrailers(response, status);
    return response.end(rest);
  }
}
