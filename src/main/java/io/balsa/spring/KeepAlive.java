package io.balsa.spring;

import io.balsa.jdk.Routine;
import io.balsa.jdk.RoutineGroup;
import io.balsa.threads.OwnThreads;
import java.util.concurrent.locks.LockSupport;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Keeps the JVM alive while a started application context has an open {@link Routine} bean. A
 * client's own threads are all daemons. This class is thread-safe.
 */
final class KeepAlive {
  private static final long CHECK_NANOS = 1_000_000_000;

  private final ConfigurableApplicationContext context;
  private final RoutineGroup open = new RoutineGroup();
  private Thread thread; // Guarded by this. Null unless the JVM is kept alive.

  KeepAlive(ConfigurableApplicationContext context) {
    this.context = context;
  }

  void add(Routine bean) {
    open.add(bean);
  }

  /** Starts the thread, unless it runs already or no bean is open. */
  synchronized void start() {
    if (thread == null && !open.routines().isEmpty()) {
      // The last store to close would wait for a thread whose name begins with "balsa".
      thread = OwnThreads.keepAlive("routine-keep-alive", this::hold);
      thread.start();
    }
  }

  private void hold() {
    while (isNeeded() && !Thread.interrupted()) {
      LockSupport.parkNanos(CHECK_NANOS);
    }
  }

  /** A closing context is awaited, because a daemon thread may be the one that closes it. */
  private synchronized boolean isNeeded() {
    if (open.routines().isEmpty() && !context.isClosed()) {
      thread = null;
    }
    return thread != null;
  }

  synchronized void end() {
    open.clear();
    LockSupport.unpark(thread);
    thread = null;
  }
}
