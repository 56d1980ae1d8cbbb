package io.balsa.bench;

import io.balsa.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.PutOptions;
import io.balsa.client.RefusedException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * One member, and clients in its process that increment one counter. Reads lines "machine|cas
 * embedded|remote IN_FLIGHT SECONDS", and answers with the number of acknowledged increments and
 * the counter's value, or with "follows". {@code src/test/bench/compare-machines.py} runs three.
 */
public final class HotKeyLoad {
  private static final String KEY = "counter";

  private final BalsaClient client;
  private final boolean isMachine;
  private final CountDownLatch ended;
  private final long endNanos;
  private long acknowledged; // On the event loop of the load.

  private HotKeyLoad(BalsaClient client, boolean isMachine, int inFlight, int seconds) {
    this.client = client;
    this.isMachine = isMachine;
    this.ended = new CountDownLatch(inFlight);
    this.endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  /** Takes the data directory, the name, the ports for clients and members, the initial cluster. */
  public static void main(String[] arguments) throws Exception {
    // A program that cannot go on must not leave its caller waiting.
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> end(failure));
    String url = "http://127.0.0.1:" + arguments[2];
    String peerUrl = "http://127.0.0.1:" + arguments[3];
    Vertx vertx = Vertx.vertx().exceptionHandler(HotKeyLoad::end);
    Balsa member =
        TallyProgram.start(vertx, arguments[0], arguments[1], url, peerUrl, arguments[4])
            .await(60, TimeUnit.SECONDS);
    BalsaClient remote = TallyProgram.connect(vertx, List.of(url));
    Context context = vertx.getOrCreateContext();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (!PutLoad.leads(URI.create(url))) {
        System.out.println("follows");
        continue;
      }
      String[] words = line.split(" ");
      int inFlight = Integer.parseInt(words[2]);
      HotKeyLoad load =
          new HotKeyLoad(
              words[1].equals("remote") ? remote : member.client(),
              words[0].equals("machine"),
              inFlight,
              Integer.parseInt(words[3]));
      for (int i = 0; i < inFlight; i++) {
        context.runOnContext(none -> load.next());
      }
      load.ended.await();
      long sum = load.read().await(60, TimeUnit.SECONDS);
      System.out.println("applied " + load.acknowledged + " " + sum);
    }
    System.exit(0);
  }

  private void next() {
    if (System.nanoTime() - endNanos >= 0) {
      ended.countDown();
      return;
    }
    Future<?> increment = isMachine ? TallyProgram.add(client, 1) : compareAndSet();
    increment.onComplete(
        (result, failure) -> {
          if (failure == null) {
            acknowledged++;
          } else if (!(failure instanceof RefusedException lost && lost.status() == 412)) {
            end(failure);
          }
          next();
        });
  }

  /** One attempt. {@link BalsaClient#counter} would merge the contenders' additions. */
  private Future<?> compareAndSet() {
    return client
        .get(KEY)
        .compose(
            item ->
                client.put(
                    KEY,
                    Long.toString(number(item) + 1),
                    new PutOptions().setIfModRevision(item == null ? 0 : item.modRevision())));
  }

  private Future<Long> read() {
    return isMachine ? TallyProgram.read(client) : client.get(KEY).map(HotKeyLoad::number);
  }

  private static long number(KeyValue item) {
    return item == null ? 0 : Long.parseLong(item.text());
  }

  private static void end(Throwable failure) {
    failure.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
