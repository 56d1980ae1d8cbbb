package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.RefusedException;
import io.balsa.client.Scope;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.client.watch.FirstQuorum;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the warnings of a client whose embedded member waits for its first quorum. */
class StartWarningsTest {
  private static final String OF_ROUTINE = "routine could not start";
  private static final String OF_SUBSCRIPTION = "waiting for this member's first quorum";

  private final ClientCluster cluster = new ClientCluster(Seed.of(StartWarningsTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);
  private final FirstQuorum firstQuorum = InternalClient.of(client).firstQuorum();
  @AutoClose private final LogLines log = LogLines.warningsOf("io.balsa.client");

  @BeforeEach
  void startWithoutAQuorum() {
    link.allWrites(FaultyLink.Fault.REFUSED);
    firstQuorum.expect(Promise.<Void>promise().future());
    client.job("report", 86_400_000).schedule(Scope::cancelled);
    firstQuorum.read(
        "a mirror",
        Promise.promise().future(),
        () -> Future.failedFuture(new RefusedException(503, "no-leader", "no leader")));
  }

  @Test
  void aStartWarnsOnceWhenItHasWaitedForThirtySeconds() {
    cluster.advance(29_000);
    assertThat(log.find("WARN")).isEmpty();

    cluster.advance(60_000);

    assertThat(log.count("WARN", OF_ROUTINE)).isOne();
    assertThat(log.count("WARN", OF_SUBSCRIPTION)).isOne();
  }

  @Test
  void anOutageSoonAfterTheFirstQuorumIsAWarning() {
    firstQuorum.stopWaiting();

    cluster.advance(20_000);

    assertThat(log.count("WARN", OF_ROUTINE)).isOne();
  }
}
