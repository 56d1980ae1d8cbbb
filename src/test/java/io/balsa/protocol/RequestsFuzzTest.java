package io.balsa.protocol;

import io.balsa.fuzz.Fuzzer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Bodies of requests as a node of a clustered event bus may send them. */
class RequestsFuzzTest {
  private static final Requests.Limits LIMITS = new Requests.Limits(1_000, 10);
  // The first byte says which kind of request the body is for.
  private static final List<String> SAMPLES =
      List.of(
          "a{\"key\":\"a\",\"value\":\"b\",\"lease\":\"7f\",\"ifModRevision\":3,\"ifExists\":true}",
          "b{\"key\":\"a\",\"consistency\":\"serializable\",\"revision\":7}",
          "c{\"keyBase64\":\"AAE=\",\"ifModRevision\":3}",
          "d{\"prefix\":\"a\"}",
          "e{\"prefix\":\"a\",\"limit\":10,\"after\":\"AQ\",\"keysOnly\":false}",
          "f{\"compare\":[{\"key\":\"a\",\"target\":\"lease\",\"op\":\"=\",\"value\":\"0\"}],"
              + "\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"b\",\"lease\":\"7f\"}},"
              + "{\"delete\":{\"prefix\":\"b\"}},{\"get\":{\"key\":\"c\",\"limit\":5}}],"
              + "\"else\":[{\"txn\":{\"then\":[]}}]}",
          "g{\"revision\":7}",
          "i{\"ttlSeconds\":60}",
          "j{\"id\":\"7f\"}",
          "o{\"machine\":\"m\",\"command\":{\"Add\":{\"by\":[1.50,null,\"x\"]}}}",
          "p{\"machine\":\"m\",\"queryBase64\":\"AAE=\"}");

  @Test
  void bodies() {
    new Fuzzer<>(getClass(), "event-bus body", ProblemException.class, RequestsFuzzTest::read)
        .samples(RequestsFuzzTest::sample)
        .words(
            "{",
            "}",
            "[",
            "]",
            "\"key\":",
            "Base64",
            "\"then\":",
            "\"txn\":",
            "null",
            "1.5",
            "9".repeat(40),
            "\\ud800",
            "\"value\":",
            "{\"txn\":{\"then\":[",
            "]}}")
        .allocates(256 << 10, 300)
        .run();
  }

  private static Object read(byte[] input) {
    if (input.length == 0) {
      throw ProblemException.invalid("nothing");
    }
    JsonObject body;
    try {
      body = new JsonObject(Buffer.buffer(input).getBuffer(1, input.length));
    } catch (DecodeException notJson) {
      throw ProblemException.invalid("not sent: the event bus encodes what is JSON");
    }
    RequestKind[] kinds = RequestKind.values();
    Fields fields = Fields.of(body);
    Object read =
        Requests.read(kinds[Math.floorMod(input[0] - 'a', kinds.length)], fields, null, LIMITS);
    fields.end();
    return read;
  }

  private static byte[] sample(Random random) {
    return SAMPLES.get(random.nextInt(SAMPLES.size())).getBytes(StandardCharsets.UTF_8);
  }
}
