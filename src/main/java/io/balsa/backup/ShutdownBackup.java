package io.balsa.backup;

import io.balsa.backupstore.BucketException;
import io.balsa.bus.Addresses;
import io.balsa.bus.ReplicaClient;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.MemberStatus;
import io.balsa.engine.request.Request;
import io.balsa.internals.Contexts;
import io.balsa.restore.BackupName;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a final backup while a member stops, so that the latest writes survive a shutdown of the
 * whole cluster. It copies the member's local state, and so needs no quorum.
 *
 * <p>The caller checks {@link #isDue} and then calls {@link #take}, both on the Vert.x context.
 * Failures are logged instead of returned. The two calls together complete within {@link
 * #MILLIS_MAX}.
 *
 * <p>A voter takes this backup only if it stops without a leader, or if no majority of the voters
 * will keep running. It must also have caught up with the cluster since its start. Writes during
 * the stop are in the last leader's backup if that leader has applied them.
 */
public final class ShutdownBackup {
  /** The longest time by which a shutdown backup delays a stop. */
  public static final long MILLIS_MAX = 15_000;

  private static final Logger LOG = LoggerFactory.getLogger(ShutdownBackup.class);
  // Gives a cancelled job time to delete its temporary file.
  private static final long CLEANUP_MILLIS = 1_000;
  private static final long STATUS_MILLIS_MAX = 5_000;
  private static final long CHECK_MILLIS = 100;

  private final Context context;
  private final Addresses addresses;
  private final BackupDirectory directory;
  private final Supplier<ClockReading> clock;
  private final ClockReading began;
  private volatile boolean isSaved;

  ShutdownBackup(
      Context context,
      Addresses addresses,
      BackupDirectory directory,
      Supplier<ClockReading> clock) {
    this.context = context;
    this.addresses = addresses;
    this.directory = directory;
    this.clock = clock;
    this.began = clock.get();
  }

  /** Queries the replica for whether this member must take a shutdown backup. */
  public Future<Boolean> isDue() {
    return withReplica(
            replica ->
                ReplicaSource.send(replica, new Request.Status(), Reply.Status.class)
                    .timeout(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS))
        .map(reply -> reply.status().management().owesLastBackup())
        .otherwise(
            failure -> {
              warn("the member does not answer: " + failure.getMessage());
              return false;
            });
  }

  private <T> Future<T> withReplica(Function<ReplicaClient, Future<T>> use) {
    return Contexts.succeededFuture(context)
        .map(none -> ReplicaClient.trusted(context.owner(), addresses))
        .compose(replica -> use.apply(replica).andThen(done -> replica.close()));
  }

  /** Writes the backup unless the directory already has this state, and logs the outcome. */
  public Future<Void> take() {
    return withReplica(
            replica -> {
              Promise<Void> ended = Contexts.promise(context);
              DirectoryJob<Void> job = DirectoryJob.start(clock, running -> save(replica, running));
              Future.fromCompletionStage(job.result(), context)
                  .onComplete(
                      done -> ended.tryComplete(),
                      failure -> {
                        if (!job.isCancelled()) {
                          warn(BackupDirectory.reason(failure));
                        }
                        ended.tryComplete();
                      });
              enforceTimeout(job, ended);
              return ended.future();
            })
        .otherwise(
            failure -> {
              warn(failure.toString());
              return null;
            });
  }

  /** Runs on the job's thread. */
  private Void save(ReplicaClient replica, DirectoryJob<?> job)
      throws IOException, StorageException {
    try (ReplicaSource source = new ReplicaSource(context, replica, job)) {
      MemberStatus status = source.status();
      ShutdownBackupSlot slot = new ShutdownBackupSlot(directory, status.clusterId());
      Instant now = Instant.ofEpochMilli(clock.get().clockMillis());
      Optional<BackupName> found = slot.covering(status.revision(), status.appliedIndex());
      BackupDirectory.WriteRequest request = BackupDirectory.WriteRequest.of(status, now);
      BackupName backup;
      try {
        backup = found.isPresent() ? found.get() : slot.fill(request, source, job);
      } catch (BucketException e) { // The member is about to stop, so no later backup will follow.
        job.reached(0, 0);
        LOG.info("writing the shutdown backup once more reason=\"{}\"", e.getMessage());
        source.restart();
        backup = slot.fill(request, source, job);
      }
      isSaved = true;
      LOG.info(
          "shutdown backup is complete directory={} file={} millis={}",
          directory,
          backup.fileName(),
          clock.get().millisSince(began));
      slot.prune(now, job);
      return null;
    }
  }

  /** A directory that stalls may recover, so only the total time is limited. */
  private void enforceTimeout(DirectoryJob<?> job, Promise<Void> ended) {
    if (job.result().toCompletableFuture().isDone()) {
      return;
    }
    if (clock.get().millisSince(began) >= MILLIS_MAX - CLEANUP_MILLIS - CHECK_MILLIS) {
      job.cancel();
      warn("it takes longer than " + Duration.ofMillis(MILLIS_MAX).toSeconds() + " s");
      after(CLEANUP_MILLIS, ended::tryComplete);
    } else {
      after(CHECK_MILLIS, () -> enforceTimeout(job, ended));
    }
  }

  /** Schedules an action. Unlike a Vert.x timer, this also works while Vert.x is closing. */
  @SuppressWarnings("FutureReturnValueIgnored") // The context reports what the action throws.
  private void after(long millis, Runnable action) {
    Contexts.schedule(context, millis, TimeUnit.MILLISECONDS, action);
  }

  private void warn(String reason) {
    LOG.warn(
        isSaved
            ? "could not delete the previous shutdown backup backupDir={} reason=\"{}\""
            : "took no shutdown backup, so keep the data directory: it may have the only"
                + " copy of the latest writes backupDir={} reason=\"{}\"",
        directory,
        reason);
  }
}
