package io.balsa.verticle.peer;

import io.balsa.bus.Addresses;
import io.balsa.data.Bytes;
import io.balsa.engine.DiskInput;
import io.balsa.engine.SnapshotIo;
import io.balsa.engine.ValueInput;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.Map;

/**
 * Sends requests for parts of snapshots to the value keeper and the disk writer, and passes each
 * answer to its requester.
 */
final class SnapshotDisk {
  private final Vertx vertx;
  private final Addresses addresses;
  private final Map<Long, Handler<SnapshotIo>> waiting = new HashMap<>();
  private long tickets;

  SnapshotDisk(Vertx vertx, Addresses addresses) {
    this.vertx = vertx;
    this.addresses = addresses;
  }

  /** Reads a part; the answer is a {@link SnapshotIo.Part} or {@link SnapshotIo.Failed}. */
  void read(long member, EntryId last, long offset, int bytesMax, Handler<SnapshotIo> answer) {
    Addresses.send(
        vertx,
        addresses.values(),
        new ValueInput.Export(ticket(answer), member, last, offset, bytesMax));
  }

  /** Writes a part; the answer is a {@link SnapshotIo.Written} or {@link SnapshotIo.Failed}. */
  void write(
      long origin,
      Snapshot snapshot,
      long offset,
      Bytes data,
      boolean end,
      Handler<SnapshotIo> answer) {
    Addresses.send(
        vertx,
        addresses.disk(),
        new DiskInput.Import(ticket(answer), origin, snapshot, offset, data, end));
  }

  void answered(SnapshotIo answer) {
    Handler<SnapshotIo> asker = waiting.remove(answer.ticket());
    if (asker != null) {
      asker.handle(answer);
    }
  }

  private long ticket(Handler<SnapshotIo> answer) {
    long ticket = ++tickets;
    waiting.put(ticket, answer);
    return ticket;
  }
}
