package io.balsa.verticle;

import io.balsa.bus.Placement;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Verticles that are undeployed one after the other, the last deployed first. Any thread. */
final class Deployments {
  // Other threads may take the loops in between.
  private static final int PLACEMENTS_MAX = 16;

  private final Vertx vertx;
  private final Placement placement;
  private final Consumer<Context> guard;
  private final Deque<Supplier<Future<Void>>> undeployments = new ArrayDeque<>(); // In order.

  /** The guard gets the context of each verticle, before that starts. */
  Deployments(Vertx vertx, Placement placement, Consumer<Context> guard) {
    this.placement = placement;
    this.guard = guard;
    this.vertx = vertx;
  }

  /** Deploys a verticle on an event loop that the placement allows. */
  Future<Void> deploy(Deployable verticle) {
    return deploy(verticle, PLACEMENTS_MAX);
  }

  /** Vert.x takes its loops in turn, and lets nobody choose one. */
  private Future<Void> deploy(Deployable verticle, int attempts) {
    AtomicBoolean isMisplaced = new AtomicBoolean();
    Deployable placed =
        preceded(
            verticle,
            context -> {
              if (attempts > 1 && !placement.allows(context)) {
                isMisplaced.set(true);
                throw new IllegalStateException("the event loop is the application's");
              }
            });
    return deploy(() -> placed, new DeploymentOptions())
        .recover(
            failure ->
                isMisplaced.get() ? deploy(verticle, attempts - 1) : Future.failedFuture(failure));
  }

  Future<Void> deploy(Supplier<Deployable> verticle, DeploymentOptions options) {
    return vertx
        .deployVerticle(() -> preceded(verticle.get(), guard), options)
        .map(deployment -> add(() -> vertx.undeploy(deployment)));
  }

  private static Deployable preceded(Deployable verticle, Consumer<Context> step) {
    return new Deployable() {
      @Override
      public Future<?> deploy(Context context) throws Exception {
        step.accept(context);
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
