package io.balsa.client.lease;

import io.balsa.client.BalsaException;
import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Expiring;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A lease that is renewed every third of its time to live.
 *
 * <p>The cluster starts the time to live when a renewal arrives, this class when it is sent. So the
 * lease ends here before it ends in the cluster.
 *
 * <p>Renewals are hedged: after a tenth of the time to live without an answer, another one goes to
 * the next member. The earlier ones stay in flight, for their member may only be slow. So neither a
 * silent member nor the request timeout decides whether the lease lives.
 *
 * <p>Confined to the client's scheduler, except for the methods of {@link Lease}.
 */
public final class KeptLease implements Lease, Expiring {
  /** What a lease is for, which decides when it is given up. */
  public enum Use {
    /** Keys and sessions: given up after its time to live without a renewal. */
    PLAIN,
    /** Locks: given up a margin earlier, so that their holders can stop, and after a restore. */
    LOCKS,
    /** Locks whose holders cannot be told: given up only if it is gone, and after a restore. */
    STANDING,
    /** Another owner's, who may renew it too: it is never revoked here. */
    BORROWED
  }

  private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int RENEWALS_PER_TTL = 3;
  private static final int HEDGES_PER_TTL = 10;
  private static final int MARGINS_PER_TTL = 10;
  private static final long HEDGE_MILLIS_MIN = 250;

  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final Link link;
  private final LeaseInfo info;
  private final Use use;
  private final long ttlNanos;
  private final Promise<KeptLease> usable = Promise.promise();
  private final Promise<Void> givenUp = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private final Backoff backoff = Backoff.ofFailures();
  private Consumer<LeaseInfo> onRenewal = renewed -> {};
  private String clusterId; // Null until a member has told it.
  private Future<Void> revoked; // Null until it is requested.
  private volatile long requestedNanos; // When the last answered renewal was sent.
  private Scheduler.Pending renewal = Scheduler.Pending.NONE;
  private Scheduler.Pending expiry;
  private long renewals; // That were planned.
  private boolean isDetached; // Neither renewed, nor revoked when the client is closed.

  /**
   * Starts to renew a lease.
   *
   * @param requestedNanos when the lease was requested
   * @param deadline by which it must be {@link #usable}
   */
  public KeptLease(
      ClientContext clientContext,
      Link link,
      LeaseStatus granted,
      Use use,
      long requestedNanos,
      Deadline deadline) {
    this.clientContext = clientContext;
    this.scheduler = clientContext.scheduler();
    this.link = link;
    this.info = granted.info();
    this.clusterId = granted.clusterId();
    this.use = use;
    this.ttlNanos = TimeUnit.SECONDS.toNanos(info.ttlSeconds());
    if (scheduler.nanos() - requestedNanos > ttlNanos / 2) {
      // The grant waited for a silent member first. The lease began at some time before now.
      this.requestedNanos = scheduler.nanos();
      expiry =
          scheduler.after(Math.min(remainingMillis(), deadline.remainingMillis()), this::expire);
      renewAfter(0, () -> {});
    } else {
      this.requestedNanos = requestedNanos;
      scheduleTimers();
    }
  }

  /** Completes as soon as the lease is known to have time left; fails if it ends before. */
  Future<KeptLease> usable() {
    return usable.future();
  }

  /** As {@link #ended}, but on the scheduler, and before a revocation is sent. */
  public Future<Void> givenUp() {
    return givenUp.future();
  }

  /** Sets the one listener for renewals. */
  public void onRenewal(Consumer<LeaseInfo> listener) {
    onRenewal = listener;
  }

  private long marginMillis() {
    return use == Use.LOCKS ? ttlNanos / NANOS_PER_MILLI / MARGINS_PER_TTL : 0;
  }

  private long hedgeMillis() {
    return Math.max(HEDGE_MILLIS_MIN, ttlNanos / NANOS_PER_MILLI / HEDGES_PER_TTL);
  }

  /** Until so much of the time to live has passed. */
  private long millisUntil(long nanos) {
    return (nanos - (scheduler.nanos() - requestedNanos)) / NANOS_PER_MILLI;
  }

  @Override
  public long remainingMillis() {
    return millisUntil(ttlNanos) - marginMillis();
  }

  /** Any thread. */
  public boolean isOver() {
    return givenUp.future().isComplete();
  }

  /** Whether more than half of its time to live is left, as it is while renewals succeed. */
  public boolean isFresh() {
    return hasLeft(0.5);
  }

  /** Whether more than this share of its time to live is left. Any thread. */
  public boolean hasLeft(double share) {
    return !isOver() && scheduler.nanos() - requestedNanos < ttlNanos * (1 - share);
  }

  /** Whether no renewal has succeeded in time. */
  public boolean isOverdue() {
    return remainingMillis() <= 0;
  }

  // ---- Renewal

  private void scheduleTimers() {
    expiry = scheduler.after(remainingMillis(), this::expire);
    renewAfter(millisUntil(ttlNanos / RENEWALS_PER_TTL), () -> {});
    usable.tryComplete(this);
  }

  private void renewAfter(long millis, Runnable first) {
    renewals++;
    renewal.cancel();
    renewal =
        scheduler.after(
            millis,
            () -> {
              first.run();
              renew();
            });
  }

