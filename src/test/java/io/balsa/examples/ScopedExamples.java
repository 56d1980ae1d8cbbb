package io.balsa.examples;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.JobRun;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;

/** The scoped calls of the README and the guides, round work whose end a test decides. */
final class ScopedExamples {
  private final LongFunction<CompletableFuture<Void>> begin;

  /** The function begins the work under a fencing token. A cancelled future is stopped work. */
  ScopedExamples(LongFunction<CompletableFuture<Void>> begin) {
    this.begin = begin;
  }

  // ---- JDK

  void locked(BalsaStore balsa) throws Exception {
    balsa.lock("nightly").run(hold -> report(hold.fencingToken()));
  }

  Routine scheduled(BalsaStore balsa) {
    Routine billing =
        balsa
            .job("billing", Duration.ofDays(1))
            .schedule(run -> bill(run.periodStart(), run.fencingToken()));
    return billing;
  }

  Routine leading(BalsaStore balsa, String name) {
    Routine importer =
        balsa
            .election("importer")
            .whileLeading(
                name,
                scope -> {
                  while (!scope.isCancelled()) {
                    importNextBatch(scope.fencingToken());
                  }
                });
    return importer;
  }

  void report(long token) throws InterruptedException, ExecutionException {
    CompletableFuture<Void> work = begin.apply(token);
    try {
      work.get();
    } finally {
      work.cancel(false);
    }
  }

  private void bill(Instant day, long token) throws InterruptedException, ExecutionException {
    if (day.getEpochSecond() % Duration.ofDays(1).toSeconds() == 0) {
      report(token);
    }
  }

  private void importNextBatch(long token) throws InterruptedException, ExecutionException {
    report(token);
  }

  // ---- Vert.x

  Future<Void> locked(BalsaClient balsa) {
    return balsa.withLock("report", lock -> work(lock));
  }

  void scheduled(BalsaClient balsa) {
    balsa.job("billing", Duration.ofDays(1).toMillis()).schedule(run -> bill(run));
  }

  private Future<Void> work(BalsaLock lock) {
    return Future.fromCompletionStage(begin.apply(lock.fencingToken()));
  }

  private Future<Void> bill(JobRun run) {
    CompletableFuture<Void> work = begin.apply(run.fencingToken());
    run.cancelled().onSuccess(none -> work.cancel(false));
    return Future.fromCompletionStage(work);
  }
}
