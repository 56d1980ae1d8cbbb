package io.balsa.api.etcd.service;

import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest.FilterType;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.WatchEvent;
import io.balsa.mvcc.command.KeyRange;

/**
 * One watch of a client, and what waits to be sent for it.
 *
 * <pre>
 *   state     the client                 leaves by
 *   CREATING  waits for "created"        first progress -> OPEN,  cancel or error -> CLOSED
 *   OPEN      gets events                cancel, compaction or error -> CLOSED
 *   CLOSED    has or gets "canceled"
 * </pre>
 */
final class EtcdWatch {
  enum State {
    CREATING,
    OPEN,
    CLOSED
  }

  private static final long HEAP_BYTES = 256; // With its source, without its keys.
  private static final long NO_TIMER = -1; // Vert.x counts from 0.

  final long id;
  final KeyRange keys;
  final boolean previous;
  final boolean fragment;
  final int unwanted;
  final long startRevision;
  // The place of "created" among the answers, which have the order of the requests.
  final Item place = new Item(this, null, null);
  State state = State.CREATING;
  ReplicaClient.Watch source;

  Item progress = place; // The newest waiting item, if that is progress.
  long noticeTimer = NO_TIMER; // Asks for progress where the client wants notices.
  boolean isNoticeDue; // The next progress is for the client.
  boolean isBusy; // There were events since the timer's last turn.
  long pastRevision; // Events up to it happened before the watch had caught up.
  long writtenBytes; // Written, but the replica did not get their credit yet.

  EtcdWatch(long id, KeyRange keys, WatchCreateRequest request) {
    this.id = id;
    this.keys = keys;
    this.previous = request.getPrevKv();
    this.fragment = request.getFragment();
    this.unwanted =
        (request.getFiltersList().contains(FilterType.NOPUT) ? WatchService.NO_PUT : 0)
            | (request.getFiltersList().contains(FilterType.NODELETE) ? WatchService.NO_DELETE : 0);
    this.startRevision = request.getStartRevision();
  }

  /** What a watch of these keys holds while it is idle. */
  static long bytes(KeyRange keys) {
    return HEAP_BYTES + keys.key().length() + keys.end().length();
  }

  /** Whether the client has all events up to the revision of the progress. */
  boolean isUpToDate(WatchEvent.Progress progress) {
    return progress.complete() || startRevision > progress.revision();
  }

  /** Whether the client has asked for later revisions only, and knows more than this one. */
  boolean isTooEarly(long revision) {
    return revision < startRevision - 1;
  }

  /** Something to send: an event of a watch, or an answer that is encoded already. */
  static final class Item {
    final EtcdWatch watch;
    WatchEvent event;
    ProtoWriter answer;

    Item(EtcdWatch watch, WatchEvent event, ProtoWriter answer) {
      this.watch = watch;
      this.event = event;
      this.answer = answer;
    }

    /** Whether this is the place of "created", which the replica has yet to confirm. */
    boolean isAwaited() {
      return answer == null && event == null && watch.state != State.CLOSED;
    }

    /** The approximate length of the message. */
    long bytes() {
      return event instanceof WatchEvent.Changes changed
          ? changed.bytes()
          : WatchSession.HEAD_BYTES;
    }
  }
}
