package io.balsa.api.http;

import io.balsa.bus.ReplicaClient;
import io.balsa.engine.request.WatchEvent;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.port.EventLoopState;
import io.balsa.port.InFlightLimits;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * One watch as a stream of server-sent events, one event per revision.
 *
 * <p>Events wait here as the store's own values and become text only when the socket takes it. The
 * credit of an event goes back to the replica when its text is written out; so a client that does
 * not read holds up one window of changes and a part of text, and the replica cuts it off.
 *
 * <p>A large revision comes in parts, which are written as one event. If the watch ends between
 * them, the stream ends within that event: clients drop it, and resume before it.
 *
 * <p>The head of the response goes out with the first event: a client that has it knows that the
 * watch is in place.
 */
final class SseWatch {
  private static final CharSequence EVENT_STREAM = HttpHeaders.createOptimized("text/event-stream");
  private static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");
  private static final int OK = 200;
  private static final long NO_TIMER = -1; // Vert.x counts from 0.
  private static final int PART_BYTES = 32 << 10;

  private final EventLoopState loop;
  private final Exchange exchange;
  private final HttpServerResponse response;
  private final long from;
  private final Consumer<SseWatch> onEnd;
  private final PacedResponse paced;
  private final JsonText text = new JsonText();
  private final Deque<WatchEvent> waiting = new ArrayDeque<>();
  private ReplicaClient.Watch watch;
  private long windowBytes;
  private long aliveMillis; // 0 for a client that wants no signs of life.
  private long aliveTimer = NO_TIMER;
  private boolean isPinging;
  private WatchEvent.Changes current; // Of which some changes are written already.
  private int currentChanges;
  private long drainedBytes; // Written out, their credit not returned yet.
  private long owedBytes; // Received, and not written out.
  private long leftoverBytes; // Counted as sending since the replica has ended the watch.
  private boolean isWithinRevision; // Some parts are written.
  private boolean scheduled;
  private boolean ended;

  /**
   * A stream that is not open yet.
   *
   * @param from the first revision wanted, 0 for whatever comes
   */
  SseWatch(EventLoopState loop, Exchange exchange, long from, Consumer<SseWatch> onEnd) {
    this.loop = loop;
    this.exchange = exchange;
    this.response = exchange.response();
    this.paced = new PacedResponse(response, this::writeOrAbort);
    this.from = from;
    this.onEnd = onEnd;
  }

  /**
   * Opens the watch.
   *
   * @param aliveMillis how often the client wants a sign of life; 0 for never
   */
  void open(KeyRange keys, boolean previous, long aliveMillis) {
    this.aliveMillis = aliveMillis;
    response.setStatusCode(OK).setChunked(true);
    response.putHeader(HttpHeaders.CONTENT_TYPE, EVENT_STREAM);
    response.putHeader(HttpHeaders.CACHE_CONTROL, NO_STORE);
    response.closeHandler(none -> closed());
    response.exceptionHandler(failure -> closed());
    exchange.client().begin(); // The stream goes on when the request is counted.
    exchange.settle(OK);
    windowBytes = loop.options().inFlight().watchWindowBytes();
    watch =
        loop.replica()
            .watch(
                keys,
                from,
                previous,
                windowBytes,
                ChangeBytes.NONE,
                true,
                exchange.credentials(),
                this::receive);
    if (response.closed()) {
      closed(); // The client was gone before anybody listened for that.
    }
  }

  /** Ends the stream where it is; the client goes on elsewhere. */
  void end() {
    if (!ended) {
      ended = true;
      waiting.clear();
      watch.close();
      loop.vertx().cancelTimer(aliveTimer);
      exchange.client().end();
      onEnd.accept(this);
      finish(response.end(text.take()));
    }
  }

  private void receive(WatchEvent event) {
    if (ended) {
      return;
    }
    if (aliveMillis > 0 && aliveTimer == NO_TIMER) {
      aliveTimer = loop.vertx().setPeriodic(aliveMillis, none -> ping());
      alive(); // The first tells the client that this member sends them.
    }
    if (event instanceof WatchEvent.Slow slow) {
      waiting.addLast(withoutWaiting(slow));
    } else {
      if (event instanceof WatchEvent.Progress
          && waiting.peekLast() instanceof WatchEvent.Progress) {
        waiting.removeLast(); // The later one says it all.
      }
      waiting.addLast(event);
    }
    if (event instanceof WatchEvent.Changes changes) {
      owedBytes += changes.bytes();
    } else if (event.isLast() && !holdLeftover()) {
      closed();
      exchange.abort();
      return;
    }
    if (!scheduled) {
      scheduled = true; // Once for all events of this turn.
      loop.vertx()
          .runOnContext(
              none -> {
                scheduled = false;
                paced.proceed();
              });
    }
  }

  /** Gives a sign of life if the replica gives one: it may run on another event loop. */
  private void ping() {
    if (!isPinging) {
      isPinging = true;
      loop.replica()
          .ping()
          .onSuccess(
              pong -> {
                isPinging = false;
                if (!ended && !hasMore() && !isWithinRevision && paced.hasRoom()) {
                  alive();
                  paced.write(text.take(), () -> {});
                }
              });
    }
  }

  private void alive() {
    number("", "alive", "intervalMs", aliveMillis);
  }

  /** Counts what the client has yet to read of an ended watch; false if there is no room. */
  private boolean holdLeftover() {
    InFlightLimits limits = loop.limits();
    if (owedBytes > 0 && limits.sendingBytes() > limits.sendingBytesMax() / 2) {
      return false;
    }
    leftoverBytes = owedBytes;
    limits.countSending(leftoverBytes);
    return true;
  }

