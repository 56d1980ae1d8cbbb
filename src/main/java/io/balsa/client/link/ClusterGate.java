package io.balsa.client.link;

import io.balsa.client.core.Scheduler;
import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a client from sending calls while its endpoints belong to different clusters.
 *
 * <p>The gate probes the endpoints for their cluster IDs, delays calls until enough responses have
 * arrived, and refuses calls if the IDs differ. {@link ClusterCheck} makes these decisions. This
 * class is thread-safe.
 */
final class ClusterGate {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterGate.class);

  private final List<Endpoint> endpoints;
  private final Function<Endpoint, Future<List<Endpoint>>> addressesOf;
  private final Function<Endpoint, Future<String>> fetchClusterId;
  private final ClusterCheck check; // This field and the next are guarded by this object's lock.
  private Promise<Void> nextAnswer = Promise.promise();

  ClusterGate(
      Endpoints given,
      Function<Endpoint, Future<List<Endpoint>>> addressesOf,
      Function<Endpoint, Future<String>> fetchClusterId) {
    this.endpoints = given.all();
    this.addressesOf = addressesOf;
    this.fetchClusterId = fetchClusterId;
    this.check = new ClusterCheck(endpoints, given.areSeeds());
  }

  /** Requests a new check, because the next call may reach a different member. */
  synchronized void requestCheck() {
    check.requestCheck();
  }

  /** Records the cluster ID that a member has reported on a connection. */
  synchronized void recordClusterId(String id) {
    check.recordClusterId(id);
  }

  /**
   * Completes on the scheduler when a call may be sent, or fails with a {@link FaultException}.
   * Must be called on the scheduler.
   *
   * @param target gives the endpoint that the call would go to now
   * @param mayWait whether the call waits for a round in progress
   */
  Future<Void> pass(
      Scheduler scheduler, Supplier<Endpoint> target, BooleanSupplier mayWait, long millisMax) {
    long now = scheduler.nanos();
    if (beginRound(now)) {
      for (Endpoint endpoint : endpoints) {
        if (comparesAddresses()) {
          probeAddresses(scheduler, endpoint);
        } else {
          probe(scheduler, endpoint);
        }
      }
    }
    return await(scheduler, target, mayWait, now + TimeUnit.MILLISECONDS.toNanos(millisMax));
  }

  private synchronized boolean beginRound(long nowNanos) {
    return check.beginRound(nowNanos);
  }

  private synchronized boolean comparesAddresses() {
    return check.comparesAddresses();
  }

  private void probeAddresses(Scheduler scheduler, Endpoint seed) {
    addressesOf
        .apply(seed)
        .onComplete(
            addresses -> {
              List<Endpoint> unprobed = new ArrayList<>();
              update(() -> unprobed.addAll(check.resolved(seed, addresses, scheduler.nanos())));
              unprobed.forEach(address -> probe(scheduler, address));
            },
            unresolved -> update(() -> check.answered(seed, null, scheduler.nanos())));
  }

  private void probe(Scheduler scheduler, Endpoint endpoint) {
    fetchClusterId
        .apply(endpoint)
        .onComplete(id -> update(() -> check.answered(endpoint, id.result(), scheduler.nanos())));
  }

  private Future<Void> await(
      Scheduler scheduler, Supplier<Endpoint> target, BooleanSupplier mayWait, long untilNanos) {
    Endpoint endpoint = target.get();
    long now = scheduler.nanos();
    long delayNanos;
    String mismatch;
    Future<Void> answer;
    synchronized (this) {
      delayNanos = Math.min(check.delayNanos(endpoint, now), untilNanos - now);
      mismatch = check.mismatch();
      answer = nextAnswer.future();
    }
    if (delayNanos <= 0 || !mayWait.getAsBoolean()) {
      return mismatch == null
          ? Future.succeededFuture()
          : Future.failedFuture(new FaultException(Fault.clusterMismatch(mismatch)));
    }
    Promise<Void> woken = Promise.promise();
    Scheduler.Pending timer =
        scheduler.after(TimeUnit.NANOSECONDS.toMillis(delayNanos) + 1, woken::tryComplete);
    answer.onSuccess(none -> scheduler.later(woken::tryComplete));
    return woken
        .future()
        .compose(
            none -> {
              timer.cancel();
              return await(scheduler, target, mayWait, untilNanos);
            });
  }

  /** Changes the check under the lock, and wakes the calls that wait for it. */
  private void update(Runnable change) {
    Promise<Void> waiting;
    synchronized (this) {
      boolean wasMismatch = check.mismatch() != null;
      String idBefore = check.clusterId();
      change.run();
      logChange(wasMismatch, idBefore);
      waiting = nextAnswer;
      nextAnswer = Promise.promise();
    }
    waiting.complete();
  }

  private void logChange(boolean wasMismatch, String idBefore) {
    if (!wasMismatch && check.mismatch() != null) {
      LOG.warn(
          "endpoints belong to different clusters, refusing calls found=\"{}\"", check.mismatch());
    } else if (wasMismatch && check.mismatch() == null) {
      LOG.info("only one cluster answers, sending calls again cluster={}", check.clusterId());
    } else if (idBefore != null && !idBefore.equals(check.clusterId())) {
      LOG.warn(
          "endpoints now belong to another cluster, perhaps after a restore before={} cluster={}",
          idBefore,
          check.clusterId());
    }
  }
}
