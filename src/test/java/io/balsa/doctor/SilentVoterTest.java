package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.link;
import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Link;
import io.balsa.doctor.ClusterFacts.Silent;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the doctor merges the members' warnings about a silent voter into one finding, which
 * names the cause if it is known.
 */
class SilentVoterTest {
  private final SickCluster cluster = new SickCluster();

  @Test
  void aVoterThatIsDownIsOneFindingWithTheEarliestTime() {
    cluster.silent("n3", "cannot connect").cutOff("n3", "Connection refused");
    warns("n1", 120_000, "n3");
    warns("n2", 60_000, "n3");

    assertThat(cluster.findings())
        .extracting(Finding::text)
        .containsExactly(
            "n3 is down: http://n3:2379 cannot connect; silent since 1970-01-01T00:01:00Z");
  }

  @Test
  void aVoterThatIsCutOffDoesNotGetTheOthersBlamed() {
    Link refused = link("n3id", "http://n3:2380", "timed out");
    cluster.process("n1").links = List.of(link("n2id", "http://n2:2380", ""), refused);
    cluster.process("n2").links = List.of(link("n1id", "http://n1:2380", ""), refused);
    warns("n1", 60_000, "n3");
    warns("n3", 60_000, "n1", "n2");

    assertThat(cluster.findings()).extracting(Finding::name).containsExactly("peer-unreachable");
  }

  @Test
  void aConnectedVoterThatTheLeaderDoesNotHearIsAFinding() {
    cluster.cutOff("n3", "");
    warns("n1", 60_000, "n3");

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo(
            "WARNING voter-silent: n3 is running, but n1 cannot exchange messages with it; silent"
                + " since 1970-01-01T00:01:00Z");

    cluster.process("n1").warnings = List.of();
    assertThat(cluster.findings()).as("a short silence").isEmpty();
  }

  @Test
  void theFailuresToleratedAreTheLeadersOrElseTheBest() {
    assertThat(cluster.facts().failuresTolerated()).isEmpty();

    cluster.process("n1").failuresTolerated = OptionalInt.of(0);
    cluster.process("n2").failuresTolerated = OptionalInt.of(1);
    assertThat(cluster.facts().failuresTolerated()).hasValue(0);
    assertThat(cluster.withoutLeader().facts().failuresTolerated()).hasValue(1);
  }

  private void warns(String name, long sinceMillis, String... silent) {
    cluster.process(name).silent =
        Stream.of(silent).map(each -> new Silent(each + "id", sinceMillis, 31_000)).toList();
    cluster.process(name).warnings = List.of(warning("voter-silent", "since " + sinceMillis));
  }
}
