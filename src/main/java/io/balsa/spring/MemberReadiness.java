package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Status;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Whether an application with a managed member should get traffic: from the first time that the
 * member is ready until it ends. A lost quorum does not count unless it is strict, because a
 * platform that replaces unready instances would destroy the survivors and their disks.
 */
final class MemberReadiness implements AutoCloseable {
  private static final long SAMPLE_MILLIS = 200;

  private final boolean isStrict;
  private final ScheduledExecutorService sampler =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "balsa-readiness");
            thread.setDaemon(true);
            return thread;
          });
  private boolean isReady;
  private boolean hasEnded;

  MemberReadiness(boolean isStrict) {
    this.isStrict = isStrict;
  }

  /** Samples the member's status for as long as that can change the answer. */
  synchronized MemberReadiness follow(BalsaStore member) {
    var unused =
        sampler.scheduleWithFixedDelay(
            () -> sample(member), 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
    return this;
  }

  private void sample(BalsaStore member) {
    try {
      observe(member.status());
    } catch (RuntimeException e) { // The health indicator tells why.
      observe(false);
    }
  }

  /** Takes a status from any source into account. */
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

  /** Never blocks. */
  synchronized boolean isReady() {
    return isReady && !hasEnded;
  }

  /** The member has ended, or the application has. */
  @Override
  public synchronized void close() {
    hasEnded = true;
    sampler.shutdownNow();
  }
}
