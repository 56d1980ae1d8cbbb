package io.balsa.api.etcd.transport;

import static io.netty.handler.codec.http2.Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.http.ApiServer;
import io.balsa.kit.RawHttp2;
import io.balsa.kit.TempVertx;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Flags;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers that are written together keep the rules of HTTP/2, as seen frame by frame. */
class ShortAnswersTest {
  private static final int WINDOW_BYTES = 65_535;

  @TempVertx private static Vertx vertx;
  private final ApiServer server = ApiServer.start(vertx, options -> options.withMaxStreams(40));
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
  private final Map<Integer, Answer> answers = new HashMap<>();
  private RawHttp2 client;
  private int lastStream = -1;
  private long dataBytes;

  /** What has come on one stream; the headers include the trailers. */
  private record Answer(Map<String, String> headers, Buffer body) {
    String status() {
      return headers.get("grpc-status");
    }
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.close();
  }

  private void connect(Map<Character, Integer> settings) throws Exception {
    client = new RawHttp2(server.port);
    Buffer payload = Buffer.buffer();
    settings.forEach((name, value) -> payload.appendUnsignedShort(name).appendInt(value));
    client.frame(RawHttp2.SETTINGS, 0, 0, payload.getBytes());
    client.frame(RawHttp2.SETTINGS, RawHttp2.ACK, 0, new byte[0]);
    decoder.maxHeaderTableSize(settings.getOrDefault(SETTINGS_HEADER_TABLE_SIZE, 4096));
  }

  /** Returns the stream of the call. */
  private int call(String method, Message request) {
    lastStream += 2;
    answers.put(lastStream, new Answer(new HashMap<>(), Buffer.buffer()));
    client.call(lastStream, "/etcdserverpb.KV/" + method, request.toByteArray());
    client.end(lastStream);
    return lastStream;
  }

  private Answer answer(int stream) throws Exception {
    while (answers.get(stream).status() == null) {
      read();
    }
    return answers.get(stream);
  }

  /** All bytes of data so far, a round trip after at least so many have come. */
  private long dataBytesAfter(long least) throws Exception {
    while (dataBytes < least) {
      read();
    }
    client.frame(RawHttp2.PING, 0, 0, new byte[8]);
    while (read() != RawHttp2.PING) {}
    return dataBytes;
  }

  /** Returns the type of the next frame. */
  private int read() throws Exception {
    RawHttp2.Frame frame = client.next(any -> true);
    assertThat(frame.payload().length).isLessThanOrEqualTo(RawHttp2.FRAME_BYTES_MAX);
    assertThat(frame.type()).isNotIn(RawHttp2.RST_STREAM, RawHttp2.GOAWAY);
    Answer answer = answers.get(frame.stream());
    if (frame.type() == RawHttp2.DATA) {
      dataBytes += frame.payload().length;
      answer.body().appendBytes(frame.payload());
    } else if (frame.type() == RawHttp2.HEADERS) {
      ByteBuf block = Unpooled.wrappedBuffer(frame.payload());
      block.skipBytes(new Http2Flags((short) frame.flags()).getNumPriorityBytes());
      for (Map.Entry<CharSequence, CharSequence> header :
          decoder.decodeHeaders(frame.stream(), block)) {
        answer.headers().put(header.getKey().toString(), header.getValue().toString());
      }
    }
    return frame.type();
  }

  /** Stores a value of this length, under the length as its key. */
  private void put(int length) throws Exception {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("" + length))
            .setValue(ByteString.copyFrom(new byte[length]))
            .build();
    assertThat(answer(call("Put", put)).status()).isEqualTo("0");
  }

  private int get(String key) throws Exception {
    return call("Range", RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  private int valueLength(int stream) throws Exception {
    Answer answer = answer(stream);
    assertThat(answer.headers())
        .containsEntry(":status", "200")
        .containsEntry("content-type", "application/grpc")
        .containsEntry("grpc-status", "0");
    Buffer body = answer.body();
    assertThat(body.getInt(1)).isEqualTo(body.length() - 5);
    return RangeResponse.parseFrom(body.getBytes(5, body.length())).getKvs(0).getValue().size();
  }

  @Test
  void stayWithinTheWindowOfTheConnection() throws Exception {
    connect(Map.of());
    put(5_000);
    List<Integer> streams = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      streams.add(get("5000"));
    }

    assertThat(dataBytesAfter(WINDOW_BYTES)).isEqualTo(WINDOW_BYTES);

    client.widen(0, 1 << 20);
    for (int stream : streams) {
      assertThat(valueLength(stream)).isEqualTo(5_000);
    }
  }

  @Test
  void stayWithinTheWindowOfTheStream() throws Exception {
    connect(Map.of(SETTINGS_INITIAL_WINDOW_SIZE, 100));
    put(300);
    long before = dataBytesAfter(0);
    int stream = get("300");

    assertThat(dataBytesAfter(before + 100)).isEqualTo(before + 100);

    client.widen(stream, 1_000);
    assertThat(valueLength(stream)).isEqualTo(300);
  }

  @Test
  void fitTheSmallestLimitForFrames() throws Exception {
    connect(Map.of());
    client.widen(0, 1 << 30);

    for (int length = 16_320; length < 16_390; length++) {
      put(length);
      assertThat(valueLength(get("" + length))).isEqualTo(length);
    }
  }

  /** Also uses all streams that the server allows, again as soon as they were answered. */
  @ParameterizedTest
  @ValueSource(ints = {0, 70, 4096})
  void shareTheHeaderTableWithLongAnswersAndErrors(int tableBytes) throws Exception {
    connect(Map.of(SETTINGS_HEADER_TABLE_SIZE, tableBytes));
    client.widen(0, 1 << 30);
    put(3);
    put(20_000);

    for (int round = 0; round < 5; round++) {
      List<int[]> calls = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        calls.add(new int[] {get("3"), get("20000"), get(""), get("3")});
      }
      for (int[] streams : calls) {
        assertThat(valueLength(streams[0])).isEqualTo(3);
        assertThat(valueLength(streams[1])).isEqualTo(20_000);
        assertThat(answer(streams[2]).status()).isEqualTo("3");
        assertThat(valueLength(streams[3])).isEqualTo(3);
      }
    }
  }

  @Test
  void aCancelledCallLeavesTheOthersTheirAnswers() throws Exception {
    connect(Map.of());
    put(3);

    int before = get("3");
    client.cancel(get("3"));
    int after = get("3");

    assertThat(valueLength(before)).isEqualTo(3);
    assertThat(valueLength(after)).isEqualTo(3);
  }
}
