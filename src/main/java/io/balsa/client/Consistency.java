package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;

/** The consistency level of a read. */
@VertxGen
public enum Consistency {
  /** The read sees every write that was acknowledged before it started. Requires a quorum. */
  LINEARIZABLE,
  /** The read sees the responding member's state, which may be stale. Requires no quorum. */
  SERIALIZABLE
}
