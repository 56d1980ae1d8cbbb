package io.balsa.api.etcd.service;

import io.balsa.api.EtcdVersion;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Sha256;
import io.balsa.data.Text;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.protocol.GrpcCode;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.SnapshotHeader;
import io.vertx.core.Future;
import java.security.MessageDigest;

/**
 * A call of {@code Maintenance.Snapshot}: streams a database that etcd's tools take, then its
 * SHA-256. The database has the history, unless the call has the {@link SnapshotHeader}.
 *
 * <p>Two parts are in memory at most: one that the client is taking, and the next.
 */
public final class Snapshots {
  public static final String METHOD = "/etcdserverpb.Maintenance/Snapshot";

  private static final int BLOB_BYTES_MAX = 64 << 10; // Some clients refuse more than 256 KiB.
  private static final int FIELDS_BYTES = 64; // Without the blob.

  private final UnaryCall call;
  private final MessageDigest digest = Sha256.digest();
  private Future<Void> written = Future.succeededFuture(); // What was sent so far.

  private Snapshots(UnaryCall call) {
    this.call = call;
  }

  static void serve(UnaryCall call, byte[] request) {
    Request open = new Request.BackupOpen(wantsHistory(call));
    call.whenOver(() -> {}); // Notices a client that disconnects.
    call.askRootEvenWithoutLeader(() -> new Snapshots(call).ask(open));
  }

  private static boolean wantsHistory(UnaryCall call) {
    String value = call.metadata(SnapshotHeader.NAME);
    if (value != null && !value.equals(SnapshotHeader.LIVE)) {
      throw Errors.invalid(
          Text.format(
              "%s must be %s or absent: %s", SnapshotHeader.NAME, SnapshotHeader.LIVE, value));
    }
    return value == null;
  }

  /** Asks for a part, and takes it even if the call has ended: the backup must be closed then. */
  private void ask(Request asked) {
    call.loop()
        .replica()
        .call(asked, call.timeoutMillis(), Credentials.TRUSTED)
        .onSuccess(reply -> call.run(() -> take(Errors.expect(Reply.BackupPart.class, reply))));
  }

  private void take(Reply.BackupPart part) {
    if (call.isClosed()) {
      close(part);
      return;
    }
    int bytes = part.data().length();
    try {
      call.loop().admission().holdSlow(bytes);
    } catch (ProblemException e) {
      close(part);
      throw e;
    }
    written.onComplete(before -> call.run(() -> send(part, before.succeeded())));
  }

  /** Sends a part when the one before it is gone, and asks for the next. */
  private void send(Reply.BackupPart part, boolean isConnected) {
    int bytes = part.data().length();
    if (call.isClosed() || !isConnected) {
      call.loop().admission().releaseSlow(bytes);
      close(part);
      call.fail(Errors.error(GrpcCode.UNAVAILABLE, "connection lost"));
      return;
    }
    written = write(part);
    written.onComplete(done -> call.loop().admission().releaseSlow(bytes));
    if (part.last()) {
      write(Bytes.wrap(digest.digest()), 0);
      call.replyEnd();
    } else {
      ask(new Request.BackupNext(part.backup()));
    }
  }

  private Future<Void> write(Reply.BackupPart part) {
    Bytes bytes = part.data();
    digest.update(bytes.unsafeBuffer());
    Future<Void> written = Future.succeededFuture();
    for (int from = 0; from < bytes.length(); from += BLOB_BYTES_MAX) {
      int length = Math.min(BLOB_BYTES_MAX, bytes.length() - from);
      long rest = bytes.length() - from - length;
      written = write(bytes.slice(from, length), part.remainingBytes() + rest);
    }
    return written;
  }

  private Future<Void> write(Bytes blob, long remainingBytes) {
    ProtoWriter message = new ProtoWriter(blob.length() + FIELDS_BYTES);
    message.text(4, EtcdVersion.STORAGE).bytes(3, blob).number(2, remainingBytes);
    return call.writePart(message);
  }

  private void close(Reply.BackupPart part) {
    if (!part.last()) {
      call.loop()
          .replica()
          .call(new Request.BackupClose(part.backup()), call.timeoutMillis(), Credentials.TRUSTED);
    }
  }
}
