package io.balsa.client.lease;

import io.balsa.bus.StopSteps;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Grants a client's leases and tracks them, so that all can be revoked when the client is closed.
 * Its state is confined to the client's scheduler.
 */
public final class Leases {
  private final ClientContext clientContext;
  private final Link link;
  private final Set<KeptLease> kept = new LinkedHashSet<>();
  private final Set<Future<?>> granting = new LinkedHashSet<>();

  public Leases(ClientContext clientContext, Link link) {
    this.clientContext = clientContext;
    this.link = link;
  }

  /** Grants a lease, and keeps renewing it. May be called from any thread. */
  public Future<KeptLease> grant(long ttlSeconds, KeptLease.Use use) {
    return grant(ttlSeconds, use, clientContext);
  }

  /** Grants and renews a lease for a session of this client, which can be closed separately. */
  public Future<KeptLease> grant(long ttlSeconds, KeptLease.Use use, ClientContext owner) {
    return clientContext.call(() -> request(ttlSeconds, use, owner));
  }

  private Future<KeptLease> request(long ttlSeconds, KeptLease.Use use, ClientContext owner) {
    long requestedNanos = clientContext.scheduler().forRenewals().nanos();
    // The requests that share a lease for locks have their own deadlines, which may be much later.
    Deadline deadline =
        use == KeptLease.Use.LOCKS
            ? Deadline.NEVER
            : Deadline.in(link.timeoutMillis(), clientContext.scheduler());
    Future<KeptLease> granted =
        link.send(LinkCalls.grantLease(ttlSeconds))
            .map(status -> keep(new KeptLease(owner, link, status, use, requestedNanos, deadline)));
    granting.add(granted);
    return granted
        .andThen(answer -> granting.remove(granted))
        // If the client was closed meanwhile, end() waits for this grant and revokes the lease.
        .compose(
            lease ->
                clientContext.isClosed()
                    ? Future.failedFuture(clientContext.closedError())
                    : lease.usable());
  }

  private KeptLease keep(KeptLease lease) {
    kept.add(lease);
    lease.ended().onComplete(none -> kept.remove(lease));
    return lease;
  }

  /** Marks all leases as lost, without contacting the cluster. */
  public void lose(Throwable why) {
    List.copyOf(kept).forEach(lease -> lease.lose(why));
  }

  /**
   * Revokes all leases. This always succeeds, because a lease that cannot be revoked will expire.
   */
  public Future<Void> end() {
    return settled(List.copyOf(granting))
        .compose(none -> StopSteps.attempt("revoke the leases; they will expire", this::revokeAll));
  }

  private Future<?> revokeAll() {
    return Future.join(List.copyOf(kept).stream().map(KeptLease::end).toList());
  }

  /** Succeeds when all the futures have completed, whatever their outcomes. */
  public static Future<Void> settled(List<? extends Future<?>> futures) {
    return futures.isEmpty()
        ? Future.succeededFuture()
        : Future.join(futures).<Void>mapEmpty().otherwiseEmpty();
  }
}
