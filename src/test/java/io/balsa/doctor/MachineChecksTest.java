package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Finding.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class MachineChecksTest {
  private static final String ID = "00c0ffee00c0ffee";
  private static final String STUCK = "a machine's command does not return";
  private static final String SKIP = "start them with skip-commands=";

  private final SickCluster cluster = new SickCluster();

  private static Warning advised(
      String name, String kind, String condition, String command, String... machines) {
    return new Warning(
        name, condition + ": the member's advice", kind, condition, List.of(machines), command);
  }

  private void stuck(String name, String id, long appliedIndex, int seconds) {
    String condition =
        "command %s of machine tally has not returned for %d s".formatted(id, seconds);
    SickCluster.Process process = cluster.process(name);
    process.warnings = List.of(advised("machine-stuck", "command", condition, id, "tally"));
    process.notReady =
        List.of(
            new NotReady("machine-stuck", STUCK),
            new NotReady("catching-up", "6000 committed entries are not applied"));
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
    assertThat(steps(0).get(2)).contains("remove the setting");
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
    assertThat(steps(0).get(1)).contains("n3", "diagnose again", "diverge");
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
  void codePastItsDeadlineBlocksNothingAndIsNotSkipped() {
    String detail = "code of machine tally has passed its deadline and still runs";
    cluster.process("n1").warnings =
        List.of(advised("machine-stuck", "deadline", detail, "", "tally"));

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .startsWith(
            "WARNING machine-stuck: n1: code of machine tally has passed its deadline and still runs. It was refused and blocks nothing");
    assertThat(String.join("\n", steps(0)))
        .contains("machine-timeout", "Restart n1")
        .doesNotContain("skip-commands");
  }

  @Test
  void aMissingMachineIsInstalledOrRemoved() {
    String detail = "machine tally is active, but not installed on this member";
    cluster.process("n2").warnings = List.of(advised("machine-missing", "", detail, "", "tally"));

    assertThat(cluster.worst())
        .isEqualTo(
            "WARNING machine-missing: n2: machine tally is active, but not installed on this member");
    assertThat(steps(0).get(0)).startsWith("Restart n2 with the machine's code");
    assertThat(cluster.findings().get(0).steps())
        .as("none deletes data")
        .noneMatch(Step::isCommand);
  }

  @Test
  void aMemberBelowTheActiveVersionIsNamedWithBothVersions() {
    String condition =
        "machine tally is active in version 2, but only version 1 is installed on this member";
    cluster.process("n2").warnings =
        List.of(advised("machine-missing", "", condition, "", "tally"));

    assertThat(cluster.worst()).isEqualTo("WARNING machine-missing: n2: " + condition);
    assertThat(steps(0).get(0)).contains("in the active version");
  }

  @Test
  void aMemberThatRunsANewerVersionIsANotice() {
    cluster.process("n2").warnings = List.of(warning("machine-newer", "it runs version 2"));

    assertThat(cluster.worst()).isEqualTo("NOTICE machine-newer: n2: it runs version 2");
  }

  @Test
  void parkedTimersAreOneFindingWithCommandsForEachMachine() {
    String detail = "machine -a, b's has timers that failed";
    cluster
        .processes
        .values()
        .forEach(
            process ->
                process.warnings = List.of(advised("timers-parked", "", detail, "", "-a", "b's")));

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo("WARNING timers-parked: machine -a, b's has timers that failed");
    String access = " --endpoints http://n1:2379 --cacert 'my ca.pem' ";
    assertThat(cluster.findings().get(0).steps())
        .filteredOn(Step::isCommand)
        .extracting(Step::text)
        .containsExactly(
            "java -jar balsa.jar machine parked" + access + "-- -a",
            "java -jar balsa.jar machine parked" + access + "'b'\\''s'",
            "java -jar balsa.jar machine retry --all" + access + "-- -a",
            "java -jar balsa.jar machine retry --all" + access + "'b'\\''s'");
  }

  @Test
  void aStuckMemberThatTakesNoTokenIsNotCalledDown() {
    cluster.silent("n3", STUCK, Trouble.STUCK);

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo(
            "WARNING machine-stuck: n3: a machine's command does not return, but n1 and n2 are past it");
  }
}
