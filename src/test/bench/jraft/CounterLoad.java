import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * A {@link CounterServer} and the load on it. Reads lines "jraft embedded|remote IN_FLIGHT
 * SECONDS", and answers with the number of acknowledged increments and the counter's value, or with
 * "follows". Arguments: data directory, own address, addresses of all with commas.
 */
final class CounterLoad {
  private final Supplier<CompletableFuture<Long>> increment;
  private final LongAdder acknowledged = new LongAdder();
  private final CountDownLatch ended;
  private final long endNanos;

  private CounterLoad(Supplier<CompletableFuture<Long>> increment, int inFlight, int seconds) {
    this.increment = increment;
    this.ended = new CountDownLatch(inFlight);
    this.endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  public static void main(String[] arguments) throws Exception {
    // A program that cannot go on must not leave its caller waiting.
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> end(failure));
    CounterServer server = new CounterServer(arguments[0], arguments[1], arguments[2]);
    CounterClient client = new CounterClient(arguments[2]);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (!server.node.isLeader()) {
        System.out.println("follows");
        continue;
      }
      String[] words = line.split(" ");
      boolean isRemote = words[1].equals("remote");
      int inFlight = Integer.parseInt(words[2]);
      CounterLoad load =
          new CounterLoad(
              isRemote ? () -> client.call(1L) : () -> server.add(1),
              inFlight,
              Integer.parseInt(words[3]));
      for (int i = 0; i < inFlight; i++) {
        load.next();
      }
      load.ended.await();
      long sum = (isRemote ? client.call(null) : server.read()).get();
      System.out.println("applied " + load.acknowledged.sum() + " " + sum);
    }
    System.exit(0);
  }

  private void next() {
    if (System.nanoTime() - endNanos >= 0) {
      ended.countDown();
      return;
    }
    increment
        .get()
        .whenComplete(
            (sum, failure) -> {
              if (failure != null) {
                end(failure);
              }
              acknowledged.increment();
              next();
            });
  }

  private static void end(Throwable failure) {
    failure.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
