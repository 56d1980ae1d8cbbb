package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;

/**
 * Tells the work of {@link Partitions} which partition it owns. As a {@link Scope}, it also
 * provides the fencing token of that partition's lock. It is cancelled when the partition moves to
 * another instance.
 */
@VertxGen
public interface PartitionScope extends Scope {
  /** Returns the partition's number, which is at least 0 and below the count. */
  int partition();
}
