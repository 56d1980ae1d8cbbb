package io.balsa.jdk;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Promise;
import java.lang.management.ManagementFactory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Limits a caller's wait for the first deliveries of its subscription. The listener runs on Balsa's
 * threads, so it may in turn wait for a monitor or a class initialization that the caller holds.
 *
 * <p>The limit counts only the time in which the listener's thread uses no CPU time, so a slow
 * listener may take as long as it needs. The listener does not run on the caller's thread, because
 * it would share the caller's transaction and thread-local values there.
 */
final class FirstDelivery implements Executor {
  private static final long CHECK_MILLIS = 5_000;
  private static final long STILL_MILLIS_MAX = 30_000;

  private final Loop loop;
  private final Set<Thread> delivering = ConcurrentHashMap.newKeySet();
  private final Promise<IllegalStateException> stuck = Promise.promise();
  private Scheduler.Pending timer; // Confined to the loop. Null before the first delivery.
  private volatile boolean isAwaited = true;

  private FirstDelivery(Loop loop) {
    this.loop = loop;
  }

  /**
   * Sends a call, and blocks as {@link Call#get} does.
   *
   * @param opening creates the call, whose delivery must use the given executor
   */
  static <T extends Subscription> T await(Loop loop, Function<Executor, Call<T>> opening) {
    FirstDelivery first = new FirstDelivery(loop);
    try {
      return opening.apply(first).until(first.stuck.future()).get();
    } finally {
      first.isAwaited = false;
      loop.run(first::stopChecking);
    }
  }

  @Override
  public void execute(Runnable task) {
    loop.threads().deliver(isAwaited ? () -> runWatched(task) : task);
  }

  private void runWatched(Runnable task) {
    delivering.add(Thread.currentThread());
    loop.run(this::startChecking);
    try {
      task.run();
    } finally {
      delivering.remove(Thread.currentThread());
    }
  }

  private void startChecking() {
    if (timer == null && isAwaited) {
      checkLater(0, 0);
    }
  }

  private void stopChecking() {
    if (timer != null) {
      timer.cancel();
    }
  }

  private void checkLater(long cpuNanos, long stillMillis) {
    timer = loop.scheduler().after(CHECK_MILLIS, () -> check(cpuNanos, stillMillis));
  }

  private void check(long cpuNanosBefore, long stillMillis) {
    long cpuNanos = delivering.stream().mapToLong(FirstDelivery::cpuNanos).sum();
    if (delivering.isEmpty() || cpuNanos != cpuNanosBefore) {
      checkLater(cpuNanos, 0);
    } else if (stillMillis + CHECK_MILLIS < STILL_MILLIS_MAX) {
      checkLater(cpuNanos, stillMillis + CHECK_MILLIS);
    } else {
      stuck.complete(
          new IllegalStateException(
              "the first delivery to a listener has stood still for "
                  + STILL_MILLIS_MAX
                  + " ms. It runs on another thread, and may be waiting for the caller: subscribe"
                  + " outside static initializers, synchronized code and lazy beans, or use"
                  + " observeAsync or mirrorAsync"));
    }
  }

  private static long cpuNanos(Thread thread) {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
  }
}
