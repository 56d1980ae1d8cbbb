package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.shedlock.BalsaLockProvider;
import io.balsa.threads.OwnThreads;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/**
 * Lets running ShedLock tasks release their locks at shutdown.
 *
 * <p>Spring waits for the tasks of a thread pool in a life-cycle phase, but not for those on
 * virtual threads. For these, this bean waits in the same phase. Spring later interrupts a pool's
 * tasks without waiting for them, so each Balsa store also stays open for a few more seconds.
 */
final class ShedLockShutdown implements DestructionAwareBeanPostProcessor, SmartLifecycle {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final ConfigurableListableBeanFactory beans;
  // Weak, because Spring never destroys a prototype bean.
  private final Set<BalsaStore> stores =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  private volatile boolean isRunning;
  private volatile Thread waiter; // Null before the first wait in the phase.

  ShedLockShutdown(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof BalsaStore store) { // It may be the application's own bean.
      BalsaAutoConfiguration.outliveExecutors(name, beans);
      stores.add(store);
    }
    return bean;
  }

  @Override
  public int getPhase() {
    return SimpleAsyncTaskScheduler.DEFAULT_PHASE;
  }

  /**
   * A cached test context that is paused keeps its stores open, so there is nothing to wait for.
   */
  @Override
  public boolean isPauseable() {
    return false;
  }

  @Override
  public void start() {
    isRunning = true;
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public void stop() {
    isRunning = false;
  }

  /** Spring limits the wait for the callback, and the store's destruction ends the thread. */
  @Override
  public void stop(Runnable callback) {
    stop();
    if (beans.getBeanNamesForType(SimpleAsyncTaskScheduler.class, false, false).length == 0) {
      callback.run();
      return;
    }
    List<BalsaStore> open = List.copyOf(stores);
    waiter =
        OwnThreads.daemon(
            "balsa-shedlock-shutdown",
            () -> {
              Duration forever = ChronoUnit.FOREVER.getDuration();
              open.forEach(store -> BalsaLockProvider.awaitUnlocks(store, forever));
              callback.run();
            });
    waiter.start();
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof BalsaStore;
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    stores.remove(bean);
    Thread waiting = waiter;
    if (waiting == null || !waiting.isAlive()) {
      BalsaLockProvider.awaitUnlocks((BalsaStore) bean, LIMIT);
      return;
    }
    try {
      waiting.join(LIMIT);
      waiting.interrupt(); // It then logs the locks that remain.
      waiting.join(LIMIT);
    } catch (InterruptedException e) {
      waiting.interrupt();
      Thread.currentThread().interrupt();
    }
  }
}
