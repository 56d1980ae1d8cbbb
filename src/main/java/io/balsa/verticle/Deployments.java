package io.balsa.verticle;

import io.balsa.bus.EventLoopPlacement;
import io.balsa.bus.MemberDeployable;
import io.balsa.bus.StopSteps;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Deploys a group of verticles, and later undeploys them one at a time in reverse order.
 *
 * <p>Balsa may share its Vert.x instance with the application, whose code can block an event loop.
 * This class can therefore keep a verticle off the loops that are most likely to run application
 * code. {@link EventLoopPlacement} identifies those loops. This class is thread-safe.
 */
final class Deployments {
  // Finding an allowed loop can take several attempts, because other threads advance the round
  // robin too.
  private static final int PLACEMENTS_MAX = 16;

  private final Vertx vertx;
  private final EventLoopPlacement eventLoopPlacement;
  private final Consumer<Context> guard;
  // The steps of undeployment, in the order in which they will run.
  private final Deque<Supplier<Future<Void>>> undeployments = new ArrayDeque<>();

  /**
   * Creates an empty group. The guard receives each verticle's context before the verticle starts.
   */
  Deployments(Vertx vertx, EventLoopPlacement eventLoopPlacement, Consumer<Context> guard) {
    this.eventLoopPlacement = eventLoopPlacement;
    this.guard = guard;
    this.vertx = vertx;
  }

  /** Deploys a verticle on an event loop that the placement allows. */
  Future<Void> deploy(Deployable verticle) {
    return deploy(verticle, PLACEMENTS_MAX);
  }

  /**
   * Retries a deployment until it lands on an allowed event loop, because Vert.x assigns loops
   * round robin and offers no choice. An attempt on the wrong loop starts nothing and is
   * undeployed. It must not fail instead: Vert.x retains failed deployments, which would leak the
   * member.
   */
  private Future<Void> deploy(Deployable verticle, int attempts) {
    Guarded attempt =
        new Guarded(verticle, context -> attempts == 1 || eventLoopPlacement.allows(context));
    return vertx
        .deployVerticle(attempt)
        .compose(
            deployment ->
                attempt.isPlaced
                    ? Future.succeededFuture(add(() -> vertx.undeploy(deployment)))
                    : vertx.undeploy(deployment).compose(none -> deploy(verticle, attempts - 1)));
  }

  Future<Void> deploy(Supplier<Deployable> verticle, DeploymentOptions options) {
    return vertx
        .deployVerticle(() -> new Guarded(verticle.get(), context -> true), options)
        .map(deployment -> add(() -> vertx.undeploy(deployment)));
  }

  /** Starts a verticle only if its context is allowed, and calls the guard first. */
  private final class Guarded implements MemberDeployable {
    private final Deployable verticle;
    private final Predicate<Context> allows;
    private volatile boolean isPlaced;

    Guarded(Deployable verticle, Predicate<Context> allows) {
      this.verticle = verticle;
      this.allows = allows;
    }

    @Override
    public Future<?> deploy(Context context) throws Exception {
      isPlaced = allows.test(context);
      if (!isPlaced) {
        return Future.succeededFuture();
      }
      guard.accept(context);
      return verticle.deploy(context);
    }

    @Override
    public Future<?> undeploy(Context context) throws Exception {
      return isPlaced ? verticle.undeploy(context) : Future.succeededFuture();
    }
  }

  /** Adds an undeployment step, which will run before all steps added so far. */
  synchronized Void add(Supplier<Future<Void>> undeployment) {
    undeployments.push(undeployment);
    return null;
  }

  synchronized Future<Void> undeploy() {
    Future<Void> undeployed = Future.succeededFuture();
    for (Supplier<Future<Void>> undeployment : undeployments) {
      undeployed = undeployed.compose(none -> attempt(undeployment));
    }
    return undeployed;
  }

  /** Begins all undeployments at once, because some may never end. */
  synchronized void abandon() {
    undeployments.forEach(Deployments::attempt);
  }

  private static Future<Void> attempt(Supplier<Future<Void>> undeployment) {
    return StopSteps.attempt("undeploy a verticle of the member", undeployment);
  }
}
