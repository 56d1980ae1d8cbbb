package io.balsa.spring;

import io.balsa.jdk.BalsaMember;
import java.util.Objects;
import java.util.Optional;
import org.springframework.context.ApplicationEvent;

/**
 * Published when the embedded member, which is the event's source, has stopped on its own: it was
 * removed from its cluster, or met a fatal error such as a disk failure. All its calls are refused
 * from now on. A listener may close the application context. Not published on a normal shutdown.
 */
public final class BalsaMemberEndedEvent extends ApplicationEvent {
  private static final long serialVersionUID = 1L;

  /** Null if the member was removed. */
  private final Throwable failure;

  BalsaMemberEndedEvent(BalsaMember member, Throwable failure) {
    super(member);
    this.failure = failure;
  }

  /** Returns the fatal error, or empty if the member was removed from its cluster. */
  public Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns a human-readable reason why the member has stopped. */
  public String reason() {
    return failure == null
        ? "the member was removed from its cluster"
        : "the member had to stop: " + Objects.toString(failure.getMessage(), failure.toString());
  }
}
