package io.balsa.clustering;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.client.lock.StandingLease;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's lease, and another whenever that is lost. Confined to the {@link PrivateLoop}. */
final class NodeLease {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLease.class);

  private static final double SAFE_SHARE = 0.2;

  private final InternalClient client;
  private final long ttlSeconds;
  private final Runnable onLoss;
  private Future<StandingLease> current; // Null while there is none.
  private volatile StandingLease last; // Null before the first.

  NodeLease(InternalClient client, long ttlSeconds, Runnable onLoss) {
    this.client = client;
    this.ttlSeconds = ttlSeconds;
    this.onLoss = onLoss;
  }

  /** The lease that is not known to have ended; asks for one if there is none. */
  Future<StandingLease> get() {
    if (current == null || current.failed()) {
      Future<StandingLease> granted =
          client.standingLease(ttlSeconds).andThen(ifSucceeded(lease -> last = lease));
      // Not in andThen: lost reads the result of this future.
      granted.onSuccess(lease -> lease.ended().onFailure(why -> lost(lease)));
      current = granted;
    }
    return current;
  }

  /** The cluster has said that this lease is gone. */
  void lost(StandingLease lease) {
    if (current != null && current.result() == lease) {
      LOG.warn("the node has lost its lease and its locks, registering again lease={}", lease.id());
      current = null;
      lease.revoke(); // Stops its renewals.
      onLoss.run();
    }
  }

  /** Whether the node had a lease that has ended or may have, and has no other yet. */
  boolean isOverdue() {
    return last != null && last.isOverdue();
  }

  /** The ID of the lease while more than a fifth of its time to live is left; else null. */
  String safeId() {
    return current != null && current.succeeded() && current.result().hasLeft(SAFE_SHARE)
        ? current.result().id()
        : null;
  }

  /** Any thread. */
  boolean isFresh() {
    return last != null && last.isFresh();
  }
}
