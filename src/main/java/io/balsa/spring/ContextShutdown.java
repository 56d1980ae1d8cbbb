package io.balsa.spring;

import io.balsa.jdk.BalsaMember;
import java.util.List;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;

/**
 * Begins Balsa's graceful shutdown as soon as the Spring context begins to close. Embedded members
 * announce to the cluster that they are stopping, and routines (background jobs and leader tasks)
 * are cancelled.
 *
 * <p>This is the first lifecycle bean to stop, and it waits for the routines to finish. Balsa's
 * member and client beans stay usable until Spring destroys them, after the web server has drained.
 *
 * <p>An application can also pause its context by calling {@code stop()} instead of {@code
 * close()}. The members then announce nothing, and the routines are only suspended until the
 * context starts again.
 */
final class ContextShutdown
    implements ApplicationListener<ApplicationContextEvent>, Ordered, SmartLifecycle {
  static final String BEAN = "balsaContextShutdown";

  private final ConfigurableApplicationContext context;
  private final ContextRoutines routines;
  private volatile List<BalsaMember> members = List.of();
  private volatile boolean isRunning = true; // Routines that are not beans run from their creation.

  ContextShutdown(ConfigurableApplicationContext context, ContextRoutines routines) {
    this.context = context;
    this.routines = routines;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // stop() waits for the routines.
  public void onApplicationEvent(ApplicationContextEvent event) {
    if (!event
        .getApplicationContext()
        .equals(context)) { // Events of child contexts arrive here too.
      return;
    }
    if (event instanceof ContextRefreshedEvent) {
      members = List.copyOf(context.getBeansOfType(BalsaMember.class, false, true).values());
      stopBeforeOtherLifecycles();
    } else if (event instanceof ContextClosedEvent) {
      members.forEach(BalsaMember::announceStop); // The member's close() waits for the handover.
      routines.suspend();
    }
  }

  /**
   * Makes this bean depend on all other lifecycle beans, so that it stops first. A phase cannot
   * achieve that, because the default phase is already the highest.
   */
  private void stopBeforeOtherLifecycles() {
    for (String name : context.getBeanNamesForType(SmartLifecycle.class, false, false)) {
      if (!name.equals(BEAN)) {
        context
            .getBeanFactory()
            .registerDependentBean(BeanFactoryUtils.transformedBeanName(name), BEAN);
      }
    }
  }

  @Override
  public void start() {
    isRunning = true;
    routines.resume();
  }

  /** Blocks, because Spring stops the other beans of a phase without waiting for a callback. */
  @Override
  public void stop() {
    isRunning = false;
    routines.suspend().toCompletableFuture().join();
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  /** Runs this listener first, because the application's listeners may block. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
