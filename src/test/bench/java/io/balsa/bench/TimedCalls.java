package io.balsa.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.balsa.jdk.BalsaStore;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Repeats one call of Balsa's Java client or of jetcd, one at a time, and prints "took NANOS" for
 * each call. It ends at the first failure. {@code src/test/bench/compare-network.py} runs it.
 */
public final class TimedCalls {
  private static final int TIMEOUT_SECONDS = 120;

  private TimedCalls() {}

  /** The blocking calls of one client library. Reads return the bytes of the values found. */
  private interface Library {
    void put(String key, byte[] value) throws Exception;

    long get(String key) throws Exception;

    void lockAndUnlock(String name) throws Exception;
  }

  /**
   * Takes "balsa" or "etcd", a client URL, the seconds to run for, "put", "get" or "lock", a key,
   * and the bytes of values that each call must write or read.
   */
  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          failure.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    Library library =
        arguments[0].equals("balsa") ? new Balsa(arguments[1]) : new Jetcd(arguments[1]);
    byte[] value = new byte[Integer.parseInt(arguments[5])];
    ThreadLocalRandom.current().nextBytes(value);
    library.put("connected", new byte[1]);
    long end = System.nanoTime() + SECONDS.toNanos(Long.parseLong(arguments[2]));
    do {
      long start = System.nanoTime();
      call(library, arguments[3], arguments[4], value);
      System.out.println("took " + (System.nanoTime() - start));
    } while (System.nanoTime() - end < 0);
    System.exit(0);
  }

  private static void call(Library library, String operation, String key, byte[] value)
      throws Exception {
    switch (operation) {
      case "put" -> library.put(key, value);
      case "get" -> checkBytes(library.get(key), value.length);
      case "lock" -> library.lockAndUnlock(key);
      default -> throw new IllegalArgumentException(operation + ": not put, get or lock");
    }
  }

  private static void checkBytes(long found, long expected) {
    if (found != expected) {
      throw new IllegalStateException("read " + found + " bytes, expected " + expected);
    }
  }

  private static final class Balsa implements Library {
    private final BalsaStore store;

    Balsa(String url) {
      store = BalsaStore.connect(url);
    }

    @Override
    public void put(String key, byte[] value) {
      store.put(key, value);
    }

    @Override
    public long get(String key) {
      return store.get(key).orElseThrow().bytes().length;
    }

    @Override
    public void lockAndUnlock(String name) throws Exception {
      store.lock(name).call(hold -> name);
    }
  }

  private static final class Jetcd implements Library {
    private final Client client;

    /** All locks share this lease, which is granted outside of the measurement. */
    private final long lease;

    Jetcd(String url) throws Exception {
      client = Client.builder().endpoints(url).maxInboundMessageSize(Integer.MAX_VALUE).build();
      lease = await(client.getLeaseClient().grant(TIMEOUT_SECONDS)).getID();
    }

    @Override
    public void put(String key, byte[] value) throws Exception {
      await(client.getKVClient().put(bytes(key), ByteSequence.from(value)));
    }

    @Override
    public long get(String key) throws Exception {
      return await(client.getKVClient().get(bytes(key))).getKvs().get(0).getValue().size();
    }

    @Override
    public void lockAndUnlock(String name) throws Exception {
      ByteSequence held = await(client.getLockClient().lock(bytes(name), lease)).getKey();
      await(client.getLockClient().unlock(held));
    }

    private static ByteSequence bytes(String text) {
      return ByteSequence.from(text, UTF_8);
    }

    private static <T> T await(Future<T> call) throws Exception {
      return call.get(TIMEOUT_SECONDS, SECONDS);
    }
  }
}
