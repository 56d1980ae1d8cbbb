package io.balsa.cost;

import static io.balsa.cost.Calls.VALUE;
import static io.balsa.cost.Calls.concurrently;
import static io.balsa.cost.Calls.fill;
import static io.balsa.cost.Calls.inTurn;
import static io.balsa.cost.Calls.key;
import static io.balsa.cost.Setup.EMBEDDED;
import static io.balsa.cost.Setup.THREE_MEMBERS;
import static java.util.stream.Collectors.counting;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import org.junit.jupiter.api.Test;

/** Plants costs that grow too fast, which the benchmark must find. */
class GrowthBenchmarkTest extends GrowthBenchmark {
  @Test
  void findsQuadraticWork() {
    Scenario planted =
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          return () -> concurrently(n * n, i -> client.put(key(i), VALUE));
        };

    assertThatThrownBy(() -> linear(THREE_MEMBERS, 5, planted))
        .hasMessageContainingAll("REQUESTS", "LOG_ENTRIES", "CLIENT_BYTES", "PEER_BYTES");
  }

  @Test
  void findsACallThatReadsEverything() {
    Scenario planted =
        (cluster, n) -> {
          fill(cluster.local(), n);
          return () -> inTurn(50, i -> cluster.local().scan("k/").collect(counting()));
        };

    assertThatThrownBy(() -> flat(EMBEDDED, 100, planted)).hasMessageContaining("ALLOCATED_BYTES");
  }
}
