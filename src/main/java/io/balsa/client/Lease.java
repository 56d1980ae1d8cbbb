package io.balsa.client;

import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * A lease that its client keeps alive. The keys attached to it are deleted when it expires or is
 * revoked. Locks, leaderships, registrations and sessions depend on leases too.
 *
 * <p>A lease is renewed at a third of its time to live (TTL). If a renewal gets no response within
 * a tenth of the TTL (at least 250 ms), it is also sent to the next member, regardless of the
 * request timeout. Leases cannot be renewed during a leader election, so choose a TTL of at least
 * five election timeouts.
 */
@VertxGen
public interface Lease {
  /** Returns the lease ID in lower-case hexadecimal, for {@code PutOptions.setLeaseId}. */
  String id();

  /** Returns the granted TTL, which may be longer than the requested one. */
  long ttlSeconds();

  /**
   * Returns a future that completes when the lease ends. It succeeds after a successful {@link
   * #revoke}, and fails with a {@link RefusedException} of the kind {@code lease-not-found} when a
   * renewal finds that the lease is gone.
   *
   * <p>It fails with an {@link OutcomeUnknownException} of the kind {@code lease-lost} if no
   * renewal succeeded within the TTL. That time counts from when the last successful renewal was
   * sent, so the future fails before the lease expires in the cluster, unless this process was
   * paused.
   */
  Future<Void> ended();

  /**
   * Revokes the lease, which deletes its keys. Also succeeds if the lease has already ended. If the
   * cluster does not respond within the request timeout, the future fails; the lease is no longer
   * renewed, so it expires.
   */
  Future<Void> revoke();
}
