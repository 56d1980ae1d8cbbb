package io.balsa.api.eventbus;

import io.balsa.bus.CollectedWatch;
import io.balsa.engine.request.WatchEvent;
import io.balsa.protocol.EventBusNames;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonTree;
import io.balsa.protocol.Problem;
import io.balsa.protocol.RefusalCodes;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Delivers the events of one watch to its consumer, in order, each as a request that the consumer
 * answers when it has taken the event. Events wait here as the store's own values, no more of them
 * than the watch has credit for, and become JSON when they are sent.
 */
final class WatchDelivery {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * An event that waits to be sent.
   *
   * @param next where a watch would begin that has taken all up to this event; 0 for as before
   */
  private record Waiting(
      String kind, Supplier<JsonObject> body, long next, long bytes, boolean isLast) {}

  /** An event that was sent; its content is not held any more. */
  private static final class Sent {
    final long next;
    final long bytes;
    boolean isAnswered;

    Sent(Waiting event) {
      this.next = event.next();
      this.bytes = event.bytes();
    }
  }

  private final Vertx vertx;
  private final EventBusOptions options;
  private final String id;
  private final String address;
  private final Runnable onEnd;
  private final Runnable onFree;
  private final long from;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final Deque<Sent> unanswered = new ArrayDeque<>(); // The first is not answered.
  private CollectedWatch watch; // Null until the watch is asked for.
  private long next; // Where a watch would begin that has taken all that is answered.
  private int requests; // Whose end is not known yet; they outlive the watch.
  private long heardNanos; // When the consumer answered last, or had nothing to answer.
  private long sentNanos;
  private boolean ended;
  private boolean freed;

  /**
   * A delivery that begins once {@link #open} is called.
   *
   * @param from the first revision wanted, 0 for whatever comes
   * @param onEnd is called when the watch is over
   * @param onFree is called when nothing of it is left, which may be later
   */
  WatchDelivery(
      Vertx vertx,
      EventBusOptions options,
      String id,
      String address,
      long from,
      Runnable onEnd,
      Runnable onFree) {
    this.vertx = vertx;
    this.options = options;
    this.id = id;
    this.address = address;
    this.from = from;
    this.next = from;
    this.onEnd = onEnd;
    this.onFree = onFree;
  }

  /** Delivers the events of {@code opened}. */
  void open(CollectedWatch opened, long nowNanos) {
    watch = opened;
    heardNanos = nowNanos;
    sentNanos = nowNanos;
  }

  /** Takes the next event of the watch. */
  void take(WatchEvent event) {
    if (event instanceof WatchEvent.Changed changed) {
      beginAt(changed.revision());
      add(
          new Waiting(
              "change",
              () ->
                  JsonTree.encoded(
                      json -> ItemJson.write(json, changed.revision(), changed.changes())),
              changed.revision() + 1,
              changed.bytes(),
              false));
    } else if (event instanceof WatchEvent.Progress progress) {
      progress(progress);
    } else if (event instanceof WatchEvent.Compacted compacted) {
      add(
          new Waiting(
              "compacted",
              () -> number("compactRevision", compacted.compactRevision()),
              0,
              0,
              true));
    } else if (event instanceof WatchEvent.Slow slow) {
      beginAt(slow.resumeFrom());
      cutOff();
    } else {
      ended((WatchEvent.Ended) event);
    }
  }

  private void progress(WatchEvent.Progress progress) {
    long revision = progress.revision();
    if (!progress.complete() || revision < from - 1) {
      return; // Who resumes behind it would see what was never asked for.
    }
    beginAt(revision + 1);
    if (!waiting.isEmpty() && waiting.peekLast().kind().equals("progress")) {
      waiting.removeLast(); // The later one says it all.
    }
    add(new Waiting("progress", () -> number("revision", revision), revision + 1, 0, false));
  }

  private void ended(WatchEvent.Ended event) {
    JsonObject body = new JsonObject().put("reason", event.reason());
    if (event.refusal() != null) {
      RefusalCodes codes = RefusalCodes.of(event.refusal());
      body.put("status", codes.http()).put("kind", codes.kind());
    }
    endWith("ended", body);
  }

