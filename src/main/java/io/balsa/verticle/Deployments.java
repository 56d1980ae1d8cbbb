package io.balsa.verticle;

import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Verticles that are undeployed one after the other, the last deployed first. Any thread. */
final class Deployments {
  private final Vertx vertx;
  private final Consumer<Context> guard;
  private final Deque<Supplier<Future<Void>>> undeployments = new ArrayDeque<>(); // In order.

  /** The guard gets the context of each verticle, before that starts. */
  Deployments(Vertx vertx, Consumer<Context> guard) {
    this.guard = guard;
    this.vertx = vertx;
  }

  /** Deploys a verticle on an event loop. */
  Future<Void> deploy(Deployable verticle) {
    return deploy(() -> verticle, new DeploymentOptions());
  }

  Future<Void> deploy(Supplier<Deployable> verticle, DeploymentOptions options) {
    return vertx
        .deployVerticle(() -> guarded(verticle.get()), options)
        .map(deployment -> add(() -> vertx.undeploy(deployment)));
  }

  private Deployable guarded(Deployable verticle) {
    return new Deployable() {
      @Override
      public Future<?> deploy(Context context) throws Exception {
        guard.accept(context);
        return verticle.deploy(context);
      }

      @Override
      public Future<?> undeploy(Context context) throws Exception {
        return verticle.undeploy(context);
      }
    };
  }

  /** Adds a step that precedes the undeployment of all so far. */
  synchronized Void add(Supplier<Future<Void>> undeployment) {
    undeployments.push(undeployment);
    return null;
  }

  synchronized Future<Void> undeploy() {
    Future<Void> undeployed = Future.succeededFuture();
    for (Supplier<Future<Void>> undeployment : undeployments) {
      undeployed = undeployed.eventually(undeployment);
    }
    return undeployed;
  }

  /** Begins all undeployments at once, because some may never end. */
  synchronized void abandon() {
    undeployments.forEach(step -> Future.succeededFuture().compose(none -> step.get()));
  }
}
