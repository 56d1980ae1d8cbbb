package io.balsa.backup;

import io.balsa.bus.ReplicaClient;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;

/**
 * Fetches a backup from the local replica, one part at a time, for the thread that writes the
 * backup file.
 *
 * <p>While a backup is being read, the replica retains the old key versions that the backup needs.
 * A hung writing thread cannot make it retain them forever, because the replica closes an idle
 * backup by itself.
 */
final class ReplicaSource implements BackupDirectory.Source, AutoCloseable {
  private static final long TIMEOUT_MILLIS = 30_000;

  private final Context context;
  private final ReplicaClient replica;
  private final DirectoryJob<?> job;
  private Reply.BackupPart previous; // Null before the first part.

  /**
   * Creates the source for one job.
   *
   * @param context the context on which {@code replica} must be called
   */
  ReplicaSource(Context context, ReplicaClient replica, DirectoryJob<?> job) {
    this.context = context;
    this.replica = replica;
    this.job = job;
  }

  /**
   * Sends a request, and fails with the reason if the replica refuses it. Must be called on the
   * context of {@code replica}.
   */
  static <R extends Reply> Future<R> send(ReplicaClient replica, Request request, Class<R> type) {
    return replica
        .call(request, TIMEOUT_MILLIS)
        .compose(
            reply ->
                reply instanceof Reply.Refused refused
                    ? Future.failedFuture(new StorageException(refused.detail()))
                    : Future.succeededFuture(type.cast(reply)));
  }

  @Override
  public Reply.BackupPart next() throws StorageException {
    Request request =
        previous == null ? new Request.BackupOpen() : new Request.BackupNext(previous.backup());
    previous = call(request, Reply.BackupPart.class);
    return previous;
  }

  Reply.MemberStatus status() throws StorageException {
    return call(new Request.Status(), Reply.Status.class).status();
  }

  private <R extends Reply> R call(Request request, Class<R> type) throws StorageException {
    CompletableFuture<R> reply = new CompletableFuture<>();
    job.reached(0, 0); // Throws if cancelled: a closed client must not open a backup.
    context.runOnContext(
        none ->
            send(replica, request, type).onComplete(reply::complete, reply::completeExceptionally));
    return job.await(reply, 2 * TIMEOUT_MILLIS);
  }

  /** Releases the backup, so that {@link #next} begins a new backup. */
  void restart() {
    close();
    previous = null;
  }

  @Override
  public void close() {
    if (previous != null && !previous.last()) {
      Request request = new Request.BackupClose(previous.backup());
      context.runOnContext(none -> replica.call(request, TIMEOUT_MILLIS));
    }
  }
}
