package io.balsa.cluster.clients;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Lease;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.support.Observers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One client keeps many short leases alive, although each commit takes a round trip of 40 ms. */
@Tag("slow")
class DistantLeasesTest {
  private static final int LEASES = 1_000; // Of each client.
  private static final int TTL_SECONDS = 10;
  private static final int ONE_WAY_MILLIS = 20;
  private static final int SECONDS = Integer.getInteger("leases.seconds", 15);

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private final BlockingQueue<String> losses = new LinkedBlockingQueue<>();

  @Test
  void jetcdAndBalsasClientEachKeepAThousandLeases() throws Exception {
    TestMember member = distantMembers().get(0);
    member.awaitReady();
    BalsaClient balsa =
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(member.url())));
    try (Client jetcd = Client.builder().endpoints(member.url()).build()) {
      keepLeases(balsa);
      keepLeases(jetcd);

      assertThat(losses.poll(SECONDS, TimeUnit.SECONDS)).isNull();

      JsonObject list = new JsonObject(Http.get(member.port(), "/v1/leases").body());
      assertThat(list.getJsonArray("leases").size()).isEqualTo(2 * LEASES);
    } finally {
      await(balsa.close());
    }
  }

  private void keepLeases(BalsaClient client) {
    List<Future<Lease>> grants =
        Stream.generate(() -> client.lease(TTL_SECONDS)).limit(LEASES).toList();
    for (Future<Lease> grant : grants) {
      await(grant).ended().onFailure(failure -> losses.add("Balsa's client: " + failure));
    }
  }

  private void keepLeases(Client client) throws Exception {
    io.etcd.jetcd.Lease leases = client.getLeaseClient();
    for (var grant : Stream.generate(() -> leases.grant(TTL_SECONDS)).limit(LEASES).toList()) {
      leases.keepAlive(
          grant.get(TTL_SECONDS, TimeUnit.SECONDS).getID(),
          Observers.<LeaseKeepAliveResponse>builder()
              .onError(failure -> losses.add("jetcd: " + failure))
              .onCompleted(() -> losses.add("jetcd: a lease was not renewed in time"))
              .build());
    }
  }

  private List<TestMember> distantMembers() {
    List<BalsaOptions> all = new ArrayList<>();
    StringJoiner founders = new StringJoiner(",");
    for (String name : List.of("n1", "n2", "n3")) {
      int peerPort = Ports.free();
      FaultyProxy link = FaultyProxy.start(vertx, peerPort);
      link.delay(ONE_WAY_MILLIS);
      all.add(
          TestMember.options(directory.resolve(name))
              .setName(name)
              .setListenPeerUrl("http://127.0.0.1:" + peerPort)
              .setInitialAdvertisePeerUrls(List.of(link.url())));
      founders.add(name + "=" + link.url());
    }
    all.forEach(options -> options.setInitialCluster(founders.toString()));
    return TestMember.start(vertx, all);
  }
}
