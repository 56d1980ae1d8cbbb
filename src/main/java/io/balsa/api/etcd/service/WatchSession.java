package io.balsa.api.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchRequest;
import io.balsa.api.etcd.service.EtcdWatch.Item;
import io.balsa.api.etcd.service.EtcdWatch.State;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.LongCalls;
import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.WatchEvent;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.GrpcCode;
import io.balsa.protocol.ProblemException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The watches of one call.
 *
 * <p>Events wait here as the store's own values, in the order of their arrival, and are written
 * when the client reads. The replica gets the credit of an event back when the event is written.
 * For a client that does not read, each watch therefore keeps one window of changes, until the
 * replica ends the watch as slow. The waiting events are dropped then, and when the client reads
 * again, the watch is resumed at the first revision that was not written. The client does not
 * notice. As with etcd it misses events only after a compaction, which it is told.
 *
 * <p>While a {@link LargeResponse} is under way, only the events of its watch are taken from the
 * queue.
 */
final class WatchSession implements StreamMethod.Session {
  private static final long WINDOW_BYTES_MIN = 16 << 10;
  private static final int ANSWERS_MAX = 256;
  static final int HEAD_BYTES = 96;
  private static final int PAST_REVISIONS_MAX = 1_000; // In one response. As etcd.
  private static final int FRAGMENT_OVERHEAD_BYTES = 512 << 10; // Beside a request. As etcd.
  private static final int COMPACTED_MAX = 128;
  private static final long NO_WATCH = -1;

  private final EventLoopState loop;
  private final WatchService service;
  private final StreamCall call;
  private final Map<Long, EtcdWatch> watches = new HashMap<>();
  // Ids of the newest watches that a compaction has ended. As in etcd, an id stays in use until the
  // client cancels its watch.
  private final Set<Long> compacted = new LinkedHashSet<>();
  private final Deque<Item> waiting = new ArrayDeque<>();
  private int waitingAnswers; // Items in waiting that are answers, not events.
  private final Map<EtcdWatch, Long> slow = new LinkedHashMap<>(); // With the revision to resume.
  // Watches that the replica has ended since the last write.
  private final List<EtcdWatch> ending = new ArrayList<>();
  private LargeResponse large; // Null while none is under way.
  private long nextId;
  private boolean clientDone;
  private boolean hasClosedItems; // Events of closed watches may wait.
  private final ProgressRequests progress =
      new ProgressRequests(watches.values(), this::answerProgress);

  WatchSession(EventLoopState loop, WatchService service, StreamCall call) {
    this.loop = loop;
    this.service = service;
    this.call = call;
  }

  // ---- Requests of the client

