package io.balsa.clustering;

import io.vertx.core.buffer.Buffer;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Delays the deletions of other nodes' keys while this node comes back from an outage.
 *
 * <p>If the nodes miss the leader's grace period after a long outage, all leases expire at once,
 * and the nodes register again a moment later. Taken at face value, that would drop messages and
 * make Vert.x fail over the verticles of nodes that live. A node cannot tell such an outage from
 * one of its own, so it waits after both. Confined to the {@link PrivateLoop}.
 */
final class HeldDeletions implements ClusterMirror.Reader {
  private static final long CHECK_MILLIS = 250;

  private final PrivateLoop loop;
  private final BooleanSupplier isOut;
  private final long holdNanos;
  private final ClusterMirror.Reader reader;
  private final Set<String> held = new TreeSet<>(); // Sorted, for one order on all nodes.
  private long untilNanos = System.nanoTime();

  /**
   * Passes changes on to {@code reader}.
   *
   * @param isOut whether this node's lease may have expired
   * @param holdMillis how long after that the others have to register again
   */
  HeldDeletions(
      PrivateLoop loop, BooleanSupplier isOut, long holdMillis, ClusterMirror.Reader reader) {
    this.loop = loop;
    this.isOut = isOut;
    this.holdNanos = TimeUnit.MILLISECONDS.toNanos(holdMillis);
    this.reader = reader;
    check();
  }

  @Override
  public void changed(String key, Buffer value, long modRevision) {
    if (value == null && (isHolding() || !held.isEmpty())) {
      held.add(key);
    } else {
      held.remove(key);
      reader.changed(key, value, modRevision);
    }
  }

  private boolean isHolding() {
    if (isOut.getAsBoolean()) {
      untilNanos = System.nanoTime() + holdNanos;
    }
    return System.nanoTime() - untilNanos < 0;
  }

  private void check() {
    if (!isHolding()) {
      held.forEach(key -> reader.changed(key, null, 0));
      held.clear();
    }
    if (!loop.isClosing()) {
      loop.scheduler().after(CHECK_MILLIS, this::check);
    }
  }
}
