package io.balsa.client.job;

import io.balsa.client.JobHandle;
import io.balsa.client.JobInfo;
import io.balsa.client.core.ClientContext;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;

/** Implements {@link JobHandle}, by reading and writing the job's keys. */
public class NamedJob implements JobHandle {
  private final ClientContext clientContext;
  private final JobKeys keys;
  private final BooleanSupplier isKnownHere;

  /**
   * Creates a handle.
   *
   * @param isKnownHere whether this client has a schedule for the job, which the store may not know
   *     yet. It is asked on the client's scheduler
   */
  public NamedJob(ClientContext clientContext, JobKeys keys, BooleanSupplier isKnownHere) {
    this.isKnownHere = isKnownHere;
    this.clientContext = clientContext;
    this.keys = keys;
  }

  /** Works like {@link #info}, and includes operators' commands such as a pause. */
  public Future<JobReport> report() {
    return clientContext.call(keys::report);
  }

  @Override
  public Future<JobInfo> info() {
    return clientContext.call(() -> keys.report().map(JobReport::info));
  }

  @Override
  public Future<Boolean> isPaused() {
    return clientContext.call(() -> keys.report().map(JobReport::isPaused));
  }

  @Override
  public Future<Long> pausedAtMillis() {
    return clientContext.call(() -> keys.report().map(JobReport::pausedAtMillis));
  }

  @Override
  public Future<Void> runNow() {
    return apply(new JobAction.RunNow(false, null));
  }

  @Override
  public Future<Void> runAgain() {
    return apply(new JobAction.RunNow(true, null));
  }

  @Override
  public Future<Void> runAgain(long lastDoneMillis) {
    return apply(new JobAction.RunNow(true, lastDoneMillis));
  }

  @Override
  public Future<Void> pause() {
    return apply(new JobAction.Pause());
  }

  @Override
  public Future<Void> resume() {
    return apply(new JobAction.Resume());
  }

  /** Applies an operator's command. */
  public Future<Void> apply(JobAction action) {
    return clientContext.call(() -> keys.apply(action, isKnownHere.getAsBoolean()));
  }
}
