package io.balsa.clustering;

import io.balsa.client.BalsaClient;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Lets a lookup wait until the local copy has every registration that was confirmed before. It
 * reads the version key, linearizable, and waits until the mirror has reported it. That takes no
 * log entry, and lookups share their reads.
 *
 * <p>Messages must flow without a majority too. So a lookup waits for a short time only, and not at
 * all until a read succeeds again. Confined to the {@link PrivateLoop}.
 */
final class ReadBarrier {
  private static final long WAIT_MILLIS_MAX = 1_000;
  private static final long ROUND_MILLIS_MAX = 10_000;

  private final PrivateLoop loop;
  private final Backoff backoff = Backoff.ofFailures();
  private final BalsaClient client;
  private final String versionKey;
  private long reached;
  private long wanted;
  private Promise<Void> caughtUp; // Null unless a round waits for the mirror.
  private Promise<Void> next; // Of the lookups that came after this round began; null for none.
  private boolean isReading;
  private boolean isCutOff;

  ReadBarrier(PrivateLoop loop, BalsaClient client, String versionKey) {
    this.loop = loop;
    this.client = client;
    this.versionKey = versionKey;
  }

  /** Never fails. */
  Future<Void> pass() {
    if (isCutOff) {
      return Future.succeededFuture();
    }
    if (next == null) {
      next = Promise.promise();
    }
    Future<Void> passed = next.future();
    if (!isReading) {
      read();
    }
    return passed;
  }

  /** The mirror has reported the version key, and all that was written with it. */
  void reached(long modRevision) {
    reached = modRevision;
    if (caughtUp != null && reached >= wanted) {
      caughtUp.tryComplete();
    }
  }

  private void read() {
    isReading = true;
    Promise<Void> round = takeNext();
    Scheduler.Pending timer = loop.scheduler().after(WAIT_MILLIS_MAX, () -> cutOff(round));
    client
        .get(versionKey)
        .compose(version -> catchUp(version == null ? 0 : version.modRevision()))
        .onComplete(
            outcome -> {
              timer.cancel();
              caughtUp = null;
              if (outcome.failed()) {
                cutOff(round);
                loop.scheduler().pause(backoff).onSuccess(none -> read());
                return;
              }
              isCutOff = false;
              backoff.reset();
              round.tryComplete();
              isReading = false;
              if (next != null) {
                read();
              }
            });
  }

  private Future<Void> catchUp(long modRevision) {
    if (reached >= modRevision) {
      return Future.succeededFuture();
    }
    wanted = modRevision;
    Promise<Void> promise = Promise.promise();
    caughtUp = promise;
    Scheduler.Pending timer =
        loop.scheduler().after(ROUND_MILLIS_MAX, () -> promise.tryFail("the mirror is behind"));
    return promise.future().andThen(none -> timer.cancel());
  }

  private void cutOff(Promise<Void> round) {
    isCutOff = true;
    round.tryComplete();
    takeNext().complete();
  }

  private Promise<Void> takeNext() {
    Promise<Void> taken = next == null ? Promise.promise() : next;
    next = null;
    return taken;
  }
}
