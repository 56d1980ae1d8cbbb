package io.balsa.api.etcd;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;

import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Request;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Delays chosen writes on their way from a client port to the replica, in all local members. */
final class HeldWrites {
  private record Sent(String answerTo, long number) {}

  private final Set<Sent> unanswered = ConcurrentHashMap.newKeySet();
  private Promise<Runnable> next; // Null unless a write is to be held.
  private int toPass;
  private int lockWaits;

  HeldWrites(Vertx vertx) {
    vertx.eventBus().addOutboundInterceptor(this::sent).addInboundInterceptor(this::received);
  }

  /**
   * Runs {@code cause}, lets {@code passed} writes through and returns when the next one is held.
   *
   * @return sends the held write
   */
  Runnable hold(int passed, Runnable cause) {
    Promise<Runnable> held = Promise.promise();
    synchronized (this) {
      next = held;
      toPass = passed;
    }
    cause.run();
    return await(held.future());
  }

  /** Returns when all writes are answered, including those that the answers have caused. */
  void awaitAnswers() {
    until("all writes to be answered", unanswered::isEmpty);
  }

  /** How many waits for a lock were sent so far. */
  synchronized int lockWaits() {
    return lockWaits;
  }

  private synchronized void sent(DeliveryContext<Object> delivery) {
    if (delivery.body() instanceof ReplicaInput.Calls batch) {
      for (Call call : batch.calls()) {
        if (call.request() instanceof Request.LockWait) {
          lockWaits++;
        } else if (call.request() instanceof Request.Write) {
          unanswered.add(new Sent(batch.answerTo(), call.number()));
          if (next != null && toPass-- == 0) {
            next.complete(delivery::next);
            next = null;
            return;
          }
        }
      }
    }
    delivery.next();
  }

  private void received(DeliveryContext<Object> delivery) {
    delivery.next();
    if (delivery.body() instanceof Answers batch) {
      String address = delivery.message().address();
      // This task runs after the one that sends the writes which the answers have caused.
      Vertx.currentContext()
          .runOnContext(
              none ->
                  batch
                      .answers()
                      .forEach(each -> unanswered.remove(new Sent(address, each.number()))));
    }
  }
}
