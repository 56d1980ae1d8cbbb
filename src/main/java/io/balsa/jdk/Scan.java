package io.balsa.jdk;

import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Pulls the items of a range from the client's stream in batches, for a thread that blocks. */
final class Scan extends Spliterators.AbstractSpliterator<Item> {
  private static final int BATCH_ITEMS = 64;
  private static final long BATCH_BYTES = 1 << 20; // A batch ends with the item that reaches it.

  private record Batch(List<Item> items, boolean isLast) {}

  private final Loop loop;
  private final Supplier<ReadStream<KeyValue>> source;

  // Used by the reading thread only.
  private Iterator<Item> unread = List.<Item>of().iterator();
  private boolean hasMore = true;
  private RuntimeException failure; // A batch was lost, so the scan must not continue.

  // Used on the loop only.
  private ReadStream<KeyValue> stream; // Null until the first batch.
  private final List<Item> arrived = new ArrayList<>();
  private final Promise<Void> ended = Promise.promise();
  private long arrivedBytes;
  private Runnable progress;
  private Promise<Batch> batch;

  private Scan(Loop loop, Supplier<ReadStream<KeyValue>> source) {
    super(Long.MAX_VALUE, ORDERED | NONNULL);
    this.loop = loop;
    this.source = source;
  }

  static Stream<Item> lazy(Loop loop, BalsaClient client, String prefix) {
    Objects.requireNonNull(prefix, "prefix");
    return StreamSupport.stream(new Scan(loop, () -> client.scan(prefix)), false);
  }

  static Call<List<Item>> all(Loop loop, BalsaClient client, String prefix) {
    Objects.requireNonNull(prefix, "prefix");
    return loop.readPages(
        progress -> {
          Function<KeyValue, Item> take =
              item -> {
                progress.run();
                return new Item(item);
              };
          return client
              .scan(prefix)
              .collect(Collectors.mapping(take, Collectors.toUnmodifiableList()));
        });
  }

  @Override
  public boolean tryAdvance(Consumer<? super Item> action) {
    if (failure != null) {
      throw failure;
    }
    if (!unread.hasNext() && hasMore) {
      try {
        Batch next = loop.readPages(this::nextBatch).get();
        hasMore = !next.isLast();
        unread = next.items().iterator();
      } catch (RuntimeException e) {
        failure = e;
        throw e;
      }
    }
    if (!unread.hasNext()) {
      return false;
    }
    action.accept(unread.next());
    return true;
  }

  private Future<Batch> nextBatch(Runnable ofCall) {
    progress = ofCall;
    if (ended.future().isComplete()) {
      return ended.future().map(new Batch(List.of(), true));
    }
    batch = Promise.promise();
    if (stream == null) {
      ended.future().onSuccess(none -> flush()).onFailure(cause -> batch.tryFail(cause));
      stream = source.get().pause().exceptionHandler(ended::fail).endHandler(ended::complete);
      stream.handler(this::add);
    }
    stream.fetch(BATCH_ITEMS);
    return batch.future();
  }

  private void add(KeyValue item) {
    arrived.add(new Item(item));
    progress.run();
    arrivedBytes += item.key().length() + item.value().length();
    if (arrived.size() == BATCH_ITEMS || arrivedBytes >= BATCH_BYTES) {
      stream.pause();
      flush();
    }
  }

  private void flush() {
    List<Item> items = List.copyOf(arrived);
    arrived.clear();
    arrivedBytes = 0;
    batch.tryComplete(new Batch(items, ended.future().isComplete()));
  }
}