  private void renew() {
    renewAfter(hedgeMillis(), link.failover());
    long renewalNumber = renewals;
    confirm()
        .onFailure(
            failure -> {
              if (!isOver() && renewalNumber == renewals) {
                long millis = backoff.nextMillis(scheduler.random());
                renewAfter(Math.min(millis, hedgeMillis()), () -> {});
              }
            });
  }

  /** Renews the lease now; fails with {@code lease-not-found} if it has expired. */
  public Future<Void> confirm() {
    return confirm(Deadline.NEVER);
  }

  Future<Void> confirm(Deadline deadline) {
    long sentNanos = scheduler.nanos();
    return sendAndCheck(LinkCalls.keepAlive(info.id()).until(deadline))
        .onSuccess(status -> renewed(sentNanos, status.info()))
        .mapEmpty();
  }

  /** The keys that the cluster has on this lease. Ahead of the client's other calls. */
  public Future<Set<String>> readKeys() {
    return sendAndCheck(LinkCalls.readLease(info.id()).as(Effect.RENEWAL)).map(LeaseStatus::keys);
  }

  private Future<LeaseStatus> sendAndCheck(LinkCall<LeaseStatus> call) {
    return link.send(call)
        .andThen(
            answer -> {
              if (answer.succeeded()) {
                checkClusterId(answer.result().clusterId());
              } else if (ClientErrors.isLeaseNotFound(answer.cause())
                  || (use == Use.BORROWED && !ClientErrors.isTemporary(answer.cause()))) {
                lose(answer.cause());
              }
            });
  }

  /** A backup brings back keys that were released since, and lacks those that were created. */
  private void checkClusterId(String found) {
    if (clusterId == null) {
      clusterId = found;
    } else if (found != null
        && !found.equals(clusterId)
        && (use == Use.LOCKS || use == Use.STANDING)) {
      abandon(ClientErrors.lockLostByRestore(clusterId, found));
    }
  }

  private void renewed(long sentNanos, LeaseInfo renewed) {
    expireIfOverdue(); // An answer that was read after a pause must not hide it.
    if (isOver()) {
      return;
    }
    backoff.reset();
    if (sentNanos - requestedNanos > 0) {
      requestedNanos = sentNanos;
      expiry.cancel();
      scheduleTimers();
      onRenewal.accept(renewed);
    }
  }

  // ---- The end

  private void expire() {
    if (use != Use.STANDING || !usable.future().isComplete()) {
      abandon(expiry());
    }
  }

  @Override
  public BalsaException expiry() {
    return ClientErrors.leaseLost(
        info.id(), (scheduler.nanos() - requestedNanos) / NANOS_PER_MILLI);
  }

  /** After a pause, the timer of the expiry may not have fired yet. */
  public void expireIfOverdue() {
    if (isOverdue()) {
      expire();
    }
  }

  /** Revokes it after the margin, so that others need not wait until it expires. */
  private void abandon(Throwable failure) {
    if (!isOver()) {
      lose(failure);
      if (use != Use.BORROWED) {
        scheduler.after(marginMillis(), () -> link.send(LinkCalls.revokeLease(info.id())));
      }
    }
  }

  /** Ends the lease here without asking the cluster. */
  public void lose(Throwable failure) {
    if (!isOver()) {
      stop();
      givenUp.fail(failure);
      usable.tryFail(failure);
      ended.fail(failure);
    }
  }

  private void stop() {
    renewal.cancel();
    expiry.cancel();
  }

  /** Revokes the lease, with retries until the request timeout. On the scheduler. */
  public Future<Void> end() {
    if (isDetached) {
      expiry.cancel();
      return requestEnd();
    }
    expireIfOverdue();
    if (revoked == null && isOver()) {
      revoked = Future.succeededFuture();
    } else if (revoked == null) {
      revoked = ended.future();
      stop();
      givenUp.complete();
      usable.tryFail(clientContext.closedError());
      requestEnd().onComplete(ended);
    }
    return revoked;
  }

  /**
   * Stops renewing the lease, and revokes it after the delay, which replaces an earlier one. The
   * client no longer keeps it, so it outlives a close. Any thread.
   */
  public void expireAfter(long millis) {
    scheduler.run(
        () -> {
          if (!isOver()) {
            isDetached = true;
            givenUp.complete();
            ended.complete();
          }
          if (isDetached) {
            stop();
            expiry = scheduler.after(Math.min(millis, ttlNanos / NANOS_PER_MILLI), this::end);
          }
        });
  }

  private Future<Void> requestEnd() {
    Deadline deadline = Deadline.in(link.timeoutMillis(), scheduler);
    return Retry.until(
            scheduler,
            deadline,
            failure -> !clientContext.isClosed() && !isOverdue(),
            () -> link.send(LinkCalls.revokeLease(info.id()).until(deadline)))
        .recover(
            failure ->
                ClientErrors.isLeaseNotFound(failure)
                    ? Future.succeededFuture()
                    : Future.failedFuture(failure));
  }

  @Override
  public String id() {
    return info.id();
  }

  @Override
  public long ttlSeconds() {
    return info.ttlSeconds();
  }

  @Override
  public Future<Void> ended() {
    return clientContext.toCaller(ended.future());
  }

  @Override
  public Future<Void> revoke() {
    return clientContext.release(this::end);
  }
}
