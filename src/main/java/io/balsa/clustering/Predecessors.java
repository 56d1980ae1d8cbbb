package io.balsa.clustering;

import io.balsa.client.KeyValue;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the leases of nodes that this one has replaced. No two processes have one port or one
 * member, so such a node is dead. Confined to the {@link PrivateLoop}.
 */
record Predecessors(InternalClient client, ClusterKeys keys, String self) {
  private static final Logger LOG = LoggerFactory.getLogger(Predecessors.class);

  /**
   * Never fails: a lease that is not revoked expires.
   *
   * @param isReplaced gets the value of each other node's key
   */
  Future<Void> retire(Predicate<Buffer> isReplaced) {
    return client
        .scan(keys.nodes())
        .collect(Collectors.toList())
        .compose(
            listed ->
                Future.join(
                    listed.stream()
                        .filter(node -> node.leaseId() != null && isReplaced.test(node.value()))
                        .filter(node -> !node.keyText().equals(keys.nodes() + self))
                        .map(this::revoke)
                        .toList()))
        .<Void>mapEmpty()
        .otherwise(
            failure -> {
              if (!ClientErrors.isLeaseNotFound(failure)) {
                LOG.warn("cannot retire a predecessor reason=\"{}\"", failure.getMessage());
              }
              return null;
            });
  }

  private Future<Void> revoke(KeyValue node) {
    LOG.info("retiring a predecessor node={}", node.keyText().substring(keys.nodes().length()));
    return client.revoke(node.leaseId());
  }
}
