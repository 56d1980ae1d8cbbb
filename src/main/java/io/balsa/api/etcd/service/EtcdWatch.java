package io.balsa.api.etcd.service;

import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest.FilterType;
import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.bus.ReplicaClient;
import io.balsa.bus.WatchHandle;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Text;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.port.ApiOptions;
import io.balsa.port.PumpedWatch;
import io.vertx.core.Handler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** One watch of a {@link WatchSession}: encodes its events and its progress notifications. */
final class EtcdWatch extends PumpedWatch {
  private static final long HEAP_BYTES = 256; // With its source, without its keys.
  private static final long NO_TIMER = -1; // Vert.x counts from 0.
  // An event cancels the next notice, so twice this must be less than a proxy's 50 or 60 s.
  private static final long QUIET_MILLIS_MAX = 20_000;
  private static final int REVISIONS_MAX = 1_000; // In one response. As etcd.
  // Of a response with several revisions. As much as a stream buffers; too short for fragments.
  private static final int BATCH_BYTES_MAX = 64 << 10;
  private static final int FRAGMENT_OVERHEAD_BYTES = 512 << 10; // Beside a request. As etcd.
  // The longest list of events in one message; protobuf allows 2 GiB.
  private static final long EVENT_BYTES_MAX = Integer.MAX_VALUE - WatchSession.HEAD_BYTES;

  final long id;
  final KeyRange keys;
  ReplicaClient.Watch source;
  boolean isCreated; // The client was told so.
  boolean isCanceled; // By the client, within a message that must be finished first.
  long noticeTimer = NO_TIMER;

  private final WatchSession session;
  private final StreamCall call;
  private final boolean previous;
  private final boolean fragment;
  private final int unwanted;
  private boolean wantsNotices;
  private long quietRevision; // The last complete report had this revision; 0 if events followed.
  private boolean isNoticeDue; // The next progress is for the client.
  private boolean isBusy; // There were events since the timer's last turn.
  private long partBytes; // Sent of the large revision under way.

  EtcdWatch(
      WatchSession session, StreamCall call, long id, KeyRange keys, WatchCreateRequest request) {
    super(request.getStartRevision());
    this.session = session;
    this.call = call;
    this.id = id;
    this.keys = keys;
    this.previous = request.getPrevKv();
    this.fragment = request.getFragment();
    this.unwanted =
        (request.getFiltersList().contains(FilterType.NOPUT) ? WatchService.NO_PUT : 0)
            | (request.getFiltersList().contains(FilterType.NODELETE) ? WatchService.NO_DELETE : 0);
  }

  /** What a watch of these keys holds while it is idle. */
  static long bytes(KeyRange keys) {
    return HEAP_BYTES + keys.key().length() + keys.end().length();
  }

  /** Whether the client has asked for later revisions only, and knows more than this one. */
  boolean isTooEarly(long revision) {
    return revision < startRevision - 1;
  }

  @Override
  protected WatchHandle open(long revision, Handler<WatchEvent> handler) {
    source =
        call.loop()
            .replica()
            .watch(
                WatchedKeys.of(keys),
                revision,
                previous,
                session.windowBytes(),
                WatchService.measure(unwanted),
                false, // As in etcd, the client decides that for the whole call.
                call.credentials(),
                handler);
    session.progress.reopened(this);
    return source;
  }

  @Override
  protected boolean reopensAfterCutOff() {
    return true;
  }

  @Override
  protected void write(WatchEvent event) {
    switch (event) {
      case WatchEvent.Changed changed -> changed(changed);
      case WatchEvent.Part part -> part(part);
      case WatchEvent.Progress report -> progress(report);
      case WatchEvent.Compacted _, WatchEvent.Slow _, WatchEvent.Ended _ ->
          session.ended(this, event);
      case WatchEvent.Probe _ -> {} // No watch receives a probe.
    }
  }

  // ---- Changes

  /** Revisions that are queued together go into one response, as far as they fit. */
  private void changed(WatchEvent.Changed first) {
    List<byte[]> revisions = new ArrayList<>();
    long revision = 0;
    long bytes = 0;
    int length = 0;
    for (WatchEvent.Changed next = first; next != null; ) {
      byte[] events = session.service.events(next, unwanted);
      revisions.add(events);
      revision = next.revision();
      bytes += next.bytes();
      length += events.length;
      next = revisions.size() < REVISIONS_MAX ? pollNext(bytes) : null;
    }
    if (revisions.size() == 1) {
      sendRevision(revision, revisions.get(0));
    } else if (length > 0) {
      ProtoWriter out = new ProtoWriter(WatchSession.HEAD_BYTES + length);
      for (int i = revisions.size() - 1; i >= 0; i--) {
        out.raw(revisions.get(i));
      }
      call.send(response(revision, out, false));
    }
    session.pump.acknowledge(this, bytes);
  }

