package io.balsa.api.etcd.service;

import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.WatchEvent;

/**
 * One large revision on its way to a client: as fragments if the watch has asked for them, else as
 * one message that is written in pieces. Its call sends nothing else meanwhile. Fragments need that
 * too, because etcd's client drops them when a response of another watch comes between.
 */
final class LargeResponse {
  /** The longest list of events in one message; protobuf allows 2 GiB. */
  static final long EVENT_BYTES_MAX = Integer.MAX_VALUE - WatchSession.HEAD_BYTES;

  final EtcdWatch watch;
  boolean isCanceled; // By the client; the message has to be finished first.
  private final StreamCall call;
  private final long revision;
  private final long eventBytes;
  private int sentChanges;
  private long sentBytes;

  LargeResponse(StreamCall call, EtcdWatch watch, WatchEvent.Part first) {
    this.call = call;
    this.watch = watch;
    this.revision = first.revision();
    this.eventBytes = first.messageBytes();
  }

  /** Whether an event continues it. After a compaction a resumed watch lacks previous values. */
  boolean isContinuedBy(WatchEvent.Changes event) {
    return event instanceof WatchEvent.Part part
        && part.revision() == revision
        && part.messageBytes() == eventBytes;
  }

  /** Sends a part. A watch that was resumed begins anew: what the client has is left out. */
  void send(WatchEvent.Part part) {
    int known = sentChanges - part.offset();
    int size = part.changes().size();
    if (known >= size) {
      return;
    }
    sentChanges = part.offset() + size;
    byte[] events =
        WatchService.write(
            new WatchEvent.Changed(
                watch.id, revision, part.changes().subList(known, size), part.bytes()),
            watch.unwanted);
    if (events.length == 0) {
      return;
    }
    boolean isFirst = sentBytes == 0;
    sentBytes += events.length;
    boolean isLast = sentBytes == eventBytes; // Filters may leave nothing of later parts.
    watch.isBusy = true;
    ProtoWriter out = new ProtoWriter(WatchSession.HEAD_BYTES + events.length).raw(events);
    if (watch.fragment) {
      call.send(call.withHeader(out.bool(7, !isLast).number(2, watch.id), revision));
    } else if (isFirst) {
      call.withHeader(out.number(2, watch.id), revision);
      call.sendPiece(out, Math.toIntExact(out.size() - events.length + eventBytes), isLast);
    } else {
      call.sendPiece(out, 0, isLast);
    }
  }
}
