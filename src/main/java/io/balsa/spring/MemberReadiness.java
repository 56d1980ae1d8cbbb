package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Status;
import io.balsa.threads.OwnThreads;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether an application should receive traffic, based on the status of its embedded
 * member. It is used only with {@code membership=managed}, where the cluster adds and removes
 * members by itself.
 *
 * <p>The application becomes ready the first time that the member is ready. By default it then
 * stays ready until the member stops, even if the cluster loses its quorum. The reason is that some
 * platforms replace unready instances. During an outage, they would destroy the surviving members
 * and their disks.
 *
 * <p>With {@code balsa.health.strict=true}, a loss of quorum does make the application unready.
 */
final class MemberReadiness implements AutoCloseable {
  private static final long SAMPLE_MILLIS = 200;

  private final boolean isStrict;
  private final ScheduledExecutorService sampler =
      Executors.newSingleThreadScheduledExecutor(
          task -> OwnThreads.daemon("balsa-readiness", task));
  private boolean isReady;
  private boolean hasEnded;

  MemberReadiness(boolean isStrict) {
    this.isStrict = isStrict;
  }

  /** Polls the member's status for as long as it can affect readiness. */
  synchronized MemberReadiness follow(BalsaStore member) {
    var _ =
        sampler.scheduleWithFixedDelay(
            () -> sample(member), 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
    return this;
  }

  private void sample(BalsaStore member) {
    try {
      observe(member.status());
    } catch (RuntimeException e) { // The health indicator reports the cause.
      observe(false);
    }
  }

  /** Updates readiness from a status, which may also have been fetched elsewhere. */
  void observe(Status status) {
    observe(status.notReadyReasons().isEmpty());
  }

  private synchronized void observe(boolean isReadyNow) {
    isReady = isReadyNow || (isReady && !isStrict);
    if (isReady && !isStrict) {
      sampler.shutdown();
    }
  }

  boolean isStrict() {
    return isStrict;
  }

  /** Returns the last known readiness, without waiting for the member. */
  synchronized boolean isReady() {
    return isReady && !hasEnded;
  }

  /** Ends readiness permanently. Called when the member or the application has stopped. */
  @Override
  public synchronized void close() {
    hasEnded = true;
    sampler.shutdownNow();
  }
}
