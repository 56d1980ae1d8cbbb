package io.balsa.client.link.http;

import io.balsa.client.ErrorKinds;
import io.balsa.client.WatchEvent;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.Link;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.Problem;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.TimeUnit;

/**
 * A watch whose events are an answer that goes on. On one context.
 *
 * <p>An event is delivered only if it fits into the window; as long as it does not, nothing is read
 * from the connection, so that the member holds what follows, and cuts the watch off if need be.
 */
final class HttpWatch implements Link.OpenWatch {
  private static final long CANCEL = 8; // RFC 9113 §7.
  private static final int BAD_REQUEST = 400;
  private static final int CHECKS_PER_SILENCE = 6;

  private final Vertx vertx;
  private final HttpClientRequest request;
  private final HttpClientResponse response;
  private final ClientLimits limits;
  private final Link.WatchSink sink;
  private final Runnable onSilence;
  private final BinaryDocumentParser parser;
  private final Promise<Link.OpenWatch> opening = Promise.promise();
  private BinaryDocumentParser.Document next; // Does not fit into the window yet.
  private long outstandingBytes; // Delivered, and not given back.
  private long heardNanos = System.nanoTime();
  private String endReason; // Of the connection, as soon as it has ended.
  private long silenceMillis;
  private long timer = -1;
  private boolean opened;
  private boolean paused;
  private boolean delivering;
  private boolean ended;

  /**
   * A watch that reads nothing yet.
   *
   * @param onSilence called when the member is silent for too long, before the watch ends
   */
  HttpWatch(
      Vertx vertx,
      HttpClientRequest request,
      HttpClientResponse response,
      BinaryDocumentParser parser,
      ClientLimits limits,
      Link.WatchSink sink,
      Runnable onSilence) {
    this.onSilence = onSilence;
    this.vertx = vertx;
    this.request = request;
    this.response = response;
    this.limits = limits;
    this.sink = sink;
    this.parser = parser;
  }

  /**
   * Begins to read; must be called at once.
   *
   * @return completes at the first event; fails if the watch ends before
   */
  Future<Link.OpenWatch> open() {
    response.handler(
        chunk -> {
          heardNanos = System.nanoTime();
          deliver(chunk);
        });
    response.exceptionHandler(cause -> connectionEnded(Fault.reason(cause)));
    response.endHandler(none -> connectionEnded("the member has ended the watch"));
    allowSilence(limits.silenceMillis());
    return opening.future();
  }

  private void allowSilence(long millis) {
    if (millis != silenceMillis) {
      silenceMillis = millis;
      vertx.cancelTimer(timer);
      timer = vertx.setPeriodic(Math.max(1, millis / CHECKS_PER_SILENCE), none -> checkSilence());
    }
  }

  @Override
  public void credit(long bytes) {
    outstandingBytes -= bytes;
    deliver();
  }

  @Override
  public void close() {
    if (!ended) {
      end();
    }
  }

  private void connectionEnded(String reason) {
    if (endReason == null) {
      endReason = reason;
      deliver();
    }
  }

