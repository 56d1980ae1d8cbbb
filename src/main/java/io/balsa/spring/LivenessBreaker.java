package io.balsa.spring;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Sets Spring Boot's liveness state to {@code BROKEN} when the embedded member fails, so that a
 * platform such as Kubernetes restarts the application.
 *
 * <p>Removing the member from its cluster does not break liveness, because the cluster would refuse
 * the member after every restart.
 */
final class LivenessBreaker implements SmartApplicationListener {
  private final ApplicationContext context;
  private final boolean isEnabled;
  private volatile Throwable failure;

  LivenessBreaker(ApplicationContext context, boolean isEnabled) {
    this.context = context;
    this.isEnabled = isEnabled;
  }

  /**
   * Also accepts the ready event, because Spring Boot marks the application as live late in its
   * start, which overwrites any earlier state.
   */
  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return isEnabled
        && (type == BalsaMemberEndedEvent.class || type == ApplicationReadyEvent.class);
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event instanceof BalsaMemberEndedEvent ended) {
      ended.failure().ifPresent(cause -> failure = cause);
    }
    if (failure != null) {
      AvailabilityChangeEvent.publish(context, failure, LivenessState.BROKEN);
    }
  }

  /** Runs this listener first, because the application's listeners may block or throw. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
