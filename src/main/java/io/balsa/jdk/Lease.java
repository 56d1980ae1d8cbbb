package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaException;
import io.balsa.client.lease.KeptLease;
import io.balsa.watchdog.Watchdog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A lease that its client renews. The keys attached to it are deleted when it ends. */
public class Lease implements AutoCloseable {
  private final Loop loop;
  private final KeptLease lease;
  private final CompletableFuture<BalsaException> lost = new CompletableFuture<>();
  private final Notice<BalsaException> notice;
  private final Expiry expiry = new Expiry();
  private volatile boolean isReleased;

  /** Must be called on the loop. */
  Lease(Loop loop, KeptLease lease) {
    this.loop = loop;
    this.lease = lease;
    this.notice = new Notice<>(lost, loop.threads());
    loop.addCloseHook(expiry);
    lease.givenUp().onComplete((none, failure) -> end(failure));
  }

  /** Reports the loss also if the event loop is stalled or dead. */
  private final class Expiry implements Loop.Timed {
    @Override
    public void run() {
      end(null);
    }

    @Override
    public long check() {
      return isKept()
          ? TimeUnit.MILLISECONDS.toNanos(lease.remainingMillis())
          : Watchdog.ROUND_NANOS;
    }
  }

  /** An end without a failure and without a release means that the client was closed. */
  private void end(Throwable failure) {
    if (!isReleased) {
      lost.complete(failure instanceof BalsaException known ? known : loop.closedError());
    }
    loop.removeCloseHook(expiry);
  }

  private boolean isKept() {
    if (isReleased || lost.isDone()) {
      return false;
    }
    if (loop.isClosed()) {
      end(null);
    } else if (lease.isOverdue() && lost.complete(lease.expiry())) {
      loop.run(lease::revoke); // A renewal may have arrived at this moment.
    }
    return !lost.isDone();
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
    return notice.stage();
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
    letGo();
    loop.run(() -> lease.expireAfter(millis));
  }

  /** Revokes the lease, retrying until it expires. Succeeds if it has ended already. */
  @Override
  public void close() {
    EventLoops.refuseToBlock();
    Call.join(revoke());
  }

  /** Asynchronous variant of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    return MachineThreads.isCurrent()
        ? CompletableFuture.failedFuture(MachineThreads.callRefused())
        : loop.threads().stage(revoke());
  }

  private CompletableFuture<Void> revoke() {
    letGo();
    return loop.release(lease::revoke);
  }

  /** A lease that is overdue at this moment is still reported as lost. */
  private void letGo() {
    isKept();
    isReleased = true;
  }
}
