package io.balsa.bench;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * An application with one client, a BalsaClient or jetcd, with its default options. Writes all
 * keys, then reads lines "put|get|lock IN_FLIGHT SECONDS", and answers each with "done CALLS
 * NANOS". It ends at the first failure. {@code src/test/bench/compare-clients.py} runs two of them.
 */
public final class ClientCalls {
  private static final List<String> KEYS =
      IntStream.range(0, 1_000).mapToObj("%016d"::formatted).toList();
  private static final byte[] VALUE = new byte[256];
  private static final String LOCK = "lock";
  private static final int SPARE_SECONDS = 60;

  private ClientCalls() {}

  /** Starts a call, and runs {@code next} when it has succeeded. */
  private interface Call {
    void start(Runnable next);
  }

  /** The calls of one client library. */
  private interface Library {
    /** Runs an action on the thread from which an application would call. */
    void run(Runnable action);

    void put(String key, Runnable next);

    void get(String key, Runnable next);

    /** A contender that acquires and releases the lock, for at most so long. */
    Call contender(int seconds) throws Exception;
  }

  /** Takes "balsa" or "jetcd", and the endpoints, separated by commas. */
  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> end(failure));
    String[] endpoints = arguments[1].split(",");
    Library library =
        arguments[0].equals("balsa") ? new Balsa(Vertx.vertx(), endpoints) : new Jetcd(endpoints);
    for (int from = 0; from < KEYS.size(); from += 100) {
      List<String> keys = KEYS.subList(from, from + 100);
      CountDownLatch written = new CountDownLatch(keys.size());
      library.run(() -> keys.forEach(key -> library.put(key, written::countDown)));
      await(written, 0);
    }
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      measure(library, words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2]));
    }
    System.exit(0);
  }

  private static void measure(Library library, String operation, int inFlight, int seconds)
      throws Exception {
    Call[] calls = new Call[inFlight];
    for (int i = 0; i < inFlight; i++) {
      calls[i] =
          switch (operation) {
            case "put" -> next -> library.put(anyKey(), next);
            case "get" -> next -> library.get(anyKey(), next);
            case "lock" -> library.contender(seconds + SPARE_SECONDS);
            default -> throw new IllegalArgumentException(operation + ": not put, get or lock");
          };
    }
    long start = System.nanoTime();
    Round round =
        new Round(
            start + TimeUnit.SECONDS.toNanos(seconds),
            new LongAdder(),
            new CountDownLatch(inFlight));
    library.run(() -> List.of(calls).forEach(round::repeat));
    await(round.ended(), seconds);
    System.out.println("done " + round.started().sum() + " " + (System.nanoTime() - start));
  }

  /** A closed loop; every call that was started has succeeded when it has ended. */
  private record Round(long endNanos, LongAdder started, CountDownLatch ended) {
    void repeat(Call call) {
      if (System.nanoTime() - endNanos >= 0) {
        ended.countDown();
      } else {
        started.increment();
        call.start(() -> repeat(call));
      }
    }
  }

  private static String anyKey() {
    return KEYS.get(ThreadLocalRandom.current().nextInt(KEYS.size()));
  }

  private static void await(CountDownLatch calls, int seconds) throws InterruptedException {
    if (!calls.await(seconds + SPARE_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(calls.getCount() + " calls got no response");
    }
  }

  private static void checkValue(int length) {
    if (length != VALUE.length) {
      throw new IllegalStateException("read " + length + " bytes, expected " + VALUE.length);
    }
  }

  private static void end(Throwable failure) {
    failure.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  private static final class Balsa implements Library {
    private final Context context;
    private final Buffer value = Buffer.buffer(VALUE);
    private final BalsaClient client;

    Balsa(Vertx vertx, String[] endpoints) {
      context = vertx.exceptionHandler(ClientCalls::end).getOrCreateContext();
      client = BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(endpoints)));
    }

    @Override
    public void run(Runnable action) {
      context.runOnContext(none -> action.run());
    }

    @Override
    public void put(String key, Runnable next) {
      then(client.put(key, value), next);
    }

    @Override
    public void get(String key, Runnable next) {
      then(client.get(key).onSuccess(item -> checkValue(item.value().length())), next);
    }

    @Override
    public Call contender(int seconds) {
      return next -> then(client.lock(LOCK).compose(BalsaLock::unlock), next);
    }

    private static void then(Future<?> call, Runnable next) {
      call.onComplete(result -> next.run(), ClientCalls::end);
    }
  }

  private static final class Jetcd implements Library {
    private final ByteSequence value = ByteSequence.from(VALUE);
    private final Client client;
    private final KV keys;

    Jetcd(String[] endpoints) {
      client = Client.builder().endpoints(endpoints).build();
      keys = client.getKVClient();
    }

    @Override
    public void run(Runnable action) {
      action.run();
    }

    @Override
    public void put(String key, Runnable next) {
      then(keys.put(bytes(key), value), next);
    }

    @Override
    public void get(String key, Runnable next) {
      then(
          keys.get(bytes(key))
              .thenAccept(found -> checkValue(found.getKvs().get(0).getValue().size())),
          next);
    }

    /** Its lease is granted once, outside of the measurement: the best case for jetcd. */
    @Override
    public Call contender(int seconds) throws Exception {
      long lease =
          client.getLeaseClient().grant(seconds).get(SPARE_SECONDS, TimeUnit.SECONDS).getID();
      Lock locks = client.getLockClient();
      return next ->
          then(
              locks.lock(bytes(LOCK), lease).thenCompose(held -> locks.unlock(held.getKey())),
              next);
    }

    private static ByteSequence bytes(String text) {
      return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static void then(CompletionStage<?> call, Runnable next) {
      call.thenRun(next)
          .exceptionally(
              failure -> {
                end(failure);
                return null;
              });
    }
  }
}
