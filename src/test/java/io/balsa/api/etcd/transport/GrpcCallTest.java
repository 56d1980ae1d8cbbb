package io.balsa.api.etcd.transport;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.EtcdClient;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.api.etcd.service.WatchService;
import io.balsa.api.http.ApiServer;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the headers of a gRPC call ask for: compression, a deadline, a leader. */
class GrpcCallTest {
  private static final String PUT = "/etcdserverpb.KV/Put";
  private static final String RANGE = "/etcdserverpb.KV/Range";
  private static final byte[] GET_K =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteArray();

  @TempVertx private static Vertx vertx;
  private ApiServer server;
  private HttpClient http2;

  @BeforeEach
  void start() {
    server = ApiServer.start(vertx, o -> o.withRequestLimits(100_000, 128, 7_000));
    http2 = vertx.httpClientBuilder().with(EtcdClient.http2()).build();
  }

  @AfterEach
  void stop() {
    await(http2.close());
    server.close();
  }

  /** How a call ended: its code and text, and the frame of its message. */
  private record Answer(String end, String encoding, String accepted, Buffer frame) {
    byte[] message() {
      assertThat(end).isEqualTo("0 null");
      assertThat(frame.getInt(1)).isEqualTo(frame.length() - 5);
      return frame.getBytes(5, frame.length());
    }
  }

  /** Calls with headers, names and values in turn. */
  private Answer call(String method, int flag, byte[] message, String... headers) {
    return await(
        http2
            .request(HttpMethod.POST, server.port, "127.0.0.1", method)
            .compose(
                request -> {
                  put(request, headers);
                  // A body that is asked for after it has arrived is empty.
                  Future<Answer> answer =
                      request
                          .response()
                          .compose(response -> response.body().map(body -> answer(response, body)));
                  request.end(frame(flag, message));
                  return answer;
                }));
  }

  private static void put(HttpClientRequest request, String... headers) {
    request.putHeader("content-type", "application/grpc");
    for (int i = 0; i < headers.length; i += 2) {
      request.putHeader(headers[i], headers[i + 1]);
    }
  }

  private static Buffer frame(int flag, byte[] message) {
    return Buffer.buffer().appendByte((byte) flag).appendInt(message.length).appendBytes(message);
  }

  private static Answer answer(HttpClientResponse response, Buffer body) {
    String status = response.getHeader("grpc-status");
    return new Answer(
        status == null
            ? response.getTrailer("grpc-status") + " " + response.getTrailer("grpc-message")
            : status + " " + response.getHeader("grpc-message"),
        response.getHeader("grpc-encoding"),
        response.getHeader("grpc-accept-encoding"),
        body);
  }

  private static byte[] put(String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setValue(ByteString.copyFromUtf8(value))
        .build()
        .toByteArray();
  }

