package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Http;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the metrics count a request whose client disconnects during a long response. */
class AbandonedResponseTest {
  @TempMember private static TestMember member;

  /** The alert on server errors counts every status from 500. */
  @Test
  void aFailedWriteToTheClientIsNotAServerError() {
    await(member.client().put("large", "x".repeat(1_000_000)));
    // The response is larger than the buffers of both sockets.
    String gets = String.join(",", Collections.nCopies(32, "{\"get\":{\"key\":\"large\"}}"));
    byte[] txn = ("{\"then\":[" + gets + "]}").getBytes(StandardCharsets.UTF_8);

    // A member may also notice the disconnection between two writes, so one client is not enough.
    for (int clients = 1; clients <= 5; clients++) {
      try (RawHttp client = new RawHttp("127.0.0.1", member.port(), 4_096)) {
        client.write("POST", "/v1/txn", txn, "Content-Type: application/json");
        assertThat(client.read(/* headOnly= */ true).status()).isEqualTo(200);
      }
      awaitCounted(clients);
    }

    assertThat(countsByStatus()).singleElement().asString().contains("status=\"499\"");
  }

  private static void awaitCounted(int requests) {
    until(
        requests + " requests are counted",
        () ->
            countsByStatus().stream()
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                    .sum()
                >= requests);
  }

  private static List<String> countsByStatus() {
    return Http.get(member.port(), "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith("balsa_http_requests_seconds_count{"))
        .filter(line -> line.contains("route=\"/v1/txn\""))
        .toList();
  }
}
