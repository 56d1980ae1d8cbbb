package io.balsa.client.link.http;

import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.OnceKey;
import io.balsa.data.Endpoint;
import io.balsa.internals.Contexts;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.JsonField;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Gathers the attempts that one turn of an event loop makes at one endpoint, and sends them as a
 * batch, be it of one.
 *
 * <p>An endpoint gets calls in a batch only after it has answered an empty one. So whatever a proxy
 * does with the route, no write becomes uncertain by it. Any thread.
 */
final class Batches {
  private static final int CALL_BYTES_MAX = 16 << 10; // A longer call gains little, and delays.
  private static final int FIELD_BYTES = 16; // About what surrounds a key or a value.
  private static final long PROBE_MILLIS = 2_000; // Its time limit, and the least between two.
  private static final long REJECTED_MILLIS = 60_000; // Until an endpoint is probed again.

  /** Opens a request to an endpoint, as the user of the link. */
  interface Opener {
    Future<HttpClientRequest> open(Endpoint endpoint, Ask ask, long limitMillis);
  }

  /** A call that a batch can carry. */
  record Call(List<ByteBuffer> encoded) {}

  private record Lane(Thread eventLoop, Endpoint endpoint) {}

  /** Confined to the event loop of its lane. */
  private static final class Turn {
    final List<CarriedAttempt> calls = new ArrayList<>();
    int bytes;
  }

  /** Whether an endpoint takes batches, or else from when on it may be probed. */
  private record Support(boolean takesBatches, long probeNanos) {
    static Support pausedFor(long millis) {
      return new Support(false, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    boolean isProbeDue() {
      return !takesBatches && System.nanoTime() - probeNanos >= 0;
    }
  }

  private final Vertx vertx;
  private final Opener opener;
  private final BiConsumer<Endpoint, MultiMap> onHeaders;
  private final Ask ask =
      HttpCallCodec.withBinaryBody(new Ask(HttpMethod.POST, BatchJson.PATH))
          .header(HttpHeaders.ACCEPT, BinaryJson.MEDIA_TYPE);
  private final Map<Lane, Turn> turns = new ConcurrentHashMap<>();
  private final Map<Endpoint, Support> supports = new ConcurrentHashMap<>();

  /**
   * Knows nothing of any endpoint yet.
   *
   * @param onHeaders takes those of each answer to a batch with calls
   */
  Batches(Vertx vertx, Opener opener, BiConsumer<Endpoint, MultiMap> onHeaders) {
    this.vertx = vertx;
    this.opener = opener;
    this.onHeaders = onHeaders;
  }

  /**
   * Encodes a call of the present context for a batch; null if it travels alone. A worker has no
   * turns, and a tracer needs a request for each span.
   */
  Call encode(RequestKind kind, JsonObject document, OnceKey once) {
    if (!vertx.getOrCreateContext().isEventLoopContext() || Contexts.tracer(vertx) != null) {
      return null;
    }
    JsonObject fields = BatchJson.call(kind, document, once == null ? null : once.toString());
    if (fields == null || isTooLong(document)) {
      return null;
    }
    List<ByteBuffer> binary = BatchJson.encode(fields);
    return DocumentFormat.length(binary) <= CALL_BYTES_MAX ? new Call(binary) : null;
  }

  /** Saves encoding a call merely to find that it is too long. */
  private static boolean isTooLong(JsonObject document) {
    long bytes = 0;
    for (Buffer each : JsonField.buffers(document)) {
      bytes += FIELD_BYTES + each.length();
    }
    return bytes > CALL_BYTES_MAX;
  }

  /**
   * Starts an attempt, on an event loop.
   *
   * @param call from {@link #encode}
   * @param alone sends the call as a request of its own, with a time limit
   */
  HttpAttempt<JsonObject> start(
      Endpoint endpoint, Call call, long limitMillis, LongFunction<Attempt<JsonObject>> alone) {
    Context context = vertx.getOrCreateContext();
    Lane lane = new Lane(Thread.currentThread(), endpoint);
    List<ByteBuffer> encoded = call.encoded();
    int bytes = DocumentFormat.length(encoded) + BatchJson.CALL_END_BYTES_MAX;
    Turn turn = turns.get(lane);
    if (turn == null
        || turn.calls.size() == BatchJson.CALLS_MAX
        || turn.bytes + bytes > BatchJson.BYTES_MAX) {
      turn = open(context, lane);
    }
    CarriedAttempt attempt = new CarriedAttempt(context, encoded, limitMillis, alone);
    turn.calls.add(attempt);
    turn.bytes += bytes;
    return attempt;
  }

  private Turn open(Context context, Lane lane) {
    Turn turn = new Turn();
    turns.put(lane, turn);
    context.runOnContext(
        none -> {
          turns.remove(lane, turn);
          send(lane.endpoint(), turn.calls);
        });
    return turn;
  }

  private Support support(Endpoint endpoint) {
    return supports.computeIfAbsent(endpoint, first -> Support.pausedFor(0));
  }

  private void send(Endpoint endpoint, List<CarriedAttempt> calls) {
    calls.removeIf(call -> !call.isWaiting());
    if (calls.isEmpty()) {
      return;
    }
    Support support = support(endpoint);
    if (!support.takesBatches()) {
      calls.forEach(CarriedAttempt::sendAlone);
      if (support.isProbeDue()
          && supports.replace(endpoint, support, Support.pausedFor(PROBE_MILLIS))) {
        probe(endpoint, headers -> {});
      }
      return;
    }
    long limitMillis = 0;
    for (CarriedAttempt call : calls) {
      limitMillis = Math.max(limitMillis, call.limitMillis());
    }
    send(endpoint, calls, limitMillis, headers -> onHeaders.accept(endpoint, headers));
  }

  /** Forgets all other endpoints. */
  void retain(List<Endpoint> endpoints) {
    supports.keySet().retainAll(endpoints);
  }

  /** Sends an empty batch; {@code then} takes the headers if a member answers it. */
  void probe(Endpoint endpoint, Consumer<MultiMap> then) {
    send(endpoint, List.of(), PROBE_MILLIS, then)
        .onSuccess(none -> supports.put(endpoint, new Support(true, 0)));
  }

  private Future<Void> send(
      Endpoint endpoint, List<CarriedAttempt> calls, long limitMillis, Consumer<MultiMap> then) {
    BatchAttempt batch = new BatchAttempt(vertx, endpoint, limitMillis, calls, then);
    calls.forEach(call -> call.awaitBatch(endpoint, batch));
    return batch
        .startLazily(opener.open(endpoint, ask, limitMillis), batch::body)
        .outcome()
        .onFailure(
            cause -> {
              Fault fault = ((FaultException) cause).fault();
              // Before the calls are repeated: the batch itself may be what the endpoint fails at.
              boolean isLasting = batch.isRejected() || fault.isBadAnswer();
              supports.put(endpoint, Support.pausedFor(isLasting ? REJECTED_MILLIS : PROBE_MILLIS));
              batch.passOn(fault);
            });
  }
}
