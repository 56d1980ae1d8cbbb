package io.balsa.load;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.data.Endpoint;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.net.Http2Client;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a member's gRPC API with a client that reaches the highest HTTP/2 stream ID. */
class LastStreamIdTest {
  @TempVertx private static Vertx vertx;

  private static Future<byte[]> put(GrpcConnection connection, int number) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + number)).build();
    return connection.call(connection.method("/etcdserverpb.KV/Put"), put.toByteArray());
  }

  private static Future<?> putSixKeys(NetClient client, Endpoint endpoint) {
    return GrpcConnection.open(client, endpoint, null, Integer.MAX_VALUE - 4)
        .compose(
            connection ->
                Future.all(IntStream.range(0, 6).mapToObj(i -> put(connection, i)).toList()));
  }

  @Test
  void aMemberAnswersTheCallsUpToTheLastStreamIdAndAfterIt() {
    String url = Ports.freeUrl();
    Endpoint endpoint = Endpoint.parse(url).orElseThrow();
    NetClient client = vertx.createNetClient(Http2Client.socketOptions(null, null));
    try (BalsaMember member =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      await(
          Future.<Void>future(
              done ->
                  vertx.runOnContext(
                      none -> putSixKeys(client, endpoint).<Void>mapEmpty().onComplete(done))));

      assertThat(member.list("k")).hasSize(6);
      await(client.close());
    }
  }
}
