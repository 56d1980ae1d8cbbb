package io.balsa.kit;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.SnapshotResponse;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.DocumentFormat;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;

/** Lets a test's server stream a backup as a member streams it to the Java client. */
public final class BackupResponses {
  private BackupResponses() {}

  public static HttpServerResponse begin(HttpServerRequest request) {
    return request.response().setChunked(true).putHeader("content-type", BinaryJson.MEDIA_TYPE);
  }

  /** Encodes the next bytes of the backup. */
  public static Buffer part(byte[] blob) {
    byte[] message =
        SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(blob)).build().toByteArray();
    return JoinedBuffers.of(
        DocumentFormat.BINARY.encode(JsonObject.of("result", Buffer.buffer(message))));
  }
}
