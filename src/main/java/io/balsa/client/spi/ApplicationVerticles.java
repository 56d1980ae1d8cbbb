package io.balsa.client.spi;

import io.balsa.bus.MemberDeployable;
import io.balsa.bus.StopSteps;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Undeploys the verticles of a closing Vert.x instance, except those of its members.
 *
 * <p>If a child fails to stop, Vert.x neither stops its ancestors nor waits for its siblings. So
 * this class detaches the children from their parents, and undeploys each verticle by itself, after
 * its children. It calls Vert.x's deployments directly, as {@code Vertx.close} does, because {@code
 * Vertx.undeploy} would also withdraw the verticles from high availability.
 */
final class ApplicationVerticles {
  private final VertxInternal vertx;
  private final Set<DeploymentContext> stopping = ConcurrentHashMap.newKeySet();

  ApplicationVerticles(Vertx vertx) {
    this.vertx = (VertxInternal) vertx;
  }

  boolean isEmpty() {
    return deployed().isEmpty();
  }

  /**
   * Undeploys the verticles, and succeeds when their {@code stop} methods have ended, also if some
   * have failed. Like Vert.x, it does not wait for a verticle that the application was already
   * undeploying. Must be called once, on an event-loop context that belongs to no verticle.
   */
  Future<Void> undeploy() {
    Set<DeploymentContext> attached = deployed();
    List<DeploymentContext> roots = attached.stream().filter(each -> !each.isChild()).toList();
    return undeployTrees(roots, attached);
  }

  /** Returns the names of the verticles that are stopping. */
  List<String> stopping() {
    return stopping.stream().map(ApplicationVerticles::name).sorted().toList();
  }

  private Future<Void> undeployTrees(
      List<DeploymentContext> roots, Set<DeploymentContext> attached) {
    roots.forEach(attached::remove);
    return Future.join(roots.stream().map(root -> undeployTree(root, attached)).toList())
        .mapEmpty();
  }

  private Future<Void> undeployTree(DeploymentContext root, Set<DeploymentContext> attached) {
    // A deployment does not list its children, but it tells whether it has removed one.
    List<DeploymentContext> children = attached.stream().filter(root::removeChild).toList();
    return undeployTrees(children, attached).compose(none -> undeployAlone(root));
  }

  private Future<Void> undeployAlone(DeploymentContext verticle) {
    stopping.add(verticle);
    return StopSteps.attempt(
            "undeploy " + name(verticle), () -> verticle.undeploy(vertx.getOrCreateContext()))
        .andThen(none -> stopping.remove(verticle));
  }

  private static String name(DeploymentContext verticle) {
    return verticle.deployment().identifier();
  }

  private Set<DeploymentContext> deployed() {
    return vertx.deploymentManager().deployments().stream()
        .filter(
            each ->
                each.deployment().instances().stream()
                    .noneMatch(MemberDeployable.class::isInstance))
        .collect(Collectors.toCollection(HashSet::new));
  }
}
