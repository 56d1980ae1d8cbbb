package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/**
 * The registration of a service instance, which lasts as long as its client is open. The instance
 * stays listed through an outage of the cluster, if its client reconnects within the next leader's
 * grace period. It is registered again automatically if its key is deleted or its lease expires, as
 * after a long pause of its process.
 *
 * <p>A later registration with the same ID replaces this one, as happens in a rolling restart. This
 * one can neither change nor remove its successor, and is listed again if the successor deregisters
 * first. That protection, and re-registration after a delete, require read permission on the
 * instance's key.
 */
@VertxGen
public interface Registration {
  /** Returns the instance ID. */
  String id();

  /**
   * Replaces the metadata, for example to announce that the instance is draining. Refused as {@code
   * replaced} (409) while a successor is listed, and as {@code deregistered} after {@link
   * #deregister}. A re-registration uses the metadata of the last call, even if that call failed.
   */
  Future<Void> update(JsonObject metadata);

  /** Removes the instance from the service. This method is idempotent. */
  Future<Void> deregister();
}
