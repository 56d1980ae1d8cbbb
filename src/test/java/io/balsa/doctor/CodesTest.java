package io.balsa.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Link;
import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Finding.Step;
import io.balsa.engine.request.Reply;
import io.balsa.net.ConnectFailure;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the findings follow the members' codes and fields, whatever their texts say. */
class CodesTest {
  private static final String REWORDED = "other words";

  private final SickCluster cluster = new SickCluster();

  private static Warning warning(String name, String kind) {
    return new Warning(name, REWORDED, kind, REWORDED, List.of("tally"), "00c0ffee00c0ffee");
  }

  private String advice() {
    return String.join("\n", cluster.findings().get(0).steps().stream().map(Step::text).toList());
  }

  @Test
  void knowsEveryCodeThatItsChecksNeed() {
    assertThat(Stream.of(ConnectFailure.Code.values()).map(code -> Trouble.ofCode(code.label())))
        .doesNotHaveDuplicates();
    assertThat(Stream.of(Reply.NotReady.Code.values()).map(Reply.NotReady.Code::label))
        .contains(NotReady.NOT_VOTER, NotReady.NO_LEADER, NotReady.MACHINE_STUCK);
  }

  @Test
  void aLinksCodeChoosesTheFinding() {
    Map.of(
            "tls",
            "peer-tls",
            "certificate-expired",
            "certificate-ended",
            "other",
            "peer-unreachable")
        .forEach(
            (code, finding) -> {
              Link link = new Link("n3id", "http://n3:2380", "TLS", Trouble.ofCode(code));
              cluster.process("n1").links = List.of(link);

              assertThat(cluster.findings()).extracting(Finding::name).containsExactly(finding);
            });
  }

  @Test
  void aLearnerMayStayOne() {
    cluster.process("n3").notReady = List.of(new NotReady("not-voter", REWORDED));
    assertThat(cluster.findings()).isEmpty();

    cluster.process("n3").notReady = List.of(new NotReady("catching-up", REWORDED));
    assertThat(cluster.worst()).isEqualTo("WARNING not-ready: n3 is not ready: other words");
  }

  @Test
  void theCommandToSkipIsAField() {
    cluster.process("n1").warnings = List.of(warning("machine-stuck", "command"));

    assertThat(advice()).contains("skip-commands=00c0ffee00c0ffee");
  }

  @Test
  void theMachinesWithParkedTimersAreAField() {
    cluster.process("n1").warnings = List.of(warning("timers-parked", ""));

    assertThat(advice()).contains("tally");
  }

  @Test
  void theKindOfBackupLocationChoosesTheAdvice() {
    cluster.process("n1").warnings = List.of(warning("backup-overdue", "bucket"));
    assertThat(advice()).startsWith("Check the bucket's name");

    cluster.process("n1").warnings = List.of(warning("backup-overdue", "directory"));
    assertThat(advice()).startsWith("Check that backup-dir is mounted");
  }

  @Test
  void theKindOfDivergenceChoosesTheAdvice() {
    cluster.process("n3").hashes = new ClusterFacts.Hashes(Map.of("n3id", 7L), false);
    cluster.process("n3").warnings = List.of(warning("diverged", "log"));
    assertThat(advice()).contains("Volumes were restored from snapshots");

    cluster.process("n3").warnings = List.of(warning("diverged", "hash"));
    assertThat(advice()).doesNotContain("Volumes were restored from snapshots");
  }
}
