package io.balsa.client.recipe;

import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.link.Link;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.Promise;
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
 * <p>Confined to the client context, except for the methods of {@link Lease}.
 */
final class KeptLease implements Lease {
  private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int RENEWALS_PER_LIFE = 3;
  private static final int HEDGES_PER_LIFE = 10;
  private static final long HEDGE_MILLIS_MIN = 250;

  private final ClientContext clientContext;
  private final Link link;
  private final LeaseInfo info;
  private final Consumer<KeptLease> over;
  private final long ttlNanos;
  private final Promise<KeptLease> usable = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private final Backoff backoff = Backoff.ofFailures();
  private Consumer<LeaseInfo> borrower; // Null if the client owns the lease.
  private volatile Future<Void> revoked; // Null until it is requested.
  private boolean outlastsOutages;
  private volatile long askedNanos; // When the last answered renewal was sent.
  private long renewal = -1; // The timer of the next renewal.
  private long deadline; // The timer that ends the lease without an answered renewal.

  /**
   * Starts to renew a lease.
   *
   * @param askedNanos when the lease was requested, by the monotonic clock
   * @param over called once when the lease has ended
   */
  KeptLease(
      ClientContext clientContext,
      Link link,
      LeaseInfo info,
      long askedNanos,
      Consumer<KeptLease> over) {
    this.clientContext = clientContext;
    this.link = link;
    this.info = info;
    this.over = over;
    this.ttlNanos = TimeUnit.SECONDS.toNanos(info.ttlSeconds());
    this.askedNanos = askedNanos;
    boolean isLate = System.nanoTime() - askedNanos > ttlNanos / 2;
    if (isLate) {
      // The grant waited for a silent member first. The lease began at some time before now.
      this.askedNanos = System.nanoTime();
    } else {
      usable.complete(this);
    }
    this.deadline = clientContext.after(remainingMillis(), this::expire);
    schedule(isLate ? 0 : dueMillis(), this::renew);
  }

  /**
   * Starts to renew a lease of another owner, who may renew it too: it is not revoked when lost.
   */
  static KeptLease borrowed(
      ClientContext clientContext,
      Link link,
      LeaseInfo info,
      long askedNanos,
      Consumer<LeaseInfo> onRenewal) {
    KeptLease lease = new KeptLease(clientContext, link, info, askedNanos, over -> {});
    lease.borrower = onRenewal;
    return lease;
  }

  /** Completes as soon as the lease is known to have time left; fails if it ends before. */
  Future<KeptLease> usable() {
    return usable.future();
  }

  /** From now on it is renewed, however late, until the cluster says that it has ended. */
  void outlastOutages() {
    outlastsOutages = true;
  }

  private long dueMillis() {
    return (askedNanos + ttlNanos / RENEWALS_PER_LIFE - System.nanoTime()) / NANOS_PER_MILLI;
  }

  private long hedgeMillis() {
    return Math.max(HEDGE_MILLIS_MIN, ttlNanos / NANOS_PER_MILLI / HEDGES_PER_LIFE);
  }

  private long remainingMillis() {
    return (askedNanos + ttlNanos - System.nanoTime()) / NANOS_PER_MILLI;
  }

  boolean isOver() {
    return revoked != null || ended.future().isComplete();
  }

  /** Whether more than half of its time to live is left, as it is while renewals succeed. */
  boolean isFresh() {
    return !isOver() && System.nanoTime() - askedNanos < ttlNanos / 2;
  }

  /** Whether no renewal has succeeded for its whole time to live. */
  boolean isOverdue() {
    return remainingMillis() <= 0;
  }

  private void schedule(long millis, Runnable next) {
    clientContext.cancel(renewal);
    renewal = clientContext.after(millis, next);
  }

  private void renew() {
    Runnable failover = link.failover();
    schedule(
        hedgeMillis(),
        () -> {
          failover.run();
          renew();
        });
    long mine = renewal;
    confirm()
        .onFailure(
            failure -> {
              if (!isOver() && mine == renewal) {
                schedule(Math.min(backoff.nextMillis(), hedgeMillis()), this::renew);
              }
            });
  }

  /** Renews the lease now; fails with {@code lease-not-found} if it has expired. */
  Future<Void> confirm() {
    long asked = System.nanoTime();
    return link.keepAlive(info.id())
        .onSuccess(
            renewed -> {
              if (!isOver()) {
                renewed(asked, renewed);
              }
            })
        .onFailure(
            failure -> {
              if (ClientErrors.isLeaseNotFound(failure)
                  || borrower != null && !ClientErrors.isTemporary(failure)) {
                lose(failure);
              }
            })
        .mapEmpty();
  }

  private void renewed(long asked, LeaseInfo renewed) {
    backoff.reset();
    if (asked - askedNanos > 0) {
      askedNanos = asked;
      clientContext.cancel(deadline);
      deadline = clientContext.after(remainingMillis(), this::expire);
      schedule(dueMillis(), this::renew);
      usable.tryComplete(this);
      if (borrower != null) {
        borrower.accept(renewed);
      }
    }
  }

  private void expire() {
    if (outlastsOutages) {
      return;
    }
    lose(
        new OutcomeUnknownException(
            504,
            "lease-lost",
            Text.format(
                "lease %s: no renewal succeeded for %d s: it may have expired",
                info.id(), info.ttlSeconds())));
    if (borrower == null) {
      link.revokeLease(info.id()); // So that others need not wait until it expires.
    }
  }

  /** After a pause, the timer of the deadline may not have fired yet. */
  void expireIfOverdue() {
    if (!isOver() && isOverdue()) {
      expire();
    }
  }

  /** Ends the lease here without asking the cluster. */
  void lose(Throwable failure) {
    if (!isOver()) {
      stop();
      usable.tryFail(failure);
      ended.fail(failure);
      over.accept(this);
    }
  }

  private void stop() {
    clientContext.cancel(renewal);
    clientContext.cancel(deadline);
  }

  /** Revokes the lease, with retries until it has expired. On the client context. */
  Future<Void> end() {
    expireIfOverdue();
    if (revoked == null) {
      revoked = ended.future().isComplete() ? Future.succeededFuture() : requestEnd();
    }
    return revoked;
  }

  private Future<Void> requestEnd() {
    stop();
    usable.tryFail(clientContext.closedError());
    Promise<Void> asked = Promise.promise();
    clientContext
        .<Void>retry(() -> link.revokeLease(info.id()), () -> remainingMillis() > 0)
        .recover(
            failure ->
                ClientErrors.isLeaseNotFound(failure)
                    ? Future.succeededFuture()
                    : Future.failedFuture(failure))
        .onComplete(
            answer -> {
              ended.handle(answer);
              over.accept(this);
              asked.handle(answer);
            });
    return asked.future();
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
    return ClientContext.toCaller(ended.future());
  }

  @Override
  public Future<Void> revoke() {
    return clientContext.release(this::end);
  }
}