  private static byte[] pack(byte[] message) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(message);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return packed.toByteArray();
  }

  private static byte[] unpack(byte[] message) throws IOException {
    return new GZIPInputStream(new ByteArrayInputStream(message)).readAllBytes();
  }

  // ---- Compression

  @Test
  void gzipIsTakenAndAnswered() throws IOException {
    String value = "v".repeat(50_000);
    call(PUT, 1, pack(put(value)), "grpc-encoding", "gzip").message();

    Answer packed = call(RANGE, 0, GET_K, "grpc-encoding", "gzip");
    assertThat(packed.encoding()).isEqualTo("gzip");
    assertThat(packed.frame().getByte(0)).isEqualTo((byte) 1);
    assertThat(packed.frame().length()).isLessThan(1_000);
    RangeResponse found = RangeResponse.parseFrom(unpack(packed.message()));
    assertThat(found.getKvs(0).getValue().toStringUtf8()).isEqualTo(value);

    Answer plain = call(RANGE, 0, GET_K);
    assertThat(plain.encoding()).isNull();
    assertThat(RangeResponse.parseFrom(plain.message())).isEqualTo(found);
  }

  @Test
  void soAreTheMessagesOfAStream() throws IOException {
    byte[] create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
            .build()
            .toByteArray();
    Promise<Buffer> created = Promise.promise();
    HttpClientRequest watch =
        await(http2.request(HttpMethod.POST, server.port, "127.0.0.1", WatchService.WATCH));
    put(watch, "grpc-encoding", "gzip");
    watch
        .setChunked(true)
        .response()
        .onSuccess(response -> response.handler(created::tryComplete))
        .onFailure(created::tryFail);
    watch.write(frame(1, pack(create)));

    Buffer frame = await(created.future());
    assertThat(frame.getByte(0)).isEqualTo((byte) 1);
    byte[] message = unpack(frame.getBytes(5, frame.length()));
    assertThat(WatchResponse.parseFrom(message).getCreated()).isTrue();
    watch.reset();
  }

  @Test
  void aMessageThatUnpacksToMoreThanTheLimitIsRefused() {
    byte[] bomb = pack(put("0".repeat(50_000_000)));
    assertThat(bomb.length).isLessThan(100_000);

    assertThat(call(PUT, 1, bomb, "grpc-encoding", "gzip").end())
        .startsWith("8 grpc: received message after decompression larger than max");
  }

  @Test
  void whatIsNotGzipIsRefused() {
    Answer other = call(RANGE, 0, GET_K, "grpc-encoding", "snappy");
    assertThat(other.end())
        .isEqualTo("12 grpc: Decompressor is not installed for grpc-encoding \"snappy\"");
    assertThat(other.accepted()).isEqualTo("gzip");
    assertThat(call(RANGE, 1, pack(GET_K)).end())
        .isEqualTo("13 grpc: compressed flag set with identity or empty encoding");
    assertThat(call(RANGE, 1, GET_K, "grpc-encoding", "gzip").end())
        .startsWith("13 grpc: failed to decompress the received message: ");
    assertThat(call(RANGE, 0, GET_K, "grpc-encoding", "identity").end()).isEqualTo("0 null");
  }

  // ---- Deadlines and leaders

  @Test
  void aDeadlineThatIsOverIsNotServed() throws IOException {
    assertThat(call(PUT, 0, put("v"), "grpc-timeout", "0n").end())
        .isEqualTo("4 context deadline exceeded");
    assertThat(call(PUT, 0, put("v"), "grpc-timeout", "soon").end())
        .isEqualTo("13 malformed grpc-timeout: 'soon'");
    Answer read = call(RANGE, 0, GET_K, "grpc-timeout", "7S");
    assertThat(RangeResponse.parseFrom(read.message()).getCount()).isZero();
  }

  @Test
  void aDeadlineBelowAMillisecondIsNotOverYet() {
    assertThat(call(PUT, 0, put("v"), "grpc-timeout", "900u").end()).isEqualTo("0 null");
    assertThat(GrpcCall.millis("1n")).isEqualTo(1);
    assertThat(GrpcCall.millis("2000u")).isEqualTo(2);
  }

  @Test
  void aStreamEndsAtItsDeadline() {
    byte[] create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
            .build()
            .toByteArray();

    assertThat(call(WatchService.WATCH, 0, create, "grpc-timeout", "50m").end())
        .isEqualTo("4 context deadline exceeded");
    assertThat(call(WatchService.WATCH, 0, create, "grpc-timeout", "soon").end())
        .isEqualTo("13 malformed grpc-timeout: 'soon'");
  }

  @Test
  void onlyPostIsServed() throws IOException {
    HttpClientResponse refused =
        await(
            http2
                .request(HttpMethod.PUT, server.port, "127.0.0.1", PUT)
                .compose(
                    request -> {
                      put(request, "te", "trailers");
                      return request.send(frame(0, put("v")));
                    }));

    assertThat(refused.statusCode()).isEqualTo(405);
    assertThat(refused.getHeader("grpc-status")).isEqualTo("13");
    assertThat(RangeResponse.parseFrom(call(RANGE, 0, GET_K).message()).getCount()).isZero();
  }

  /** Clients repeat what was unavailable, but not what was too late. */
  @Test
  void aCallThatTakesLongerThanItsDeadlineSaysSo() {
    server.replica.override =
        request -> {
          long begun = System.nanoTime();
          while (System.nanoTime() - begun < 3_000_000) {
            Thread.onSpinWait(); // Until the first deadline is over.
          }
          return new Reply.Refused(Refusal.NO_LEADER, "no leader is known");
        };

    assertThat(call(PUT, 0, put("v"), "grpc-timeout", "2m").end())
        .isEqualTo("4 context deadline exceeded");
    assertThat(call(PUT, 0, put("v"), "grpc-timeout", "1H").end()).startsWith("14 etcdserver: ");
  }

  @Test
  void aCallThatNeedsALeaderIsRefusedAtOnceWithoutOne() {
    server.replica.override =
        request ->
            request instanceof Request.MemberList ? new Reply.Members(1, 0, 0, List.of()) : null;

    assertThat(call(PUT, 0, put("v"), "hasleader", "true").end())
        .isEqualTo("14 etcdserver: no leader");
    assertThat(call(PUT, 0, put("v")).end()).isEqualTo("0 null");
    server.replica.override = request -> null;
    assertThat(call(PUT, 0, put("v"), "hasleader", "true").end()).isEqualTo("0 null");
  }

  @Test
  void metadataMayHave60KiB() {
    assertThat(call(RANGE, 0, GET_K, "token", "t".repeat(60 << 10)).end()).isEqualTo("0 null");
  }
}
