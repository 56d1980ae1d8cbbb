package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests failover behind a load balancer. The client has a single endpoint, so it can reach another
 * member only by opening a new connection.
 */
@Tag("extended")
class LoadBalancerTest {
  @TempVertx private static Vertx vertx;

  @TempMember(small = true)
  private static TestMember member;

  private static BalsaClient client(String url) {
    return BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(url)));
  }

  @Test
  void silentConnectionsOfCallsAndWatchesAreReplaced() {
    FaultyProxy balancer = FaultyProxy.start(vertx, member.port());
    BalsaClient client = client(balancer.url());
    List<WatchEvent> events = new CopyOnWriteArrayList<>();
    await(client.watch(WatchOptions.ofKey("k"))).handler(events::add);
    await(client.put("k", "before"));
    until(() -> events.size() == 1);

    balancer.freezeOpenConnections();
    await(member.client().put("k", "after"));

    assertThat(await(client.get("k")).text()).isEqualTo("after");
    until(() -> events.size() == 2);
    await(client.close());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBusyClientGivesUpAConnectionWhoseHandshakeNeverEnds(boolean knowsHttpVersion) {
    await(member.client().put("handshake", "done"));
    FaultyProxy balancer = FaultyProxy.start(vertx, member.port());
    BalsaClient client = client(balancer.url());
    if (knowsHttpVersion) {
      await(client.get("handshake"));
    }
    balancer.freeze();
    balancer.cut();
    List<String> values = new CopyOnWriteArrayList<>();
    // Keep calling, because Vert.x drops a connection attempt when no call waits for it.
    long calls =
        vertx.setPeriodic(
            100, id -> client.get("handshake").onSuccess(item -> values.add(item.text())));
    until("it has reached the frozen member", () -> balancer.ends() >= 2);

    balancer.thawNewConnections();

    until("a call is answered", () -> values.contains("done"));
    vertx.cancelTimer(calls);
    await(client.close());
  }

  @Test
  void aConnectionToAMemberWithoutALeaderIsReplaced() {
    AtomicReference<HttpConnection> cutOff = new AtomicReference<>();
    Handler<HttpServerRequest> refuses = TestServer.problem(503, "no-leader", "refused");
    try (TestServer balancer =
        new TestServer(
            vertx,
            request -> {
              cutOff.compareAndSet(null, request.connection());
              (request.connection().equals(cutOff.get()) ? refuses : TestServer.WRITTEN)
                  .handle(request);
            })) {
      BalsaClient client = client(balancer.url());
      assertThat(await(client.put("k", "v")).revision()).isEqualTo(12);
      await(client.close());
    }
  }
}
