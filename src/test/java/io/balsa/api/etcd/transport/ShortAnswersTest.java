package io.balsa.api.etcd.transport;

import static io.netty.handler.codec.http2.Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.FrameClient;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.http.ApiServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers that are written together keep the rules of HTTP/2, as seen frame by frame. */
class ShortAnswersTest {
  private static final int WINDOW_BYTES = 65_535;

  private final ApiServer server = ApiServer.start(options -> options.withMaxStreams(40));
  private FrameClient client;

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.close();
  }

  private void connect(Map<Character, Integer> settings) throws Exception {
    client = new FrameClient(server.port, settings);
  }

  /** Stores a value of this length, under the length as its key. */
  private void put(int length) throws Exception {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("" + length))
            .setValue(ByteString.copyFrom(new byte[length]))
            .build();
    assertThat(client.await(client.call("Put", put)).status()).isEqualTo("0");
  }

  private int get(String key) throws Exception {
    return client.call(
        "Range", RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  private int valueLength(int stream) throws Exception {
    FrameClient.Answer answer = client.await(stream);
    assertThat(answer.headers())
        .containsEntry(":status", "200")
        .containsEntry("content-type", "application/grpc")
        .containsEntry("grpc-status", "0");
    return RangeResponse.parseFrom(answer.message()).getKvs(0).getValue().size();
  }

  @Test
  void stayWithinTheWindowOfTheConnection() throws Exception {
    connect(Map.of());
    put(5_000);
    List<Integer> streams = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      streams.add(get("5000"));
    }

    assertThat(client.dataBytesAfter(WINDOW_BYTES)).isEqualTo(WINDOW_BYTES);

    client.widen(0, 1 << 20);
    for (int stream : streams) {
      assertThat(valueLength(stream)).isEqualTo(5_000);
    }
  }

  @Test
  void stayWithinTheWindowOfTheStream() throws Exception {
    connect(Map.of(SETTINGS_INITIAL_WINDOW_SIZE, 100));
    put(300);
    long before = client.dataBytesAfter(0);
    int stream = get("300");

    assertThat(client.dataBytesAfter(before + 100)).isEqualTo(before + 100);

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
        assertThat(client.await(streams[2]).status()).isEqualTo("3");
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
