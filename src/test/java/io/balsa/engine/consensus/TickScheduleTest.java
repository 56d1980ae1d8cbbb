package io.balsa.engine.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.RaftInput;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tick schedule of a follower whose ticks are 100 time units apart. */
class TickScheduleTest {
  private final TickSchedule schedule = new TickSchedule(100, 0);
  private final List<Long> ticks = new ArrayList<>(); // The time of each tick.
  private long timer = schedule.plan(false);
  private int timerWakeUps;

  private void take(long now) {
    for (int due = schedule.take(now); due > 0; due--) {
      ticks.add(now);
    }
  }

  private void waitUntil(long now) {
    while (timer <= now) {
      timerWakeUps++;
      take(timer);
      timer = schedule.plan(false);
    }
  }

  private void heartbeat(long now) {
    waitUntil(now);
    take(now);
    timer = schedule.plan(true);
  }

  @ParameterizedTest
  @ValueSource(longs = {99, 100, 101})
  void heartbeatsReplaceTheTimerAndKeepTheNumberOfTicks(long leaderInterval) {
    for (long now = 30; now <= 100_000; now += leaderInterval) {
      heartbeat(now);
    }

    assertThat(ticks).hasSizeBetween(999, 1_000);
    assertThat(timerWakeUps).isLessThanOrEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 50, 99})
  void afterTheLastHeartbeatOnlyTheFirstTickIsLate(long phase) {
    heartbeat(phase);
    heartbeat(100 + phase);
    ticks.clear();

    waitUntil(600);

    assertThat(ticks).containsExactly(300L, 300L, 400L, 500L, 600L);
  }

  @Test
  void aLateTimerIsAPauseButADeferredTickIsNot() {
    TickSchedule halfSeconds = new TickSchedule(500_000_000, 0);
    assertThat(halfSeconds.pause(599_000_000)).isEmpty();
    assertThat(halfSeconds.pause(650_000_000)).contains(new RaftInput.Paused(150_000_000));

    halfSeconds.plan(true);
    assertThat(halfSeconds.pause(1_000_000_000)).isEmpty();
  }

  @Test
  void aTickWaitsNoLongerOnceTheLeaderIsGone() {
    heartbeat(50);

    assertThat(schedule.plan(false)).isEqualTo(100);
  }

  @Test
  void dropsTheTicksOfAPause() {
    heartbeat(50);

    assertThat(schedule.take(5_000)).isEqualTo(2);
    assertThat(schedule.take(5_099)).isZero();
    assertThat(schedule.take(9_000)).isOne();
    assertThat(schedule.plan(false)).isEqualTo(9_100);
  }
}
