package io.balsa.bench;

import static io.balsa.bench.Commands.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Item;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.Subscription;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * Times how Balsa's Java client or jetcd reads all keys with a prefix. It reads lines
 * "list|first-list|mirror|gets|events|backup PREFIX COUNT CHECKSUM SECONDS", and answers each with
 * the nanoseconds of its calls. The checksum is the CRC-32 of all keys and values, in key order. A
 * key is the prefix and a number of ten digits, below COUNT. Checking and closing are not timed.
 * {@code src/test/bench/compare-bulk.py} runs this program.
 */
public final class TimedLists {
  private final Supplier<Library> newClient;
  private final Library client;

  private TimedLists(Supplier<Library> newClient) {
    this.newClient = newClient;
    this.client = newClient.get();
  }

  /** The blocking calls of one client. */
  private interface Library {
    Result list(String prefix) throws Exception;

    /** Returns when the client has the keys, and follows their changes. */
    Result mirror(String prefix) throws Exception;

    /** Gets the keys one after another. */
    Result gets(List<String> keys) throws Exception;

    /** Returns when a watch from the first revision has delivered so many puts. */
    Result events(String prefix, int count) throws Exception;

    /** Downloads a backup of the whole store, and discards it. */
    void backup() throws Exception;

    void close();
  }

  /**
   * The checksum of the items that a call has read (null for a backup), and how to close what the
   * call has opened.
   */
  private record Result(Supplier<CRC32> checksum, Runnable closer) {}

  /** Takes "balsa" or "etcd", and a client URL. */
  public static void main(String[] arguments) throws Exception {
    String url = arguments[1];
    TimedLists lists =
        new TimedLists(() -> arguments[0].equals("balsa") ? new Balsa(url) : new Jetcd(url));
    Commands.serve(
        words ->
            lists.measure(
                words.get(0),
                words.get(1),
                Integer.parseInt(words.get(2)),
                Long.parseLong(words.get(3)),
                Integer.parseInt(words.get(4))));
  }

  private List<Long> measure(String operation, String prefix, int count, long checksum, int seconds)
      throws Exception {
    List<String> keys =
        IntStream.range(0, count).mapToObj(i -> prefix + "%010d".formatted(i)).toList();
    List<Long> nanos = new ArrayList<>();
    long end = System.nanoTime() + SECONDS.toNanos(seconds);
    do {
      long start = System.nanoTime();
      Result result = call(operation, prefix, keys);
      nanos.add(System.nanoTime() - start);
      if (result.checksum() != null) {
        Commands.check("checksum of " + prefix, result.checksum().get().getValue(), checksum);
      }
      result.closer().run();
    } while (System.nanoTime() - end < 0);
    return nanos;
  }

  private Result call(String operation, String prefix, List<String> keys) throws Exception {
    return switch (operation) {
      case "list" -> client.list(prefix);
      case "first-list" -> {
        Library fresh = newClient.get();
        yield new Result(fresh.list(prefix).checksum(), fresh::close);
      }
      case "mirror" -> client.mirror(prefix);
      case "backup" -> {
        client.backup();
        yield new Result(null, () -> {});
      }
      case "gets" -> client.gets(keys);
      case "events" -> client.events(prefix, keys.size());
      default -> throw new IllegalArgumentException("unknown operation " + operation);
    };
  }

  private static final class Balsa implements Library {
    private final BalsaStore store;

    Balsa(String url) {
      store = BalsaStore.connect(url);
    }

    @Override
    public Result list(String prefix) {
      List<Item> items = store.list(prefix);
      return new Result(() -> checksum(items), () -> {});
    }

    @Override
    public Result mirror(String prefix) {
      Mirror mirror = store.mirror(prefix);
      return new Result(() -> checksum(mirror.items()), mirror::close);
    }

    @Override
    public Result gets(List<String> keys) {
      List<Item> items = keys.stream().map(key -> store.get(key).orElseThrow()).toList();
      return new Result(() -> checksum(items), () -> {});
    }

