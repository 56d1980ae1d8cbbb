package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Request;
import io.balsa.fuzz.Fuzzer;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Precondition;
import io.balsa.port.netty.JoinedBuffers;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BatchFuzzTest {
  private static final Requests.Limits LIMITS = new Requests.Limits(10_000, 10);
  private static final List<String> CALLS =
      List.of(
          "{\"op\":\"put\",\"key\":\"a\",\"valueBase64\":\"AAE=\",\"idempotencyKey\":\"7f-1\"}",
          "{\"op\":\"get\",\"key\":\"a\",\"revision\":7,\"timeoutMs\":100}\r",
          "{\"op\":\"deletePrefix\",\"prefix\":\"a\"}",
          "{\"op\":\"txn\",\"then\":[{\"delete\":{\"key\":\"a\"}}]}",
          " ");

  @Test
  void bodies() {
    new Fuzzer<>(
            getClass(), "batch", ProblemException.class, body -> read(body, DocumentFormat.JSON))
        .samples(
            random ->
                random
                    .ints(random.nextInt(4), 0, CALLS.size())
                    .mapToObj(CALLS::get)
                    .collect(Collectors.joining("\n"))
                    .getBytes(StandardCharsets.UTF_8))
        .words("\n", "\r\n", "{", "}", "\"op\":", "\"range\"", "\"timeoutMs\":", "null", "-", "0")
        .allocates(256 << 10, 300)
        .run();
  }

  @Test
  void binaryBodies() {
    new Fuzzer<>(
            getClass(),
            "binary batch",
            ProblemException.class,
            body -> read(body, DocumentFormat.BINARY))
        .samples(
            random -> {
              List<ByteBuffer> body = new ArrayList<>();
              for (int i = random.nextInt(4); i > 0; i--) {
                JsonObject call = new JsonObject(CALLS.get(random.nextInt(CALLS.size() - 1)));
                call.remove("timeoutMs");
                append(body, call, DocumentFormat.BINARY);
              }
              return JoinedBuffers.of(body).getBytes();
            })
        .allocates(256 << 10, 300)
        .run();
  }

  @ParameterizedTest
  @CsvSource({
    "1801, the body ends within a document",
    "1801 1205 61, the message ends within a field",
    "2001 2801, a document is not an object",
    "2801, an end is out of place",
    "1801 120161 2801, an end is out of place",
    "1801 4001 2801, a value has no name",
    "1801 120161 120162, a field is out of place",
    "1801 120161 4001 120161, the field 'a' stands twice",
    "1801 1201ff, a string is not UTF-8"
  })
  void namesTheDamageOfABinaryBody(String hex, String problem) {
    assertBinaryIsRefused(hex.replace(" ", ""), problem);
  }

  @Test
  void boundsTheDepthAndTheValuesOfABinaryBody() {
    String array = "1801" + "120161" + "2001";

    assertBinaryIsRefused(array + "2001".repeat(199), "the document is nested too deep");
    assertBinaryIsRefused(array + "4001".repeat(49_999), "more than 50000 values, the last one");
  }

  private static void assertBinaryIsRefused(String hex, String problem) {
    Bytes body = Bytes.wrap(HexFormat.of().parseHex(hex));

    assertThatThrownBy(() -> BatchJson.calls(body, DocumentFormat.BINARY))
        .isInstanceOf(ProblemException.class)
        .hasMessageStartingWith("body: malformed binary JSON: " + problem + " at byte ");
  }

  @ParameterizedTest
  @EnumSource
  void aMemberReadsTheCallsThatAClientWrote(DocumentFormat format) {
    Random random = Seed.random(getClass());
    for (int round = 0; round < 20; round++) {
      List<ByteBuffer> body = new ArrayList<>();
      List<Request> written = new ArrayList<>();
      for (int sequence = random.nextInt(129); sequence > 0; sequence--) {
        byte[] key = bytes(random, 1 + random.nextInt(20));
        byte[] value = bytes(random, random.nextInt(1 << random.nextInt(14)));
        JsonObject put = JsonObject.of("key", Buffer.buffer(key), "value", Buffer.buffer(value));
        append(body, BatchJson.call(RequestKind.PUT, put, "7f-" + sequence), format);
        written.add(
            new Request.Write(
                Op.Put.of(Bytes.wrap(key), Bytes.wrap(value), 0),
                Precondition.NONE,
                new Once(0x7f, sequence)));
      }

      List<BatchJson.Call> calls = read(JoinedBuffers.of(body).getBytes(), format);

      assertThat(calls.stream().map(call -> call.asked().request()).toList()).isEqualTo(written);
      assertThat(calls).allMatch(call -> call.timeoutMillis() == 50);
    }
  }

  private static void append(List<ByteBuffer> body, JsonObject call, DocumentFormat format) {
    if (format == DocumentFormat.BINARY) {
      body.addAll(BatchJson.encode(call));
      body.addAll(BatchJson.timeout(50));
    } else {
      body.addAll(format.encode(call.copy().put("timeoutMs", 50)));
      body.add(ByteBuffer.wrap(new byte[] {'\n'}));
    }
  }

  private static List<BatchJson.Call> read(byte[] body, DocumentFormat format) {
    return BatchJson.calls(Bytes.wrap(body), format).stream()
        .map(fields -> BatchJson.read(fields.get(), LIMITS, 1_000))
        .toList();
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
