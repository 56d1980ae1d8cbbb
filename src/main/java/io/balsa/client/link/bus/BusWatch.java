package io.balsa.client.link.bus;

import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.Link;
import io.balsa.client.link.RepeatedCall;
import io.balsa.protocol.EventBusNames;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A watch over the event bus, at an address of its own. An event is answered when its bytes were
 * given back, so that the member holds the changes which are not read here. While no events come,
 * the member is pinged.
 *
 * <p>On a clustered event bus, the cluster must know the watch's address before a member on another
 * node can send to it. That registration can wait for as long as one node is frozen. A member in
 * this Vert.x needs no registration, so the watch turns to it if the registration is late.
 */
final class BusWatch implements Link.OpenWatch, RepeatedCall.Attempted<Link.OpenWatch> {

  private static final long EVENT_BYTES = 64;
  private static final long LATE_REGISTRATION_MILLIS = 500;

  /** An event whose bytes are not given back. */
  private record Unread(Message<JsonObject> message, long bytes) {}

  private final Vertx vertx;
  private final Context context;
  private final WatchOptions options;
  private final long aliveMillis;
  private final Link.WatchSink sink;
  private final Consumer<BusWatch> onEnd;
  private final Promise<Link.OpenWatch> opened = Promise.promise();
  private final String address = "balsa-client." + UUID.randomUUID();
  private final Deque<Unread> unread = new ArrayDeque<>();
  private MessageConsumer<JsonObject> consumer;
  private String id;
  private String control; // Null until the member has answered.
  private long creditBytes; // Given back, but not enough to answer the next event.
  private long nextRevision; // Above what was handed to the sink.
  private long timer;
  private long eventNanos = System.nanoTime(); // When the last event came.
  private long heardNanos = eventNanos; // The same, or the answer to a ping.
  private boolean isLocalOnly; // Whether its requests go only to a member in this Vert.x.
  private boolean isPinging;
  private boolean over;

