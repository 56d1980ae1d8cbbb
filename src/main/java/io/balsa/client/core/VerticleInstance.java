package io.balsa.client.core;

import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Vertx;

/**
 * Identifies the verticle instance that makes a call.
 *
 * @param deploymentId shared by all instances of a deployment; null outside a verticle
 * @param context the instance's own context; null outside Vert.x
 */
public record VerticleInstance(String deploymentId, Context context) {
  /** Returns the instance that runs on this thread. */
  public static VerticleInstance current() {
    Context caller = Vertx.currentContext();
    return caller == null
        ? new VerticleInstance(null, null)
        : new VerticleInstance(caller.deploymentID(), Contexts.original(caller));
  }

  /** Returns whether both are different instances of one deployment, which run the same code. */
  public boolean isSiblingOf(VerticleInstance other) {
    return deploymentId != null
        && deploymentId.equals(other.deploymentId)
        && !context.equals(other.context);
  }
}
