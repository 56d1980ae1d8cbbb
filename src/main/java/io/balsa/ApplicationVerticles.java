package io.balsa;

import io.balsa.bus.MemberDeployable;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import io.vertx.core.internal.deployment.DeploymentManager;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undeploys the verticles of a closing Vert.x instance, except those of its members.
 *
 * <p>This class calls Vert.x's deployment manager, as {@code Vertx.close} does. {@code
 * Vertx.undeploy} would also withdraw the verticles from high availability.
 */
final class ApplicationVerticles {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationVerticles.class);

  private final DeploymentManager manager;
  private boolean hasStopFailed;

  ApplicationVerticles(VertxInternal vertx) {
    this.manager = vertx.deploymentManager();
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
    Future<Void> undeployed = manager.undeploy(root.id());
    return hadAlreadyBegun(undeployed) ? Future.succeededFuture() : logFailure(root, undeployed);
  }

  /** Undeploys a child that was left behind, or waits for the child if it is still stopping. */
  private Future<Void> finish(DeploymentContext child) {
    Future<Void> undeployed = manager.undeploy(child.id());
    if (!hadAlreadyBegun(undeployed)) {
      return logFailure(child, undeployed);
    }
    return Future.join(
            child.deployment().contexts().stream()
                .map(context -> ((ContextInternal) context).closeFuture().future())
                .toList())
        .mapEmpty();
  }

  /** Vert.x refuses a second undeployment at once, whereas a failed stop is reported later. */
  private static boolean hadAlreadyBegun(Future<Void> undeployment) {
    return undeployment.failed();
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
    return manager.deployments().stream()
        .filter(
            each ->
                each.deployment().instances().stream()
                    .noneMatch(MemberDeployable.class::isInstance))
        .filter(filter)
        .toList();
  }
}
