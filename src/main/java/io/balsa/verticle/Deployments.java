package io.balsa.verticle;

import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/** Verticles that are undeployed one after the other, the last deployed first. Any thread. */
final class Deployments {
  private final Vertx vertx;
  private final Deque<Supplier<Future<Void>>> undeployments = new ArrayDeque<>(); // In order.

  Deployments(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Deploys a verticle on an event loop. */
  Future<Void> deploy(Deployable verticle) {
    return deploy(() -> verticle, new DeploymentOptions());
  }

  Future<Void> deploy(Supplier<Deployable> verticle, DeploymentOptions options) {
    return vertx
        .deployVerticle(verticle, options)
        .map(deployment -> add(() -> vertx.undeploy(deployment)));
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
}
