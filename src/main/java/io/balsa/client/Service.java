package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.List;

/**
 * Registers and discovers the instances of a service. Each instance is stored as JSON in its own
 * key, attached to a lease, so an unresponsive instance expires after its TTL.
 *
 * <p>Balsa can also be the backend of {@code vertx-service-discovery}. Add that library, and set
 * its {@code backendConfiguration} to a JSON object whose {@code backend-name} is {@code balsa}.
 * The other fields are those of {@link BalsaClientOptions}, such as {@code endpoints}, plus {@code
 * ttlSeconds} (default 10). A record remains until any process unpublishes it or its Vert.x
 * instance closes, even if the verticle that published it is undeployed.
 */
@VertxGen
public interface Service {
  /** Registers an instance with a TTL of 10 s. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<Registration> register(ServiceInstance instance) {
    return register(instance, LockOptions.TTL_SECONDS);
  }

  /**
   * Registers an instance, replacing any with the same ID; see {@link Registration}. Refused as
   * {@code invalid} if the ID is not a valid name.
   *
   * @param ttlSeconds how long an unresponsive instance stays listed, as for {@link
   *     BalsaClient#lease}
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Registration> register(ServiceInstance instance, long ttlSeconds);

  /** Reads the instances, sorted by ID, with linearizable consistency. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<List<ServiceInstance>> instances();

  /**
   * Streams the current list of instances, and the new list after every change. After a pause, only
   * the latest list is delivered.
   *
   * <p>The stream starts when its handler is set. It outlasts outages, compactions and restores,
   * and then delivers the current list if that has changed. It ends when the client is closed or
   * the handler is set to null.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  ReadStream<List<ServiceInstance>> observe();
}
