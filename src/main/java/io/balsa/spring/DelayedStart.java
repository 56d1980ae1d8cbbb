package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import io.balsa.jdk.RoutineGroup;
import io.balsa.threads.OwnThreads;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the start of a routine (a background job or leader task) until the Spring application
 * context has started. This applies to a routine that a {@code @Bean} method returns.
 *
 * <p>A routine normally starts as soon as it is created. If it published a Spring event that early,
 * the event might reach no listener.
 *
 * <p>The application's startup code may itself wait for the routine. To avoid a deadlock, the
 * routine starts after 30 seconds. The time in which a subscription waits does not count, because
 * the routine would begin without the settings that the subscription delivers. This class is
 * thread-safe.
 */
final class DelayedStart {
  private static final Logger LOG = LoggerFactory.getLogger(DelayedStart.class);
  private static final long LIMIT_SECONDS = 30;

  private final String bean;
  private final BooleanSupplier isInBeanMethod;
  private final Set<BalsaStore> stores = new CopyOnWriteArraySet<>();
  private final RoutineGroup created = new RoutineGroup();
  private final RoutineGroup returned = new RoutineGroup();
  private final ScheduledExecutorService timer;
  private boolean isReleased;
  private boolean isTimerStarted;

  @SuppressWarnings("FutureReturnValueIgnored") // The groups are empty.
  DelayedStart(String bean, ScheduledExecutorService timer, BooleanSupplier isInBeanMethod) {
    this.timer = timer;
    this.bean = bean;
    this.isInBeanMethod = isInBeanMethod;
    created.suspendAsync();
    returned.suspendAsync();
  }

  /** Creates the timer that all beans of a context share. Its thread starts with its first task. */
  static ScheduledExecutorService newTimer() {
    return Executors.newSingleThreadScheduledExecutor(
        task -> OwnThreads.daemon("balsa-delayed-start", task));
  }

  /** Holds back every routine that the method creates with this store, until the method returns. */
  synchronized void observe(BalsaStore store) {
    if (!isReleased) {
      stores.add(store);
      created.addNew(
          store,
          () -> {
            boolean isHeldBack = isInBeanMethod.getAsBoolean();
            if (isHeldBack) {
              startTimer();
            }
            return isHeldBack;
          });
    }
  }

  /**
   * Keeps holding back the method's result, and starts any other routine that the method has
   * created.
   */
  synchronized void methodReturned(Object result) {
    if (result instanceof Routine routine && created.routines().contains(routine)) {
      returned.add(routine);
    }
    created.clear();
  }

  synchronized void release() {
    isReleased = true;
    for (RoutineGroup group : List.of(created, returned)) {
      group.resume(); // The method may be adding a routine at this moment.
      group.clear();
    }
  }

  private synchronized void startTimer() {
    if (!isTimerStarted) {
      isTimerStarted = true;
      countDownLater(LIMIT_SECONDS);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The context ends the timer when it has started.
  private synchronized void countDownLater(long seconds) {
    if (!isReleased) {
      timer.schedule(() -> countDown(seconds), 1, TimeUnit.SECONDS);
    }
  }

  private void countDown(long seconds) {
    long left = stores.stream().anyMatch(BalsaStore::isSubscribing) ? seconds : seconds - 1;
    if (left > 0) {
      countDownLater(left);
    } else {
      releaseAtLimit();
    }
  }

  private void releaseAtLimit() {
    if (holdsRoutine()) {
      LOG.warn(
          "starting a routine although the application context has not started within {} s; its events may reach no listener bean={}",
          LIMIT_SECONDS,
          bean);
    }
    release();
  }

  private synchronized boolean holdsRoutine() {
    return !created.routines().isEmpty() || !returned.routines().isEmpty();
  }
}
