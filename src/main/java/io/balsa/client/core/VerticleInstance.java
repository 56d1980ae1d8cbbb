package io.balsa.client.core;

import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;

/**
 * Identifies the verticle instance that makes a call.
 *
 * @param deploymentId shared by all instances of a deployment; null outside a verticle
 * @param context the instance's own context; null outside Vert.x
 */
public record VerticleInstance(String deploymentId, Context context) {
  /** Returns the instance that runs on this thread. */
  public static VerticleInstance current() {
    ContextInternal caller = ContextInternal.current();
    return caller == null
        ? new VerticleInstance(null, null)
        : new VerticleInstance(caller.deploymentID(), caller.unwrap());
  }

  /** Returns whether both are different instances of one deployment, which run the same code. */
  public boolean isSiblingOf(VerticleInstance other) {
    return deploymentId != null
        && deploymentId.equals(other.deploymentId)
        && !context.equals(other.context);
  }
}
