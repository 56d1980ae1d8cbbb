package io.balsa.client.lease;

import io.balsa.client.BalsaException;
import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Expiring;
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
 * Keeps a lease alive by renewing it after every third of its time to live (TTL), and reports when
 * the lease is lost.
 *
 * <p>This class counts the TTL from when a renewal was sent, and the cluster counts from when it
 * arrived. The client therefore sees the lease expire before the cluster does.
 *
 * <p>Renewals are hedged: after a tenth of the TTL without a response, another renewal goes to the
 * next member. Earlier renewals stay in flight, because their member may only be slow. The lease
 * thus survives an unresponsive member, whatever the request timeout is.
 *
 * <p>The methods of {@link Lease} may be called from any thread. Unless stated otherwise, the other
 * methods must be called on the client's scheduler.
 */
public final class KeptLease implements Lease, Expiring {
  /** The purpose of a lease, which decides when the client gives the lease up as lost. */
  public enum Use {
    /** The lease carries keys or a session. It is given up after a whole TTL without a renewal. */
    PLAIN,
    /**
     * The lease carries locks. It is given up shortly before its TTL ends, so that the holders have
     * time to stop. It is also given up after the cluster was restored from a backup.
     */
    LOCKS,
    /**
     * The lease carries locks whose holders cannot be told to stop. It is given up only if the
     * cluster reports it gone, or was restored from a backup.
     */
    STANDING,
    /**
     * The lease carries a registration, which should stay listed through an outage. It is given up
     * only if the cluster reports it gone, or was restored from a backup.
     */
    REGISTRATION,
    /** The lease belongs to another owner, which may renew it too. This client never revokes it. */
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
  private Runnable onOverdue = () -> {};
  private String clusterId; // Null until a member has reported it.
  private Future<Void> revoked; // Null until the revocation is requested.
  private volatile long requestedNanos; // When the last successful renewal was sent.
  private Scheduler.Pending renewal = Scheduler.Pending.NONE;
  private Scheduler.Pending expiry;
  private long renewals; // The number of renewals scheduled so far.
  // A detached lease is not renewed, and is not revoked when the client is closed.
  private boolean isDetached;

  /**
   * Starts to renew a lease.
   *
   * @param requestedNanos when the lease was requested, by {@link Scheduler#forRenewals}
   * @param deadline the time by which the lease must be {@link #usable}
   */
  public KeptLease(
      ClientContext clientContext,
      Link link,
      LeaseStatus granted,
      Use use,
      long requestedNanos,
      Deadline deadline) {
    this.clientContext = clientContext;
    this.scheduler = clientContext.scheduler().forRenewals();
    this.link = link;
    this.info = granted.info();
    this.clusterId = granted.clusterId();
    this.use = use;
    this.ttlNanos = TimeUnit.SECONDS.toNanos(info.ttlSeconds());
    scheduler.hooks().leaseKept(info.id(), givenUp.future());
    if (scheduler.nanos() - requestedNanos > ttlNanos / 2) {
      // The grant was slow because it first waited for an unresponsive member. The lease began at
      // an unknown time before now, so renew it before use.
      this.requestedNanos = scheduler.nanos();
      expiry =
          scheduler.after(
              Math.min(remainingMillis(), deadline.remainingMillis()),
              () -> useUnrenewed(requestedNanos));
      renewAfter(scheduler, 0, () -> {});
    } else {
      this.requestedNanos = requestedNanos;
      scheduleTimers();
    }
  }

  /** Ends the wait for a slow grant's renewal. The lease lasts a TTL from its request anyway. */
  private void useUnrenewed(long grantRequestedNanos) {
    requestedNanos = grantRequestedNanos;
    if (isOverdue()) {
      expire();
    } else {
      scheduleTimers();
    }
  }

  /**
   * Completes as soon as the lease is known to have time left, or fails if the lease ends first.
   */
  Future<KeptLease> usable() {
    return usable.future();
  }

  /** Completes like {@link #ended}, but on the scheduler and before a revocation is sent. */
  public Future<Void> givenUp() {
    return givenUp.future();
  }

  /** Sets the listener for successful renewals, replacing any earlier listener. */
  public void onRenewal(Consumer<LeaseInfo> listener) {
    onRenewal = listener;
  }

  /** Sets the listener that is called when a lease that outlasts outages becomes overdue. */
  public void onOverdue(Runnable listener) {
    onOverdue = listener;
  }

  private boolean outlastsOutages() {
    return (use == Use.STANDING || use == Use.REGISTRATION) && usable.future().isComplete();
  }

  private long marginMillis() {
    return use == Use.LOCKS ? ttlNanos / NANOS_PER_MILLI / MARGINS_PER_TTL : 0;
  }

  private long hedgeMillis() {
    return Math.max(HEDGE_MILLIS_MIN, ttlNanos / NANOS_PER_MILLI / HEDGES_PER_TTL);
  }

  /** Returns the time until the given amount of the TTL has elapsed. */
  private long millisUntil(long nanos) {
    return (nanos - (scheduler.nanos() - requestedNanos)) / NANOS_PER_MILLI;
  }

  @Override
  public long remainingMillis() {
    return millisUntil(ttlNanos) - marginMillis();
  }

  /** Returns whether the client has stopped keeping the lease. May be called from any thread. */
  public boolean isOver() {
    return givenUp.future().isComplete();
  }

