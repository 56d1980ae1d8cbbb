package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.List;

/**
 * A service and its live instances. Each stands as JSON in a key of its own, which hangs on a
 * lease: an instance that stops responding disappears after its time to live.
 */
@VertxGen
public interface Service {
  /** Registers an instance that is listed for 10 s after it stops responding. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<Registration> register(ServiceInstance instance) {
    return register(instance, LockOptions.TTL_SECONDS);
  }

  /**
   * Registers an instance. One with the same id is replaced, see {@link Registration}.
   *
   * @param ttlSeconds how long it is listed after it stops responding, as for {@link
   *     BalsaClient#lease}
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Registration> register(ServiceInstance instance, long ttlSeconds);

  /** The instances, in the order of their ids. Linearizable. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<List<ServiceInstance>> instances();

  /**
   * The list of instances from now on: as it is, and again after each change. Of the lists that
   * came while it was paused only the newest is delivered. Begins when it gets a handler, goes on
   * after a compaction, and ends with the client; setting its handler to null ends it too.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  ReadStream<List<ServiceInstance>> observe();
}
