package io.balsa.client.scope;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.deployment.Deployment;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports when the verticle that made a call begins to stop, because it is undeployed or its Vert.x
 * closes.
 *
 * <p>{@link Scheduler#onEnd} is too late for some calls. It follows the verticle's {@code stop}
 * method, which waits behind work that blocks a worker verticle, and often waits for open requests.
 * But Vert.x undeploys a verticle's children first, on the undeploying thread, so this class adds
 * each listener to the deployment as a child. Such a child has no verticle, and the application
 * cannot see it.
 *
 * <p>This class is thread-safe.
 */
final class CallingVerticle {
  /** Stands for a caller that belongs to no verticle. */
  private static final CallingVerticle NONE = new CallingVerticle(null);

  private final ContextInternal context;

  private CallingVerticle(ContextInternal context) {
    this.context = context;
  }

  /** Returns the verticle that runs on this thread. */
  static CallingVerticle current() {
    ContextInternal caller = ContextInternal.current();
    return caller == null || caller.deploymentID() == null ? NONE : new CallingVerticle(caller);
  }

  /**
   * Works like {@link #current}, but returns no verticle if the caller may be a {@code stop} method
   * that cleans up. An open request is never such a caller: it runs on a duplicate of the
   * verticle's context.
   */
  static CallingVerticle currentUnlessInStop() {
    CallingVerticle caller = current();
    return caller.context == null || caller.context.isDuplicate() || !caller.isStopping()
        ? caller
        : NONE;
  }

  private boolean isStopping() {
    Listener probe = new Listener(() -> {});
    boolean isRunning = probe.attach();
    probe.cancel();
    return !isRunning;
  }

  /** Runs an action on the scheduler when the verticle begins to stop, or now if it already has. */
  Scheduler.Pending onStopping(Scheduler scheduler, Runnable action) {
    if (context == null) {
      return Scheduler.Pending.NONE;
    }
    Listener listener = new Listener(() -> scheduler.run(action));
    if (!listener.attach()) {
      listener.fire();
    }
    return listener;
  }

  /** Also listens to Vert.x's close, which undeploys no children of a verticle that is starting. */
  private final class Listener implements DeploymentContext, Closeable, Scheduler.Pending {
    private final DeploymentContext parent = context.deployment(); // Null once it is undeployed.
    private final CloseFuture vertxCloses = context.owner().closeFuture();
    private final AtomicBoolean hasFired = new AtomicBoolean();
    private final Runnable action;

    Listener(Runnable action) {
      this.action = action;
    }

    /** Returns false if the verticle has already begun to stop. */
    boolean attach() {
      return parent != null && parent.addChild(this) && vertxCloses.add(this);
    }

    @Override
    public void cancel() {
      if (parent != null) {
        parent.removeChild(this);
      }
      vertxCloses.remove(this);
    }

    void fire() {
      try {
        if (hasFired.compareAndSet(false, true)) {
          action.run();
        }
      } catch (RejectedExecutionException loopHasEnded) {
        // The client has ended with its event loop, so it has nothing left to cancel.
      }
    }

    @Override
    public void close(Completable<Void> done) {
      fire();
      done.succeed();
    }

    @Override
    public Future<Void> undeploy(ContextInternal undeploying) {
      fire();
      return Future.succeededFuture();
    }

    @Override
    public boolean isChild() {
      return true;
    }

    @Override
    public boolean addChild(DeploymentContext child) {
      return false;
    }

    @Override
    public boolean removeChild(DeploymentContext child) {
      return false;
    }

    @Override
    public String id() {
      return parent.id();
    }

    @Override
    public Deployment deployment() {
      return parent.deployment();
    }
  }
}
