package io.balsa.client.recipe;

import io.balsa.client.Condition;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.Txn;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.lease.Leases;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.watch.DeletionWatch;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A key that exists as long as this client. It is attached to a lease of its own, and is written
 * again on another one when the cluster has ended that lease. An outage alone changes nothing,
 * because the next leader waits for the lease's renewal. Confined to the client's scheduler.
 *
 * <p>There are two kinds. The key of an {@linkplain #ofInstance instance} may be taken over by a
 * successor, and comes back when it is deleted. The key of a {@linkplain #ofRecord record} has no
 * successor, and any client may delete it for good.
 */
public final class KeptKey {
  /** The most writes that wait for the one under way. */
  static final int WAITING_MAX = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(KeptKey.class);

  private final Watches watches;
  private final Channel channel;
  private final Leases leases;
  private final String key;
  private final long ttlSeconds;
  private final Runnable unpublished; // Null for an instance.
  private Buffer value;
  private KeptLease lease; // Null while there is none that lives.
  private Future<?> last = Future.succeededFuture(); // Writes go one after the other.
  private int waiting;
  private String writtenOn; // The lease of the last write; null before the first.
  private boolean isSettled; // The value is written on this lease, or the key is a successor's.
  private boolean isReplaced;
  private DeletionWatch deletion; // Null while the key is not watched.
  private boolean isRestoring;
  private Future<Void> removed; // Null until it is requested.

  private KeptKey(
      Watches watches,
      Leases leases,
      String key,
      Buffer value,
      long ttlSeconds,
      Runnable unpublished) {
    this.watches = watches;
    this.channel = watches.channel();
    this.leases = leases;
    this.key = key;
    this.value = value;
    this.ttlSeconds = ttlSeconds;
    this.unpublished = unpublished;
  }

  /**
   * Only its first write replaces the key of another client. Once it is replaced itself, it stands
   * by until the key is deleted. So the key exists while any client that wants it is open.
   */
  static KeptKey ofInstance(
      Watches watches, Leases leases, String key, Buffer value, long ttlSeconds) {
    return new KeptKey(watches, leases, key, value, ttlSeconds, null);
  }

  /**
   * Is removed when another client deletes the key.
   *
   * @param unpublished called then
   */
  public static KeptKey ofRecord(
      Watches watches,
      Leases leases,
      String key,
      Buffer value,
      long ttlSeconds,
      Runnable unpublished) {
    return new KeptKey(watches, leases, key, value, ttlSeconds, unpublished);
  }

  /** The value that was set last. */
  public Buffer value() {
    return value;
  }

  /** Writes the key for the first time. If that fails, nothing is kept. */
  public Future<Void> create() {
    return inTurn(this::write)
        .recover(failure -> remove().transform(none -> Future.failedFuture(failure)));
  }

  /**
   * Writes another value; refused as {@code replaced} while the key is a successor's. After a
   * failure it is written later, unless yet another one is set.
   */
  public Future<Void> set(Buffer other) {
    if (removed != null) {
      return Future.failedFuture(ClientErrors.deregistered(key));
    }
    return inTurn(
        () -> {
          value = other;
          isSettled = false;
          return write()
              .onFailure(failure -> restore())
              .compose(
                  none ->
                      isReplaced
                          ? Future.failedFuture(ClientErrors.replaced(key))
                          : Future.succeededFuture());
        });
  }

  /** Deletes the key by the end of its lease, and so never that of a successor. */
  public Future<Void> remove() {
    if (removed == null) {
      Promise<Void> revoked = Promise.promise();
      removed = revoked.future();
      unwatch();
      last.transform(none -> revoke()).onComplete(revoked);
    }
    return removed;
  }

  /** An overdue lease counts as lost if its revocation fails: it expires within the grace. */
  private Future<Void> revoke() {
    if (lease == null) {
      return Future.succeededFuture();
    }
    return lease.isOverdue() ? lease.revoke().otherwiseEmpty() : lease.revoke();
  }

  private Future<Void> inTurn(Supplier<Future<Void>> write) {
    if (waiting == WAITING_MAX) {
      return Future.failedFuture(ClientErrors.tooMany(key + ": " + WAITING_MAX + " writes wait"));
    }
    waiting++;
    Future<Void> done =
        last.transform(
            none -> {
              waiting--;
              return write.get();
            });
    last = done;
    return done;
  }

  private Future<Void> write() {
    if (removed != null) {
      return Future.failedFuture(ClientErrors.deregistered(key));
    }
    Future<KeptLease> living =
        lease == null
            ? leases.grant(ttlSeconds, KeptLease.Use.REGISTRATION).onSuccess(this::hold)
            : Future.succeededFuture(lease);
    return living.compose(this::write);
  }

  private Future<Void> write(KeptLease living) {
    boolean takesOver = writtenOn == null || unpublished != null;
    // Safe to repeat: it writes the same each time.
    return retry(living, () -> takesOver ? put(living) : putUnlessReplaced(living))
        .onSuccess(
            revision -> {
              isSettled = lease == living;
              if (deletion == null && isCurrent(living)) {
                watch(revision, Backoff.ofFailures());
              }
            })
        .<Void>mapEmpty()
        .recover(
            failure -> {
              if (!ClientErrors.isLeaseNotFound(failure) || removed != null) {
                return Future.failedFuture(failure);
              }
              lease = null; // Its end is not known here yet.
              living.revoke();
              return write();
            });
  }

  /** Retries until the lease is overdue, so that no call waits for the end of a long outage. */
  private <T> Future<T> retry(KeptLease living, Supplier<Future<T>> request) {
    return channel.context().retry(request, () -> isCurrent(living) && !living.isOverdue());
  }

  private boolean isCurrent(KeptLease living) {
    return lease == living && removed == null;
  }

  /** Completes with the revision of the cluster. */
  private Future<Long> put(KeptLease living) {
    return channel
        .send(LinkCalls.put(Buffer.buffer(key), value, new PutOptions().setLeaseId(living.id())))
        .onSuccess(done -> written(living))
        .map(PutResult::revision);
  }

  private Future<Long> putUnlessReplaced(KeptLease living) {
    // A lease that was given up here may still hold the key in the cluster.
    Txn txn =
        new Txn()
            .when(Condition.exists(key))
            .when(notOn(living.id()))
            .when(notOn(writtenOn))
            .otherwise(Operation.put(key, value, living.id()));
    return channel
        .send(LinkCalls.txn(txn))
        .map(
            done -> {
              if (!done.succeeded()) {
                written(living);
              } else if (!isReplaced) {
                isReplaced = true;
                LOG.warn("registration was replaced by another client key={}", key);
              }
              return done.revision();
            })
        // A user that may only write cannot see a successor.
        .recover(
            failure -> ClientErrors.isDenied(failure) ? put(living) : Future.failedFuture(failure));
  }

  private Condition notOn(String leaseId) {
    return new Condition(Buffer.buffer(key), "lease", "!=", leaseId);
  }

  private void written(KeptLease living) {
    writtenOn = living.id();
    isReplaced = false;
  }

  /** Waits until the key, which existed at this revision, is deleted. */
  private void watch(long revision, Backoff backoff) {
    DeletionWatch mine = DeletionWatch.orPolling(watches, Buffer.buffer(key), revision + 1);
    deletion = mine;
    mine.deleted()
        .onComplete(
            outcome -> {
              if (deletion != mine || channel.context().isClosed()) {
                return;
              }
              if (outcome.succeeded()) {
                deletion = null;
                mayBeDeleted(/* isCertain= */ outcome.result());
              } else if (ClientErrors.isDenied(outcome.cause())) {
                warnOfDenial();
              } else {
                channel
                    .scheduler()
                    .pause(backoff)
                    .onSuccess(
                        none -> {
                          if (deletion == mine) {
                            watch(revision, backoff);
                          }
                        });
              }
            });
  }

  private void warnOfDenial() {
    LOG.warn("no permission to read, a deletion will go unnoticed key={}", key);
  }

  private void unwatch() {
    DeletionWatch ended = deletion;
    deletion = null;
    if (ended != null) {
      ended.cancel();
    }
  }

  /**
   * Handles the end of the watch.
   *
   * @param isCertain false if the watch has not seen a deletion, but was compacted or refused
   */
  private void mayBeDeleted(boolean isCertain) {
    if (unpublished != null) {
      checkIfUnpublished(Backoff.ofFailures());
    } else if (isCertain) {
      rewrite();
    } else {
      inTurn(this::rewriteIfChanged)
          .onFailure(
              failure -> {
                if (ClientErrors.isDenied(failure)) {
                  warnOfDenial();
                } else {
                  rewrite();
                }
              });
    }
  }

  private void rewrite() {
    isSettled = false;
    restore();
  }

  /** Reads before it writes, because a write in each poll would wake all observers of the key. */
  private Future<Void> rewriteIfChanged() {
    KeptLease living = lease;
    if (living == null || deletion != null) { // It is written again, or has been.
      return Future.succeededFuture();
    }
    Txn isUnchanged = new Txn().when(Condition.exists(key));
    if (!isReplaced) {
      isUnchanged.when(Condition.valueIs(key, value));
    }
    return retry(living, () -> channel.send(LinkCalls.txn(isUnchanged)))
        .onSuccess(
            found -> {
              if (!found.succeeded()) {
                rewrite();
              } else if (isCurrent(living)) {
                watch(found.revision(), Backoff.ofFailures());
              }
            })
        .mapEmpty();
  }

  /** Repeats the check through an outage, and lets the caller's writes have their turns. */
  private void checkIfUnpublished(Backoff backoff) {
    if (lease != null && removed == null && !channel.context().isClosed()) {
      inTurn(this::removeIfUnpublished)
          .onFailure(
              failure -> {
                if (ClientErrors.isTemporary(failure)) {
                  channel.scheduler().pause(backoff).onSuccess(none -> checkIfUnpublished(backoff));
                }
              });
    }
  }

  /** A key that is missing while its lease lives was deleted on purpose. */
  private Future<Void> removeIfUnpublished() {
    KeptLease living = lease;
    if (living == null || deletion != null) { // It is written again, or has been.
      return Future.succeededFuture();
    }
    return retry(living, () -> channel.send(LinkCalls.txn(new Txn().when(Condition.exists(key)))))
        .compose(
            found -> {
              if (!isCurrent(living)) {
                return Future.succeededFuture();
              }
              if (found.succeeded()) {
                watch(found.revision(), Backoff.ofFailures());
                return Future.succeededFuture();
              }
              return retry(living, living::confirm)
                  .onSuccess(
                      none -> {
                        LOG.info("record was unpublished by another client key={}", key);
                        remove();
                        unpublished.run();
                      });
            });
  }

  private void hold(KeptLease granted) {
    unwatch();
    lease = granted;
    isSettled = false;
    granted.onOverdue(() -> LOG.warn("cannot renew registration, retrying key={}", key));
    granted
        .ended()
        .onFailure(
            lost -> {
              if (lease == granted) {
                lease = null;
                rewrite();
              }
            });
  }

  private void restore() {
    if (!isRestoring) {
      isRestoring = true;
      restore(Backoff.ofFailures(), false);
    }
  }

  private void restore(Backoff backoff, boolean hasWarned) {
    if (removed != null || channel.context().isClosed()) {
      return;
    }
    inTurn(() -> isSettled ? Future.succeededFuture() : write())
        .onSuccess(
            none -> {
              isRestoring = false;
              if (!isSettled) { // The lease was lost during the write.
                restore();
              } else if (hasWarned) {
                LOG.info("registration is up to date again key={}", key);
              }
            })
        .onFailure(
            failure -> {
              if (!hasWarned && removed == null && !channel.context().isClosed()) {
                LOG.warn(
                    "cannot write registration, retrying key={} reason=\"{}\"",
                    key,
                    failure.getMessage());
              }
              channel.scheduler().pause(backoff).onSuccess(none -> restore(backoff, true));
            });
  }
}
