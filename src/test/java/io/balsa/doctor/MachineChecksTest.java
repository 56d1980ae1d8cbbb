package io.balsa.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Silence;
import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Finding.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class MachineChecksTest {
  private static final String ID = "00c0ffee00c0ffee";
  private static final String SKIP = "start them with --skip-commands ";

  private final SickCluster cluster = new SickCluster();

  private void stuck(String name, String id, long appliedIndex, int seconds) {
    String detail =
        "command %s of machine tally has not returned for %d s. If it never will, restart all members with --skip-commands %1$s";
    SickCluster.Process process = cluster.process(name);
    process.warnings = List.of(new Warning("machine-stuck", detail.formatted(id, seconds)));
    process.notReady = List.of(Silence.STUCK, "6000 committed entries are not applied");
    process.appliedIndex = appliedIndex;
  }

  private List<String> steps(int finding) {
    return cluster.findings().get(finding).steps().stream().map(Step::text).toList();
  }

  @Test
  void aCommandThatNoMemberHasFinishedIsSkipped() {
    stuck("n1", ID, 400, 8);
    stuck("n2", ID, 400, 7);
    cluster.process("n3").appliedIndex = 400; // Restarted just now.

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo(
            "CRITICAL machine-stuck: n1 and n2: command 00c0ffee00c0ffee of machine tally has not returned for 8 s, so all writes are blocked");
    assertThat(steps(0)).hasSize(3);
    assertThat(steps(0).get(1)).contains("Stop all members", SKIP + ID);
    assertThat(steps(0).get(2)).contains("remove the flag");
  }

  @Test
  void aCommandThatOneMemberHasFinishedIsNotSkipped() {
    stuck("n1", ID, 400, 8);
    stuck("n2", ID, 400, 8);
    cluster.process("n3").appliedIndex = 401;

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .startsWith("WARNING machine-stuck: n1 and n2: command " + ID)
        .endsWith("8 s, but n3 is past it");
    assertThat(steps(0)).noneMatch(step -> step.contains(ID));
    assertThat(steps(0).get(0)).startsWith("Restart n1 and n2 ").contains("diverge");
    assertThat(steps(0).get(1)).contains("replace it");
  }

  @Test
  void aMemberThatIsDownMayHaveFinishedIt() {
    stuck("n1", ID, 400, 8);
    stuck("n2", ID, 400, 8);
    cluster.silent("n3", "does not respond: cannot connect");

    assertThat(cluster.findings())
        .extracting(Finding::name)
        .containsExactly("machine-stuck", "member-down");
    assertThat(steps(0).get(1)).contains("n3", "run doctor again", "diverge");
    assertThat(steps(0).get(2)).contains(SKIP + ID);
  }

  @Test
  void onlyTheLaterOfTwoCommandsIsSkipped() {
    stuck("n1", "1111111111111111", 300, 60);
    stuck("n2", ID, 400, 8);
    stuck("n3", ID, 400, 8);

    assertThat(cluster.findings()).hasSize(2);
    assertThat(steps(0)).anyMatch(step -> step.contains(SKIP + ID));
    assertThat(cluster.findings().get(1).text())
        .startsWith("n1: command 1111")
        .endsWith("n2 and n3 are past it");
  }

  @Test
  void aQueryNeedsOnlyARestartOfItsMember() {
    String detail =
        "query of machine tally has not returned for 9 s. If it never will, restart this member";
    cluster.process("n2").warnings = List.of(new Warning("machine-stuck", detail));

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo(
            "WARNING machine-stuck: n2: query of machine tally has not returned for 9 s, so its other queries time out");
    assertThat(steps(0)).last().isEqualTo("Restart n2. No flag is needed");
  }

  @Test
  void aStuckMemberThatTakesNoTokenIsNotCalledDown() {
    cluster.silent("n3", Silence.STUCK);

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo(
            "WARNING machine-stuck: n3: a machine's command does not return, but n1 and n2 are past it");
  }
}
