package io.balsa.spring;

import java.util.function.BooleanSupplier;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Spring's availability, which refuses traffic while the managed member is not ready.
 *
 * <p>An event would not do. Spring Boot publishes {@code ACCEPTING_TRAFFIC} itself, so a probe
 * could pass before the correction; and a later event of Balsa would override the application's
 * own.
 */
final class MemberAvailability extends ApplicationAvailabilityBean {
  private final BooleanSupplier isMemberReady;

  MemberAvailability(BooleanSupplier isMemberReady) {
    this.isMemberReady = isMemberReady;
  }

  @Override
  public <S extends AvailabilityState> AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    AvailabilityChangeEvent<S> last = super.getLastChangeEvent(type);
    return last != null
            && ReadinessState.ACCEPTING_TRAFFIC.equals(last.getState())
            && !isMemberReady.getAsBoolean()
        ? new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC))
        : last;
  }
}
