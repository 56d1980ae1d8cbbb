package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.client.lease.KeptLease;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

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

  /**
   * Stops renewing the lease, and revokes it after the delay. If this process has paused, crashed
   * or closed its client by then, the lease expires one TTL after its last renewal. It never lasts
   * longer than that, whatever the delay. Closing the client no longer revokes it, and {@link
   * #lost} does not complete any more.
   *
   * <p>This method does not block. Another call replaces the delay, and {@link #close} still
   * revokes the lease at once, unless its client is closed.
   *
   * @param delay zero or negative to revoke it now
   * @throws IllegalArgumentException if the delay exceeds the {@link #ttl}. The lease is unchanged
   */
  public void expireAfter(Duration delay) {
    if (delay.compareTo(ttl()) > 0) {
      throw new IllegalArgumentException(
          "delay: found "
              + delay
              + ", expected at most the lease's TTL of "
              + ttl()
              + ": grant a longer lease, or write an expiring key with put(key, value, ttl)");
    }
    long nanos = TimeUnit.NANOSECONDS.convert(delay);
    long millis = nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1;
    tenure.detach(() -> ((KeptLease) lease).expireAfter(millis));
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