  /** Returns whether more than half of the TTL is left, which is true while renewals succeed. */
  public boolean isFresh() {
    return hasLeft(0.5);
  }

  /**
   * Returns whether more than the given fraction of the TTL is left. May be called from any thread.
   */
  public boolean hasLeft(double share) {
    return !isOver() && scheduler.nanos() - requestedNanos < ttlNanos * (1 - share);
  }

  /** Returns whether the lease has run out of time without a successful renewal. */
  public boolean isOverdue() {
    return remainingMillis() <= 0;
  }

  // ---- Renewal

  private void scheduleTimers() {
    expiry = scheduler.after(remainingMillis(), this::ranOut);
    renewAfter(scheduler, millisUntil(ttlNanos / RENEWALS_PER_TTL), () -> {});
    usable.tryComplete(this);
  }

  private void ranOut() {
    if (outlastsOutages()) {
      onOverdue.run();
    } else {
      expire();
    }
  }

  private void renewAfter(Scheduler timers, long millis, Runnable first) {
    renewals++;
    renewal.cancel();
    renewal =
        timers.after(
            millis,
            () -> {
              first.run();
              renew();
            });
  }

  private void renew() {
    renewAfter(scheduler, hedgeMillis(), link.failover());
    long renewalNumber = renewals;
    // With an endless request timeout, the renewals of a long outage would otherwise pile up.
    confirm(isOverdue() ? Deadline.in(ttlNanos / NANOS_PER_MILLI, scheduler) : Deadline.NEVER)
        .onFailure(
            failure -> {
              if (!isOver() && renewalNumber == renewals) {
                long millis = backoff.nextMillis(scheduler.random());
                renewAfter(scheduler.forSteps(), Math.min(millis, hedgeMillis()), () -> {});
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

  /** Reads the keys attached to this lease. The request goes ahead of the client's other calls. */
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

  /**
   * Gives up a lease for locks if the cluster ID has changed, which indicates a restore. A backup
   * brings back locks that were released since it was taken, and lacks locks acquired since. It
   * also has an old value of a registration, which must therefore be written again.
   */
  private void checkClusterId(String found) {
    if (clusterId == null) {
      clusterId = found;
    } else if (found != null && !found.equals(clusterId)) {
      switch (use) {
        case LOCKS, STANDING -> abandon(ClientErrors.lockLostByRestore(clusterId, found));
        // It is not revoked, so that its key stays until that has moved to another lease.
        case REGISTRATION -> lose(expiry());
        case PLAIN, BORROWED -> {}
      }
    }
  }

  private void renewed(long sentNanos, LeaseInfo renewed) {
    expireIfOverdue(); // A response read after a process pause must not hide the expiry.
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

  // ---- Expiry and revocation

  /** Gives up the lease because its time has run out. */
  public void expire() {
    if (!outlastsOutages()) {
      abandon(expiry());
    }
  }

  @Override
  public BalsaException expiry() {
    return ClientErrors.leaseLost(
        info.id(), (scheduler.nanos() - requestedNanos) / NANOS_PER_MILLI);
  }

  /**
   * Expires the lease if it is overdue. After a process pause, the timer may not have fired yet.
   */
  public void expireIfOverdue() {
    if (isOverdue()) {
      expire();
    }
  }

  /**
   * Gives up the lease, and revokes it after the safety margin, so that other clients need not wait
   * for its expiry.
   */
  private void abandon(Throwable failure) {
    if (!isOver()) {
      lose(failure);
      if (use != Use.BORROWED) {
        scheduler.forSteps().after(marginMillis(), this::revokeUntilAnswered);
      }
    }
  }

  /**
   * Revokes the lease however long an outage lasts. A renewal that the outage has delayed could
   * otherwise keep the lease's keys, and so its locks, for another TTL after the outage.
   */
  private void revokeUntilAnswered() {
    clientContext.retry(() -> link.send(LinkCalls.revokeLease(info.id())), () -> true);
  }

  /** Marks the lease as lost in this client, without contacting the cluster. */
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

  /**
   * Revokes the lease. After the request timeout, the result fails, but the attempts continue while
   * the client is open. Must be called on the client's scheduler.
   */
  public Future<Void> end() {
    if (isDetached) {
      expiry.cancel();
      return revocation().send();
    }
    expireIfOverdue();
    if (revoked == null && isOver()) {
      revoked = Future.succeededFuture();
    } else if (revoked == null) {
      revoked = ended.future();
      stop();
      givenUp.complete();
      usable.tryFail(clientContext.closedError());
      revocation().send().onFailure(this::onRevocationFailed).onComplete(ended);
    }
    return revoked;
  }

  private void onRevocationFailed(Throwable failure) {
    if (ClientErrors.isTemporary(failure) && !clientContext.isClosed()) {
      revokeUntilAnswered();
    }
  }

  /**
   * Stops renewing the lease, and revokes it after the given delay, which replaces any earlier
   * delay. The lease expires after its TTL anyway. Closing the client no longer revokes the lease.
   * May be called from any thread.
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
            expiry = scheduler.forCalendar().after(millis, revocation());
          }
        });
  }

  private Revocation revocation() {
    long expiryNanos = requestedNanos + ttlNanos - marginMillis() * NANOS_PER_MILLI;
    return new Revocation(clientContext, link, info.id(), expiryNanos);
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
