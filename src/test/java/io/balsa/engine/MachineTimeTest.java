package io.balsa.engine;

import static io.balsa.engine.MachineCluster.add;
import static io.balsa.engine.MachineCluster.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Reply;
import io.balsa.storage.file.StorageException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a state machine's time and timers after a leader's clock has been wrong. */
class MachineTimeTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private void setClocks(long aheadMillis) throws StorageException {
    engines.members.values().forEach(member -> member.clockAheadMillis = aheadMillis);
    engines.ticks(1);
  }

  private long now() throws StorageException {
    return Long.parseLong(result(cluster.run(state -> state.now().toEpochMilli())));
  }

  /** Returns the machine's time, which one command has taken from a clock that was ahead. */
  private long runOnceAhead(long aheadMillis) throws StorageException {
    setClocks(aheadMillis);
    long now = now();
    setClocks(0);
    return now;
  }

  private List<Reply.Warning> warnings() throws StorageException {
    return cluster.status(engines.leader()).warnings();
  }

  private long keys() throws StorageException {
    return cluster.status(engines.leader()).store().keys();
  }

  @Test
  void aTimerSetAfterTheCorrectionFiresAfterItsDelayAlsoAtAnotherLeader() throws StorageException {
    cluster.start();
    long wrong = runOnceAhead(2 * HOUR_MILLIS);
    cluster.schedule("t", 10, "add");
    cluster.restart(engines.leader().id);

    engines.ticks(95);
    assertThat(cluster.count()).isEqualTo("0");
    engines.ticks(10);
    assertThat(cluster.count()).isEqualTo("1");
    assertThat(now()).isEqualTo(wrong);
    assertThat(keys()).as("version, clock and n").isEqualTo(3);
  }

  @Test
  void aTimerSeesTheDeadlineThatItsDelayWasComputedFrom() throws StorageException {
    cluster.start();
    Instant deadline = Instant.ofEpochMilli(runOnceAhead(2 * HOUR_MILLIS)).plusSeconds(2);
    cluster.call(
        cluster.define(
            "expire",
            state -> {
              if (state.now().isBefore(deadline)) {
                state.schedule("t", Duration.between(state.now(), deadline), "expire");
              }
              return add(state, "n");
            }));

    engines.ticks(100);

    assertThat(cluster.count()).as("the command and one timer").isEqualTo("2");
    assertThat(now()).isEqualTo(deadline.toEpochMilli());
  }

  @Test
  void aTimerThatRepeatsItselfKeepsItsPeriodAndAdvancesTheTimeByIt() throws StorageException {
    cluster.start();
    long wrong = runOnceAhead(2 * HOUR_MILLIS);
    cluster.call(
        cluster.define(
            "again",
            state -> {
              state.schedule("t", Duration.ofSeconds(2), "again");
              state.put("last", state.now());
              return add(state, "n");
            }));

    engines.ticks(110);

    assertThat(cluster.count()).isEqualTo("6");
    assertThat(now()).isEqualTo(wrong + 10_000);
  }

  @Test
  void theLeaderWarnsUntilItsClockHasCaughtUpWhichTimersDoNotHinder() throws StorageException {
    cluster.start();
    runOnceAhead(30_000);
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }
    engines.ticks(40);
    assertThat(warnings())
        .singleElement()
        .satisfies(
            warning -> {
              assertThat(warning.name()).isEqualTo("machine-clock-ahead");
              assertThat(warning.detail()).contains("machine scripted is 25 s ahead");
            });

    cluster.call(
        cluster.define(
            "again",
            state -> {
              state.schedule("t", Duration.ofSeconds(1), "again");
              return null;
            }));
    engines.ticks(300);

    assertThat(warnings()).isEmpty();
    assertThat(now()).isEqualTo(engines.nowMillis());
  }

  @Test
  void aTimerSetByAClockThatWasBehindDoesNotFireAtTheCorrection() throws StorageException {
    cluster.start();
    setClocks(HOUR_MILLIS);
    now();
    setClocks(0);
    cluster.schedule("t", 10, "add");
    setClocks(HOUR_MILLIS);

    engines.ticks(90);
    assertThat(cluster.count()).isEqualTo("0");
    engines.ticks(15);
    assertThat(cluster.count()).isEqualTo("1");
    assertThat(keys()).as("version, clock and n").isEqualTo(3);
  }

  @Test
  void timersStillCountAsTwoKeysAndLeaveNoneBehind() throws StorageException {
    cluster.start();
    runOnceAhead(2 * HOUR_MILLIS);
    result(
        cluster.run(
            state -> {
              for (int i = 0; i < 256; i++) {
                state.schedule("t" + i, Duration.ofSeconds(60), "add");
              }
              return null;
            }));
    cluster.schedule("t0", 90, "add");
    result(
        cluster.run(
            state -> {
              for (int i = 0; i < 256; i++) {
                state.cancel("t" + i);
              }
              return null;
            }));
    cluster.schedule("parked", 0, "no such script");
    engines.ticks(5);

    assertThat(keys()).as("version, clock, and the two of the parked timer").isEqualTo(4);
  }
}
