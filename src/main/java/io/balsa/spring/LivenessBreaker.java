package io.balsa.spring;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Breaks the application's liveness when its member has ended by a failure, so that the platform
 * restarts it. A removed member does not: it would be refused at every restart.
 */
final class LivenessBreaker implements SmartApplicationListener {
  private final ApplicationContext context;
  private final boolean isEnabled;
  private volatile Throwable failure;

  LivenessBreaker(ApplicationContext context, boolean isEnabled) {
    this.context = context;
    this.isEnabled = isEnabled;
  }

  /** Spring Boot declares the application live late in its start, over any earlier state. */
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

  /** The application's own listeners may block or throw. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