    @Override
    public Result events(String prefix, int count) throws Exception {
      List<Item> items = new ArrayList<>();
      CompletableFuture<Void> all = new CompletableFuture<>();
      Subscription watch =
          store.watch(
              io.balsa.jdk.Watch.prefix(prefix).from(1),
              event -> {
                event.changes().forEach(change -> items.add(change.item()));
                if (items.size() == count) {
                  all.complete(null);
                }
              });
      await(all);
      items.sort(Comparator.comparing(Item::key));
      return new Result(() -> checksum(items), watch::close);
    }

    @Override
    public void backup() throws IOException {
      try (InputStream backup = store.backup()) {
        backup.transferTo(OutputStream.nullOutputStream());
      }
    }

    @Override
    public void close() {
      store.close();
    }

    private static CRC32 checksum(List<Item> items) {
      CRC32 checksum = new CRC32();
      for (Item item : items) {
        checksum.update(item.keyBytes());
        checksum.update(item.bytes());
      }
      return checksum;
    }
  }

  private static final class Jetcd implements Library {
    private final Client client;

    Jetcd(String url) {
      client = Client.builder().endpoints(url).maxInboundMessageSize(Integer.MAX_VALUE).build();
    }

    @Override
    public Result list(String prefix) throws Exception {
      List<KeyValue> items = get(prefix).getKvs();
      return new Result(() -> checksum(items), () -> {});
    }

    /** Builds no map of the items, although Balsa's mirror does. That is jetcd's best case. */
    @Override
    public Result mirror(String prefix) throws Exception {
      GetResponse found = get(prefix);
      List<KeyValue> items = found.getKvs();
      WatchOption option =
          WatchOption.builder()
              .isPrefix(true)
              .withRevision(found.getHeader().getRevision() + 1)
              .withCreateNotify(true)
              .build();
      CompletableFuture<Void> created = new CompletableFuture<>();
      Watch.Listener listener =
          Watch.listener(response -> created.complete(null), created::completeExceptionally);
      Watch.Watcher watcher =
          client.getWatchClient().watch(ByteSequence.from(prefix, UTF_8), option, listener);
      await(created);
      return new Result(() -> checksum(items), watcher::close);
    }

    @Override
    public Result gets(List<String> keys) throws Exception {
      List<KeyValue> items = new ArrayList<>();
      for (String key : keys) {
        items.addAll(await(client.getKVClient().get(ByteSequence.from(key, UTF_8))).getKvs());
      }
      return new Result(() -> checksum(items), () -> {});
    }

    @Override
    public Result events(String prefix, int count) throws Exception {
      List<KeyValue> items = new ArrayList<>();
      CompletableFuture<Void> all = new CompletableFuture<>();
      Watch.Listener listener =
          Watch.listener(
              response -> {
                response.getEvents().forEach(event -> items.add(event.getKeyValue()));
                if (items.size() == count) {
                  all.complete(null);
                }
              },
              all::completeExceptionally);
      WatchOption option = WatchOption.builder().isPrefix(true).withRevision(1).build();
      Watch.Watcher watcher =
          client.getWatchClient().watch(ByteSequence.from(prefix, UTF_8), option, listener);
      await(all);
      items.sort(Comparator.comparing(item -> item.getKey().toString(UTF_8)));
      return new Result(() -> checksum(items), watcher::close);
    }

    @Override
    public void backup() throws Exception {
      await(client.getMaintenanceClient().snapshot(OutputStream.nullOutputStream()));
    }

    @Override
    public void close() {
      client.close();
    }

    private GetResponse get(String prefix) throws Exception {
      GetOption option = GetOption.builder().isPrefix(true).build();
      return await(client.getKVClient().get(ByteSequence.from(prefix, UTF_8), option));
    }

    private static CRC32 checksum(List<KeyValue> items) {
      CRC32 checksum = new CRC32();
      for (KeyValue item : items) {
        checksum.update(item.getKey().getBytes());
        checksum.update(item.getValue().getBytes());
      }
      return checksum;
    }
  }
}
