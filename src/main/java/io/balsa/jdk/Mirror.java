package io.balsa.jdk;

import io.balsa.client.MirrorStream;
import io.balsa.client.RangeOptions;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * An in-memory copy of all keys with a prefix, which follows the store across failovers,
 * compactions and restores. Reads are local and never wait for the cluster, so they may be stale:
 * see {@link #isCurrent}. A transaction appears atomically, except while the copy is reloaded after
 * a compaction or restore.
 *
 * <p>If the user loses the permission to read the keys, the mirror keeps its contents and is not
 * current. It logs a warning, and keeps trying with a delay that grows to 32 s.
 */
public class Mirror extends Subscription {
  private final NavigableMap<byte[], Item> items; // Guarded by itself.
  // Completes when the backlog is applied. Replaced by each change of the stream's state.
  private volatile CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private volatile boolean isEnded;

  private Mirror(Delivery<?> delivery, NavigableMap<byte[], Item> items, MirrorStream stream) {
    super(delivery);
    this.items = items;
    delivery.ended().whenComplete((none, failure) -> isEnded = true);
    stream.currentHandler(
        isCurrent -> {
          CompletableFuture<Void> next = new CompletableFuture<>();
          caughtUp = next;
          if (isCurrent) {
            delivery.enqueue(() -> next.complete(null));
          }
        });
  }

  /** Stays empty, and is never current. */
  Mirror(Loop idle) {
    super(idle);
    this.items = new TreeMap<>(Arrays::compareUnsigned);
  }

  /** Returns a call that loads the mirror. */
  static Call<Mirror> open(
      Loop loop, InternalClient client, String prefix, Consumer<Event> listener) {
    return open(loop, client, prefix, listener, loop.threads()::deliver);
  }

  /** Loads the mirror, and waits for that. */
  static Mirror openBlocking(
      Loop loop, InternalClient client, String prefix, Consumer<Event> listener) {
    return FirstDelivery.await(loop, first -> open(loop, client, prefix, listener, first));
  }

  private static Call<Mirror> open(
      Loop loop,
      InternalClient client,
      String prefix,
      Consumer<Event> listener,
      Executor executor) {
    WatchOptions options = Watch.prefix(prefix).options();
    Objects.requireNonNull(listener, "listener");
    RangeOptions probe =
        new RangeOptions().setPrefix(options.getPrefix()).setLimit(1).setKeysOnly(true);
    return loop.subscriptions()
        .openAfter(
            client,
            "a mirror of " + prefix,
            () -> client.range(probe).mapEmpty(),
            abandoned ->
                load(loop, executor, client.persistentMirror(options), listener, abandoned))
        .orIdle(Mirror::new);
  }

  private static Future<Mirror> load(
      Loop loop,
      Executor executor,
      MirrorStream stream,
      Consumer<Event> listener,
      Future<?> abandoned) {
    NavigableMap<byte[], Item> items = new TreeMap<>(Arrays::compareUnsigned);
    Delivery<WatchEvent> delivery =
        Delivery.start(
            loop, executor, stream, event -> listener.accept(apply(Event.of(event), items)));
    Mirror mirror = new Mirror(delivery, items, stream);
    return delivery.loaded(stream.synced(), abandoned).map(mirror);
  }

  private static Event apply(Event event, Map<byte[], Item> items) {
    synchronized (items) {
      for (Change change : event.changes()) {
        if (change.isDelete()) {
          items.remove(change.item().keyBytes());
        } else {
          items.put(change.item().keyBytes(), change.item());
        }
      }
    }
    return event;
  }

  /**
   * Returns whether the copy follows the store: a member sends it the changes, and it has applied
   * those that it had missed. This becomes true shortly after the mirror is loaded or has
   * reconnected. It is false once the member is lost, is silent for about a request timeout or is
   * cut off from its cluster, while the cluster refuses the user, while the copy is reloaded, and
   * after the end.
   *
   * <p>A current copy still lags by the changes that are in transit or wait for the listener.
   */
  public boolean isCurrent() {
    return !isEnded && caughtUp.isDone();
  }

  @Override
  public void close() {
    isEnded = true;
    super.close();
  }

  /** Looks up a key by its full name, including the prefix; the result is empty if it is absent. */
  public Optional<Item> get(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    synchronized (items) {
      return Optional.ofNullable(items.get(bytes));
    }
  }

  /** Returns a snapshot of all items, in key order. */
  public List<Item> items() {
    synchronized (items) {
      return List.copyOf(items.values());
    }
  }
}
