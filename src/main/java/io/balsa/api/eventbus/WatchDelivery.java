package io.balsa.api.eventbus;

import io.balsa.bus.WatchHandle;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.port.CallAdmission;
import io.balsa.port.PumpedWatch;
import io.balsa.port.WatchPump;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonTree;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Delivers the events of one watch to its consumer, each as a request. The consumer's reply
 * acknowledges the event.
 */
final class WatchDelivery extends PumpedWatch implements WatchPump.Outlet {
  // An event in flight takes this much beside its changes, which the replica counts.
  private static final long EVENT_BYTES = 1 << 10;

  /** An event that was sent; its content is not held any more. */
  private static final class Sent {
    final long next; // The first revision that it does not cover; 0 if it covers none.
    final long bytes;
    boolean isAnswered;

    Sent(long next, long bytes) {
      this.next = next;
      this.bytes = bytes;
    }
  }

  final String id = UUID.randomUUID().toString();

  /** Completes when the watch is in place, or fails with a {@link ProblemException}. */
  final Promise<Void> opened = Promise.promise();

  /** Completes when the watch is over. */
  final Promise<Void> ended = Promise.promise();

  /** Completes when it is over and none of its events is in flight. */
  final Promise<Void> freed = Promise.promise();

  private final WatchPump pump = new WatchPump(this);
  private final Vertx vertx;
  private final EventBusOptions options;
  private final CallAdmission admission;
  private final String address;
  private final BiFunction<Long, Handler<WatchEvent>, WatchHandle> source;
  private final Deque<Sent> unanswered = new ArrayDeque<>(); // The first is not answered.
  private long next; // First revision not yet acknowledged.
  private int requests; // In flight; they outlive the watch.
  private long heardNanos; // When the consumer answered last, or had nothing to answer.
  private long sentNanos = System.nanoTime();

  /**
   * A delivery that has yet to {@link #begin}.
   *
   * @param source opens the watch at a revision; it delivers no parts
   */
  WatchDelivery(
      Vertx vertx,
      EventBusOptions options,
      CallAdmission admission,
      String address,
      long from,
      BiFunction<Long, Handler<WatchEvent>, WatchHandle> source) {
    super(from);
    this.vertx = vertx;
    this.options = options;
    this.admission = admission;
    this.address = address;
    this.source = source;
    this.next = from;
  }

  void begin() {
    pump.open(this);
  }

  @Override
  protected WatchHandle open(long revision, Handler<WatchEvent> handler) {
    return source.apply(revision, handler);
  }

  /** While memory is short, a watch sends one event at a time. */
  @Override
  public boolean hasRoomFor(long bytes) {
    return unanswered.isEmpty()
        || (unanswered.size() < options.windowMessages() && admission.hasSpareForWatches());
  }

  /** At once: a collected revision is encoded before the next one is collected. */
  @Override
  public void wake() {
    pump.write();
  }

  @Override
  protected void write(WatchEvent event) {
    if (!(event instanceof WatchEvent.Ended)) {
      opened.tryComplete();
    }
    switch (event) {
      case WatchEvent.Changed changed ->
          send("change", encodeOrEnd(changed), new Sent(changed.revision() + 1, changed.bytes()));
      case WatchEvent.Progress progress -> {
        if (progress.complete()) {
          next = next == 0 ? progress.revision() + 1 : next; // The first event resolves "from now".
          JsonObject body = JsonObject.of("revision", progress.revision());
          send("progress", body, new Sent(progress.revision() + 1, 0));
        }
      }
      case WatchEvent.Compacted compacted ->
          endWith("compacted", JsonObject.of("compactRevision", compacted.compactRevision()));
      case WatchEvent.Slow _ -> cutOff();
      case WatchEvent.Ended end -> ended(end);
      case WatchEvent.Part _, WatchEvent.Probe _ -> {} // This watch receives neither.
    }
  }

  private void ended(WatchEvent.Ended end) {
    Problem problem = Problem.of(end);
    if (opened.tryFail(new ProblemException(problem))) {
      close();
    } else if (end.isRetriable()) {
      stop(end.reason());
    } else {
      fail(end.reason(), problem);
    }
  }

  /** An event that cannot be made, as for lack of memory, must not be skipped. */
  private JsonObject encodeOrEnd(WatchEvent.Changed changed) {
    try {
      return JsonTree.encoded(json -> ItemJson.write(json, changed.revision(), changed.changes()));
    } catch (RuntimeException | Error e) {
      fail("the member failed to deliver an event: " + e.getClass().getName(), Problem.internal());
      throw e;
    }
  }

  /** Cuts off a consumer that does not reply, or sends a heartbeat if the watch is idle. */
  void tick(long nowNanos) {
    long stallNanos = TimeUnit.MILLISECONDS.toNanos(options.stallMillis());
    if (!unanswered.isEmpty() && nowNanos - heardNanos >= stallNanos) {
      cutOff();
    } else if (unanswered.isEmpty() && nowNanos - sentNanos >= stallNanos) {
      send("alive", new JsonObject(), new Sent(0, 0));
    }
  }

  private void send(String kind, JsonObject body, Sent sent) {
    sentNanos = System.nanoTime();
    if (unanswered.isEmpty()) {
      heardNanos = sentNanos;
    }
    long spareBytes = unanswered.isEmpty() ? 0 : EVENT_BYTES;
    admission.holdSpareForWatch(spareBytes);
    unanswered.addLast(sent);
    requests++;
    vertx
        .eventBus()
        .request(address, body, delivery(kind).setSendTimeout(options.eventTimeoutMillis()))
        .onComplete(
            done -> {
              requests--;
              admission.leaveWatch(false, spareBytes);
              if (done.succeeded()) {
                answered(sent);
              } else if (done.cause() instanceof ReplyException reply
                  && reply.failureType() == ReplyFailure.NO_HANDLERS) {
                close(); // Nobody is there who could be told.
              } else {
                cutOff();
              }
              freeIfOver();
            });
  }

  private DeliveryOptions delivery(String kind) {
    return new DeliveryOptions()
        .setLocalOnly(!options.clustered())
        .addHeader(EventBusNames.WATCH_ID, id)
        .addHeader(EventBusNames.EVENT, kind);
  }

  private void answered(Sent sent) {
    sent.isAnswered = true;
    heardNanos = System.nanoTime();
    while (!unanswered.isEmpty() && unanswered.peekFirst().isAnswered) {
      Sent taken = unanswered.removeFirst();
      pump.acknowledge(this, taken.bytes);
      next = Math.max(next, taken.next);
    }
    pump.write();
  }

  /** Tells the consumer that it is too slow: what it has not answered comes again from there. */
  private void cutOff() {
    endWith("slow", JsonObject.of("resumeFrom", next));
  }

  /** Ends the watch so that the consumer resumes it at another member. */
  void stop(String reason) {
    endWith("ended", JsonObject.of("reason", reason));
  }

  /** Ends the watch for good. */
  private void fail(String reason, Problem problem) {
    endWith(
        "ended",
        JsonObject.of("reason", reason, "status", problem.status(), "kind", problem.kind()));
  }

  private void endWith(String kind, JsonObject lastEvent) {
    if (!ended.future().isComplete()) {
      vertx.eventBus().send(address, lastEvent, delivery(kind));
      close();
    }
  }

  /** Ends the watch without a last event. */
  void close() {
    if (ended.tryComplete()) {
      pump.close(this);
      opened.tryFail(new ProblemException(Problem.stopping(false)));
      freeIfOver();
    }
  }

  private void freeIfOver() {
    if (ended.future().isComplete() && requests == 0) {
      freed.tryComplete();
    }
  }
}
