package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.replica.status.StatusReport;
import io.balsa.engine.request.Reply.Warning;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warning that the leader's process keeps pausing. */
class PausingLeaderTest {
  private final ManagedWorld world =
      new ManagedWorld(Seed.of(PausingLeaderTest.class), ManagedFlaw.NONE);
  private final LogLines log = LogLines.warningsOf(StatusReport.class.getPackageName());

  @AfterEach
  void closeLog() {
    log.close();
  }

  @ParameterizedTest(name = "writes at most {0} ms apart")
  @ValueSource(ints = {0, 600})
  @Tag("extended")
  void aThrottledLeaderWarnsOnceAndUntilItHasRecovered(int writeGapMillis) {
    world.deploy(3);
    world.writeGapMillis = writeGapMillis;
    SimHost leader = world.leader();

    throttle(leader, 30);

    assertThat(warnings(leader))
        .singleElement()
        .asString()
        .contains("leader " + leader.name + " paused", "CPU limit", "leader-priority");
    assertThat(log.find("WARN", "paused")).hasSize(1);
    world.run(60);
    assertThat(warnings(leader)).isEmpty();
  }

  @Test
  void aThrottledFollowerDoesNotWarn() {
    world.deploy(3);

    throttle(world.follower(), 30);

    assertThat(log.find("WARN", "paused")).isEmpty();
  }

  @Test
  void oneLongPauseIsNotEnough() {
    world.instancesMin = 1;
    SimHost leader = world.deploy(1).get(0);

    leader.process.pause(30 * Timeline.SECONDS);
    world.run(32);

    assertThat(warnings(leader)).isEmpty();
    assertThat(log.find("WARN", "paused")).isEmpty();
  }

  /** The process runs for 50 ms, and pauses for 600 ms. */
  private void throttle(SimHost host, int times) {
    for (int i = 0; i < times; i++) {
      host.process.pause(600 * Timeline.MILLIS);
      world.timeline.runUntil(world.timeline.now() + 650 * Timeline.MILLIS);
    }
  }

  private static List<String> warnings(SimHost host) {
    return host.engine().status().warnings().stream()
        .filter(warning -> warning.name().equals(Warning.LEADER_PAUSING))
        .map(Warning::detail)
        .toList();
  }
}
