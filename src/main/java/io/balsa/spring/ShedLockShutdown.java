package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.shedlock.BalsaLockProvider;
import java.time.Duration;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;

/**
 * Keeps each Balsa store open for a few seconds at shutdown, until running ShedLock tasks have
 * released their locks. Spring interrupts those tasks when it destroys their scheduler, but does
 * not wait for them.
 */
final class ShedLockShutdown implements DestructionAwareBeanPostProcessor {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final ConfigurableListableBeanFactory beans;

  ShedLockShutdown(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof BalsaStore) { // It may be the application's own bean.
      BalsaAutoConfiguration.outliveExecutors(name, beans);
    }
    return bean;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof BalsaStore;
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    BalsaLockProvider.awaitUnlocks((BalsaStore) bean, LIMIT);
  }
}
