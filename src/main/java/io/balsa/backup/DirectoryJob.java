package io.balsa.backup;

import io.balsa.backupstore.BackupThreads;
import io.balsa.engine.backup.Progress;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs one blocking operation on the backup directory in its own daemon thread, so that a hung file
 * server cannot block the member. This class is thread-safe.
 *
 * <p>Cancelling a job never interrupts its thread. An interrupt closes the file channel in use, so
 * the interrupting thread could hang on the file system too. Instead, the operation reports its
 * progress between steps by calling {@link #reached}, which throws once the job is cancelled.
 */
final class DirectoryJob<T> implements Progress {
  /** A blocking operation, which must call {@link #reached} between its steps. */
  interface Work<T> {
    T run(DirectoryJob<?> job) throws IOException, StorageException;
  }

  private final Supplier<ClockReading> clock;
  private final ClockReading began;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private volatile ClockReading progressed;
  private volatile long doneBytes;
  private volatile CompletableFuture<?> awaited = new CompletableFuture<>();
  private volatile boolean isCancelled;

  private DirectoryJob(Supplier<ClockReading> clock) {
    this.clock = clock;
    this.began = clock.get();
    this.progressed = began;
  }

  static <T> DirectoryJob<T> start(Supplier<ClockReading> clock, Work<T> work) {
    DirectoryJob<T> job = new DirectoryJob<>(clock);
    BackupThreads.start("balsa-backup", () -> job.run(work));
    return job;
  }

  private void run(Work<T> work) {
    try {
      result.complete(work.run(this));
    } catch (IOException | StorageException | RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }

  CompletionStage<T> result() {
    return result;
  }

  /** Returns the time since the job last made progress, or 0 if it has ended. */
  long stalledMillis(ClockReading now) {
    return result.isDone() ? 0 : now.millisSince(progressed);
  }

  /** Returns the byte count of the job's latest progress report. */
  long doneBytes() {
    return doneBytes;
  }

  boolean isCancelled() {
    return isCancelled;
  }

  void cancel() {
    isCancelled = true;
    awaited.cancel(false);
  }

  @Override
  public void reached(long doneBytes, long totalBytes) throws StorageException {
    progressed = clock.get();
    this.doneBytes = doneBytes;
    if (isCancelled) {
      throw new StorageException("the member is stopping");
    }
    if (progressed.millisSince(began) > BackupDirectory.WRITE_MILLIS_MAX) {
      throw new StorageException(
          "gave up after " + Duration.ofMillis(BackupDirectory.WRITE_MILLIS_MAX).toHours() + " h");
    }
  }

  /**
   * Waits for a result from another thread, unless the job is cancelled. Must be called on the
   * job's thread.
   */
  <R> R await(CompletableFuture<R> answer, long timeoutMillis) throws StorageException {
    awaited = answer;
    reached(0, 0);
    try {
      return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException("interrupted");
    } catch (ExecutionException e) {
      throw new StorageException(e.getCause().getMessage());
    } catch (TimeoutException e) {
      throw new StorageException("the member has not answered within " + timeoutMillis + " ms");
    }
  }
}
