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
 * lease ends here before it ends in the cluster. Confined to the client context, except for the
 * methods of {@link Lease}.
 */
final class KeptLease implements Lease {
  private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int RENEWALS_PER_LIFE = 3;

  private final ClientContext clientContext;
  private final Link link;
  private final LeaseInfo info;
  private final Consumer<KeptLease> over;
  private final long ttlNanos;
  private final Promise<Void> ended = Promise.promise();
  private final Backoff backoff = Backoff.ofFailures();
  private Future<Void> revoked; // Null until it is requested.
  private long askedNanos; // When the last answered renewal was sent.
  private long renewal; // The timer of the next renewal.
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
    this.renewal = clientContext.after(periodMillis(), this::renew);
    this.deadline = clientContext.after(remainingMillis(), this::expire);
  }

  private long periodMillis() {
    return ttlNanos / NANOS_PER_MILLI / RENEWALS_PER_LIFE;
  }

  private long remainingMillis() {
    return (askedNanos + ttlNanos - System.nanoTime()) / NANOS_PER_MILLI;
  }

  boolean isOver() {
    return revoked != null || ended.future().isComplete();
  }

  private void renew() {
    // Scheduled first: a renewal without an answer must not delay the next one.
    renewal = clientContext.after(periodMillis(), this::renew);
    long mine = renewal;
    confirm()
        .onFailure(
            failure -> {
              if (!isOver() && mine == renewal) {
                clientContext.cancel(renewal);
                renewal =
                    clientContext.after(
                        Math.min(backoff.nextMillis(), periodMillis()), this::renew);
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
                renewed(asked);
              }
            })
        .onFailure(
            failure -> {
              if (ClientErrors.isLeaseNotFound(failure)) {
                lose(failure);
              }
            })
        .mapEmpty();
  }

  private void renewed(long asked) {
    backoff.reset();
    if (asked - askedNanos > 0) {
      askedNanos = asked;
      clientContext.cancel(deadline);
      deadline = clientContext.after(remainingMillis(), this::expire);
    }
  }

  private void expire() {
    lose(
        new OutcomeUnknownException(
            504,
            "lease-lost",
            Text.format(
                "lease %s: no renewal was answered for %d s: it may have expired",
                info.id(), info.ttlSeconds())));
    link.revokeLease(info.id()); // So that others need not wait until it expires.
  }

  private void lose(Throwable failure) {
    if (!isOver()) {
      stop();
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
    if (revoked == null) {
      revoked = ended.future().isComplete() ? Future.succeededFuture() : requestEnd();
    }
    return revoked;
  }

  private Future<Void> requestEnd() {
    stop();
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
    Promise<Void> promise = ClientContext.promise();
    clientContext.run(() -> end().onComplete(promise));
    return promise.future();
  }
}
