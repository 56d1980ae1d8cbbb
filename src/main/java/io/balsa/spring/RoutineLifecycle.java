package io.balsa.spring;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Suspends a context's routines (background jobs and leader tasks) when the context stops or
 * closes, and resumes them when it starts again. This is the first lifecycle bean to stop, and it
 * waits for the routines to finish.
 *
 * <p>To stop first, this bean depends on all other lifecycle beans. A phase cannot achieve that,
 * because the default phase is already the highest. Spring therefore destroys this bean when any of
 * those beans is removed, such as a Spring Integration flow, and creates it again before the
 * context stops. So it keeps no state, and a new instance registers the dependencies again.
 */
final class RoutineLifecycle implements SmartLifecycle {
  static final String BEAN = "balsaContextShutdown";

  private final ContextRoutines routines;

  RoutineLifecycle(ConfigurableListableBeanFactory beans, ContextRoutines routines) {
    this.routines = routines;
    if (routines.hasStarted()) {
      stopBeforeOtherLifecycles(beans);
    }
  }

  static void stopBeforeOtherLifecycles(ConfigurableListableBeanFactory beans) {
    for (String name : beans.getBeanNamesForType(SmartLifecycle.class, false, false)) {
      if (!name.equals(BEAN)) {
        beans.registerDependentBean(BeanFactoryUtils.transformedBeanName(name), BEAN);
      }
    }
  }

  @Override
  public void start() {
    routines.resume();
  }

  /** Blocks, because Spring stops the other beans of a phase without waiting for a callback. */
  @Override
  public void stop() {
    routines.stop();
  }

  @Override
  public boolean isRunning() {
    return !routines.isStopped();
  }
}
