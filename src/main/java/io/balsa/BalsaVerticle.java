package io.balsa;

import static io.balsa.bus.Steps.ifSucceeded;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/**
 * Runs a member as a verticle, for applications that deploy by name. Its configuration is the JSON
 * form of {@link BalsaOptions}.
 *
 * <p>Deployment completes when the member serves clients, and fails if an option is unknown or
 * {@link Balsa#start} fails. Undeployment stops the member gracefully.
 */
public final class BalsaVerticle extends VerticleBase {
  private Balsa balsa;

  @Override
  public Future<?> start() {
    return Balsa.start(vertx, new BalsaOptions(config()))
        .andThen(ifSucceeded(started -> balsa = started));
  }

  @Override
  public Future<?> stop() {
    return balsa.stop();
  }
}
