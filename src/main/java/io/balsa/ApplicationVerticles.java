package io.balsa;

import io.balsa.bus.MemberDeployable;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undeploys the verticles of a closing Vert.x instance, except those of its members.
 *
 * <p>This class calls Vert.x's deployments directly, as {@code Vertx.close} does. {@code
 * Vertx.undeploy} would also withdraw the verticles from high availability.
 */
final class ApplicationVerticles {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationVerticles.class);

  private final VertxInternal vertx;
  private boolean hasStopFailed;

  ApplicationVerticles(VertxInternal vertx) {
    this.vertx = vertx;
  }

  boolean isEmpty() {
    return deployed(deployment -> true).isEmpty();
  }

  /**
   * Undeploys the verticles, and succeeds when their {@code stop} methods have ended, also if some
   * have failed. Like Vert.x, it does not wait for a verticle that the application was already
   * undeploying. Must be called once, on an event-loop context that belongs to no verticle.
   */
  Future<Void> undeploy() {
    Predicate<DeploymentContext> isChild = DeploymentContext::isChild;
    return forAll(isChild.negate(), this::undeployTree)
        .compose(
            none ->
                // If a child fails to stop, Vert.x neither stops its ancestors nor waits for its
                // siblings.
                hasStopFailed
                    ? forAll(isChild, this::finish)
                        .compose(children -> forAll(isChild.negate(), this::undeployTree))
                    : Future.succeededFuture());
  }

  private Future<Void> undeployTree(DeploymentContext root) {
    Future<Void> undeployed = root.undeploy(vertx.getOrCreateContext());
    return hadAlreadyBegun(undeployed) ? Future.succeededFuture() : logFailure(root, undeployed);
  }

  /** Undeploys a child that was left behind, or waits for the child if it is still stopping. */
  private Future<Void> finish(DeploymentContext child) {
    Future<Void> undeployed = child.undeploy(vertx.getOrCreateContext());
    if (!hadAlreadyBegun(undeployed)) {
      return logFailure(child, undeployed);
    }
    return Future.join(
            child.deployment().contexts().stream()
                .map(context -> ((ContextInternal) context).closeFuture().future())
                .toList())
        .mapEmpty();
  }

  /**
   * Returns whether Vert.x has refused a second undeployment. It does so at once, but a {@code
   * stop} on another event loop can fail just as quickly, so the exception must be checked too.
   */
  private static boolean hadAlreadyBegun(Future<Void> undeployment) {
    return undeployment.cause() instanceof IllegalStateException refusal
        && "Already undeployed".equals(refusal.getMessage());
  }

  private Future<Void> logFailure(DeploymentContext deployment, Future<Void> undeployed) {
    return undeployed.otherwise(
        failure -> {
          hasStopFailed = true;
          LOG.warn(
              "a verticle or its child failed to stop verticle={}",
              deployment.deployment().identifier(),
              failure);
          return null;
        });
  }

  private Future<Void> forAll(
      Predicate<DeploymentContext> filter, Function<DeploymentContext, Future<Void>> step) {
    return Future.join(deployed(filter).stream().map(step).toList()).mapEmpty();
  }

  private List<DeploymentContext> deployed(Predicate<DeploymentContext> filter) {
    return vertx.deploymentManager().deployments().stream()
        .filter(
            each ->
                each.deployment().instances().stream()
                    .noneMatch(MemberDeployable.class::isInstance))
        .filter(filter)
        .toList();
  }
}
