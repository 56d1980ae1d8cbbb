package io.balsa.spring;

import java.util.function.BooleanSupplier;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Makes Spring Boot's readiness state report {@code REFUSING_TRAFFIC} while the embedded managed
 * member is not ready.
 *
 * <p>It overrides the state when it is read, instead of publishing events. Spring Boot publishes
 * {@code ACCEPTING_TRAFFIC} itself, so a probe could pass before Balsa corrected the state. A later
 * event from Balsa would also overwrite a state that the application has set.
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
