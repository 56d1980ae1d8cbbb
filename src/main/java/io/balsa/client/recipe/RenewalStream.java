package io.balsa.client.recipe;

import io.balsa.client.LeaseInfo;

/** Keeps alive a lease that the client does not own, and so never revokes. Reports the renewals. */
final class RenewalStream extends PlainStream<LeaseInfo> {
  private final StandardClient client;
  private final String leaseId;
  private KeptLease lease; // Null before the first renewal. Used on the context only.

  RenewalStream(StandardClient client, String leaseId) {
    super(client);
    this.client = client;
    this.leaseId = leaseId;
  }

  @Override
  void start() {
    long askedNanos = System.nanoTime();
    client.link().keepAlive(leaseId).onComplete(info -> keep(info, askedNanos), this::end);
  }

  private void keep(LeaseInfo info, long askedNanos) {
    if (!isOver) {
      lease = KeptLease.borrowed(client.context(), client.link(), info, askedNanos, this::report);
      lease.ended().onFailure(this::end);
      report(info);
    }
  }

  /** Renewals go on for a slow reader, which misses some. */
  private void report(LeaseInfo renewed) {
    if (isEmpty()) {
      add(renewed);
    }
  }

  @Override
  LeaseInfo deliver(LeaseInfo renewed) {
    return renewed;
  }

  @Override
  void stopped() {
    if (lease != null) {
      lease.lose(ClientErrors.streamClosed());
    }
  }
}
