package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.function.Function;

/**
 * A typed value that the instances of an application share, such as their settings. It is an
 * ordinary key with JSON, which an operator can edit with {@code balsa put --merge}.
 *
 * <p>A missing key or component takes its default. The stored value is <em>bad</em> if it is not
 * JSON of the value's type, if the type's constructor rejects it, or if it has a misspelt
 * component. {@code Codec.jsonWithDefaults} has the rules.
 *
 * @param <T> the value's type, usually a record
 */
@VertxGen
public interface SharedValue<T> {
  /** Reads the value with linearizable consistency. Refused as {@code bad-value} if it is bad. */
  Future<T> get();

  /**
   * Replaces the value by the function's result, and returns that result. A success means that the
   * change was applied exactly once. Updates that compete take turns, so each client makes
   * progress. A client combines its waiting updates into one write, so an observer may skip states.
   *
   * <p>The function runs on the caller's context. It may run more than once, so it must have no
   * side effects. If it throws, nothing is written, and the future fails with that exception.
   *
   * <p>The update keeps the stored components that this code does not know. It is refused as {@code
   * bad-value} if it could lose one, or if the stored value is bad. It is refused as {@code
   * lock-timeout} if it does not get its turn within a minute. It fails with an {@link
   * OutcomeUnknownException} only if the cluster does not report the write's outcome for about 30
   * s.
   */
  Future<T> update(Function<T, T> change);

  /**
   * Streams the current value, and then the latest value after each change. After a pause, only the
   * latest value is delivered.
   *
   * <p>The stream starts when its handler is set, and outlasts outages. A bad value is logged and
   * skipped, so the reader keeps the last good value, or waits for the first. Until that has
   * arrived, a denied permission fails the stream. The stream ends when the client is closed or the
   * handler is set to null.
   */
  ReadStream<T> observe();
}
