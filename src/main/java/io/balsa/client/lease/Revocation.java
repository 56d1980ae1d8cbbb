package io.balsa.client.lease;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;

/**
 * Revokes a lease that is no longer renewed. An application may have a timer for each of many
 * expiring keys, so the timer holds only this record, and not the much larger {@link KeptLease}.
 *
 * @param expiryNanos when the lease expires anyway, after which a failed request is not retried
 */
record Revocation(ClientContext clientContext, Link link, String leaseId, long expiryNanos)
    implements Runnable {
  /** Revokes the lease for a timer. If that fails, the lease expires by itself. */
  @Override
  public void run() {
    send();
  }

  /** Revokes the lease, retrying until the request timeout. Succeeds if the lease is gone. */
  Future<Void> send() {
    Scheduler scheduler = clientContext.scheduler();
    Deadline deadline = Deadline.in(link.timeoutMillis(), scheduler);
    return Retry.until(
            scheduler,
            deadline,
            failure ->
                !clientContext.isClosed() && scheduler.forRenewals().nanos() - expiryNanos < 0,
            () -> link.send(LinkCalls.revokeLease(leaseId).until(deadline)))
        .recover(
            failure ->
                ClientErrors.isLeaseNotFound(failure)
                    ? Future.succeededFuture()
                    : Future.failedFuture(failure));
  }
}
