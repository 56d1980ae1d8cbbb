package io.balsa.clustering;

import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.shareddata.Lock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** Vert.x's locks, as Balsa's on the node's lease. Confined to the {@link PrivateLoop}. */
final class Locks {
  // How long after its timeout a request still waits for the cluster to say whether the lock is
  // free. Otherwise a timeout of 0 could never succeed.
  private static final long GRACE_MILLIS = 2_000;
  private static final int WAITING_MAX = 10_000;

  private final PrivateLoop loop;
  private final NodeLease lease;
  private final Map<String, Future<Void>> releases = new HashMap<>(); // Under way, by prefix.
  private int waiting;

  Locks(PrivateLoop loop, NodeLease lease) {
    this.loop = loop;
    this.lease = lease;
  }

  Future<Lock> acquire(String name, String prefix, long timeoutMillis) {
    if (waiting == WAITING_MAX) {
      return Future.failedFuture(ClientErrors.tooMany(WAITING_MAX + " requests wait for locks"));
    }
    waiting++;
    long limitMillis = Math.min(timeoutMillis, Long.MAX_VALUE - GRACE_MILLIS) + GRACE_MILLIS;
    Promise<Lock> acquired = Promise.promise();
    Promise<Void> timedOut = Promise.promise();
    Scheduler.Pending timeout = loop.scheduler().after(timeoutMillis, timedOut::tryComplete);
    if (timeoutMillis <= 0) {
      timedOut.complete();
    }
    Scheduler.Pending limit =
        loop.scheduler().after(limitMillis, () -> acquired.tryFail(unanswered(name, limitMillis)));
    // A caller cannot wait for its release, and must not find its own key in the way.
    releases
        .getOrDefault(prefix, Future.succeededFuture())
        .transform(released -> lease.get())
        .compose(living -> living.lock(prefix, limitMillis, timedOut.future()))
        .onSuccess(
            held -> {
              Lock lock = releasedOnce(prefix, held);
              if (!acquired.tryComplete(lock)) {
                lock.release();
              }
            })
        .onFailure(
            failure ->
                acquired.tryFail(
                    ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)
                        ? ClusterErrors.lockTimeout(name, timeoutMillis)
                        : ClusterErrors.asRefused(failure)));
    return acquired
        .future()
        .andThen(
            none -> {
              waiting--;
              timeout.cancel();
              limit.cancel();
            });
  }

  private static RefusedException unanswered(String name, long millis) {
    return ClientErrors.unavailable(
        Text.format(
            "lock %s: no majority of the members has responded within %d ms", name, millis));
  }

  private Lock releasedOnce(String prefix, BalsaLock held) {
    AtomicBoolean isReleased = new AtomicBoolean();
    return () -> {
      if (isReleased.compareAndSet(false, true)) {
        loop.run(() -> release(prefix, held));
      }
    };
  }

  /** The client repeats the deletion for as long as the lease lives. */
  private void release(String prefix, BalsaLock held) {
    Future<Void> released = held.unlock();
    releases.put(prefix, released);
    released.onComplete(none -> releases.remove(prefix, released));
  }
}
