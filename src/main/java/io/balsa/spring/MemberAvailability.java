package io.balsa.spring;

import java.util.function.BooleanSupplier;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Makes Spring Boot's readiness state report {@code REFUSING_TRAFFIC} while the embedded member is
 * not ready. It is used only with {@code membership=managed}, where the cluster adds and removes
 * members by itself.
 *
 * <p>The usual way to change readiness is to publish an event, which has two problems here. First,
 * Spring Boot publishes {@code ACCEPTING_TRAFFIC} at startup, so a readiness probe could pass
 * before Balsa corrected the state. Second, Balsa's event would overwrite a state that the
 * application has set. This class therefore overrides the state each time it is read.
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
