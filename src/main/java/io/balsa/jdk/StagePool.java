package io.balsa.jdk;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread pool that completes the {@code CompletionStage}s returned to the application, so that
 * their callbacks do not run on the event loop. It normally has few threads, and adds more while
 * callbacks block them.
 *
 * <p>The task queue needs no limit of its own, because each task belongs to a call and the client
 * limits the calls that it admits.
 */
final class StagePool implements Executor {
  private static final int THREADS_MIN = 8;
  private static final int THREADS_MAX = 4_096;
  private static final long IDLE_SECONDS = 30;
  private static final long STALL_MILLIS = 20;

  private final ThreadPoolExecutor pool;
  private final Executor monitors;
  private final int usualThreads =
      Math.max(THREADS_MIN, Runtime.getRuntime().availableProcessors());
  private final AtomicBoolean isMonitored = new AtomicBoolean();

  /**
   * Creates the pool without starting a thread.
   *
   * @param monitors provides the thread that checks for stalls while tasks are queued
   */
  StagePool(ThreadFactory threads, Executor monitors) {
    this.monitors = monitors;
    pool =
        new ThreadPoolExecutor(
            usualThreads,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            threads);
    pool.allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable task) {
    pool.execute(task);
    if (!isMonitored.get() && isMonitored.compareAndSet(false, true)) {
      monitors.execute(this::monitor);
    }
  }

  /** Doubles the threads whenever the first task of the queue has waited for a whole interval. */
  private void monitor() {
    do {
      for (Runnable first = peekLater(); first != null; ) {
        Runnable next = peekLater();
        if (first.equals(next)) {
          pool.setCorePoolSize(Math.min(THREADS_MAX, 2 * Math.max(1, pool.getPoolSize())));
        }
        first = next;
      }
      pool.setCorePoolSize(Math.max(usualThreads, pool.getActiveCount()));
      isMonitored.set(false);
    } while (!pool.getQueue().isEmpty() && isMonitored.compareAndSet(false, true));
  }

  private Runnable peekLater() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(STALL_MILLIS));
    return pool.getQueue().peek();
  }

  /** Lets the threads end after the queued tasks. */
  void shutdown() {
    pool.shutdown();
  }
}
