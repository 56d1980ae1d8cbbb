package io.balsa.clustering;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.client.KeyValue;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Revokes the leases of dead Vert.x nodes that this node has replaced, for example after a crash
 * and restart. Their locks and event bus consumers then disappear before the leases would expire.
 *
 * <p>Failures are only logged, because a lease that is not revoked expires anyway. Use this class
 * only on the cluster manager's event loop, {@link PrivateLoop}.
 */
record Predecessors(Scheduler scheduler, InternalClient client, ClusterKeys keys, String self) {
  private static final Logger LOG = LoggerFactory.getLogger(Predecessors.class);

  private static final int READS_PER_TTL = 20;
  private static final int READS_MAX = 2 * READS_PER_TTL; // A dead node's lease is gone by then.

  /**
   * Revokes the leases of other nodes that name the same Balsa member. They must be dead, because a
   * member runs in only one process.
   */
  Future<Void> retireByMember(String member) {
    return forEach(value -> Nodes.hasMember(value, member), this::revoke);
  }

  /**
   * Retires other nodes that have this node's event bus address. Such a node may still be alive, on
   * another host with the same private address.
   *
   * <p>Its consumers are deleted at once, because this node would otherwise receive their messages.
   * A live node registers them again. Its lease, and with it its locks, is revoked in the
   * background, and only after it has missed a renewal.
   */
  Future<Void> retireByAddress(NodeInfo own) {
    return forEach(
        value ->
            Nodes.parse(value)
                .filter(other -> other.port() == own.port() && other.host().equals(own.host()))
                .isPresent(),
        node -> {
          revokeIfSilent(node, READS_MAX, /* wasOverdue= */ false).onFailure(Predecessors::report);
          return client.deletePrefix(Buffer.buffer(keys.consumers(id(node))));
        });
  }

  /**
   * Revokes a lease whose renewal is overdue in two consecutive reads. One read is not enough,
   * because right after an outage a live node's renewal is overdue too.
   */
  private Future<Void> revokeIfSilent(KeyValue node, int readsLeft, boolean wasOverdue) {
    return client
        .leaseInfo(node.leaseId())
        .compose(
            lease -> {
              // A lease is renewed after a third of its TTL. The remaining seconds are rounded
              // down.
              boolean isOverdue = 2 * (lease.remainingSeconds() + 1) <= lease.ttlSeconds();
              if (isOverdue && wasOverdue) {
                return revoke(node);
              }
              if (readsLeft == 0) {
                LOG.warn(
                    "a living node has the same event bus host and port, so messages go astray: give each node its own clusterPublicHost node={}",
                    id(node));
                return Future.succeededFuture();
              }
              return scheduler
                  .delay(TimeUnit.SECONDS.toMillis(lease.ttlSeconds()) / READS_PER_TTL)
                  .compose(none -> revokeIfSilent(node, readsLeft - 1, isOverdue));
            });
  }

  private Future<Void> forEach(Predicate<Buffer> isReplaced, Function<KeyValue, Future<?>> retire) {
    return client
        .scan(keys.nodes())
        .collect(Collectors.toList())
        .compose(
            listed ->
                Future.join(
                    listed.stream()
                        .filter(node -> node.leaseId() != null && isReplaced.test(node.value()))
                        .filter(node -> !node.keyText().equals(keys.nodes() + self))
                        .map(retire)
                        .toList()))
        .<Void>mapEmpty()
        .andThen(ifFailed(Predecessors::report))
        .otherwiseEmpty();
  }

  private static void report(Throwable failure) {
    if (!ClientErrors.isLeaseNotFound(failure)) {
      LOG.warn("cannot clean up after a replaced node reason=\"{}\"", failure.getMessage());
    }
  }

  private String id(KeyValue node) {
    return node.keyText().substring(keys.nodes().length());
  }

  private Future<Void> revoke(KeyValue node) {
    LOG.info("revoking the lease of a replaced node node={}", id(node));
    return client.revoke(node.leaseId());
  }
}
