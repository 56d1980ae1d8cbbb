package io.balsa.stress;

import io.balsa.jdk.Routine;
import io.balsa.jdk.Scope;
import io.balsa.stress.Holders.Holder;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A leader task or a job whose runs end only when they are interrupted. If Balsa loses that
 * interrupt, closing the routine times out.
 */
final class WatchedRoutine implements AutoCloseable {
  private static final int CLEAN_UP_MILLIS = 5;

  private final Resource resource;
  private final Client client;
  private final Holders holders;
  private final Findings findings;
  private final Semaphore startedRuns = new Semaphore(0);
  private final Routine routine;
  private volatile boolean isStopped;

  /** Starts a routine for {@link Resource#JOB} or {@link Resource#ELECTION}. */
  WatchedRoutine(Resource resource, Client client, Holders holders, Findings findings) {
    this.resource = resource;
    this.client = client;
    this.holders = holders;
    this.findings = findings;
    String name = resource.name();
    routine =
        resource.equals(Resource.JOB)
            ? client.store().job(name, Duration.ofMillis(50)).ttl(Client.TTL).schedule(this::run)
            : client.store().election(name, Client.TTL).whileLeading("task", this::run);
  }

  Routine routine() {
    return routine;
  }

  /** Waits for a run, and returns whether one has started. */
  boolean awaitRun(Duration wait) throws InterruptedException {
    return startedRuns.tryAcquire(wait.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Declares that a close or a suspension has returned, so no run may be in progress. */
  void expectStopped() {
    // The store's own close may have taken over the waiting. Client checks that case.
    isStopped = !client.isClosing();
  }

  /** Declares that the routine is about to be resumed. */
  void allowRuns() {
    isStopped = false;
  }

  @Override
  public void close() {
    routine.close();
    expectStopped();
  }

  private void run(Scope scope) {
    findings.count(resource.equals(Resource.JOB) ? Occurrence.JOB_RUN : Occurrence.LEADER_TASK_RUN);
    holders.during(new Holder(resource, scope.fencingToken(), client, true), () -> work(scope));
    findings.check(!isStopped, "left after a close or suspension: a run of " + resource.name());
  }

  private void work(Scope scope) {
    startedRuns.release();
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      findings.count(Occurrence.RUN_INTERRUPTED);
      findings.check(scope.isCancelled(), "a stray interrupt reached a run of " + resource.name());
    }
    Pauses.upTo(CLEAN_UP_MILLIS); // A successor that starts too early overlaps with this pause.
  }
}
