package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import io.balsa.jdk.RoutineGroup;
import java.util.List;
import java.util.concurrent.CountDownLatch;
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
 * routine starts after 30 seconds at the latest. This class is thread-safe.
 */
final class DelayedStart {
  private static final Logger LOG = LoggerFactory.getLogger(DelayedStart.class);
  private static final long LIMIT_SECONDS = 30;

  private final String bean;
  private final BooleanSupplier isInBeanMethod;
  private final RoutineGroup created = new RoutineGroup();
  private final RoutineGroup returned = new RoutineGroup();
  private final CountDownLatch released = new CountDownLatch(1);
  private boolean isTimerStarted;

  @SuppressWarnings("FutureReturnValueIgnored") // The groups are empty.
  DelayedStart(String bean, BooleanSupplier isInBeanMethod) {
    this.bean = bean;
    this.isInBeanMethod = isInBeanMethod;
    created.suspendAsync();
    returned.suspendAsync();
  }

  /** Holds back every routine that the method creates with this store, until the method returns. */
  synchronized void observe(BalsaStore store) {
    if (released.getCount() > 0) {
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
    released.countDown();
    for (RoutineGroup group : List.of(created, returned)) {
      group.resume(); // The method may be adding a routine at this moment.
      group.clear();
    }
  }

  private synchronized void startTimer() {
    if (!isTimerStarted) {
      isTimerStarted = true;
      Thread timer = new Thread(this::releaseAtLimit, "balsa-delayed-start");
      timer.setDaemon(true);
      timer.start();
    }
  }

  private void releaseAtLimit() {
    try {
      if (!released.await(LIMIT_SECONDS, TimeUnit.SECONDS) && holdsRoutine()) {
        LOG.warn(
            "starting a routine although the application context has not started within {} s; its events may reach no listener bean={}",
            LIMIT_SECONDS,
            bean);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    release();
  }

  private synchronized boolean holdsRoutine() {
    return !created.routines().isEmpty() || !returned.routines().isEmpty();
  }
}
