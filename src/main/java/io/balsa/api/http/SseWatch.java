package io.balsa.api.http;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.ReplicaClient;
import io.balsa.bus.WatchHandle;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.port.EncodedEvents;
import io.balsa.port.EventLoopState;
import io.balsa.port.PumpedWatch;
import io.balsa.port.ResponseStream;
import io.balsa.port.UnbufferedResponse;
import io.balsa.port.WatchPump;
import io.balsa.protocol.Fields;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * {@code /v1/watch}: one watch as a stream of server-sent events, one event per revision.
 *
 * <p>The parts of a large revision are written as one event. If the watch ends between them, the
 * stream ends within that event: clients drop it, and resume before it.
 *
 * <p>The head of the response goes out with the first event: a client that has it knows that the
 * watch is in place.
 */
final class SseWatch extends PumpedWatch implements WatchPump.Outlet, ResponseStream.Producer {
  private static final List<String> PARAMETERS =
      List.of("prefix", "suffix", "key", "from", "previous");
  private static final String LAST_EVENT_ID = "Last-Event-ID";
  // A header, because members of earlier releases refuse a parameter that they do not know.
  private static final String ALIVE = "Balsa-Alive-Ms";
  private static final long ALIVE_MILLIS_MIN = 250;
  private static final long ALIVE_MILLIS_MAX = 60_000;
  private static final int OK = 200;
  private static final long NO_TIMER = -1; // Vert.x counts from 0.
  // No length is announced. With this the pump notices when a reopened watch lacks previous items.
  private static final ChangeBytes PREVIOUS_ITEMS =
      (change, valueLength, previousLength) -> change.previous() == null ? 0 : 1;
  private static final EncodedEvents.Form WHOLE =
      changed -> {
        JsonText whole = new JsonText();
        whole.raw(id(changed.revision()));
        changes(whole, changed, true, true);
        whole.raw("\n");
        return whole.take().getBytes();
      };

  private final EventLoopState loop;
  private final Exchange exchange;
  private final WatchedKeys keys;
  private final boolean previous;
  private final long aliveMillis; // The interval of heartbeats; 0 for none.
  private final ResponseStream out;
  private final WatchPump pump = new WatchPump(this);
  private final Promise<Void> over = Promise.promise();
  private ReplicaClient.Watch source;
  // Null between events, because the memory budget does not cover a buffer for each idle watch.
  private JsonText eventText;
  private long aliveTimer = NO_TIMER;
  private long unwrittenBytes; // The credit of the changes that are sent and not yet written.
  private boolean isPinging;
  private boolean isWatching = true;

  /** Opens the watch that the request asks for. */
  static void serve(Exchange exchange) {
    Query query = exchange.query(PARAMETERS);
    WatchedKeys keys = Requests.watched(query);
    boolean previous = query.flag("previous", false);
    long from = query.number("from", 1, Long.MAX_VALUE, 0);
    String last = exchange.request().getHeader(LAST_EVENT_ID);
    if (last != null) {
      from = Fields.wholeNumber(LAST_EVENT_ID, last, 0, Long.MAX_VALUE - 1) + 1;
    }
    String alive = exchange.request().getHeader(ALIVE);
    long aliveMillis =
        alive == null ? 0 : Fields.wholeNumber(ALIVE, alive, ALIVE_MILLIS_MIN, ALIVE_MILLIS_MAX);
    exchange.enterWatch();
    new SseWatch(exchange, keys, from, previous, aliveMillis).begin();
  }

  private SseWatch(
      Exchange exchange, WatchedKeys keys, long from, boolean previous, long aliveMillis) {
    super(from);
    this.loop = exchange.loop();
    this.exchange = exchange;
    this.keys = keys;
    this.previous = previous;
    this.aliveMillis = aliveMillis;
    this.out = new ResponseStream(loop, this);
  }

  private void begin() {
    UnbufferedResponse.mark(exchange.response())
        .setChunked(true)
        .putHeader(HttpHeaders.CONTENT_TYPE, "text/event-stream")
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    pump.open(this);
    exchange.stream(this::serverStops);
    exchange.whenOver(this::close);
  }

  @Override
  protected WatchHandle open(long revision, Handler<WatchEvent> handler) {
    long window = loop.options().inFlight().watchWindowBytes();
    source =
        loop.replica()
            .watch(
                keys,
                revision,
                previous,
                window,
                PREVIOUS_ITEMS,
                true,
                exchange.credentials(),
                handler);
    return source;
  }

  /**
   * A stream with nothing buffered never waits for the response pool, or the replica would cut off
   * a client that reads. The replica's pool bounds these events until the socket has taken them.
   */
  @Override
  public boolean hasRoomFor(long bytes) {
    return out.hasRoomFor(0);
  }

  @Override
  public void wake() {
    out.wake();
  }

  /** A client that has read all was not slow: its acknowledgement was, on a busy member. */
  @Override
  protected boolean reopensAfterCutOff() {
    return out.isDrained();
  }

