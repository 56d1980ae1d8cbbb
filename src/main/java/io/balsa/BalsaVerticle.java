package io.balsa;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.client.spi.VertxCloseHook;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/**
 * Runs a member as a verticle, for applications that deploy by name. Its configuration is the JSON
 * form of {@link BalsaOptions}.
 *
 * <p>Deployment completes when the member serves clients, and fails if an option is unknown or
 * {@link Balsa#start} fails. Undeployment stops the member gracefully. While Vert.x closes,
 * however, the member keeps serving until all of the application's verticles have stopped,
 * including the parent of this verticle.
 *
 * <p>The verticle stays deployed if its member {@linkplain Balsa#ended ends on its own}. An
 * application that has the verticle's instance learns of that through {@link #member}. Otherwise it
 * can use the event bus: the member's last message on {@code balsa.status} has the field {@code
 * ended}, and {@link io.balsa.client.Admin#status} of an event bus client reports the readiness.
 */
public final class BalsaVerticle extends VerticleBase {
  private volatile Balsa balsa;

  /**
   * Returns the verticle's member. Any thread may call this method.
   *
   * @throws IllegalStateException if the deployment has not succeeded yet
   */
  public Balsa member() {
    Balsa started = balsa;
    if (started == null) {
      throw new IllegalStateException(
          "the member has not started: call member() after the deployment has succeeded");
    }
    return started;
  }

  @Override
  public Future<?> start() {
    return Balsa.start(vertx, new BalsaOptions(config()))
        .andThen(ifSucceeded(started -> balsa = started));
  }

  @Override
  public Future<?> stop() {
    // A parent verticle stops after its children, and still needs the member.
    return VertxCloseHook.isClosing(vertx) ? Future.succeededFuture() : balsa.stop();
  }
}
