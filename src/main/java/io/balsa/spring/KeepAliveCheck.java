package io.balsa.spring;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * Warns if an application has background jobs or leader tasks, but its JVM will exit as soon as
 * {@code main} returns.
 *
 * <p>This can happen with a Balsa client, whose threads are all daemons. An embedded member, a web
 * server and {@code spring.main.keep-alive} each keep the JVM alive.
 */
final class KeepAliveCheck implements ApplicationListener<ApplicationReadyEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(KeepAliveCheck.class);

  private final ApplicationContext context;
  private final ContextRoutines routines;

  KeepAliveCheck(ApplicationContext context, ContextRoutines routines) {
    this.context = context;
    this.routines = routines;
  }

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    if (event.getApplicationContext().equals(context)
        && !routines.isEmpty()
        && Thread.getAllStackTraces().keySet().stream().noneMatch(KeepAliveCheck::outlivesMain)) {
      LOG.warn(
          "the JVM will exit when main() returns, and its jobs and elections will stop, because all other threads are daemons; to keep them running, set spring.main.keep-alive=true");
    }
  }

  private static boolean outlivesMain(Thread thread) {
    return !thread.isDaemon()
        && !thread.equals(Thread.currentThread())
        // With Spring's developer tools, these threads only wait for the thread that starts the
        // application.
        && !List.of("main", "DestroyJavaVM").contains(thread.getName());
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
