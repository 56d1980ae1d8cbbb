package io.balsa.kit;

import static io.balsa.kit.Await.await;

import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;

/** An empty verticle in which a test runs its steps. It ends with its Vert.x at the latest. */
public record TestVerticle(Context context) {
  /** Deploys a verticle, and waits until it has started. */
  public static TestVerticle deploy(Vertx vertx, ThreadingModel model) {
    Promise<Context> started = Promise.promise();
    await(
        vertx.deployVerticle(
            context -> Future.succeededFuture(context).andThen(started),
            new DeploymentOptions().setThreadingModel(model)));
    return new TestVerticle(started.future().result());
  }

  /**
   * Lets the caller's verticle run its other tasks for a moment, as each {@code await} on a virtual
   * thread does. On the other threading models, where code cannot yield, this does nothing.
   */
  public static void yieldIfVirtual() {
    if (Thread.currentThread().isVirtual()) {
      Context context = Vertx.currentContext();
      Future.future(turn -> context.runOnContext(_ -> turn.complete())).await();
    }
  }

  /** Runs a step in the verticle, waits for it, and returns its result. */
  public <T> T run(Callable<T> step) {
    Promise<T> result = Promise.promise();
    context.runOnContext(
        _ -> {
          try {
            result.complete(step.call());
          } catch (Exception | AssertionError e) {
            result.fail(e);
          }
        });
    return await(result.future());
  }

  /** Undeploys the verticle, and waits until it has stopped. */
  public void undeploy() {
    await(context.owner().undeploy(context.deploymentID()));
  }
}