  /** Ends the watch because the member stops. */
  void stop() {
    endWith("ended", new JsonObject().put("reason", "the member is stopping"));
  }

  /** Ends the watch because its consumer wants no more. */
  void close() {
    end();
  }

  /** Time has passed. */
  void tick(long nowNanos) {
    if (ended || watch == null) {
      return;
    }
    long stallNanos = options.stallMillis() * NANOS_PER_MILLI;
    if (!unanswered.isEmpty() && nowNanos - heardNanos >= stallNanos) {
      cutOff();
    } else if (unanswered.isEmpty() && nowNanos - sentNanos >= stallNanos) {
      add(new Waiting("alive", JsonObject::new, 0, 0, false));
    }
  }

  /** A watch of whatever comes begins with what comes first. */
  private void beginAt(long revision) {
    if (next == 0) {
      next = revision;
    }
  }

  private static JsonObject number(String name, long value) {
    return new JsonObject().put(name, value);
  }

  private void add(Waiting event) {
    if (!ended) {
      waiting.addLast(event);
      send();
    }
  }

  private void send() {
    while (!ended && watch != null && !waiting.isEmpty()) {
      if (waiting.peekFirst().isLast()) {
        Waiting last = waiting.removeFirst();
        endWith(last.kind(), last.body().get());
      } else if (unanswered.size() < options.windowMessages()) {
        sendOrEnd(waiting.removeFirst());
      } else {
        return;
      }
    }
  }

  /** An event that cannot be made, as for lack of memory, must not be skipped. */
  private void sendOrEnd(Waiting event) {
    JsonObject body;
    try {
      body = event.body().get();
    } catch (RuntimeException | Error e) {
      Problem problem = Problem.internal();
      endWith(
          "ended",
          new JsonObject()
              .put("reason", "the member failed to deliver an event: " + e.getClass().getName())
              .put("status", problem.status())
              .put("kind", problem.kind()));
      throw e;
    }
    send(event, body);
  }

  private void send(Waiting event, JsonObject body) {
    sentNanos = System.nanoTime();
    if (unanswered.isEmpty()) {
      heardNanos = sentNanos;
    }
    Sent sent = new Sent(event);
    unanswered.addLast(sent);
    requests++;
    vertx
        .eventBus()
        .request(address, body, delivery(event.kind()).setSendTimeout(options.eventTimeoutMillis()))
        .onComplete(
            done -> {
              requests--;
              if (done.succeeded()) {
                answered(sent);
              } else {
                notTaken(done.cause());
              }
              freeIfOver();
            });
  }

  private DeliveryOptions delivery(String event) {
    return new DeliveryOptions()
        .setLocalOnly(!options.clustered())
        .addHeader(EventBusNames.WATCH_ID, id)
        .addHeader(EventBusNames.EVENT, event);
  }

  private void answered(Sent sent) {
    sent.isAnswered = true;
    heardNanos = System.nanoTime();
    long bytes = 0;
    while (!unanswered.isEmpty() && unanswered.peekFirst().isAnswered) {
      Sent taken = unanswered.removeFirst();
      bytes += taken.bytes;
      next = Math.max(next, taken.next);
    }
    if (!ended) {
      if (bytes > 0) {
        watch.credit(bytes);
      }
      send();
    }
  }

  private void notTaken(Throwable failure) {
    if (ended) {
      return;
    }
    if (failure instanceof ReplyException reply
        && reply.failureType() == ReplyFailure.NO_HANDLERS) {
      end(); // Nobody is there who could be told.
    } else {
      cutOff();
    }
  }

  /** Tells the consumer that it is too slow: what it has not answered comes again from there. */
  private void cutOff() {
    endWith("slow", number("resumeFrom", next));
  }

  private void endWith(String kind, JsonObject lastWord) {
    if (!ended) {
      vertx.eventBus().send(address, lastWord, delivery(kind));
      end();
    }
  }

  private void end() {
    if (!ended) {
      ended = true;
      waiting.clear();
      if (watch != null) {
        watch.close();
      }
      onEnd.run();
      freeIfOver();
    }
  }

  private void freeIfOver() {
    if (ended && requests == 0 && !freed) {
      freed = true;
      onFree.run();
    }
  }
}
