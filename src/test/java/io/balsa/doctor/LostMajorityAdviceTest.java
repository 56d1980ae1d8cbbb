package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.Waiting;
import io.balsa.doctor.Finding.Certainty;
import io.balsa.doctor.Finding.Step;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the doctor neither chooses a copy of the data nor changes the members' advice. */
class LostMajorityAdviceTest {
  private static final String CLOSED = "cannot connect";
  private static final String VALUE = "a277bbc01e63ed35-603d012b87970f33-7-48211";
  private static final String BACKUP = "balsa-a277bbc01e63ed35-20270105T100000Z-r90.db";
  private static final String NO_LEADER =
      "no leader is known, and without a quorum no voter is replaced";
  private static final String IF_LOST =
      ": start a majority of the voters on their disks (the best surviving log lists n1, n2, n3);"
          + " if they are lost for good, give all instances recover="
          + VALUE
          + ", which continues with the data of n1, and can lose the last acknowledged writes; no"
          + " response from n2, n3, which may have newer data";
  private static final String RECOVER = NO_LEADER + IF_LOST;
  private static final String UNUSABLE_BACKUP =
      NO_LEADER
          + ": member 603d012b87970f33 is about to recover the cluster from the backup "
          + BACKUP
          + "; if it does not, the log of n1 says why: if that file is unusable, move it out of"
          + " backup-dir to get new advice";
  private static final String REPLACED =
      NO_LEADER
          + ": cluster b1 has replaced this cluster, and n4 is one of its members; if that cluster"
          + " does not serve, follow the warning of n4";

  private final SickCluster cluster = new SickCluster();

  @ParameterizedTest
  @ValueSource(strings = {NO_LEADER, RECOVER, UNUSABLE_BACKUP, REPLACED})
  void aManagedMembersAdviceIsRelayedWholeAndNeverContradicted(String advice) {
    cluster.managed().silent("n2", CLOSED).silent("n3", CLOSED).withoutLeader();
    warn("n1", advice);

    assertThat(steps("majority-lost"))
        .hasSize(3)
        .endsWith("The warning of n1: " + advice)
        .noneMatch(step -> step.contains("start n2"));
  }

  @Test
  void everySurvivorsAdviceIsRelayedOnce() {
    cluster.managed().silent("n2", CLOSED).silent("n3", CLOSED);
    for (String name : List.of("n4", "n5")) {
      cluster.withLearner(name, false).processes.put(name, new SickCluster.Process(name));
    }
    cluster.withoutLeader().process("n1").commitIndex = 900;
    warn("n1", RECOVER);
    warn("n4", REPLACED);
    warn("n5", RECOVER);

    assertThat(steps("majority-lost"))
        .endsWith("The warning of n1 and n5: " + RECOVER, "The warning of n4: " + REPLACED);
  }

  @ParameterizedTest
  @ValueSource(strings = {CLOSED, "timed out"})
  void votersThatTheDoctorCannotReachEitherMayStillServe(String silence) {
    cluster.managed().silent("n2", silence).silent("n3", silence).withoutLeader();
    warn("n1", RECOVER);

    assertThat(cluster.findings().get(0).certainty()).isEqualTo(Certainty.LIKELY);
    assertThat(steps("majority-lost").get(0))
        .startsWith("Rule out a partition")
        .contains("a quorum of their own");
  }

  @Test
  void nobodysValueIsShownBesideAServingMajority() {
    cluster.managed().process("n3").leader = "";
    warn("n3", RECOVER);
    ClusterFacts members = cluster.facts();
    Waiting newcomer =
        new Waiting("http://n4:2379", "n4", "waiting for cluster a2 to have a leader" + IF_LOST);
    ClusterFacts facts =
        new ClusterFacts(members.members(), members.reports(), List.of(), List.of(newcomer));

    List<Finding> findings = ClusterDoctor.judge(facts, JavaCalls.JDK);

    assertThat(findings).extracting(Finding::name).containsExactly("waiting", "no-quorum");
    assertThat(findings).allMatch(finding -> finding.text().endsWith("do not recover"));
    assertThat(findings.toString()).doesNotContain(VALUE);
  }

  @Test
  void aWaitingInstancesValueFollowsTheCheckForAPartition() {
    String reason = "waiting for cluster a2 to have a leader" + IF_LOST;
    ClusterFacts facts =
        new ClusterFacts(List.of(), List.of(), List.of(), List.of(new Waiting("", "n4", reason)));

    Finding waiting = ClusterDoctor.judge(facts, JavaCalls.JDK).get(0);

    assertThat(waiting.text()).isEqualTo("n4 is waiting: it reaches no leader");
    assertThat(waiting.steps().get(0).text()).startsWith("Rule out a partition");
    assertThat(waiting.steps().get(1).text()).endsWith(reason);
  }

  @Test
  void votersThatAllRunWithoutALeaderAreFirstReconnected() {
    cluster.managed().withoutLeader();
    List.of("n1", "n2", "n3").forEach(name -> warn(name, UNUSABLE_BACKUP));

    assertThat(steps("no-quorum"))
        .startsWith("Check the network between n1 and n2 and n3 and the voters, in both directions")
        .endsWith("The warning of n1 and n2 and n3: " + UNUSABLE_BACKUP);
  }

  @Test
  void aManualClustersStaleVoterIsNotPreferredToALearner() {
    cluster.members.add(
        new Member("n4id", "n4", List.of("http://n4:2380"), List.of("http://n4:2379"), true));
    cluster.processes.put("n4", new SickCluster.Process("n4"));
    cluster.silent("n1", CLOSED).silent("n2", CLOSED).withoutLeader();
    cluster.process("n3").commitIndex = 400;

    assertOperatorChoosesBetween("n3 and n4");
  }

  /** A commit index does not show the entries after it, which may have been acknowledged. */
  @Test
  void aManualClustersVotersAreNotRankedByTheirCommitIndex() {
    cluster.members.add(SickCluster.member("n4", List.of("http://n4:2379")));
    cluster.silent("n3", CLOSED).silent("n4", CLOSED).withoutLeader();
    cluster.process("n2").commitIndex = 501;

    assertOperatorChoosesBetween("n1 and n2");
  }

  @Test
  void aManualClustersLastBackupIsNamedBeforeTheRecovery() {
    cluster.silent("n2", CLOSED).silent("n3", CLOSED).withoutLeader();
    cluster.process("n1").backups =
        List.of("balsa-a277bbc01e63ed35-20270105T090000Z-r40.db", BACKUP);

    assertThat(steps("majority-lost"))
        .containsSequence(
            "If a backup has a higher revision than every survivor (n1 has 42), restore that backup"
                + " instead of recovering. The last known backup is "
                + BACKUP,
            "java -jar balsa.jar recover /data/n1");
  }

  private void assertOperatorChoosesBetween(String survivors) {
    assertThat(steps("majority-lost"))
        .anyMatch(step -> step.endsWith("and stop " + survivors))
        .anyMatch(step -> step.contains("Choose the highest term"));
    assertThat(cluster.findings().get(0).steps()).noneMatch(Step::isCommand);
  }

  private void warn(String member, String advice) {
    cluster.process(member).warnings = List.of(warning("no-quorum", advice));
  }

  private List<String> steps(String finding) {
    List<Finding> findings = cluster.findings();
    assertThat(findings).extracting(Finding::name).containsExactly(finding);
    return findings.get(0).steps().stream().map(Step::text).toList();
  }
}
