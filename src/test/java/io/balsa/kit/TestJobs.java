package io.balsa.kit;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;

import io.balsa.client.BalsaClient;
import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Locale;

/**
 * Sets up jobs for tests by really running them. Their period is a year, so that it outlasts a
 * test.
 */
public record TestJobs(BalsaClient client) {
  /**
   * A job run in progress.
   *
   * @param work ends the run when it is completed; fails by itself if the run is cancelled
   * @param ended completes when the run's end is recorded and its lock is released
   */
  public record Run(JobRun scope, Promise<Void> work, Future<Boolean> ended) {}

  public Job job(String name) {
    return client.job(name, new JobOptions().setPeriodMillis(Duration.ofDays(366).toMillis()));
  }

  public Run begin(String name) {
    Promise<JobRun> begun = Promise.promise();
    Promise<Void> work = Promise.promise();
    Future<Boolean> ended =
        job(name)
            .runIfDue(
                run -> {
                  run.cancelled().onSuccess(none -> work.tryFail("cancelled"));
                  begun.complete(run);
                  return work.future();
                });
    return new Run(await(begun.future()), work, ended);
  }

  public void succeed(String name) {
    await(job(name).runIfDue(run -> Future.succeededFuture()));
  }

  public void fail(String name, int times, String message) {
    for (int i = 0; i < times; i++) {
      failure(job(name).runIfDue(run -> Future.failedFuture(message)));
    }
  }

  /** Copies the record and the key {@code done} of a job to jobs named copy-0000 and so on. */
  public void copy(String name, int count) {
    String done = await(client.get("balsa/job/" + name + "/done")).text();
    String record = await(client.get("balsa/job/" + name + "/record")).text();
    for (int first = 0; first < count; first += 50) {
      Txn txn = new Txn();
      for (int i = first; i < Math.min(count, first + 50); i++) {
        String prefix = String.format(Locale.ROOT, "balsa/job/copy-%04d/", i);
        txn.then(Operation.put(prefix + "done", done));
        txn.then(Operation.put(prefix + "record", record));
      }
      await(client.txn(txn));
    }
  }

  public void deleteAll() {
    await(client.deletePrefix(Buffer.buffer("balsa/job/")));
  }
}
