package io.balsa.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Endpoint;
import org.junit.jupiter.api.Test;

class LeaderPreferenceTest {
  private static final Endpoint FOLLOWER = new Endpoint(false, "a", 1);
  private static final Endpoint LEADER = new Endpoint(false, "b", 2);
  private static final long MILLI = 1_000_000;

  private final LeaderPreference preference = new LeaderPreference(0);

  @Test
  void searchesOnlyForABusyWriterAndNotMoreThanEveryFiveSeconds() {
    assertThat(preference.answered(FOLLOWER, false, 0)).isFalse();
    assertThat(preference.answered(FOLLOWER, false, 2_000 * MILLI)).isFalse();
    assertThat(preference.answered(FOLLOWER, false, 2_100 * MILLI)).isTrue();
    assertThat(preference.answered(FOLLOWER, false, 6_900 * MILLI)).isFalse();
    assertThat(preference.answered(FOLLOWER, false, 7_000 * MILLI)).isFalse();
    assertThat(preference.answered(FOLLOWER, false, 7_100 * MILLI)).isTrue();
  }

  @Test
  void staysWithALeaderOnlyWhileItAnswersWrites() {
    preference.found(LEADER, 0);
    preference.answered(LEADER, true, 900 * MILLI);
    preference.answered(FOLLOWER, false, 950 * MILLI); // Sent before the leader was found.

    assertThat(preference.choose(FOLLOWER, 1_800 * MILLI)).isEqualTo(LEADER);
    assertThat(preference.choose(FOLLOWER, 1_900 * MILLI)).isEqualTo(FOLLOWER);
  }

  @Test
  void givesUpAMemberThatNoLongerLeads() {
    preference.found(LEADER, 0);
    preference.answered(LEADER, false, MILLI);

    assertThat(preference.choose(FOLLOWER, MILLI)).isEqualTo(FOLLOWER);
  }

  @Test
  void doesNotUndoAFailoverForAMinute() {
    preference.found(LEADER, 0);
    preference.left(LEADER, 0);
    preference.answered(LEADER, true, MILLI);
    assertThat(preference.choose(FOLLOWER, MILLI)).isEqualTo(FOLLOWER);

    preference.found(LEADER, 59_000 * MILLI);
    assertThat(preference.choose(FOLLOWER, 59_000 * MILLI)).isEqualTo(FOLLOWER);

    preference.found(LEADER, 60_000 * MILLI);
    assertThat(preference.choose(FOLLOWER, 60_000 * MILLI)).isEqualTo(LEADER);
  }
}
