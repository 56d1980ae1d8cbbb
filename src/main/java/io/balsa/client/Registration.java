package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/**
 * An instance that is registered with its service for as long as its client is open. When its lease
 * is lost, as after a long pause of this process or a loss of the cluster, or when its key is
 * deleted, it is registered again by itself.
 *
 * <p>A later registration with the same id replaces it. From then on it neither changes nor removes
 * its successor. It is listed again if the successor leaves first.
 */
@VertxGen
public interface Registration {
  /** The id of the instance. */
  String id();

  /**
   * Replaces the metadata, for instance to tell callers that this instance is about to stop.
   * Refused as {@code replaced}, status 409, while a successor is listed. Whenever the instance is
   * registered again, it has the metadata of the last call, also of one that failed.
   */
  Future<Void> update(JsonObject metadata);

  /** Takes the instance out of the list. Succeeds too if it was taken out before. */
  Future<Void> deregister();
}
