package io.balsa.threads;

/**
 * Creates threads that inherit no thread-local values. Otherwise a pool's thread would keep the
 * user of whichever request made the pool grow, and would run other users' callbacks as that user.
 */
public final class OwnThreads {
  private OwnThreads() {}

  /** Returns an unstarted thread with the caller's context class loader and daemon status. */
  public static Thread create(String name, Runnable task) {
    Thread thread =
        Thread.ofPlatform().name(name).inheritInheritableThreadLocals(false).unstarted(task);
    // A thread that inherits no values gets the system class loader, which may not see the
    // application's classes.
    thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
    return thread;
  }

  /** Returns an unstarted thread that does not keep the JVM alive. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = create(name, task);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns an unstarted thread that keeps the JVM alive. */
  public static Thread keepAlive(String name, Runnable task) {
    Thread thread = create(name, task);
    thread.setDaemon(false);
    return thread;
  }
}
