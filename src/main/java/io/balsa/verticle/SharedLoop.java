package io.balsa.verticle;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.bus.StopSteps;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Runs several verticles on one event loop, so that a message between them wakes no other thread.
 * Stops those that are left in the opposite order of their start.
 */
final class SharedLoop extends VerticleBase {
  private final Deque<Deployable> verticles = new ArrayDeque<>();

  /** Deploys another verticle on the loop; after the deployment of this one. Any thread. */
  Future<Void> deploy(Deployable verticle) {
    Promise<Void> deployed = Promise.promise();
    context.runOnContext(none -> start(verticle).<Void>mapEmpty().onComplete(deployed));
    return deployed.future();
  }

  /** Undeploys one of them. Any thread. */
  Future<Void> undeploy(Deployable verticle) {
    Promise<Void> stopped = Promise.promise();
    context.runOnContext(
        none ->
            (verticles.remove(verticle) ? stop(verticle) : Future.succeededFuture())
                .<Void>mapEmpty()
                .onComplete(stopped));
    return stopped.future();
  }

  private Future<?> start(Deployable verticle) {
    try {
      return verticle.deploy(context).andThen(ifSucceeded(done -> verticles.push(verticle)));
    } catch (Exception | Error e) {
      return Future.failedFuture(e);
    }
  }

  @Override
  public Future<?> stop() {
    Future<?> stopped = Future.succeededFuture();
    for (Deployable verticle : verticles) {
      stopped =
          stopped.eventually(
              () ->
                  StopSteps.attempt(
                      "stop " + verticle.getClass().getSimpleName(), () -> stop(verticle)));
    }
    return stopped;
  }

  private Future<?> stop(Deployable verticle) {
    try {
      return verticle.undeploy(context);
    } catch (Exception | Error e) {
      return Future.failedFuture(e);
    }
  }
}
