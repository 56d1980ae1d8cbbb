package io.balsa.client.link.http;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.AttemptTimer;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.RemoteLink;
import io.balsa.client.link.Transfer;
import io.balsa.data.Endpoint;
import io.balsa.internals.Contexts;
import io.balsa.protocol.BatchJson;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * One attempt at a call that may travel in a batch, with its own time limit and outcome. Confined
 * to the event loop of its context, on which it completes.
 */
final class CarriedAttempt implements HttpAttempt<JsonObject> {
  private final Context context;
  private final List<ByteBuffer> call;
  private final long limitMillis;
  private final long startNanos = System.nanoTime();
  private final LongFunction<Attempt<JsonObject>> startAlone;
  private final Promise<JsonObject> outcome = Promise.promise();
  private final AttemptTimer timer; // Started when it is given to a batch.
  private Attempt<?> carrier; // Null as long as nothing was sent; a batch, or its own request.
  private boolean isAlone;

  /**
   * Neither sent nor in a batch yet.
   *
   * @param call as {@link BatchJson#encode} has encoded it
   * @param startAlone sends it as a request of its own, with a time limit
   */
  CarriedAttempt(
      Context context,
      List<ByteBuffer> call,
      long limitMillis,
      LongFunction<Attempt<JsonObject>> startAlone) {
    this.context = context;
    this.call = call;
    this.limitMillis = limitMillis;
    this.startAlone = startAlone;
    this.timer = new AttemptTimer(limitMillis);
  }

  @Override
  public Future<JsonObject> outcome() {
    return outcome.future();
  }

  @Override
  public String token() {
    return carrier == null ? null : carrier.token();
  }

  @Override
  public HttpConnection connection() {
    return carrier == null ? null : carrier.connection();
  }

  @Override
  public Transfer transfer() {
    return carrier == null ? new Transfer() : carrier.transfer();
  }

  @Override
  public void extendUntil(Deadline deadline) {
    timer.extendUntil(deadline);
  }

  @Override
  public void close() {
    if (isAlone) {
      carrier.close();
    } else {
      fail(Fault.closed(carrier != null));
    }
  }

  @Override
  public void abandon(Fault fault) {
    if (isAlone) {
      carrier.abandon(fault);
    } else {
      fail(fault);
    }
  }

  long limitMillis() {
    return limitMillis;
  }

  /** Whether its outcome is still up to a batch. */
  boolean isWaiting() {
    return !isAlone && !outcome.future().isComplete();
  }

  /**
   * Starts its time limit, which may be shorter than that of the batch. The batch's progress
   * extends the limit, because this call's answer may be behind the answers that are arriving.
   */
  void awaitBatch(Endpoint endpoint, Attempt<?> batch) {
    timer.shareDeadlineWith(batch);
    timer.start(
        new VertxScheduler(context),
        batch.transfer(),
        () ->
            fail(
                carrier == null
                    ? Attempt.late(endpoint, limitMillis, false)
                    : batch.incomplete(limitMillis)));
  }

  /** Adds it to the body of a batch that is being sent. */
  void board(Attempt<?> batch, List<ByteBuffer> body) {
    carrier = batch;
    body.addAll(call);
    body.addAll(BatchJson.timeout(RemoteLink.memberMillis(limitMillis)));
  }

  /** Sends it as a request of its own. Only if no batch has had or will have an effect for it. */
  void sendAlone() {
    settle(
        () -> {
          long spentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
          Attempt<JsonObject> alone;
          try {
            alone = startAlone.apply(Math.max(1, limitMillis - spentMillis));
          } catch (IllegalArgumentException e) {
            outcome.fail(new FaultException(Fault.invalid(e.getMessage())));
            return;
          }
          timer.shareDeadlineWith(alone);
          carrier = alone;
          isAlone = true;
          alone.outcome().onComplete(outcome);
        });
  }

  void succeed(JsonObject result) {
    settle(() -> outcome.complete(result));
  }

  void fail(Fault fault) {
    settle(() -> outcome.fail(new FaultException(fault)));
  }

  /** The step runs at once, and what the caller's handlers throw does not reach the batch. */
  private void settle(Runnable step) {
    if (isWaiting()) {
      timer.cancel();
      Contexts.emit(context, step);
    }
  }
}
