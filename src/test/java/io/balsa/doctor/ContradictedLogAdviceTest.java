package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.Finding.Step;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the advice for members that have committed entries which the leader lacks. */
class ContradictedLogAdviceTest {
  private final SickCluster cluster = new SickCluster();

  private void contradict(String name) {
    cluster.process(name).hashes = new ClusterFacts.Hashes(Map.of(name + "id", 44L), false);
    cluster.process(name).warnings =
        List.of(
            warning(
                "diverged",
                "log",
                name + " has committed entries that the leader lacks, at index 44"));
  }

  @Test
  void warnsOfLostWritesBeforeItReplacesTheMember() {
    contradict("n3");

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .startsWith("CRITICAL diverged: n3 has diverged: it has committed entries that the leader")
        .endsWith("Acknowledged writes may be missing, and fencing tokens may repeat");
    List<Step> steps = cluster.findings().get(0).steps();
    assertThat(steps.get(0).text()).contains("Volumes were restored from snapshots");
    assertThat(steps.get(1).text()).isEqualTo("Stop n3");
  }

  @Test
  void replacesNobodyIfTheMajorityIsContradicted() {
    contradict("n2");
    contradict("n3");

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.findings().get(0).steps())
        .noneMatch(Step::isCommand)
        .extracting(Step::text)
        .anyMatch(step -> step.contains("Volumes were restored from snapshots"))
        .noneMatch(step -> step.contains("release"));
  }
}
