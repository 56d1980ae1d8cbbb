package io.balsa.bus;

import io.balsa.internals.Contexts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Checks that the event bus delivers a message like those between a member's verticles. If an
 * application's interceptor drops these messages, the member can neither answer nor time out a
 * call.
 *
 * <p>Vert.x does not tell a sender that its message was dropped, so only a timeout can show it. The
 * check requests no reply, because the verticles do not, and a reply's address is not Balsa's.
 */
public final class DeliveryCheck {
  private static final int SECONDS_MAX = 3;

  /** Like the verticles' messages, this has no headers, and is neither JSON nor a string. */
  private record Probe() {}

  private final Vertx vertx;
  private final Promise<Void> delivered;
  private long timer;

  private DeliveryCheck(Vertx vertx) {
    this.vertx = vertx;
    this.delivered = Contexts.promise(vertx);
  }

  /**
   * Sends one message, and fails with advice unless it arrives. Call this on an event loop, after
   * {@link PassThroughCodec#register}.
   */
  public static Future<Void> run(Vertx vertx) {
    return new DeliveryCheck(vertx).send();
  }

  private Future<Void> send() {
    String address = "balsa.check." + Long.toHexString(ThreadLocalRandom.current().nextLong());
    MessageConsumer<Probe> consumer =
        QuietConsumer.of(vertx, address, probe -> delivered.tryComplete());
    failAfter(SECONDS_MAX);
    Addresses.send(vertx, address, new Probe());
    return delivered
        .future()
        .andThen(done -> vertx.cancelTimer(timer))
        .eventually(consumer::unregister);
  }

  /** Waits in steps, so that a long pause of the event loop or the JVM counts as one second. */
  private void failAfter(int seconds) {
    if (seconds > 0) {
      timer = vertx.setTimer(1_000, none -> failAfter(seconds - 1));
    } else {
      delivered.tryFail(
          new IllegalStateException(
              "event bus: a local message was not delivered within "
                  + SECONDS_MAX
                  + " s: every interceptor of this Vert.x must call next() for messages whose"
                  + " address starts with \"balsa.\", without requiring a header or casting the"
                  + " body"));
    }
  }
}