  @Override
  protected void write(WatchEvent event) {
    if (aliveMillis > 0 && aliveTimer == NO_TIMER) {
      long delayMillis =
          firstPingMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), aliveMillis);
      aliveTimer = loop.vertx().setPeriodic(delayMillis, aliveMillis, none -> ping());
      alive(); // The first tells the client that this member sends them.
      if (event instanceof WatchEvent.Progress first && !isUpToDate(first)) {
        source.progress(); // A client that resumes learns without delay when it has caught up.
      }
    }
    if (event instanceof WatchEvent.Changes changes) {
      changes(changes);
    } else if (event instanceof WatchEvent.Progress progress) {
      text().raw(progress.complete() ? id(progress.revision()) : "");
      event(
          "progress",
          json -> {
            json.number("revision", progress.revision());
            json.flag("complete", progress.complete());
          });
    } else if (!out.isDrained() && loop.responses().isCrowded()) {
      cutOff(); // The replica no longer counts what the client has yet to read.
    } else {
      if (!pump.isWithinRevision(this)) {
        lastEvent(event);
      }
      closeWatch();

      exchange.inTime(over.future()); // A client that reads no more must not stay for ever.
    }
  }

  private void changes(WatchEvent.Changes changes) {
    if (changes instanceof WatchEvent.Part part) {
      changes(text(), part, part.offset() == 0, part.completes());
      // Some clients take an id at once: that of an event which may be cut short comes last.
      if (part.completes()) {
        text().raw(id(part.revision()) + "\n");
      }
      sendText();
    } else {
      byte[] event = loop.encoded().of((WatchEvent.Changed) changes, WHOLE);
      out.send(buffer -> buffer.appendBytes(event));
    }
    unwrittenBytes += changes.bytes();
  }

  /** Writes the type and data of an event, or the piece of them that has these changes. */
  private static void changes(
      JsonText text, WatchEvent.Changes changes, boolean isFirst, boolean isLast) {
    if (isFirst) {
      text.raw("event: change\ndata: ");
      text.object();
      text.number("revision", changes.revision());
      text.array("changes");
    }
    for (Change change : changes.changes()) {
      ItemJson.write(text, change);
    }
    if (isLast) {
      text.endArray();
      text.endObject();
      text.raw("\n");
    }
  }

  private void lastEvent(WatchEvent event) {
    if (event instanceof WatchEvent.Compacted compacted) {
      event("compacted", json -> json.number("compactRevision", compacted.compactRevision()));
    } else if (event instanceof WatchEvent.Slow slow) {
      event("slow", json -> json.number("resumeFrom", slow.resumeFrom()));
    } else if (event instanceof WatchEvent.Ended ended && !ended.isRetriable()) {
      Problem problem = Problem.of(ended);
      event(
          "denied",
          json -> {
            json.number("status", problem.status());
            json.text("kind", problem.kind());
            json.text("detail", problem.detail());
          });
    } else {
      Problem problem = Problem.of((WatchEvent.Ended) event);
      event(
          "ended",
          json -> {
            json.text("reason", problem.detail());
            json.text("kind", problem.kind());
          });
    }
  }

  private static String id(long revision) {
    return "id: " + revision + "\n";
  }

  private void event(String type, Consumer<JsonText> fields) {
    JsonText text = text();
    text.raw("event: " + type + "\ndata: ");
    text.object();
    fields.accept(text);
    text.endObject();
    text.raw("\n\n");
    sendText();
  }

  private JsonText text() {
    if (eventText == null) {
      eventText = new JsonText();
    }
    return eventText;
  }

  private void sendText() {
    out.send(buffer -> buffer.appendBuffer(eventText.take()));
    if (!pump.isWithinRevision(this)) {
      eventText = null;
    }
  }

  /**
   * Returns the delay of a heartbeat timer's first run. It is a little shorter than the interval,
   * so that the timers of many watches fire together. They then share one wake-up of the event loop
   * and one ping of the replica, which cost more than writing a heartbeat.
   */
  static long firstPingMillis(long nowMillis, long intervalMillis) {
    return intervalMillis - Math.floorMod(nowMillis, ALIVE_MILLIS_MIN);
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
                if (isWatching && out.isDrained() && !pump.isWithinRevision(this)) {
                  alive();
                }
              });
    }
  }

  private void alive() {
    event("alive", json -> json.number("intervalMs", aliveMillis));
  }

  /** The stream of an ended watch counts in the pool until the socket has taken all of it. */
  @Override
  public void produce() {
    pump.write();
    if (!isWatching && out.isDrained()) {
      end();
    }
  }

  @Override
  public Future<Void> write(Buffer part) {
    long bytes = unwrittenBytes;
    unwrittenBytes = 0;
    return exchange
        .response()
        .write(part)
        .andThen(ifSucceeded(none -> pump.acknowledge(this, bytes)));
  }

  @Override
  public void cutOff() {
    exchange.breakOff();
  }

  private void serverStops() {
    pump.write(); // The last progress report may still be queued.
    end();
  }

  /** Ends the stream where it is. Without a last event, the client goes on elsewhere. */
  private void end() {
    Buffer rest = out.close();
    if (exchange.settle(OK)) {
      exchange.response().end(rest);
    }
  }

  private void close() {
    closeWatch();
    out.close();
    over.complete();
  }

  private void closeWatch() {
    if (isWatching) {
      isWatching = false;
      pump.close(this);
      loop.vertx().cancelTimer(aliveTimer);
    }
  }
}
