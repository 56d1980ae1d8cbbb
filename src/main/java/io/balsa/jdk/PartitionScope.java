package io.balsa.jdk;

import io.balsa.client.scope.OwnedScope;

/**
 * Tells the work of {@link Partitions} which partition it owns. As a {@link Scope}, it also
 * provides the fencing token of that partition's lock. It is cancelled when the partition moves to
 * another instance.
 */
public class PartitionScope extends Scope {
  private final int partition;

  /** Must be called on the loop. */
  PartitionScope(Loop loop, OwnedScope scope) {
    super(loop, scope);
    this.partition = scope.partition();
  }

  /** Returns the partition's number, which is at least 0 and below the count. */
  public int partition() {
    return partition;
  }
}
