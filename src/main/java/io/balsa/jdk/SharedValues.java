package io.balsa.jdk;

import io.balsa.client.RangeOptions;
import io.balsa.client.ValueChange;
import io.balsa.client.ValueChangeStream;
import io.balsa.client.ValueEntry;
import io.balsa.client.recipe.TypedValues;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Typed values under a prefix, such as the settings of each tenant. With the prefix {@code
 * tenants/}, the name {@code acme} stands for the {@link SharedValue} in the key {@code
 * tenants/acme}.
 *
 * <p>A name is any text, and may have slashes. The empty name, and a string with an unpaired
 * surrogate, are refused as {@code invalid}. A key that no name stands for is not an entry, so
 * lists and observers leave out the prefix itself, and keys that are not UTF-8.
 *
 * @param <T> the values' type, usually a record
 */
public class SharedValues<T> {
  private final Loop loop;
  private final InternalClient client;
  private final String prefix;
  private final TypedValues<T> values;

  SharedValues(Loop loop, InternalClient client, String prefix, TypedValues<T> values) {
    this.loop = loop;
    this.client = client;
    this.prefix = prefix;
    this.values = values;
  }

  /** Reads one value as {@link SharedValue#get} does. A missing entry has the defaults. */
  public T get(String name) {
    return read(name).get();
  }

  /** Asynchronous variant of {@link #get}. */
  public CompletionStage<T> getAsync(String name) {
    return read(name).stage();
  }

  private Call<T> read(String name) {
    Objects.requireNonNull(name, "name");
    return loop.read(() -> values.get(name));
  }

  /**
   * Updates one value as {@link SharedValue#update} does. If the entry is missing or has just been
   * removed, the function gets the defaults, and the update creates the entry.
   */
  public T update(String name, UnaryOperator<T> change) {
    return change(name, change).get();
  }

  /** Asynchronous variant of {@link #update}. */
  public CompletionStage<T> updateAsync(String name, UnaryOperator<T> change) {
    return change(name, change).stage();
  }

  private Call<T> change(String name, UnaryOperator<T> change) {
    Objects.requireNonNull(name, "name");
    UnaryOperator<T> marked = SharedValue.marked(change);
    return loop.write(
        values.updateMillis(), () -> values.update(name, marked, loop.threads()::deliver));
  }

  /**
   * Deletes an entry, even a bad one, and returns whether it existed. Like an update, the removal
   * takes effect exactly once, also through a failover.
   */
  public boolean remove(String name) {
    return delete(name).get();
  }

  /** Asynchronous variant of {@link #remove}. */
  public CompletionStage<Boolean> removeAsync(String name) {
    return delete(name).stage();
  }

  private Call<Boolean> delete(String name) {
    Objects.requireNonNull(name, "name");
    return loop.write(values.updateMillis(), () -> values.remove(name));
  }

  /**
   * Reads all entries, good and bad, in key order and at one revision. Refused as {@code compacted}
   * if that revision is compacted before the last page is read.
   */
  public List<ValueEntry<T>> list() {
    return loop.readPages(values::list).get();
  }

  /** Asynchronous variant of {@link #list}. */
  public CompletionStage<List<ValueEntry<T>>> listAsync() {
    return loop.readPages(values::list).stage();
  }

  /**
   * Delivers all entries before this method returns, and then each change, over one watch. On a
   * member, this method waits for the {@linkplain Subscription first quorum}.
   *
   * <p>A bad entry is delivered like any other, and also logged and counted as a bad {@link
   * SharedValue} is. After a compaction or a restore, the listener gets the entries that have been
   * written or removed meanwhile, without their intermediate states.
   *
   * @throws io.balsa.client.RefusedException of the kind {@code permission-denied} if the user may
   *     not read the prefix; after the first load, the subscription outlasts such a refusal
   */
  public Subscription observe(Consumer<ValueChange<T>> listener) {
    return FirstDelivery.await(loop, first -> subscribe(listener, first));
  }

  /** Asynchronous variant of {@link #observe}. */
  public CompletionStage<Subscription> observeAsync(Consumer<ValueChange<T>> listener) {
    return subscribe(listener, loop.threads()::deliver).stage();
  }

  private Call<Subscription> subscribe(Consumer<ValueChange<T>> listener, Executor executor) {
    Objects.requireNonNull(listener, "listener");
    RangeOptions probe =
        new RangeOptions().setPrefix(Buffer.buffer(prefix)).setLimit(1).setKeysOnly(true);
    return loop.subscriptions()
        .openAfter(
            client,
            "an observer of " + prefix,
            () -> client.range(probe).mapEmpty(),
            abandoned -> load(listener, executor, abandoned))
        .orIdle(Subscription::new);
  }

  private Future<Subscription> load(
      Consumer<ValueChange<T>> listener, Executor executor, Future<?> abandoned) {
    ValueChangeStream<T> stream = values.observe(executor);
    Delivery<ValueChange<T>> delivery = Delivery.start(loop, executor, stream, listener);
    return delivery.loaded(stream.synced(), abandoned).map(new Subscription(delivery));
  }
}