  private void checkSilence() {
    long silentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heardNanos);
    if (!paused && silentMillis > silenceMillis) {
      onSilence.run();
      connectionEnded("nothing was received for " + silentMillis + " ms");
    }
  }

  private void deliver(Buffer chunk) {
    try {
      parser.feed(chunk);
    } catch (RuntimeException | Error e) {
      endWith(Fault.undelivered(e));
    }
    deliver();
  }

  private void deliver() {
    if (delivering || ended) { // From within a call of the sink: the loop below goes on.
      return;
    }
    delivering = true;
    try {
      for (Runnable delivery = nextDelivery(); delivery != null; delivery = nextDelivery()) {
        delivery.run();
      }
    } catch (RuntimeException | Error e) { // To go on would skip the event.
      endWith(Fault.undelivered(e));
    }
    delivering = false;
    if (next == null && endReason != null) {
      endWith(endReason);
    }
    pauseOrResume();
  }

  /** What the next event asks for; null if there is none that fits into the window. */
  private Runnable nextDelivery() {
    try {
      if (ended || !hasNext() || !fits(next)) {
        return null;
      }
      BinaryDocumentParser.Document event = next;
      next = null;
      return delivery(event);
    } catch (
        BinaryDocumentParser.TooLongException e) { // It would be the same after each resumption.
      String cure =
          "; read the keys again and watch from a later revision, or watch fewer keys or no previous values";
      endWith(Fault.refused(BAD_REQUEST, ErrorKinds.INVALID, e.getMessage() + cure));
      return null;
    } catch (RuntimeException e) { // Not a document, or fields missing or of other types.
      endWith("the watch cannot be read: " + Fault.reason(e));
      return null;
    }
  }

  private boolean hasNext() {
    if (next == null) {
      next = parser.next();
    }
    return next != null;
  }

  private boolean fits(BinaryDocumentParser.Document event) {
    return outstandingBytes == 0 || outstandingBytes + event.bytes() <= limits.windowBytes();
  }

  private void pauseOrResume() {
    boolean full = next != null || outstandingBytes >= limits.windowBytes();
    if (ended || full == paused) {
      return;
    }
    paused = full;
    if (full) {
      response.pause();
    } else {
      heardNanos = System.nanoTime(); // Nothing could be heard meanwhile.
      response.resume();
    }
  }

  private Runnable delivery(BinaryDocumentParser.Document event) {
    JsonObject data = event.fields();
    switch (data.getString(BinaryJson.EVENT_FIELD)) {
      case "change" -> {
        WatchEvent change = new WatchEvent(data);
        return () -> changed(change, event.bytes());
      }
      case "progress" -> {
        long revision = data.getLong("revision");
        boolean isComplete = data.getBoolean("complete");
        return () -> progressed(revision, isComplete);
      }
      case "compacted" -> {
        long revision = data.getLong("compactRevision");
        return () -> endWith(() -> sink.compacted(revision));
      }
      case "slow" -> {
        long resumeFrom = data.getLong("resumeFrom");
        return () -> endWith(() -> sink.slow(resumeFrom));
      }
      case "denied" -> {
        String kind = data.getString("kind", ErrorKinds.PERMISSION_DENIED);
        Fault fault = Fault.refused(data.getInteger("status"), kind, data.getString("detail"));
        return () -> endWith(fault);
      }
      case "ended" -> {
        String reason = data.getString("reason");
        boolean isFull = ErrorKinds.TOO_MANY_REQUESTS.equals(data.getString("kind"));
        Problem problem = isFull ? Problem.tooManyRequests(reason) : Problem.unavailable(reason);
        return opened ? () -> endWith(reason) : () -> endWith(Fault.of(problem));
      }
      case "alive" -> {
        long intervalMillis = data.getLong("intervalMs");
        return () -> allowSilence(ClientLimits.MISSED_SIGNS_MAX * intervalMillis);
      }
      default -> {
        return () -> {}; // Of a later version.
      }
    }
  }

  private void changed(WatchEvent change, int bytes) {
    begin();
    if (!ended) {
      outstandingBytes += bytes;
      sink.changed(change, bytes);
    }
  }

  private void progressed(long revision, boolean exact) {
    begin();
    if (!ended) {
      if (exact) {
        sink.progress(revision);
      } else {
        sink.reached(revision);
      }
    }
  }

  private void endWith(Runnable lastCall) {
    begin();
    if (end()) {
      lastCall.run();
    }
  }

  /** The member answers in events: the watch is in place, if it was not before. */
  private void begin() {
    if (!opened) {
      opened = true;
      opening.complete(this);
    }
  }

  private void endWith(Fault denied) {
    if (end()) {
      if (opened) {
        sink.denied(denied.asRefused());
      } else {
        opening.fail(new FaultException(denied));
      }
    }
  }

  private void endWith(String reason) {
    if (end()) {
      if (opened) {
        sink.ended(reason);
      } else {
        opening.fail(reason);
      }
    }
  }

  /** Ends it, if it has not ended. */
  private boolean end() {
    if (ended) {
      return false;
    }
    ended = true;
    vertx.cancelTimer(timer);
    request.reset(CANCEL);
    return true;
  }
}
