package io.balsa.client.link.local;

import io.balsa.client.core.Backup;
import io.balsa.data.Sha256;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.util.function.Function;

/** A backup that is read from the replica: its database, then the SHA-256 of that. */
final class LocalBackup implements Backup {
  private final Function<Request, Future<Reply>> replica;
  private final MessageDigest digest = Sha256.digest();
  private Reply.BackupPart previous; // Null before the first.
  private boolean isComplete;

  LocalBackup(Function<Request, Future<Reply>> replica) {
    this.replica = replica;
  }

  @Override
  public Future<Part> next() {
    if (previous == null || !previous.last()) {
      return replica
          .apply(
              previous == null
                  ? new Request.BackupOpen()
                  : new Request.BackupNext(previous.backup()))
          .map(reply -> take((Reply.BackupPart) reply));
    }
    Part hash = isComplete ? null : new Part(Buffer.buffer(digest.digest()), 0);
    isComplete = true;
    return Future.succeededFuture(hash);
  }

  private Part take(Reply.BackupPart part) {
    previous = part;
    digest.update(part.data().unsafeBuffer());
    return new Part(Buffer.buffer(part.data().toArray()), part.remainingBytes());
  }

  @Override
  public void close() {
    if (previous != null && !previous.last()) {
      replica.apply(new Request.BackupClose(previous.backup()));
    }
  }
}
