package io.balsa.bench;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.examples.Tally;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * What an application writes around {@link Tally}: start-up and client. {@code
 * src/test/bench/compare-machines.py} counts its lines.
 */
final class TallyProgram {
  private TallyProgram() {}

  static Future<Balsa> start(
      Vertx vertx, String directory, String name, String clientUrl, String peerUrl, String all) {
    return Balsa.start(
        vertx,
        new BalsaOptions()
            .setDataDir(directory)
            .setName(name)
            .setListenClientUrls(List.of(clientUrl))
            .setListenPeerUrl(peerUrl)
            .setInitialCluster(all)
            .addMachine(new Tally()));
  }

  static BalsaClient connect(Vertx vertx, List<String> urls) {
    return BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(urls));
  }

  static Future<Long> add(BalsaClient client, long delta) {
    return client.machine(Tally.TYPE).submit(delta);
  }

  static Future<Long> read(BalsaClient client) {
    return client.machine(Tally.TYPE).query(0L);
  }
}
