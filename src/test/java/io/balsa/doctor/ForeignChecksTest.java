package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.link;
import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Foreign;
import io.balsa.doctor.Finding.Step;
import io.balsa.doctor.SickCluster.Process;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ForeignChecksTest {
  private static final String MISMATCH =
      "refused: cluster id mismatch: this member is in c0, the peer is in c1";

  private final SickCluster cluster = new SickCluster();

  @Test
  void anInstanceThatWasGrownToThreeFoundersIsTwoClusters() {
    Process first = grown();
    meets(first, new Foreign("c1", "n2"));
    meets(cluster.process("n2"), new Foreign("c0", "n1"));
    first.failuresTolerated = OptionalInt.of(0);

    assertThat(cluster.findings(first)).hasSize(1);
    assertThat(cluster.worst(first))
        .isEqualTo(
            "CRITICAL two-clusters: 2 clusters are running, which share neither data nor locks:"
                + " cluster c1 at revision 42, with n2 (http://n2:2379) and n3 (http://n3:2379);"
                + " cluster c0 at revision 42, with n1 (http://n1:2379)");
    assertThat(advice(first))
        .containsSubsequence(
            "meant to be separate",
            "Choose the cluster to keep",
            "Stop the members",
            "Move their data directories aside",
            "add it as a learner",
            "initial-cluster-state=existing");
    assertThat(cluster.findings(first).get(0).steps()).noneMatch(Step::isCommand);
    assertThat(cluster.facts(first).failuresTolerated()).isEmpty();
  }

  @Test
  void theWritersStopBeforeEitherClusterAndStartLast() {
    Process first = grown();
    meets(first, new Foreign("c1", "n2"));

    assertThat(advice(first))
        .containsSubsequence(
            "Stop all writers",
            "Stop the members of the other clusters",
            "keep fencing tokens rising: stop all writers, then stop the other cluster, save a fresh backup",
            "promote it",
            "Start the writers again");
  }

  @Test
  void aSecondFoundingIsTwoClustersWithOneId() {
    cluster.cutOff("n1", "refused");
    cluster.process("n1").leader = "";
    meets(cluster.process("n1"), new Foreign("c1", "n2"), new Foreign("c1", "n3"));

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .startsWith("CRITICAL two-clusters")
        .contains("without a leader, with n1 (http://n1:2379); ", "n2 (http://n2:2379) and n3")
        .contains("founded twice");
    assertThat(advice()).contains("the steps to recover it").doesNotContain("meant to be separate");
  }

  @Test
  void twoClustersHideNoWarningOfAMember() {
    Process first = grown();
    meets(first, new Foreign("c1", "n2"));
    first.warnings = List.of(warning("disk-full", "12 MiB free"));

    assertThat(cluster.findings(first))
        .extracting(Finding::name)
        .containsExactly("two-clusters", "disk-full");
  }

  @Test
  void aMemberThatRejoinedIsNotTakenForItsForeignNamesake() {
    cluster.cutOff("n1", "");
    meets(cluster.process("n2"), new Foreign("c1", "n1"));

    assertThat(cluster.findings()).extracting(Finding::name).containsExactly("foreign-cluster");
    assertThat(cluster.worst()).contains("in the last 30 s").doesNotContain("the address of");
  }

  @Test
  void aFounderWhoseAddressAnswersForAnotherClusterIsNotToBeRemoved() {
    grown();

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .startsWith("WARNING foreign-cluster")
        .endsWith(": the address of n1 answers for another cluster");
    assertThat(advice()).contains("members of both as endpoints", "Choose the cluster to keep");
  }

  @Test
  void theSurvivorOfAFirstFoundingIsNotToldToStartTheOthers() {
    cluster.silent("n2", "cannot connect").silent("n3", "cannot connect").withoutLeader();
    meets(cluster.process("n1"), new Foreign("c1", "n2"), new Foreign("c1", "n3"));

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst()).startsWith("CRITICAL foreign-cluster").contains("founded twice");
  }

  @Test
  void aForeignClusterIsOneFindingForAllThatReportIt() {
    cluster.processes.values().forEach(each -> meets(each, new Foreign("c2", "x1")));

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst()).containsOnlyOnce("x1 of cluster c2");
  }

  @Test
  void clustersWithoutContactAreNotToBeMerged() {
    Process stranger = new Process("x1");
    stranger.clusterId = "c2";
    stranger.links = List.of(link("x2id", "http://x2:2380", "connect failed"));

    assertThat(cluster.findings(stranger))
        .extracting(Finding::name)
        .containsExactly("other-cluster");
  }

  /** Lets n2 and n3 bootstrap without n1, and returns n1, which has its own cluster. */
  private Process grown() {
    Process first = cluster.processes.remove("n1");
    first.clusterId = "c0";
    cluster.members.set(0, SickCluster.member("n1", List.of()));
    cluster.cutOff("n1", MISMATCH).processes.values().forEach(each -> each.leader = "n2id");
    return first;
  }

  private static void meets(Process process, Foreign... foreign) {
    process.foreign = List.of(foreign);
    process.warnings = List.of(warning("foreign-cluster", "another cluster is in contact"));
  }

  private String advice(Process... more) {
    return cluster.findings(more).get(0).steps().stream()
        .map(Step::text)
        .collect(Collectors.joining("\n"));
  }
}
