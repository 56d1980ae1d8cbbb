package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.function.Function;

/** A leader election: one candidate leads at a time, first come, first served. */
@VertxGen
public interface Election {
  /**
   * Campaigns as {@link #campaign(Buffer, LockOptions)} does with the default options, waiting
   * indefinitely.
   */
  default Future<Leadership> campaign(Buffer value) {
    return campaign(value, new LockOptions());
  }

  /**
   * Campaigns for leadership. The future completes when this candidate is the leader. Like a lock,
   * it is refused as {@code lock-timeout} if the wait time elapses, and as {@code lock-lost} if the
   * candidate's key or lease is gone.
   *
   * @param value the value that observers see while this candidate leads, such as its address
   */
  Future<Leadership> campaign(Buffer value, LockOptions options);

  /**
   * Runs work while this candidate leads, with the default options; see {@link
   * #whileLeading(Buffer, LockOptions, Function)}.
   */
  default <T> Routine whileLeading(Buffer value, Function<Scope, Future<T>> work) {
    return whileLeading(value, new LockOptions(), work);
  }

  /**
   * Campaigns until the result is closed, and runs the work each time this candidate is elected.
   * The work is called on the caller's context, and must stop after its current step when its
   * {@link Scope} is cancelled. When its future completes, the candidate resigns, and campaigns
   * again a second later; it does so too after any outage. If the work throws or fails, that is
   * logged, and the delay grows to 32 s. A run that lasts longer than that resets the delay.
   *
   * @param options the wait time is ignored
   * @throws RefusedException of the kind {@code invalid} if the TTL is invalid
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default <T> Routine whileLeading(
      Buffer value, LockOptions options, Function<Scope, Future<T>> work) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement whileLeading()");
  }

  /**
   * Reads the leader's key and value with linearizable consistency. The result is null if there is
   * no leader.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<@Nullable KeyValue> leader();

  /**
   * Streams the current leader, and then each new leader or proclaimed value. Nothing is emitted
   * while there is no leader. After a pause, only the latest item is delivered.
   *
   * <p>The stream starts when its handler is set, and outlasts outages. It ends when the client is
   * closed or the handler is set to null. If the user loses the permission to read the election, a
   * stream with an exception handler fails, and any other stream keeps trying.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  ReadStream<KeyValue> observe();
}