  /**
   * Must be called on the context of the watch.
   *
   * @param aliveMillis after so much silence the member is pinged
   */
  BusWatch(
      Vertx vertx,
      WatchOptions options,
      long aliveMillis,
      Link.WatchSink sink,
      Consumer<BusWatch> onEnd) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.options = options;
    this.aliveMillis = aliveMillis;
    this.sink = sink;
    this.onEnd = onEnd;
    this.nextRevision = options.getFrom();
  }

  /** Asks any member for the watch, and waits so long for it. */
  BusWatch open(long limitMillis) {
    consumer =
        vertx.isClustered()
            ? vertx.eventBus().consumer(address)
            : vertx.eventBus().localConsumer(address);
    // The event bus gives each message a context of its own on the same thread.
    consumer.handler(message -> context.runOnContext(none -> takeOrFail(message)));
    timer = vertx.setPeriodic(aliveMillis / 2, none -> check());
    Future<Void> registered = consumer.completion().timeout(limitMillis, TimeUnit.MILLISECONDS);
    registered
        .timeout(Math.min(LATE_REGISTRATION_MILLIS, limitMillis / 2), TimeUnit.MILLISECONDS)
        .compose(
            inTime -> requestWatch(limitMillis), late -> requestLocally(registered, limitMillis))
        .onSuccess(this::inPlace)
        .onFailure(this::notOpened);
    return this;
  }

  /**
   * Asks a member in this Vert.x. If there is none, awaits the registration and asks any member.
   */
  private Future<JsonObject> requestLocally(Future<Void> registered, long limitMillis) {
    isLocalOnly = true;
    return requestWatch(limitMillis)
        .recover(
            failure -> {
              if (!ErrorKinds.NO_MEMBER.equals(((FaultException) failure).fault().kind())) {
                return Future.failedFuture(failure);
              }
              isLocalOnly = false;
              return registered.compose(none -> requestWatch(limitMillis));
            });
  }

  private Future<JsonObject> requestWatch(long limitMillis) {
    JsonObject body = options.toJson().put("address", address);
    return new BusAttempt(vertx, EventBusNames.WATCH, "open", body, delivery(), limitMillis)
        .outcome();
  }

  private DeliveryOptions delivery() {
    return new DeliveryOptions().setLocalOnly(isLocalOnly);
  }

  @Override
  public Future<Link.OpenWatch> outcome() {
    return opened.future();
  }

  private void notOpened(Throwable failure) {
    if (opened.future().isComplete()) { // Events came, but the member is gone since.
      lost(Fault.reason(failure));
    } else {
      end();
      opened.fail(
          failure instanceof FaultException
              ? failure
              : new FaultException(
                  Fault.notSent(
                      "cannot register an event bus consumer: " + Fault.reason(failure))));
    }
  }

  private void inPlace(JsonObject answer) {
    control = answer.getString("control");
    id = answer.getString(EventBusNames.WATCH_ID);
    if (over) { // Closed before the member had answered.
      tellClosed();
    } else {
      opened.tryComplete(this);
    }
  }

  /** To go on after a failure would skip the event. */
  private void takeOrFail(Message<JsonObject> message) {
    try {
      take(message);
    } catch (RuntimeException | Error e) {
      close();
      sink.denied(Fault.undelivered(e).asRefused());
    }
  }

  private void take(Message<JsonObject> message) {
    if (over) {
      return;
    }
    eventNanos = System.nanoTime();
    heardNanos = eventNanos;
    opened.tryComplete(this); // Events may overtake the answer.
    JsonObject body = message.body();
    switch (String.valueOf(message.headers().get(EventBusNames.EVENT))) {
      case "change" -> changed(message, new WatchEvent(body));
      case "progress" -> {
        long revision = body.getLong("revision");
        nextRevision = Math.max(nextRevision, revision + 1);
        message.reply(null);
        sink.progress(revision);
      }
      case "compacted" -> {
        end();
        sink.compacted(body.getLong("compactRevision"));
      }
      case "slow" -> {
        end();
        sink.slow(Math.max(nextRevision, body.getLong("resumeFrom")));
      }
      case "ended" -> {
        end();
        ended(body);
      }
      default -> message.reply(null); // A sign of life.
    }
  }

  private void ended(JsonObject body) {
    String reason = body.getString("reason");
    if (body.containsKey("status")) {
      sink.denied(ClientErrors.refused(body.getInteger("status"), body.getString("kind"), reason));
    } else {
      sink.ended(reason);
    }
  }

  private void changed(Message<JsonObject> message, WatchEvent event) {
    nextRevision = event.revision() + 1;
    long bytes = EVENT_BYTES;
    for (Change change : event.changes()) {
      bytes += bytes(change.item()) + (change.previous() == null ? 0 : bytes(change.previous()));
    }
    unread.addLast(new Unread(message, bytes));
    sink.changed(event, bytes);
  }

  private static long bytes(KeyValue item) {
    return EVENT_BYTES + item.key().length() + item.value().length();
  }

  @Override
  public void credit(long bytes) {
    creditBytes += bytes;
    while (!unread.isEmpty() && unread.peekFirst().bytes() <= creditBytes) {
      Unread read = unread.removeFirst();
      creditBytes -= read.bytes();
      read.message().reply(null);
    }
  }

  @Override
  public void close() {
    if (!over) {
      end();
      if (control != null) {
        tellClosed();
      }
      if (!opened.future().isComplete()) {
        opened.fail(new FaultException(Fault.closed(false)));
      }
    }
  }

  /** The link is closed. Any thread. */
  void abort() {
    context.runOnContext(none -> lost("the client is closed"));
  }

  private void lost(String reason) {
    boolean wasOpen = opened.future().succeeded() && !over;
    close();
    if (wasOpen) {
      sink.ended(reason);
    }
  }

  private void tellClosed() {
    vertx
        .eventBus()
        .send(
            control,
            new JsonObject().put(EventBusNames.WATCH_ID, id),
            delivery().addHeader(EventBusNames.OP, "close"));
  }

  private void check() {
    if (control == null) {
      return;
    }
    if (millisSince(eventNanos)
        > ClientLimits.DEFAULT.silenceMillis()) { // Its last event got lost.
      lost("nothing was received for " + millisSince(eventNanos) + " ms");
    } else if (!isPinging && millisSince(heardNanos) >= aliveMillis) {
      ping();
    }
  }

  private void ping() {
    isPinging = true;
    long before = heardNanos;
    long limitMillis = (ClientLimits.MISSED_SIGNS_MAX - 1) * aliveMillis;
    new BusAttempt(vertx, control, "ping", new JsonObject(), delivery(), limitMillis)
        .outcome()
        .onComplete(
            answer -> {
              isPinging = false;
              if (answer.failed() && heardNanos == before) {
                lost(
                    "the member does not respond: nothing was received for "
                        + millisSince(before)
                        + " ms");
              } else {
                heardNanos = System.nanoTime();
              }
            });
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  private void end() {
    over = true;
    unread.clear();
    vertx.cancelTimer(timer);
    consumer.unregister();
    onEnd.accept(this);
  }
}
