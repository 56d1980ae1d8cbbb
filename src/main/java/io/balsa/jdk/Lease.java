package io.balsa.jdk;

import io.balsa.client.BalsaException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A lease that its client renews. The keys attached to it are deleted when it ends. */
public class Lease implements AutoCloseable {
  private final io.balsa.client.Lease lease;
  private final Tenure tenure;

  Lease(io.balsa.client.Lease lease, Tenure tenure) {
    this.lease = lease;
    this.tenure = tenure;
  }

  /** Returns the ID, in lower-case hexadecimal. */
  public String id() {
    return lease.id();
  }

  /** Returns the granted TTL, which is at least one and a half election timeouts. */
  public Duration ttl() {
    return Duration.ofSeconds(lease.ttlSeconds());
  }

  /**
   * Returns a stage that completes with the cause when the lease has ended or may have: no renewal
   * succeeded within the TTL, it was revoked by someone else, or its client was closed. It does not
   * complete if the lease is closed in time.
   */
  public CompletionStage<BalsaException> lost() {
    return tenure.lost();
  }

  /** Revokes the lease, retrying until it expires. Succeeds if it has ended already. */
  @Override
  public void close() {
    tenure.release();
  }

  /** Asynchronous variant of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    return tenure.releaseAsync();
  }

  Tenure tenure() {
    return tenure;
  }
}
