package io.balsa;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class Ipv6Test {
  @TempVertx private Vertx vertx;

  @Test
  void membersAndClientsUseLiteralAddresses(@TempDir Path directory) throws Exception {
    assumeTrue(
        NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null,
        "skipped: this machine has no IPv6 loopback address");
    List<String> clients = List.of(url(), url());
    List<String> peers = List.of(url(), url());
    List<Future<Balsa>> members = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      BalsaOptions options =
          new BalsaOptions()
              .setName("n" + i)
              .setDataDir(directory.resolve("n" + i).toString())
              .setListenClientUrls(List.of(clients.get(i)))
              .setListenPeerUrl(peers.get(i))
              .setInitialCluster("n0=" + peers.get(0) + ",n1=" + peers.get(1));
      members.add(Balsa.start(vertx, options));
    }
    Future.all(members).await(60, SECONDS);
    BalsaClient client = BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(clients));

    client.put("greeting", "hello").await(60, SECONDS);

    assertThat(client.get("greeting").await(60, SECONDS).value()).hasToString("hello");
    client.close().await(60, SECONDS);
    Future.all(members.stream().map(member -> member.result().stop()).toList()).await(60, SECONDS);
  }

  private static String url() {
    return "http://[::1]:" + Ports.free();
  }
}
