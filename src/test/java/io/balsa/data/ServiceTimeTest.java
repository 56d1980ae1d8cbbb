package io.balsa.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServiceTimeTest {
  private static final long MILLIS = 1_000_000;

  private final ServiceTime service = new ServiceTime();

  @Test
  void aCallNeedsTwiceTheRecentTimeAndAMargin() {
    service.add(500 * MILLIS);
    service.add(500 * MILLIS);

    assertThat(service.allows(1_250 * MILLIS, 5_000 * MILLIS)).isTrue();
    assertThat(service.allows(1_249 * MILLIS, 5_000 * MILLIS)).isFalse();
  }

  @Test
  void aSingleStallDoesNotCount() {
    service.add(6_000 * MILLIS);

    assertThat(service.allows(250 * MILLIS, 5_000 * MILLIS)).isTrue();
  }

  @Test
  void aCallMayAlwaysBeginInTheFirstHalfOfItsTime() {
    service.add(60_000 * MILLIS);
    service.add(60_000 * MILLIS);

    assertThat(service.allows(50 * MILLIS, 50 * MILLIS)).isTrue();
    assertThat(service.allows(0, 0)).isFalse();
  }

  @Test
  void slowCallsAreForgotten() {
    service.add(60_000 * MILLIS);
    service.add(60_000 * MILLIS);
    for (int i = 0; i < 7; i++) {
      service.add(MILLIS);
    }

    assertThat(service.allows(300 * MILLIS, 5_000 * MILLIS)).isTrue();
  }
}
