package io.balsa.cluster.locks;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The time to live of a lease goes on while its server is killed and stopped and started again. */
@Tag("extended")
class RestartedLeaseTest {
  private static final long SHORT_SECONDS = 4;
  private static final long LONG_SECONDS = 3_600;

  @RegisterExtension final Servers servers = new Servers();

  @Test
  void aLeaseThatNobodyRenewsEndsHoweverOftenItsServerIsStartedAgain() {
    ServerProcess server = servers.cluster(1).members().get(0);
    final long askedNanos = System.nanoTime();
    String shortLease = grant(server, SHORT_SECONDS);
    String longLease = grant(server, LONG_SECONDS);
    final long grantedNanos = System.nanoTime();

    // Each start lasts over a second, and less than the time to live.
    for (int i = 0;
        i < 2 || server.endpoint().get("/v1/leases/" + shortLease).status() != 404;
        i++) {
      assertThat(i).as("restarts").isLessThanOrEqualTo((int) SHORT_SECONDS + 2);
      if (i % 2 == 0) {
        server.terminate();
      } else {
        server.kill();
      }
      server.start();
      server.awaitReady();
      long before = remainingSeconds(server, longLease);
      until("a second has passed", () -> remainingSeconds(server, longLease) <= before - 2);
    }

    double most = LONG_SECONDS - seconds(grantedNanos);
    double found = (double) remainingSeconds(server, longLease);
    double least = LONG_SECONDS - seconds(askedNanos);
    assertThat(found).isBetween(Math.floor(least), most + SHORT_SECONDS / 2.0);
  }

  private static long remainingSeconds(ServerProcess server, String lease) {
    return server.endpoint().get("/v1/leases/" + lease).json().getLong("remainingSeconds");
  }

  private static double seconds(long sinceNanos) {
    return (System.nanoTime() - sinceNanos) / 1e9;
  }

  private static String grant(ServerProcess server, long ttlSeconds) {
    Answer granted = server.endpoint().post("/v1/leases", "{\"ttlSeconds\":" + ttlSeconds + "}");
    assertThat(granted.status()).as(granted.text()).isEqualTo(200);
    return granted.json().getString("id");
  }
}
