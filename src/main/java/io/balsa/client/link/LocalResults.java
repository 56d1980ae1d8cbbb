package io.balsa.client.link;

import io.balsa.client.Change;
import io.balsa.client.DeleteResult;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaseInfo;
import io.balsa.client.OperationResult;
import io.balsa.client.PutResult;
import io.balsa.client.RangeResult;
import io.balsa.client.TxnResult;
import io.balsa.client.WatchEvent;
import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.WatchEvent.Changed;
import io.balsa.mvcc.command.WatchEvent.Compacted;
import io.balsa.mvcc.command.WatchEvent.Ended;
import io.balsa.mvcc.command.WatchEvent.Part;
import io.balsa.mvcc.command.WatchEvent.Probe;
import io.balsa.mvcc.command.WatchEvent.Progress;
import io.balsa.mvcc.command.WatchEvent.Slow;
import io.balsa.protocol.HexId;
import io.balsa.protocol.RangePage;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.Collectors;

/** The engine's replies and events as the client's values, equal to those that other links read. */
public final class LocalResults {
  private LocalResults() {}

  static PutResult put(Reply reply) {
    OpResult.Put put = (OpResult.Put) ((Reply.Done) reply).result();
    return new PutResult(put.revision(), put.version());
  }

  /** Null if the key does not exist. */
  static KeyValue found(Reply reply) {
    OpResult.Ranged ranged = (OpResult.Ranged) ((Reply.Done) reply).result();
    return ranged.items().isEmpty() ? null : item(ranged.items().get(0), false);
  }

  static DeleteResult deleted(Reply reply) {
    Reply.Done done = (Reply.Done) reply;
    return new DeleteResult(done.revision(), ((OpResult.Deleted) done.result()).deleted());
  }

  static RangeResult page(Reply reply, RangePage page, boolean keysOnly) {
    Reply.Done done = (Reply.Done) reply;
    OpResult.Ranged ranged = (OpResult.Ranged) done.result();
    int last = ranged.items().size() - 1;
    String next = ranged.more() ? page.nextToken(done, ranged.items().get(last).key()) : null;
    return new RangeResult(page.revision(done), page.count(ranged), items(ranged, keysOnly), next);
  }

  static TxnResult txn(Reply reply) {
    Reply.Done done = (Reply.Done) reply;
    OpResult.Txn txn = (OpResult.Txn) done.result();
    return new TxnResult(done.revision(), txn.succeeded(), results(txn));
  }

  static LeaseStatus lease(Reply reply) {
    Reply.Lease found = (Reply.Lease) reply;
    Reply.LeaseState lease = found.lease();
    return new LeaseStatus(
        new LeaseInfo(HexId.format(lease.id()), lease.ttlSeconds(), lease.remainingSeconds()),
        HexId.format(found.clusterId()),
        found.keys().stream().flatMap(key -> key.asUtf8().stream()).collect(Collectors.toSet()));
  }

  /** The encoded result of a machine. */
  static Buffer answer(Reply reply) {
    return Buffer.buffer(((OpResult.Answered) ((Reply.Done) reply).result()).value().toArray());
  }

  /** Passes on any event of a watch but {@code Ended}. */
  public static void deliver(io.balsa.mvcc.command.WatchEvent event, Link.WatchSink sink) {
    switch (event) {
      case Changed changed -> sink.changed(event(changed), changed.bytes());
      case Progress progress -> {
        if (progress.complete()) {
          sink.progress(progress.revision());
        } else {
          sink.reached(progress.revision());
        }
      }
      case Compacted compacted -> sink.compacted(compacted.compactRevision());
      case Slow slow -> sink.slow(slow.resumeFrom());
      case Ended _, Part _, Probe _ ->
          throw new InvariantException("not an event for a sink: " + event.getClass());
    }
  }

  private static WatchEvent event(Changed changed) {
    return new WatchEvent(
        changed.revision(), changed.changes().stream().map(LocalResults::change).toList());
  }

  private static Change change(io.balsa.mvcc.command.Change change) {
    io.balsa.mvcc.command.KeyValue item = change.item();
    return new Change(
        change.deletion(),
        change.deletion()
            ? new KeyValue(
                Buffer.buffer(item.key().toArray()),
                Buffer.buffer(),
                0,
                item.modRevision(),
                0,
                null)
            : item(item, false),
        change.previous() == null ? null : item(change.previous(), false));
  }

  private static List<OperationResult> results(OpResult.Txn txn) {
    return txn.results().stream().map(LocalResults::result).toList();
  }

  private static OperationResult result(OpResult result) {
    return switch (result) {
      case OpResult.Put put -> OperationResult.put(put.revision());
      case OpResult.Deleted deleted -> OperationResult.delete(deleted.deleted());
      case OpResult.Ranged ranged -> OperationResult.get(ranged.count(), items(ranged, false));
      case OpResult.Txn txn -> OperationResult.txn(txn.succeeded(), results(txn));
      case OpResult.Answered _ -> throw new InvariantException("a transaction has no such result");
    };
  }

  private static List<KeyValue> items(OpResult.Ranged ranged, boolean keysOnly) {
    return ranged.items().stream().map(item -> item(item, keysOnly)).toList();
  }

  private static KeyValue item(io.balsa.mvcc.command.KeyValue item, boolean keysOnly) {
    return item(item, keysOnly ? Bytes.EMPTY : item.value());
  }

  /** Returns the client's form of a stored key, with the given value in place of its own. */
  public static KeyValue item(io.balsa.mvcc.command.KeyValue item, Bytes value) {
    return new KeyValue(
        Buffer.buffer(item.key().toArray()),
        Buffer.buffer(value.toArray()),
        item.createRevision(),
        item.modRevision(),
        item.version(),
        item.lease() == 0 ? null : HexId.format(item.lease()));
  }
}