  @Override
  public void take(byte[] message) throws InvalidProtocolBufferException {
    WatchRequest request = WatchRequest.parseFrom(message);
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> progress.add();
      case REQUESTUNION_NOT_SET -> {
        // Ignored, as etcd does.
      }
    }
  }

  /** Open watches continue. The call ends with the last of them. */
  @Override
  public void clientDone() {
    clientDone = true;
    call.wake();
  }

  @Override
  public boolean isBusy() {
    return waitingAnswers >= ANSWERS_MAX || progress.waiting() >= ANSWERS_MAX;
  }

  private void create(WatchCreateRequest request) {
    if (request.getStartRevision() < 0) {
      refuse(Errors.of(new Reply.Refused(Refusal.COMPACTED)).getMessage());
      return;
    }
    KeyRange keys = keys(request);
    if (!keys.isSingle() && !keys.isUnbounded() && keys.key().compareTo(keys.end()) >= 0) {
      refuse("mvcc: watcher range is empty");
      return;
    }
    long id = request.getWatchId();
    if (id != 0 && isTaken(id)) {
      refuse("mvcc: duplicate watch ID provided on the WatchStream");
      return;
    }
    try {
      loop.limits().enterWatch(!watches.isEmpty(), EtcdWatch.bytes(keys));
    } catch (ProblemException e) {
      refuse(Errors.of(e).getMessage());
      return;
    }
    EtcdWatch watch = new EtcdWatch(id == 0 ? nextId() : id, keys, request);
    watches.put(watch.id, watch);
    waiting.addLast(watch.place);
    open(watch, watch.startRevision);
    sendNotices(watch, request.getProgressNotify());
  }

  /** As in etcd, an empty key stands for the lowest possible one. */
  private static KeyRange keys(WatchCreateRequest request) {
    Bytes key = bytes(request.getKey());
    return new KeyRange(key.isEmpty() ? KeyRange.UNBOUNDED : key, bytes(request.getRangeEnd()));
  }

  private static Bytes bytes(ByteString string) {
    return Bytes.wrap(string.toByteArray());
  }

  private boolean isTaken(long id) {
    return watches.containsKey(id) || compacted.contains(id);
  }

  private long nextId() {
    while (isTaken(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /** The more watches a call has, the less may wait for each. */
  private long windowBytes() {
    long window = loop.options().inFlight().watchWindowBytes();
    return Math.min(window, Math.max(window / watches.size(), WINDOW_BYTES_MIN));
  }

  private void open(EtcdWatch watch, long startRevision) {

    watch.source =
        loop.replica()
            .watch(
                watch.keys,
                startRevision,
                watch.previous,
                windowBytes(),
                WatchService.measure(watch.unwanted),
                false, // As in etcd, the client decides that for the whole call.
                call.credentials(),
                event -> receive(watch, event));
  }

  private void cancel(long id) {
    EtcdWatch watch = watches.get(id);
    if (large != null && large.watch == watch && call.isWithinMessage()) {
      large.isCanceled = true;
    } else if (large != null && large.watch == watch) {
      close(watch);
      call.send(
          canceled(header(), id, false, 0, "")); // Nothing may come between fragments and this.
    } else if (watch != null) {
      if (watch.state == State.CREATING) {
        watch.place.answer = created(header(), id);
        waitingAnswers++;
      }
      close(watch);
      answer(canceled(header(), id, false, 0, ""));
    } else if (compacted.remove(id)) {
      answer(canceled(header(), id, false, 0, ""));
    }
  }

  private void close(EtcdWatch watch) {
    watch.state = State.CLOSED;
    watch.source.close();
    watches.remove(watch.id);
    loop.vertx().cancelTimer(watch.noticeTimer);
    loop.limits().leaveWatch(!watches.isEmpty(), EtcdWatch.bytes(watch.keys));
    progress.closed(watch);
    if (large != null && large.watch == watch) {
      large = null;
    }
    // The replica no longer counts its events, so they must not stay for a client that does not
    // read.
    hasClosedItems |= !waiting.isEmpty();
  }

  private void refuse(String reason) {
    answer(canceled(header(), NO_WATCH, true, 0, reason));
  }

  private long header() {
    return call.header().revision();
  }

  /** Sends an answer after everything that waits. */
  private void answer(ProtoWriter answer) {
    waiting.addLast(new Item(null, null, answer));
    waitingAnswers++;
    call.wake();
  }

  // ---- Progress

  private void answerProgress(long revision) {
    answer(response(revision == Long.MAX_VALUE ? header() : revision, NO_WATCH));
  }

  /**
   * Sends the progress of a watch while it is quiet, if its client wants that. It also keeps
   * connections open that cannot be pinged.
   */
  private void sendNotices(EtcdWatch watch, boolean isWanted) {
    long idle = loop.options().timeouts().idleMillis() / 2;
    long wanted = isWanted ? loop.options().timeouts().watchProgressMillis() : Long.MAX_VALUE;
    long millis = call.canPing() ? wanted : Math.min(wanted, idle);
    if (millis < Long.MAX_VALUE) {
      // As in etcd, clients that come back together after a failure need not be notified together.
      long first = millis + ThreadLocalRandom.current().nextLong(millis / 10 + 1);
      watch.noticeTimer =
          loop.vertx().setPeriodic(first, millis, none -> call.run(() -> askForNotice(watch)));
    }
  }

  private void askForNotice(EtcdWatch watch) {
    if (watch.isBusy) {
      watch.isBusy = false;
    } else {
      watch.isNoticeDue = true;
      watch.source.progress();
    }
  }

  private void sendNotice(EtcdWatch watch, long revision) {
    watch.isNoticeDue = false;
    if (!watch.isBusy && (!watch.isTooEarly(revision) || !call.canPing())) {
      call.send(response(revision, watch.id));
    }
  }

  // ---- Events of the replica

  private void receive(EtcdWatch watch, WatchEvent event) {
    call.wake();
    if (watch.place.event == null) {
      watch.place.event = event;
      return;
    }
    if (event instanceof WatchEvent.Slow cutOff) {
      slow.put(watch, cutOff.resumeFrom());
      return;
    }
    if (event.isLast()) {
      ending.add(watch);
    }
    if (event instanceof WatchEvent.Progress progress && watch.progress != null) {
      // At most one waits for each watch: those of quiet watches would pile up behind a busy one.
      if (watch.isUpToDate(progress)) {
        watch.progress.event = progress;
      }
      return;
    }
    Item item = new Item(watch, event, null);
    watch.progress = event instanceof WatchEvent.Progress ? item : null;
    waiting.addLast(item);
  }

  /** Drops the waiting events of slow watches, which come again when the watches are resumed. */
  private void dropSlow() {
    if (slow.isEmpty() && !hasClosedItems) {
      return;
    }
    hasClosedItems = false;
    waiting.removeIf(this::drop);
    slow.forEach(
        (watch, revision) -> {
          watch.progress = null;
          waiting.addLast(new Item(watch, new WatchEvent.Slow(watch.id, revision), null));
        });
    slow.clear();
  }

  private boolean drop(Item item) {
    boolean isAnswer = item.answer != null || item == item.watch.place;
    if (isAnswer || !slow.containsKey(item.watch)) {
      return !isAnswer && item.watch.state == State.CLOSED;
    }
    if (item.event instanceof WatchEvent.Changes changed) {
      slow.merge(item.watch, changed.revision(), Math::min);
    }
    return true;
  }

  /**
   * Treats ended watches as slow if their changes cannot be written now, because the replica no
   * longer counts those. When such a watch is resumed, it comes to the same end.
   */
  private void dropEnding() {
    if (!ending.isEmpty()) {
      Set<EtcdWatch> ended = new HashSet<>(ending);
      ending.clear();
      for (Item item : waiting) {
        if (item.event instanceof WatchEvent.Changes changed && ended.contains(item.watch)) {
          slow.merge(item.watch, changed.revision(), Math::min);
        }
      }
      dropSlow();
    }
  }

  /** Takes the next item that can be sent now; null if there is none. */
  private Item nextItem() {
    for (Iterator<Item> items = waiting.iterator(); items.hasNext(); ) {
      Item item = items.next();
      if (large == null || item.watch == large.watch) {
        if (item.isAwaited() || !call.hasRoomFor(item.bytes())) {
          return null;
        }
        items.remove();
        return item;
      }
    }
    return null;
  }

  @Override
  public void write() {
    dropSlow();
    List<EtcdWatch> written = new ArrayList<>();
    for (Item item = nextItem(); item != null; item = nextItem()) {
      if (item.event instanceof WatchEvent.Changes && item.watch.writtenBytes == 0) {
        written.add(item.watch);
      }
      if (item.answer != null) {
        waitingAnswers--;
        call.send(item.answer);
      } else {
        if (item.watch.progress == item) {
          item.watch.progress = null;
        }
        if (item.watch.state != State.CLOSED) {
          write(item.watch, item.event);
        }
      }
    }
    for (EtcdWatch watch : written) {
      if (watch.writtenBytes > 0) {
        watch.source.credit(watch.writtenBytes);
        watch.writtenBytes = 0;
      }
    }
    dropEnding();
    if (clientDone && watches.isEmpty() && waiting.isEmpty()) {
      call.finish();
    }
  }

  private void write(EtcdWatch watch, WatchEvent event) {
    if (large != null && isBrokenBy(event)) {
      call.fail(
          Errors.error(GrpcCode.UNAVAILABLE, "watch interrupted within a revision; resume it"));
    } else if (event instanceof WatchEvent.Part part) {
      part(watch, part);
    } else if (event instanceof WatchEvent.Changed changed) {
      changed(watch, withMoreOfThePast(watch, changed));
    } else if (event instanceof WatchEvent.Progress progress) {
      progress(watch, progress);
    } else if (event instanceof WatchEvent.Compacted end) {
      compacted(watch, end.compactRevision());
    } else if (event instanceof WatchEvent.Slow slow) {
      resume(watch, slow.resumeFrom());
    } else {
      ended(watch, (WatchEvent.Ended) event);
    }
  }

  /** Whether the large response can neither be finished nor be followed by its watch's end. */
  private boolean isBrokenBy(WatchEvent event) {
    return event instanceof WatchEvent.Changes changes
        ? !large.isContinuedBy(changes)
        : event.isLast() && !(event instanceof WatchEvent.Slow) && call.isWithinMessage();
  }

  private void part(EtcdWatch watch, WatchEvent.Part part) {
    if (!watch.fragment && part.messageBytes() > LargeResponse.EVENT_BYTES_MAX) {
      String reason =
          Text.format(
              "etcdserver: revision %d is too large for one response: it takes %d bytes, the limit is %d; watch with fragment, or without prev_kv",
              part.revision(), part.messageBytes(), LargeResponse.EVENT_BYTES_MAX);
      close(watch);
      call.send(canceled(header(), watch.id, false, 0, reason));
      return;
    }
    large = large == null ? new LargeResponse(call, watch, part) : large;
    large.send(part);
    watch.writtenBytes += part.bytes();
    if (part.completes()) {
      boolean isCanceled = large.isCanceled;
      large = null;
      if (isCanceled) {
        cancel(watch.id);
      }
    }
  }

  private void compacted(EtcdWatch watch, long compactRevision) {
    close(watch);
    compacted.add(watch.id);
    if (compacted.size() > COMPACTED_MAX) {
      compacted.remove(compacted.iterator().next());
    }
    call.send(canceled(0, watch.id, false, compactRevision, "")); // As etcd, without a revision.
  }

  private void ended(EtcdWatch watch, WatchEvent.Ended event) {
    boolean isDenied = event.refusal() != null;
    boolean isNew = watch.state == State.CREATING;
    if (!isNew && !isDenied) {
      call.fail(LongCalls.serverStopped()); // The client resumes elsewhere.
      return;
    }
    close(watch);
    String reason = event.reason();
    if (isDenied) {
      reason = Errors.of(new Reply.Refused(event.refusal(), false, reason)).asGoSaysIt();
    }
    call.send(canceled(header(), isNew ? NO_WATCH : watch.id, isNew, 0, reason));
  }

  private void resume(EtcdWatch watch, long revision) {
    watch.writtenBytes = 0;
    open(watch, revision);
    progress.resumed(watch);
  }

  private void progress(EtcdWatch watch, WatchEvent.Progress report) {
    watch.pastRevision = report.revision();
    if (large != null) {
      return;
    } // The watch is not up to date, and has been created.

    if (watch.state == State.CREATING) {
      watch.state = State.OPEN;
      call.send(created(report.revision(), watch.id));
    }
    if (watch.isNoticeDue && watch.isUpToDate(report)) {
      sendNotice(watch, report.revision());
    }
    progress.reported(watch, report);
  }

  /** As in etcd, past revisions come in one response as far as they fit, new ones each alone. */
  private List<WatchEvent.Changed> withMoreOfThePast(EtcdWatch watch, WatchEvent.Changed first) {
    List<WatchEvent.Changed> together = new ArrayList<>();
    long bytes = 0;
    WatchEvent.Changed next = first;
    while (next != null) {
      together.add(next);
      bytes += next.bytes();
      next = together.size() < PAST_REVISIONS_MAX ? nextOfThePast(watch) : null;
      if (next != null && call.hasRoomFor(bytes + next.bytes())) {
        waiting.removeFirst();
      } else {
        next = null;
      }
    }
    return together;
  }

  /** The next waiting event if it is one of the past of the same watch, else null. */
  private WatchEvent.Changed nextOfThePast(EtcdWatch watch) {
    Item item = waiting.peekFirst();
    return item != null
            && item.watch == watch
            && item.event instanceof WatchEvent.Changed changed
            && changed.revision() <= watch.pastRevision
        ? changed
        : null;
  }

  private void changed(EtcdWatch watch, List<WatchEvent.Changed> together) {
    byte[] events = service.events(together, watch.unwanted);
    long revision = together.get(together.size() - 1).revision();
    if (events.length > 0) {
      watch.isBusy = true;
      int bytesMax =
          watch.fragment
              ? loop.options().request().maxBytes() + FRAGMENT_OVERHEAD_BYTES - HEAD_BYTES
              : Integer.MAX_VALUE;
      int start = 0;
      while (start < events.length) {
        int end = WatchService.endOfFragment(events, start, bytesMax);
        boolean isWhole = end - start == events.length;
        byte[] part = isWhole ? events : Arrays.copyOfRange(events, start, end);
        events(watch, revision, part, end < events.length);
        start = end;
      }
    }
    for (WatchEvent.Changed changed : together) {
      watch.writtenBytes += changed.bytes();
    }
  }

  private void events(EtcdWatch watch, long revision, byte[] events, boolean fragment) {
    ProtoWriter out = new ProtoWriter(HEAD_BYTES + events.length);
    call.send(call.withHeader(out.raw(events).bool(7, fragment).number(2, watch.id), revision));
  }

  // ---- Responses

  private ProtoWriter created(long revision, long id) {
    return call.withHeader(new ProtoWriter(HEAD_BYTES).bool(3, true).number(2, id), revision);
  }

  private ProtoWriter canceled(
      long revision, long id, boolean isNew, long compactRevision, String reason) {
    return call.withHeader(
        new ProtoWriter(HEAD_BYTES + reason.length())
            .text(6, reason)
            .number(5, compactRevision)
            .bool(4, true)
            .bool(3, isNew)
            .number(2, id),
        revision);
  }

  /** A response without events: how far a watch, or all of them, have come. */
  private ProtoWriter response(long revision, long id) {
    return call.withHeader(new ProtoWriter(HEAD_BYTES).number(2, id), revision);
  }

  @Override
  public void closed() {
    waiting.clear();
    int left = watches.size();
    for (EtcdWatch watch : watches.values()) {
      watch.source.close();
      loop.vertx().cancelTimer(watch.noticeTimer);
      loop.limits().leaveWatch(--left > 0, EtcdWatch.bytes(watch.keys));
    }
    watches.clear();
  }
}