  private void releaseLeftover() {
    loop.limits().countSending(-leftoverBytes);
    leftoverBytes = 0;
  }

  /** Drops what a slow client did not take: it comes again when the client resumes from there. */
  private WatchEvent.Slow withoutWaiting(WatchEvent.Slow slow) {
    long resumeFrom = slow.resumeFrom();
    for (WatchEvent event : waiting) {
      if (event instanceof WatchEvent.Changes changed) {
        resumeFrom = Math.min(resumeFrom, changed.revision());
        owedBytes -= changed.bytes();
      }
    }
    waiting.clear();
    return new WatchEvent.Slow(slow.watch(), resumeFrom);
  }

  /** An event that cannot be written must not be skipped: the client resumes before it. */
  private void writeOrAbort() {
    try {
      write();
    } catch (RuntimeException | Error e) {
      closed();
      exchange.abort();
      throw e;
    }
  }

  /** Writes as much as the socket takes. */
  private void write() {
    while (!ended && hasMore() && !isBlocked()) {
      long bytes = 0;
      while (!ended && hasMore() && text.size() < PART_BYTES) {
        bytes += current == null ? next(waiting.removeFirst()) : nextChange();
      }
      if (!ended) {
        long written = bytes;
        paced.write(text.take(), () -> returnCredit(written));
      }
    }
  }

  private boolean hasMore() {
    return current != null || !waiting.isEmpty();
  }

  /** Whether the socket is full; the last word to a slow client goes out all the same. */
  private boolean isBlocked() {
    boolean lastWord = current == null && waiting.peekFirst() instanceof WatchEvent.Slow;
    return !paced.hasRoom() && !lastWord;
  }

  /** Writes an event, or begins to; returns the credit of what is complete. */
  private long next(WatchEvent event) {
    if (event instanceof WatchEvent.Changes changed) {
      if (!isWithinRevision) {
        // Some clients take an id at once: that of an event which may be cut short comes last.
        text.raw((changed instanceof WatchEvent.Part ? "" : id(changed)) + "event: change\ndata: ");
        text.object();
        text.number("revision", changed.revision());
        text.array("changes");
      }
      current = changed;
      currentChanges = 0;
      return nextChange();
    }
    if (isWithinRevision) {
      if (event.isLast()) {
        end();
      }
    } else if (event instanceof WatchEvent.Progress progress) {
      // Before the first revision wanted an id would make a resumed stream begin too early.
      boolean exact = progress.complete() && progress.revision() >= from - 1;
      number(
          exact ? "id: " + progress.revision() + "\n" : "",
          "progress",
          "revision",
          progress.revision());
    } else if (event instanceof WatchEvent.Compacted compacted) {
      number("", "compacted", "compactRevision", compacted.compactRevision());
      end();
    } else if (event instanceof WatchEvent.Slow slow) {
      number("", "slow", "resumeFrom", slow.resumeFrom());
      end();
    } else if (((WatchEvent.Ended) event).refusal() != null) {
      denied((WatchEvent.Ended) event);
      end();
    } else {
      text.raw("event: ended\ndata: ");
      text.object();
      text.text("reason", ((WatchEvent.Ended) event).reason());
      text.endObject();
      text.raw("\n\n");
      end();
    }
    return 0;
  }

  private void denied(WatchEvent.Ended event) {
    text.raw("event: denied\ndata: ");
    text.object();
    Problem problem = Problem.of(event.refusal(), event.reason());
    text.number("status", problem.status());
    text.text("kind", problem.kind());
    text.text("detail", problem.detail());
    text.endObject();
    text.raw("\n\n");
  }

  private long nextChange() {
    WatchEvent.Changes changed = current;
    while (currentChanges < changed.changes().size()) {
      ItemJson.write(text, changed.changes().get(currentChanges++));
      if (text.size() >= PART_BYTES && currentChanges < changed.changes().size()) {
        return 0;
      }
    }
    isWithinRevision = changed instanceof WatchEvent.Part part && !part.completes();
    if (!isWithinRevision) {
      text.endArray();
      text.endObject();
      text.raw("\n" + (changed instanceof WatchEvent.Part ? id(changed) : "") + "\n");
    }
    current = null;
    return changed.bytes();
  }

  private static String id(WatchEvent.Changes changed) {
    return "id: " + changed.revision() + "\n";
  }

  private void number(String id, String event, String name, long value) {
    text.raw(id + "event: " + event + "\ndata: ");
    text.object();
    text.number(name, value);
    text.endObject();
    text.raw("\n\n");
  }

  private void returnCredit(long bytes) {
    drainedBytes += bytes;
    owedBytes -= bytes;
    boolean idle = !hasMore();
    if (!ended && drainedBytes > 0 && (idle || drainedBytes >= windowBytes / 4)) {
      watch.credit(drainedBytes);
      drainedBytes = 0;
    }
  }

  /** A client that does not even take the end must not hold its connection for ever. */
  private void finish(Future<Void> written) {
    long timer =
        loop.vertx().setTimer(loop.options().timeouts().idleMillis(), none -> exchange.abort());
    written.onComplete(
        done -> {
          loop.vertx().cancelTimer(timer);
          releaseLeftover();
        });
  }

  private void closed() {
    releaseLeftover();
    if (!ended) {
      ended = true;
      waiting.clear();
      current = null;
      watch.close();
      loop.vertx().cancelTimer(aliveTimer);
      exchange.client().end();
      onEnd.accept(this);
    }
  }
}
