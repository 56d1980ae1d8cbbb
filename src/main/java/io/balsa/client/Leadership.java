package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** The leadership of an {@link Election}. It can be lost like a lock; see {@link BalsaLock}. */
@VertxGen
public interface Leadership {
  /** Returns this leader's key. */
  String key();

  /**
   * Returns the fencing token: the create revision of the key, which is larger for each later
   * leader.
   */
  long fencingToken();

  /** Returns a transaction condition that is true as long as this leadership is held. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Condition held();

  /**
   * Publishes a new value without an election. Refused as {@code precondition-failed} if the
   * leadership was lost.
   */
  Future<Void> proclaim(Buffer value);

  /**
   * Returns a future that succeeds after {@link #resign}, and fails like {@link BalsaLock#ended}
   * when the leadership is lost or the client is being closed.
   */
  Future<Void> ended();

  /**
   * Returns whether the leader should stop, because the leadership is lost or given up, or the
   * client is being closed. Sends no request.
   */
  default boolean isCancelled() {
    return ended().isComplete();
  }

  /**
   * Gives up the leadership, so that the next candidate is elected. Also succeeds if the leadership
   * was lost.
   */
  Future<Void> resign();
}
