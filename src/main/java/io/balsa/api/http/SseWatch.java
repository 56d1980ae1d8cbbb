package io.balsa.api.http;

import io.balsa.bus.WatchHandle;
import io.balsa.engine.request.WatchEvent;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.port.EventLoopState;
import io.balsa.port.PumpedWatch;
import io.balsa.port.WatchPump;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.util.function.Consumer;

/**
 * One watch as a stream of server-sent events, one event per revision. Changes are encoded in
 * chunks as the socket takes them, and acknowledged when it has taken their text.
 *
 * <p>The parts of a large revision are written as one event. If the watch ends between them, the
 * stream ends within that event: clients drop it, and resume before it.
 *
 * <p>The head of the response goes out with the first event: a client that has it knows that the
 * watch is in place.
 */
final class SseWatch extends PumpedWatch implements WatchPump.Outlet {
  private static final CharSequence EVENT_STREAM = HttpHeaders.createOptimized("text/event-stream");
  private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");
  private static final int OK = 200;
  private static final long NO_TIMER = -1; // Vert.x counts from 0.
  private static final int CHUNK_BYTES = 32 << 10;
  // No length is announced. With this the pump notices when a reopened watch lacks previous items.
  private static final ChangeBytes PREVIOUS_ITEMS =
      (change, valueLength, previousLength) -> change.previous() == null ? 0 : 1;

  private final WatchPump pump = new WatchPump(this, WatchPump.OnSlow.END);
  private final JsonText text = new JsonText();
  private final EventLoopState loop;
  private final Exchange exchange;
  private final PacedResponse paced;
  private final KeyRange keys;
  private final boolean previous;
  private final long aliveMillis;
  private long aliveTimer = NO_TIMER;
  private Runnable onEnd;
  private WatchEvent.Changes current; // Of which some changes are encoded; null for none.
  private int currentChanges;
  private long encodedBytes; // The credit of the changes that are complete in the text.
  private long unreadBytes; // Counted as sending.
  private boolean isPinging;
  private boolean isScheduled;
  private boolean isEnded;
  private boolean isGone; // Nothing waits for the socket any more.

  /**
   * A stream that is not open yet.
   *
   * @param aliveMillis the interval of heartbeats; 0 for none
   */
  SseWatch(
      EventLoopState loop,
      Exchange exchange,
      KeyRange keys,
      long from,
      boolean previous,
      long aliveMillis) {
    super(from);
    this.loop = loop;
    this.exchange = exchange;
    this.paced = new PacedResponse(exchange.response(), this::writeOrAbort);
    this.keys = keys;
    this.previous = previous;
    this.aliveMillis = aliveMillis;
  }

  /** Opens the watch; {@code ended} runs once, when it is over. */
  void begin(Runnable ended) {
    onEnd = ended;
    HttpServerResponse response = exchange.response();
    response.setStatusCode(OK).setChunked(true);
    response.putHeader(HttpHeaders.CONTENT_TYPE, EVENT_STREAM);
    response.putHeader(HttpHeaders.CACHE_CONTROL, NO_STORE);
    response.closeHandler(none -> gone());
    response.exceptionHandler(failure -> gone());
    exchange.client().begin(); // The stream goes on when the request is counted.
    exchange.settle(OK);
    pump.open(this);
    if (response.closed()) {
      gone(); // The client was gone before anybody listened for that.
    }
  }

  @Override
  protected WatchHandle open(long revision, Handler<WatchEvent> handler) {
    long window = loop.options().inFlight().watchWindowBytes();
    return loop.replica()
        .watch(
            keys,
            revision,
            previous,
            window,
            PREVIOUS_ITEMS,
            true,
            exchange.credentials(),
            handler);
  }

  @Override
  public void wake() {
    if (!isScheduled) {
      isScheduled = true; // Once for all events of this turn.
      loop.vertx()
          .runOnContext(
              none -> {
                isScheduled = false;
                paced.proceed();
              });
    }
  }

  @Override
  public boolean hasRoomFor(long bytes, boolean isLast) {
    return current == null && (isLast || paced.hasRoom());
  }

  /** An event that cannot be written must not be skipped: the client resumes before it. */
  private void writeOrAbort() {
    try {
      do {
        encodeChanges();
        pump.write();
      } while (flush());
    } catch (RuntimeException | Error e) {
      abort();
      throw e;
    }
    countUnread();
  }

  /** Hands the text to the socket; whether there was any. */
  private boolean flush() {
    if (isEnded || text.size() == 0) {
      return false;
    }
    long bytes = encodedBytes;
    encodedBytes = 0;
    paced.write(text.take(), () -> pump.acknowledge(this, bytes));
    return true;
  }

