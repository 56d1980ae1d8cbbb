package io.balsa.spring;

import io.balsa.jdk.BalsaMember;
import java.util.List;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;

/**
 * Announces the stop of each member bean when its context begins to close. Beans are destroyed only
 * after the web server has drained, which may take the platform's whole grace period.
 */
final class StopAnnouncer implements ApplicationListener<ApplicationContextEvent>, Ordered {
  private final ApplicationContext context;
  private volatile List<BalsaMember> members = List.of();

  StopAnnouncer(ApplicationContext context) {
    this.context = context;
  }

  @Override
  public void onApplicationEvent(ApplicationContextEvent event) {
    if (event.getApplicationContext() != context) { // Events of child contexts arrive here too.
      return;
    }
    if (event instanceof ContextRefreshedEvent) {
      members = List.copyOf(context.getBeansOfType(BalsaMember.class, false, true).values());
    } else if (event instanceof ContextClosedEvent) {
      members.forEach(BalsaMember::announceStop); // The member's close() waits for the handover.
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  /** The application's own listeners may block. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
