package io.balsa.client.recipe;

import io.balsa.client.LeaseInfo;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.watch.PlainStream;

/** Keeps alive a lease that the client does not own, and so never revokes. Reports the renewals. */
public final class RenewalStream extends PlainStream<LeaseInfo> {
  private final Link link;
  private final String leaseId;
  private KeptLease lease; // Null before the first renewal. Used on the scheduler only.

  public RenewalStream(Channel channel, String leaseId) {
    super(channel.context());
    this.link = channel.link();
    this.leaseId = leaseId;
  }

  @Override
  protected void start() {
    long askedNanos = scheduler.forRenewals().nanos();
    link.send(LinkCalls.keepAlive(leaseId)).onComplete(found -> keep(found, askedNanos), this::end);
  }

  private void keep(LeaseStatus found, long askedNanos) {
    if (!isOver) {
      ClientContext ofReader = new ClientContext(scheduler);
      lease =
          new KeptLease(ofReader, link, found, KeptLease.Use.BORROWED, askedNanos, Deadline.NEVER);
      lease.onRenewal(this::report);
      lease.ended().onFailure(this::end);
      report(found.info());
    }
  }

  /** Renewals go on for a slow reader, which misses some. */
  private void report(LeaseInfo renewed) {
    if (isEmpty()) {
      add(renewed);
    }
  }

  @Override
  protected LeaseInfo deliver(LeaseInfo renewed) {
    return renewed;
  }

  @Override
  protected void stopped() {
    if (lease != null) {
      lease.lose(ClientErrors.streamClosed());
    }
  }
}
