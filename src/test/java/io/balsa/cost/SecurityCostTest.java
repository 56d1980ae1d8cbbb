package io.balsa.cost;

import static io.balsa.cost.Calls.VALUE;
import static io.balsa.cost.Calls.concurrently;
import static io.balsa.cost.Calls.inTurn;
import static io.balsa.cost.Calls.key;
import static io.balsa.cost.Metric.ALLOCATED_BYTES;
import static io.balsa.cost.Metric.REQUESTS;
import static io.balsa.cost.Setup.HTTP;
import static io.balsa.cost.Setup.PASSWORD_USER;
import static io.balsa.cost.Setup.PEER_TLS;
import static io.balsa.cost.Setup.THREE_MEMBERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.kit.TestUsers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rows for TLS and authentication, which may add little to the cost of a plain call. */
class SecurityCostTest extends GrowthBenchmark {
  /** The calls are made in turn, so that no batch spreads a request's cost over many calls. */
  private static final Scenario PUTS_AND_GETS =
      (cluster, n) -> {
        BalsaClient client = cluster.client();
        return () -> inTurn(n, i -> client.put(key(i), VALUE).compose(put -> client.get(key(i))));
      };

  @ParameterizedTest
  @EnumSource(names = {"TLS", "CERTIFICATE_USER", "PASSWORD_USER", "JWT_RS256", "JWT_ES256"})
  void callsBesidePlainCalls(Setup setup) throws Exception {
    Cost plain = linear(HTTP, 20, PUTS_AND_GETS);
    Cost secure = linear(setup, 20, PUTS_AND_GETS);

    assertThat(secure.each(ALLOCATED_BYTES)).isLessThan(1.5 * plain.each(ALLOCATED_BYTES));
    assertThat(secure.each(REQUESTS)).isLessThan(1.1 * plain.each(REQUESTS));
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "TLS", "CERTIFICATE_USER"})
  void clientsConnect(Setup setup) throws Exception {
    linear(setup, 2, (cluster, n) -> () -> IntStream.range(0, n).forEach(i -> cluster.client()));
  }

  /** These puts are concurrent, because the heartbeats of a long run would outweigh them. */
  @Test
  void replicationBesidePlainReplication() throws Exception {
    Scenario puts =
        (cluster, n) -> () -> concurrently(n, i -> cluster.local().put(key(i), VALUE.repeat(10)));
    Cost plain = linear(THREE_MEMBERS, 200, puts);
    Cost secure = linear(PEER_TLS, 200, puts);

    assertThat(secure.each(ALLOCATED_BYTES)).isLessThan(1.5 * plain.each(ALLOCATED_BYTES));
  }

  @Test
  void callsOfAUserWithManyPermissions() throws Exception {
    flat(
        PASSWORD_USER,
        20,
        (cluster, n) -> {
          TestUsers users = new TestUsers(cluster.url());
          String root = users.token("root");
          for (int i = 0; i < n; i++) {
            users.permit(root, "READWRITE", "a" + i + "/", "a" + i + "0");
          }
          return PUTS_AND_GETS.prepare(cluster, 50);
        });
  }
}
