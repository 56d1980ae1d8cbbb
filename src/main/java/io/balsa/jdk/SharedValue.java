package io.balsa.jdk;

import io.balsa.client.core.ClientErrors;
import io.balsa.client.recipe.TypedValue;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A typed value that the instances of an application share, such as their settings. It is an
 * ordinary key with JSON, which an operator can edit with {@code balsa put --merge}.
 *
 * <p>A missing key or component takes its default. The stored value is <em>bad</em> if it is not
 * JSON of the value's type, if the type's constructor rejects it, or if it has a misspelt
 * component. {@link io.balsa.machine.Codec#jsonWithDefaults} has the rules.
 *
 * @param <T> the value's type, usually a record
 */
public class SharedValue<T> {
  private final Loop loop;
  private final InternalClient client;
  private final String key;
  private final TypedValue<T> value;

  SharedValue(Loop loop, InternalClient client, String key, TypedValue<T> value) {
    this.loop = loop;
    this.client = client;
    this.key = key;
    this.value = value;
  }

  /** Reads the value with linearizable consistency. Refused as {@code bad-value} if it is bad. */
  public T get() {
    return loop.read(value::get).get();
  }

  /** Asynchronous variant of {@link #get}. */
  public CompletionStage<T> getAsync() {
    return loop.read(value::get).stage();
  }

  /**
   * Replaces the value by the function's result, and returns that result. A normal return means
   * that the change was applied exactly once. Updates that compete take turns, so each client makes
   * progress. A client combines its waiting updates into one write, so an observer may skip states.
   * The update keeps the stored components that this code does not know.
   *
   * <p>The function runs on one of Balsa's threads. It may run more than once, so it must have no
   * side effects. If it throws, nothing is written, and this method throws that exception.
   *
   * @throws io.balsa.client.RefusedException of the kind {@code bad-value} if the stored value is
   *     bad or could lose a component, or {@code lock-timeout} if the update does not get its turn
   *     within a minute
   * @throws io.balsa.client.OutcomeUnknownException if the cluster does not report the write's
   *     outcome for about 30 s
   */
  public T update(UnaryOperator<T> change) {
    return change(change).get();
  }

  /** Asynchronous variant of {@link #update}. */
  public CompletionStage<T> updateAsync(UnaryOperator<T> change) {
    return change(change).stage();
  }

  private Call<T> change(UnaryOperator<T> change) {
    UnaryOperator<T> marked = marked(change);
    return loop.write(value.updateMillis(), () -> value.update(marked, loop.threads()::deliver));
  }

  /** Wraps an update's function, so that the caller gets its exception unchanged. */
  static <T> UnaryOperator<T> marked(UnaryOperator<T> change) {
    Objects.requireNonNull(change, "change");
    return before -> {
      try {
        return change.apply(before);
      } catch (RuntimeException e) {
        throw new Call.ApplicationFailure(e);
      }
    };
  }

  /**
   * Delivers the current value before this method returns, and then the latest value after each
   * change. A bad value is logged and skipped, so the listener keeps the last good value.
   *
   * <p>If the current value is bad, this method waits until it is corrected. On a member, it also
   * waits for the first quorum. {@link Subscription} says how to limit these waits.
   *
   * @throws io.balsa.client.RefusedException of the kind {@code permission-denied} if the user may
   *     not read the key, or loses that permission during the wait
   */
  public Subscription observe(Consumer<T> listener) {
    Objects.requireNonNull(listener, "listener");
    if (loop.isIdle()) {
      Delivery.callListener(listener, value.defaults());
      return new Subscription(loop);
    }
    return FirstDelivery.await(loop, first -> subscribe(listener, first));
  }

  /** Asynchronous variant of {@link #observe}. */
  public CompletionStage<Subscription> observeAsync(Consumer<T> listener) {
    Objects.requireNonNull(listener, "listener");
    return loop.isIdle()
        ? CompletableFuture.supplyAsync(() -> observe(listener), loop.threads()::announce)
        : subscribe(listener, loop.threads()::deliver).stage();
  }

  private Call<Subscription> subscribe(Consumer<T> listener, Executor executor) {
    return loop.subscriptions()
        .openAfter(
            client,
            "an observer of " + key,
            () -> client.get(key).mapEmpty(),
            abandoned -> deliverFirst(listener, executor, abandoned));
  }

  private Future<Subscription> deliverFirst(
      Consumer<T> listener, Executor executor, Future<?> abandoned) {
    Promise<Void> first = Promise.promise();
    Consumer<T> noting =
        item -> {
          try {
            listener.accept(item);
          } finally {
            first.tryComplete();
          }
        };
    Delivery<T> delivery = Delivery.start(loop, executor, value.observe(executor), noting);
    delivery.onEnd(failure -> first.tryFail(failure == null ? ClientErrors.closed() : failure));
    return delivery.closingIfAbandoned(first.future(), abandoned).map(new Subscription(delivery));
  }
}
