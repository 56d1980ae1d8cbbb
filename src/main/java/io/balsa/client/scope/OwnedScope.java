package io.balsa.client.scope;

import io.balsa.client.PartitionScope;
import io.balsa.client.core.ClientContext;
import io.balsa.client.lock.HeldLock;

/** The scope of one run of a partition's work. */
public final class OwnedScope extends HeldScope implements PartitionScope {
  private final int partition;

  OwnedScope(ClientContext clientContext, Acquisition acquisition, HeldLock lock, int partition) {
    super(clientContext, acquisition, lock);
    this.partition = partition;
  }

  @Override
  public int partition() {
    return partition;
  }
}