  /** Counts what the replica no longer does, or drops the client if there is no room for that. */
  private void countUnread() {
    long bytes = isGone ? 0 : uncountedBytes();
    if (loop.responses().tryCountUnread(bytes - unreadBytes)) {
      unreadBytes = bytes;
    } else {
      abort();
    }
  }

  @Override
  protected void write(WatchEvent event) {
    if (aliveMillis > 0 && aliveTimer == NO_TIMER) {
      aliveTimer = loop.vertx().setPeriodic(aliveMillis, none -> ping());
      alive(); // The first tells the client that this member sends them.
    }
    if (event instanceof WatchEvent.Changes changes) {
      beginChanges(changes);
    } else if (event instanceof WatchEvent.Progress progress) {
      // Before the first revision wanted an id would make a resumed stream begin too early.
      boolean isExact = progress.complete() && progress.revision() >= startRevision - 1;
      text.raw(isExact ? id(progress.revision()) : "");
      event("progress", json -> json.number("revision", progress.revision()));
    } else {
      if (!pump.isWithinRevision(this)) {
        lastEvent(event);
      }
      end();
    }
  }

  private void lastEvent(WatchEvent event) {
    if (event instanceof WatchEvent.Compacted compacted) {
      event("compacted", json -> json.number("compactRevision", compacted.compactRevision()));
    } else if (event instanceof WatchEvent.Slow slow) {
      event("slow", json -> json.number("resumeFrom", slow.resumeFrom()));
    } else if (event instanceof WatchEvent.Ended ended && ended.refusal() != null) {
      Problem problem = Problem.of(ended.refusal(), ended.reason());
      event(
          "denied",
          json -> {
            json.number("status", problem.status());
            json.text("kind", problem.kind());
            json.text("detail", problem.detail());
          });
    } else {
      event("ended", json -> json.text("reason", ((WatchEvent.Ended) event).reason()));
    }
  }

  private void beginChanges(WatchEvent.Changes changes) {
    if (!(changes instanceof WatchEvent.Part part) || part.offset() == 0) {
      // Some clients take an id at once: that of an event which may be cut short comes last.
      text.raw(changes instanceof WatchEvent.Part ? "" : id(changes.revision()));
      text.raw("event: change\ndata: ");
      text.object();
      text.number("revision", changes.revision());
      text.array("changes");
    }
    current = changes;
    currentChanges = 0;
    encodeChanges();
  }

  private void encodeChanges() {
    while (current != null && paced.hasRoom()) {
      ItemJson.write(text, current.changes().get(currentChanges++));
      if (currentChanges == current.changes().size()) {
        if (!pump.isWithinRevision(this)) {
          text.endArray();
          text.endObject();
          text.raw(
              "\n" + (current instanceof WatchEvent.Part ? id(current.revision()) : "") + "\n");
        }
        encodedBytes += current.bytes();
        current = null;
      }
      if (text.size() >= CHUNK_BYTES) {
        flush();
      }
    }
  }

  private static String id(long revision) {
    return "id: " + revision + "\n";
  }

  private void event(String type, Consumer<JsonText> fields) {
    text.raw("event: " + type + "\ndata: ");
    text.object();
    fields.accept(text);
    text.endObject();
    text.raw("\n\n");
  }

  /** Sends a heartbeat only if the replica responds: it may run on another event loop. */
  private void ping() {
    if (!isPinging) {
      isPinging = true;
      loop.replica()
          .ping()
          .onSuccess(
              pong -> {
                isPinging = false;
                if (!isEnded && hasRoomFor(0, false) && !pump.isWithinRevision(this)) {
                  alive();
                  paced.proceed();
                }
              });
    }
  }

  private void alive() {
    event("alive", json -> json.number("intervalMs", aliveMillis));
  }

  /** Ends the stream where it is; the client goes on elsewhere. */
  void end() {
    if (close()) {
      // A client that does not even take the end must not hold its connection for ever.
      long timer = loop.vertx().setTimer(loop.options().timeouts().idleMillis(), none -> abort());
      exchange
          .response()
          .end(text.take())
          .onComplete(
              done -> {
                loop.vertx().cancelTimer(timer);
                gone();
              });
    }
  }

  private void abort() {
    gone();
    exchange.abort();
  }

  private void gone() {
    isGone = true;
    countUnread();
    close();
  }

  /** Closes the watch; whether it was open until now. */
  private boolean close() {
    if (isEnded) {
      return false;
    }
    isEnded = true;
    current = null;
    pump.close(this);
    loop.vertx().cancelTimer(aliveTimer);
    exchange.client().end();
    onEnd.run();
    return true;
  }
}
