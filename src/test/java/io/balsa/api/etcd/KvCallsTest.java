package io.balsa.api.etcd;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.RawGrpc.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.EtcdEndpoint.Json;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.transport.GrpcCall;
import io.balsa.kit.RawGrpc;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Calls as they are on the wire: gRPC frames, and the JSON of the gateway. */
class KvCallsTest {
  private static final int REQUEST_BYTES_MAX = 1_572_864;
  private static final String PUT = "/etcdserverpb.KV/Put";
  private static final String RANGE = "/etcdserverpb.KV/Range";

  @TempVertx private static Vertx vertx;
  @TempMember private static TestMember member;
  private static RawGrpc grpc;
  private static HttpClient http1;

  @BeforeAll
  static void start() throws Exception {
    grpc = new RawGrpc(vertx);
    http1 = vertx.createHttpClient();
  }

  private static RawGrpc.Response call(String path, Buffer... chunks) {
    return await(grpc.call(member.port(), path, null, chunks));
  }

  private static byte[] put(String key, byte[] value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(value))
        .build()
        .toByteArray();
  }

  private static RangeResponse get(String key) throws Exception {
    byte[] request =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build().toByteArray();
    return RangeResponse.parseFrom(call(RANGE, frame(request)).only());
  }

  @Test
  void aMessageMayComeInPieces() throws Exception {
    Buffer whole = frame(put("pieces", "value".getBytes()));
    Buffer[] bytes = new Buffer[whole.length()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = whole.slice(i, i + 1);
    }

    PutResponse response = PutResponse.parseFrom(call(PUT, bytes).only());

    assertThat(response.getHeader().getRevision()).isGreaterThan(1);
    assertThat(response.getHeader().getClusterId()).isNotZero();
    assertThat(response.getHeader().getMemberId()).isNotZero();
    assertThat(response.getHeader().getRaftTerm()).isPositive();
    assertThat(get("pieces").getKvs(0).getValue().toStringUtf8()).isEqualTo("value");
  }

  @Test
  void whatIsNotOneMessageIsRefused() throws Exception {
    byte[] message = put("k", "v".getBytes());
    Buffer compressed = frame(message).setByte(0, (byte) 1);
    Buffer tooLong = frame(message).appendByte((byte) 0);
    Buffer cut = frame(message).slice(0, 8);

    assertThat(call(PUT, compressed).code()).isEqualTo(13);
    assertThat(call(PUT, tooLong).code()).isEqualTo(13);
    assertThat(call(PUT, cut).code()).isEqualTo(13);
    assertThat(call(PUT).code()).isEqualTo(13);
    assertThat(call(PUT, frame(new byte[] {10, 100, 1})).code()).isEqualTo(13);
    assertThat(call("/etcdserverpb.KV/Nothing", frame(message)).code()).isEqualTo(12);
  }

  @Test
  void aRequestMayHaveJustItsLimit() throws Exception {
    int overhead = put("large", new byte[REQUEST_BYTES_MAX / 2]).length - REQUEST_BYTES_MAX / 2;
    byte[] largest = new byte[REQUEST_BYTES_MAX - overhead];

    call(PUT, frame(put("large", largest))).only();
    assertThat(get("large").getKvs(0).getValue().size()).isEqualTo(largest.length);

    RawGrpc.Response refused = call(PUT, frame(put("large", new byte[largest.length + 1])));
    assertThat(refused.code()).isEqualTo(3);
    assertThat(refused.text()).isEqualTo("etcdserver: request is too large");
    RawGrpc.Response beyond = call(PUT, frame(put("large", new byte[3_000_000])));
    assertThat(beyond.code()).isEqualTo(8);
    assertThat(beyond.text()).startsWith("grpc: received message larger than max (");
  }

  @Test
  void timeoutsAreReadAsGrpcWritesThem() {
    assertThat(GrpcCall.millis("2H")).isEqualTo(7_200_000);
    assertThat(GrpcCall.millis("3M")).isEqualTo(180_000);
    assertThat(GrpcCall.millis("99999999S")).isEqualTo(99_999_999_000L);
    assertThat(GrpcCall.millis("5m")).isEqualTo(5);
    assertThat(GrpcCall.millis("4999u")).isEqualTo(5);
    assertThat(GrpcCall.millis("1n")).isOne();
    for (String bad : List.of("", "S", "5", "x5m", "123456789m", "5d")) {
      assertThat(GrpcCall.millis(bad)).as(bad).isNegative();
    }
  }

  @Test
  void whatIsNoPrintableAsciiIsEscaped() {
    assertThat(GrpcCall.escape("a b%ü\n")).isEqualTo("a b%25%C3%BC%0A");
  }

  private static Json json(String path, String text) throws Exception {
    return EtcdEndpoint.json(http1, member.port(), path, text);
  }

  @Test
  void theGatewaySaysTheSameInJson() throws Exception {
    Json put = json("/v3/kv/put", "{\"key\":\"anM=\",\"value\":\"dg==\",\"prevKv\":true}");
    assertThat(put.status()).isEqualTo(200);
    String revision = put.body().getJsonObject("header").getString("revision");
    json("/v3beta/kv/put", "{\"key\":\"anM=\",\"value\":\"dw==\",\"unknown\":1}");

    JsonObject range = json("/v3/kv/range", "{\"key\":\"anM=\",\"limit\":\"1\"}").body();

    JsonObject item = range.getJsonArray("kvs").getJsonObject(0);
    assertThat(range.getString("count")).isEqualTo("1");
    assertThat(range.containsKey("more")).isFalse();
    assertThat(item.getString("create_revision")).isEqualTo(revision);
    assertThat(item.getString("value")).isEqualTo("dw==");
    assertThat(item.getString("version")).isEqualTo("2");
    assertThat(item.containsKey("lease")).isFalse();
  }

  @Test
  void theGatewayRefusesAsEtcdDoes() throws Exception {
    Json empty = json("/v3/kv/range", "{}");
    assertThat(empty.status()).isEqualTo(400);
    assertThat(empty.body())
        .isEqualTo(
            new JsonObject()
                .put("error", "etcdserver: key is not provided")
                .put("message", "etcdserver: key is not provided")
                .put("code", 3));
    assertThat(json("/v3/kv/range", "{").status()).isEqualTo(400);
    assertThat(json("/v3/kv/put", "{\"key\":\"anM=\",\"lease\":\"77\"}").status()).isEqualTo(404);
    assertThat(json("/v3/kv/compaction", "{\"revision\":99999}").status()).isEqualTo(400);
  }
}
