package io.balsa.bench;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * One member in the process of its client. Reads lines "IN_FLIGHT SECONDS", and answers with the
 * number of puts that were applied, or with "follows". {@code src/test/bench/compare-jraft.py} puts
 * three of them beside a bare replicated log.
 */
public final class InProcessPuts {
  private static final List<String> KEYS =
      IntStream.range(0, 100_000).mapToObj("%016d"::formatted).toList();
  private static final Buffer VALUE = Buffer.buffer(new byte[256]);

  private final Vertx vertx;
  private final BalsaClient client;
  private final Random random = new Random(1); // On the event loop of the load.
  private long applied;
  private long endNanos;
  private CountDownLatch ended;

  private InProcessPuts(Vertx vertx, BalsaClient client) {
    this.vertx = vertx;
    this.client = client;
  }

  /** Takes the data directory, the name, the ports for clients and members, the initial cluster. */
  public static void main(String[] arguments) throws Exception {
    // A program that cannot go on must not leave its caller waiting.
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> end(failure));
    URI server = URI.create("http://127.0.0.1:" + arguments[2]);
    Vertx vertx = Vertx.vertx().exceptionHandler(InProcessPuts::end);
    Balsa member =
        Balsa.start(
                vertx,
                new BalsaOptions()
                    .setDataDir(arguments[0])
                    .setName(arguments[1])
                    .setListenPeerUrl("http://127.0.0.1:" + arguments[3])
                    .setListenClientUrls(List.of(server.toString()))
                    .setInitialCluster(arguments[4]))
            .await(60, TimeUnit.SECONDS);
    InProcessPuts program = new InProcessPuts(vertx, member.client());
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      System.out.println(
          PutLoad.leads(server)
              ? "applied " + program.run(Integer.parseInt(words[0]), Integer.parseInt(words[1]))
              : "follows");
    }
    System.exit(0);
  }

  private long run(int inFlight, int seconds) throws IOException, InterruptedException {
    ended = new CountDownLatch(inFlight);
    vertx.runOnContext(
        none -> {
          applied = 0;
          endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
          for (int i = 0; i < inFlight; i++) {
            put();
          }
        });
    ended.await();
    return applied;
  }

  private void put() {
    if (System.nanoTime() - endNanos >= 0) {
      ended.countDown();
      return;
    }
    client
        .put(KEYS.get(random.nextInt(KEYS.size())), VALUE)
        .onSuccess(
            done -> {
              applied++;
              put();
            })
        .onFailure(InProcessPuts::end);
  }

  private static void end(Throwable failure) {
    failure.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