  private WatchEvent.Changed pollNext(long bytes) {
    return session.pump.pollIf(
        this,
        next -> bytes + next.bytes() <= BATCH_BYTES_MAX && call.hasRoomBehind(bytes, next.bytes()));
  }

  private void sendRevision(long revision, byte[] events) {
    int bytesMax =
        fragment
            ? call.loop().options().request().maxBytes()
                + FRAGMENT_OVERHEAD_BYTES
                - WatchSession.HEAD_BYTES
            : Integer.MAX_VALUE;
    for (int start = 0; start < events.length; ) {
      int end = WatchService.endOfFragment(events, start, bytesMax);
      byte[] some = end - start == events.length ? events : Arrays.copyOfRange(events, start, end);
      call.send(response(revision, some, end < events.length));
      start = end;
    }
  }

  /**
   * A large revision is sent as fragments if the watch has asked for them, else as one message that
   * is written in pieces. Fragments too need the call for themselves: etcd's client drops them when
   * a response of another watch comes between.
   */
  private void part(WatchEvent.Part part) {
    if (!fragment && part.messageBytes() > EVENT_BYTES_MAX) {
      session.cancelNow(
          this,
          Text.format(
              "etcdserver: revision %d is too large for one response: it takes %d bytes, the limit is %d; watch with fragment, or without prev_kv",
              part.revision(), part.messageBytes(), EVENT_BYTES_MAX));
      return;
    }
    byte[] events = WatchService.write(part, unwanted);
    long before = part.offset() == 0 ? 0 : partBytes;
    partBytes = before + events.length;
    if (events.length > 0) {
      boolean isLast =
          partBytes == part.messageBytes(); // Filters may leave nothing of later parts.
      if (fragment) {
        call.send(response(part.revision(), events, !isLast));
      } else if (before == 0) {
        ProtoWriter out = response(part.revision(), events, false);
        call.sendPiece(
            out, Math.toIntExact(out.size() - events.length + part.messageBytes()), isLast);
      } else {
        call.sendPiece(new ProtoWriter(events.length).raw(events), 0, isLast);
      }
    }
    session.pump.acknowledge(this, part.bytes());
    if (isCanceled && part.completes()) {
      session.cancelNow(this, "");
    }
  }

  private ProtoWriter response(long revision, byte[] events, boolean isFragment) {
    ProtoWriter out = new ProtoWriter(WatchSession.HEAD_BYTES + events.length);
    return response(revision, out.raw(events), isFragment);
  }

  private ProtoWriter response(long revision, ProtoWriter events, boolean isFragment) {
    isBusy = true;
    quietRevision = 0;
    return call.withHeader(events.bool(7, isFragment).number(2, id), revision);
  }

  // ---- Progress

  private void progress(WatchEvent.Progress report) {
    if (!isCreated) {
      isCreated = true;
      call.send(session.created(report.revision(), id));
    }
    if (report.complete()) {
      quietRevision = report.revision();
    }
    if (isNoticeDue && isUpToDate(report)) {
      isNoticeDue = false;
      if (!isBusy && (!isTooEarly(report.revision()) || !call.canPing())) {
        call.send(session.progress(report.revision(), id));
      }
    }
    session.progress.reported(this, report);
  }

  /**
   * Sends the progress of the watch while it is quiet, if its client wants that. It also keeps
   * connections open that cannot be pinged.
   */
  void sendNotices(boolean isWanted) {
    wantsNotices = isWanted;
    ApiOptions.Timeouts timeouts = call.loop().options().timeouts();
    long wanted = isWanted ? timeouts.watchProgressMillis() : Long.MAX_VALUE;
    long quietMillis = Math.min(timeouts.idleMillis() / 2, QUIET_MILLIS_MAX);
    long millis = call.canPing() ? wanted : Math.min(wanted, quietMillis);
    if (millis < Long.MAX_VALUE) {
      // As in etcd, clients that come back together after a failure need not be notified together.
      long delay = millis + ThreadLocalRandom.current().nextLong(millis / 10 + 1);
      noticeTimer = call.loop().vertx().setPeriodic(delay, millis, none -> askForNotice());
    }
  }

  /** Tells the client where to resume. Only clients that asked for notifications expect this. */
  void sendLastNotice() {
    if (wantsNotices && quietRevision != 0) {
      call.send(session.progress(quietRevision, id));
    }
  }

  private void askForNotice() {
    if (!isBusy) {
      isNoticeDue = true;
      source.progress();
    }
    isBusy = false;
  }
}
