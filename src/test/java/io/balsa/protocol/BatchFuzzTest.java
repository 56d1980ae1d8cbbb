package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Request;
import io.balsa.fuzz.Fuzzer;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Precondition;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BatchFuzzTest {
  private static final Requests.Limits LIMITS = new Requests.Limits(1_000, 10);
  private static final List<String> CALLS =
      List.of(
          "{\"op\":\"put\",\"key\":\"a\",\"valueBase64\":\"AAE=\",\"idempotencyKey\":\"7f-1\"}",
          "{\"op\":\"get\",\"key\":\"a\",\"revision\":7,\"timeoutMs\":100}\r",
          "{\"op\":\"deletePrefix\",\"prefix\":\"a\"}",
          "{\"op\":\"txn\",\"then\":[{\"delete\":{\"key\":\"a\"}}]}",
          " ");

  @Test
  void bodies() {
    new Fuzzer<>(getClass(), "batch", ProblemException.class, BatchFuzzTest::read)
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
  void aMemberReadsTheCallsThatAClientWrote() {
    Random random = Seed.random(getClass());
    for (int round = 0; round < 20; round++) {
      Buffer body = Buffer.buffer();
      List<Request> written = new ArrayList<>();
      for (int sequence = random.nextInt(129); sequence > 0; sequence--) {
        byte[] key = bytes(random, 1 + random.nextInt(20));
        byte[] value = bytes(random, random.nextInt(300));
        JsonObject put = JsonObject.of("key", Buffer.buffer(key), "value", Buffer.buffer(value));
        BatchJson.append(body, BatchJson.call(RequestKind.PUT, put, "7f-" + sequence, 1_000), 50);
        written.add(
            new Request.Write(
                Op.Put.of(Bytes.wrap(key), Bytes.wrap(value), 0),
                Precondition.NONE,
                new Once(0x7f, sequence)));
      }

      List<BatchJson.Call> calls = read(body.getBytes());

      assertThat(calls.stream().map(call -> call.asked().request()).toList()).isEqualTo(written);
      assertThat(calls).allMatch(call -> call.timeoutMillis() == 50);
    }
  }

  private static List<BatchJson.Call> read(byte[] body) {
    return BatchJson.lines(Bytes.wrap(body)).stream()
        .map(line -> BatchJson.read(Fields.of(line), LIMITS, 1_000))
        .toList();
  }

  private static byte[] bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
