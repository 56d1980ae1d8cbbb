package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.Finding.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a status which does not arrive in time is no reason to kill a member that works. */
class SlowMemberTest {
  private static final String TIMEOUT = "does not respond: request timed out";

  private final SickCluster cluster = new SickCluster();

  @Test
  void aMemberThatTheLeaderHearsIsSlow() {
    cluster.unreached("n3", "");

    assertOnly("member-slow");
    assertThat(cluster.worst())
        .isEqualTo(
            "NOTICE member-slow: n3 did not send its status in time through another member, but the cluster hears from it");
  }

  @Test
  void aDistantFollowerBlamesNeitherItsLeaderNorTheOtherVoter() {
    cluster.unreached("n1", "").unreached("n2", "");

    assertOnly("member-slow", "member-slow");
  }

  @Test
  void aTimeoutAtTheClientUrlOfAMemberThatTheLeaderHearsIsAWarning() {
    cluster.silent("n3", TIMEOUT);

    assertOnly("member-slow");
    assertThat(cluster.worst())
        .startsWith("WARNING member-slow: n3 did not send its status in time at http://n3:2379");
  }

  @Test
  void aTimeoutAtTheClientUrlOfALeaderWithFollowersIsNoHang() {
    cluster.silent("n1", TIMEOUT);

    assertOnly("member-slow");
  }

  @Test
  void aConnectedMemberHangsOnlyAfterSecondsOfSilence() {
    cluster.unreached("n3", "").missed("n3", 2_999);
    assertOnly("member-slow");
    assertThat(cluster.facts().hasLiveMemberWithoutAnswer()).as("is read again").isTrue();

    cluster.missed("n3", 3_000);
    assertThat(cluster.worst()).startsWith("WARNING member-hangs: n3 hangs");
  }

  @Test
  void aMemberThatIsOnlyCutOffFromTheLeaderDoesNotHang() {
    cluster.unreached("n3", "").missed("n3", 60_000);
    cluster.process("n1").links = List.of(link("n3id", "http://n3:2380", "timed out"));

    assertThat(cluster.findings()).extracting(Finding::name).containsExactly("voter-silent");
  }

  @Test
  void aMemberThatIsOnlyCutOffFromTheContactedMemberIsNotRestarted() {
    cluster.process("n1").url = "";
    cluster.unreached("n3", "");
    cluster.process("n2").links = List.of(link("n3id", "http://n3:2380", "timed out"));
    cluster.processes.put("n1", cluster.processes.remove("n1")); // The first report is n2's.

    assertOnly("voter-silent");
  }

  @Test
  void connectedVotersAreNoLostMajorityDuringAnElection() {
    cluster.unreached("n1", "").unreached("n2", "").withoutLeader();

    assertOnly("member-slow", "member-slow");
  }

  private void assertOnly(String... names) {
    for (List<Finding> findings : List.of(cluster.findings(), cluster.findingsForJava())) {
      assertThat(findings).extracting(Finding::name).containsExactly(names);
      assertThat(findings)
          .flatExtracting(Finding::steps)
          .extracting(Step::text)
          .noneMatch(step -> step.matches("(?i).*(kill|stop|restart).*"));
    }
  }
}
