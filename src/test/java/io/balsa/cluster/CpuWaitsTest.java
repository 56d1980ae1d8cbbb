package io.balsa.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class CpuWaitsTest {
  private static final long NOON = Instant.parse("2026-01-01T12:00:00Z").toEpochMilli();
  private static final String BLOCKED =
      "2026-01-01T12:00:00.050Z WARN  BlockedThreadChecker"
          + " Thread vert.x-eventloop-thread-3 has been blocked for 3457 ms, time limit is 100 ms";

  private final CpuWaits waits = new CpuWaits();

  @Test
  void stoppedProcessIsNoBlockedEventLoop() {
    assertThat(waits.explain(BLOCKED, "")).isFalse();

    waits.stopped(NOON - 3_400, NOON);

    assertThat(waits.explain(BLOCKED, "")).isTrue();
  }

  @Test
  void noisyMachineExcusesOnlyShortStalls() {
    assertThat(Alarms.isShortStall(BLOCKED.replace("3457", "227"))).isTrue();
    assertThat(Alarms.isShortStall(BLOCKED)).isFalse();
    assertThat(Alarms.isShortStall("ERROR Member stops")).isFalse();
  }

  @Test
  void stopAtAnotherTimeExcusesNothing() {
    waits.stopped(NOON - 9_000, NOON - 5_000);
    waits.stopped(NOON + 1_000, NOON + 5_000);
    waits.stopped(NOON - 200, NOON);

    assertThat(waits.explain(BLOCKED, "")).isFalse();
  }
}
