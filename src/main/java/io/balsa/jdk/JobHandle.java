package io.balsa.jdk;

import io.balsa.client.job.NamedJob;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reads the status of a job, and sends commands to the instances that run it, as in {@code
 * balsa.job("billing").pause()}. A handle knows only the job's name; to run the work, you need a
 * {@link Job}.
 */
public class JobHandle {
  final Loop loop;
  final InternalClient client;
  final String name;
  private final NamedJob job;

  JobHandle(Loop loop, InternalClient client, String name, NamedJob job) {
    this.loop = loop;
    this.client = client;
    this.name = name;
    this.job = job;
  }

  /** Reads the job's status from the store, which covers the runs of all instances. */
  public JobInfo info() {
    return infoCall().get();
  }

  /** Asynchronous variant of {@link #info}. */
  public CompletionStage<JobInfo> infoAsync() {
    return infoCall().stage();
  }

  private Call<JobInfo> infoCall() {
    return loop.read(() -> job.report().map(JobInfo::new));
  }

  /**
   * Makes the current period due and resets its attempt count, or starts the first period of a new
   * job. An instance that schedules the job then runs it; this method does not wait for that.
   *
   * <p>The request is refused as {@code conflict} if the job is paused, or if its current period is
   * done. A handle without a schedule also refuses it, as {@code key-not-found}, if neither the
   * store nor this client knows the job.
   */
  public void runNow() {
    command(job::runNow).get();
  }

  /** Asynchronous variant of {@link #runNow()}. */
  public CompletionStage<Void> runNowAsync() {
    return command(job::runNow).stage();
  }

  /**
   * Works like {@link #runNow}, but also repeats a period that is done. The repeated run sees the
   * same period and the same last done period as the original run. The request is refused as {@code
   * conflict} while a run is in progress, or if the store has not recorded that last done period.
   */
  public void runAgain() {
    command(job::runAgain).get();
  }

  /** Asynchronous variant of {@link #runAgain()}. */
  public CompletionStage<Void> runAgainAsync() {
    return command(job::runAgain).stage();
  }

  /**
   * Works like {@link #runAgain()}, but sets the run's {@link JobRun#lastDone} to the given time.
   */
  public void runAgain(Instant lastDone) {
    againCall(lastDone).get();
  }

  /** Asynchronous variant of {@link #runAgain(Instant)}. */
  public CompletionStage<Void> runAgainAsync(Instant lastDone) {
    return againCall(lastDone).stage();
  }

  /**
   * Pauses the job on all instances. No further run begins, and the job raises no warning. A run in
   * progress continues.
   *
   * <p>You can pause a job before its first deployment. Because that looks like a misspelt name, a
   * command for a job that no instance has scheduled logs a warning.
   */
  public void pause() {
    command(job::pause).get();
  }

  /** Asynchronous variant of {@link #pause()}. */
  public CompletionStage<Void> pauseAsync() {
    return command(job::pause).stage();
  }

  /**
   * Ends a pause. The current period then runs unless it is done. Periods that ended during the
   * pause are skipped, and do not count as missed.
   */
  public void resume() {
    command(job::resume).get();
  }

  /** Asynchronous variant of {@link #resume()}. */
  public CompletionStage<Void> resumeAsync() {
    return command(job::resume).stage();
  }

  private Call<Void> againCall(Instant lastDone) {
    long millis = lastDone.toEpochMilli();
    return command(() -> job.runAgain(millis));
  }

  private Call<Void> command(Supplier<Future<Void>> request) {
    return loop.write(client.writeMillis(), request);
  }

  @Override
  public String toString() {
    return "Job[" + name + "]";
  }
}
