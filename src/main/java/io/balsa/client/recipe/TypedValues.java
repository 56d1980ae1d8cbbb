package io.balsa.client.recipe;

import io.balsa.client.DeleteOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.SharedValues;
import io.balsa.client.ValueChangeStream;
import io.balsa.client.ValueEntry;
import io.balsa.client.core.ClientContext;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.watch.PageReader;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Implements {@link SharedValues} with a short-lived {@link TypedValue} for each call, so it keeps
 * nothing for a name. This class is thread-safe.
 */
public final class TypedValues<T> implements SharedValues<T> {
  private final Watches watches;
  private final ValueUpdates updates;
  private final ClientContext clientContext;
  private final EntryFormat<T> format;

  /** Throws a {@code RefusedException} if the prefix is invalid, or the type is not supported. */
  public TypedValues(
      Watches watches, ValueUpdates updates, String prefix, Class<T> type, T defaults) {
    this.watches = watches;
    this.updates = updates;
    this.clientContext = watches.channel().context();
    this.format = new EntryFormat<>(prefix, type, defaults);
  }

  private TypedValue<T> value(String name) {
    return new TypedValue<>(watches, updates, format.of(name));
  }

  @Override
  public Future<T> get(String name) {
    return clientContext.call(() -> value(name).get());
  }

  @Override
  public Future<T> update(String name, Function<T, T> change) {
    return update(name, change, clientContext.scheduler().ofCaller()::later);
  }

  /** Works like {@link #update(String, Function)}, but runs the function with the executor. */
  public Future<T> update(String name, Function<T, T> change, Executor executor) {
    return clientContext.call(() -> value(name).update(change, executor));
  }

  /** Returns the longest time that an update or a removal takes. */
  public long updateMillis() {
    return updates.updateMillis();
  }

  /**
   * Needs no turn: it has no condition that could fail, and an update that it overtakes retries.
   */
  @Override
  public Future<Boolean> remove(String name) {
    return clientContext.call(
        () -> {
          Buffer key = Buffer.buffer(format.of(name).key());
          return updates
              .session
              .sendEvenIfFull(LinkCalls.delete(key, new DeleteOptions()))
              .map(result -> result.deleted() > 0);
        });
  }

  @Override
  public Future<List<ValueEntry<T>>> list() {
    return list(() -> {});
  }

  /** Works like {@link #list()}, and calls an action after each page. */
  public Future<List<ValueEntry<T>>> list(Runnable onPage) {
    return clientContext.call(() -> new Listing(onPage).run());
  }

  @Override
  public ValueChangeStream<T> observe() {
    return observe(clientContext.schedulerOfCaller()::later);
  }

  /** Works like {@link #observe()}, but runs the type's constructor with the given executor. */
  public ValueChangeStream<T> observe(Executor decoder) {
    return new EntryStream<>(watches, format, decoder);
  }

  /** Reads and decodes one page at a time, so that other work can run between two pages. */
  private final class Listing {
    private final PageReader pages =
        new PageReader(
            watches.channel(), new RangeOptions().setPrefix(Buffer.buffer(format.prefix())));
    private final List<ValueEntry<T>> entries = new ArrayList<>();
    private final Promise<List<ValueEntry<T>>> done = Promise.promise();
    private final Runnable onPage;

    Listing(Runnable onPage) {
      this.onPage = onPage;
    }

    Future<List<ValueEntry<T>>> run() {
      readPage();
      return done.future().onFailure(_ -> pages.close());
    }

    private void readPage() {
      pages.next().map(this::take).onFailure(done::fail);
    }

    private Void take(RangeResult page) {
      for (KeyValue stored : page.items()) {
        format.nameOf(stored).ifPresent(name -> entries.add(format.decode(name, stored)));
      }
      onPage.run();
      if (page.next() == null) {
        done.complete(Collections.unmodifiableList(entries));
      } else {
        // A timer lets sockets and other timers go first.
        clientContext.scheduler().forSteps().after(1, this::readPage);
      }
      return null;
    }
  }
}
