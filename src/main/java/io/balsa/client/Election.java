package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** A leader election: one candidate leads at a time, first come, first served. */
@VertxGen
public interface Election {
  /**
   * Campaigns with the default options, waiting indefinitely; see {@link #campaign(Buffer,
   * LockOptions)}.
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
   * Reads the leader's key and value with linearizable consistency. The result is null if there is
   * no leader.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<@Nullable KeyValue> leader();

  /**
   * Streams the current leader, and then each new leader or proclaimed value. Nothing is emitted
   * while there is no leader. After a pause, only the latest item is delivered.
   *
   * <p>The stream starts when its handler is set, and fails over like a watch. It ends when the
   * client is closed or the handler is set to null.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  ReadStream<KeyValue> observe();
}
