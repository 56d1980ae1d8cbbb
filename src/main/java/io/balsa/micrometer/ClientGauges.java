package io.balsa.micrometer;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.JobAttempt;
import io.balsa.client.JobInfo;
import io.balsa.client.job.JobReport;
import io.balsa.client.spi.InternalClient;
import io.balsa.gauges.GaugeSampler;
import io.balsa.gauges.JobFigures;
import io.balsa.gauges.JobGauges;
import io.balsa.gauges.PartitionGauges;
import io.balsa.gauges.StatusGauges;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Samples the gauges of the status, the jobs and the partitions through a Vert.x client, until that
 * client is closed. This class is thread-safe.
 */
final class ClientGauges {
  // A call has its own deadline, but may never complete if Vert.x closes meanwhile.
  private static final long CALL_SECONDS_MAX = 60;

  private final InternalClient client;
  private final Runnable onClientClosed;
  private final List<GaugeSampler> samplers;

  ClientGauges(InternalClient client, boolean isMember, Runnable onClientClosed) {
    this.client = client;
    this.onClientClosed = onClientClosed;
    this.samplers =
        List.of(
            StatusGauges.sampler(this::readStatus, () -> client.badValues().size(), isMember),
            JobGauges.sampler(this::listJobs, System::nanoTime),
            PartitionGauges.sampler(
                client.calls().routines()::ownedPartitions,
                client.calls().routines()::unworkedPartitions));
  }

  /** Adds the gauges to the registry, and starts the sampling if necessary. */
  void register(MeterRegistry registry) {
    samplers.forEach(sampler -> sampler.register(registry));
    samplers.forEach(GaugeSampler::start);
  }

  void unregister(MeterRegistry registry) {
    samplers.forEach(sampler -> sampler.unregister(registry));
  }

  boolean isClosed() {
    return samplers.get(0).isClosed();
  }

  /** Ends the sampling. The gauges stay registered, and are NaN. */
  void close() {
    samplers.forEach(GaugeSampler::close);
  }

  private String readStatus() {
    return await(client.admin()::status).toString();
  }

  private List<JobFigures> listJobs() {
    return await(client::jobReports).stream().map(ClientGauges::figures).toList();
  }

  private static JobFigures figures(JobReport report) {
    JobInfo job = report.info();
    JobAttempt success = job.lastSuccess();
    return new JobFigures(
        job.name(),
        job.holder() != null,
        report.isPaused(),
        report.pausedAtMillis(),
        success == null
            ? null
            : new JobFigures.Run(success.startedMillis(), success.durationMillis()),
        job.failures(),
        job.missed(),
        job.warnings().keySet());
  }

  /** Waits for a call on a sampler's thread. Also notices that the client has been closed. */
  private <T> T await(Supplier<Future<T>> call) {
    try {
      return call.get()
          .toCompletionStage()
          .toCompletableFuture()
          .get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw failed(e.getCause());
    } catch (RejectedExecutionException | TimeoutException e) {
      throw failed(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failed(e);
    }
  }

  private RuntimeException failed(Throwable cause) {
    boolean isVertxClosed = cause instanceof RejectedExecutionException;
    boolean isClientClosed =
        cause instanceof BalsaException refusal && refusal.kind().equals(ErrorKinds.CLIENT_CLOSED);
    if (isVertxClosed || isClientClosed) {
      onClientClosed.run();
    }
    return cause instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException("could not sample the gauges", cause);
  }
}
