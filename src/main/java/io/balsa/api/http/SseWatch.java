package io.balsa.api.http;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.ReplicaClient;
import io.balsa.bus.WatchHandle;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.port.EventLoopState;
import io.balsa.port.PumpedWatch;
import io.balsa.port.ResponseStream;
import io.balsa.port.UnbufferedResponse;
import io.balsa.port.WatchPump;
import io.balsa.protocol.Fields;
import io.balsa.protocol.JsonWriter;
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
 * {@code /v1/watch}: one watch as a stream of events, one event per revision. They are server-sent
 * events, unless the client asks for the binary {@link EventEncoding}.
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
  private static final String ALIVE = "Balsa-Alive-Ms";
  private static final long ALIVE_MILLIS_MIN = 250;
  private static final long ALIVE_MILLIS_MAX = 60_000;
  private static final int OK = 200;
  private static final long NO_TIMER = -1; // Vert.x counts from 0.
  // No length is announced. With this the pump notices when a reopened watch lacks previous items.
  private static final ChangeBytes PREVIOUS_ITEMS =
      (change, valueLength, previousLength) -> change.previous() == null ? 0 : 1;

  private final EventLoopState loop;
  private final Exchange exchange;
  private final EventEncoding encoding;
  private final WatchedKeys keys;
  private final boolean previous;
  private final long aliveMillis; // The interval of heartbeats; 0 for none.
  private final ResponseStream out;
  private final WatchPump pump = new WatchPump(this);
  private final Promise<Void> over = Promise.promise();
  private ReplicaClient.Watch source;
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
    EventEncoding encoding = EventEncoding.of(exchange.acceptedFormat());
    exchange.enterWatch();
    new SseWatch(exchange, encoding, keys, from, previous, aliveMillis).begin();
  }

  private SseWatch(
      Exchange exchange,
      EventEncoding encoding,
      WatchedKeys keys,
      long from,
      boolean previous,
      long aliveMillis) {
    super(from);
    this.loop = exchange.loop();
    this.exchange = exchange;
    this.encoding = encoding;
    this.keys = keys;
    this.previous = previous;
    this.aliveMillis = aliveMillis;
    this.out = new ResponseStream(loop, this);
  }

  private void begin() {
    UnbufferedResponse.mark(exchange.response())
        .setChunked(true)
        .putHeader(HttpHeaders.CONTENT_TYPE, encoding.mediaType())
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
    switch (event) {
      case WatchEvent.Changed changed -> changes(changed, loop.encoded().of(changed, encoding));
      case WatchEvent.Part part ->
          changes(part, encoding.changes(part, part.offset() == 0, part.completes()));
      case WatchEvent.Progress progress ->
          event(
              "progress",
              progress.complete() ? progress.revision() : EventEncoding.NO_ID,
              json -> {
                json.number("revision", progress.revision());
                json.flag("complete", progress.complete());
              });
      case WatchEvent.Compacted(_, long revision) ->
          endWith(() -> event("compacted", json -> json.number("compactRevision", revision)));
      case WatchEvent.Slow slow ->
          endWith(() -> event("slow", json -> json.number("resumeFrom", slow.resumeFrom())));
      case WatchEvent.Ended ended -> endWith(() -> endedEvent(ended));
      case WatchEvent.Probe _ -> {} // No watch receives a probe.
    }
  }

  private void endWith(Runnable lastEvent) {
    if (!out.isDrained() && loop.responses().isCrowded()) {
      cutOff(); // The replica no longer counts what the client has yet to read.
      return;
    }
    if (!pump.isWithinRevision(this)) {
      lastEvent.run();
    }
    closeWatch();
    exchange.inTime(over.future()); // A client that reads no more must not stay for ever.
  }

  private void changes(WatchEvent.Changes changes, byte[] event) {
    out.send(buffer -> buffer.appendBytes(event));
    unwrittenBytes += changes.bytes();
  }

  private void endedEvent(WatchEvent.Ended ended) {
    Problem problem = Problem.of(ended);
    if (!ended.isRetriable()) {
      event(
          "denied",
          json -> {
            json.number("status", problem.status());
            json.text("kind", problem.kind());
            json.text("detail", problem.detail());
          });
    } else {
      event(
          "ended",
          json -> {
            json.text("reason", problem.detail());
            json.text("kind", problem.kind());
          });
    }
  }

  private void event(String type, Consumer<JsonWriter> fields) {
    event(type, EventEncoding.NO_ID, fields);
  }

  private void event(String type, long id, Consumer<JsonWriter> fields) {
    out.send(buffer -> buffer.appendBytes(encoding.event(type, id, fields)));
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
