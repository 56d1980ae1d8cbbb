package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.link;
import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.DirectoryFacts.Identity;
import io.balsa.doctor.Finding.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/**
 * Tests that the doctor never advises a step that a managed cluster would refuse, or would take by
 * itself.
 */
class ManagedDoctorTest {
  private static final Warning NO_QUORUM =
      warning("no-quorum", "no leader is known: set recover=ORDER");

  private final SickCluster cluster = new SickCluster().managed();

  private static List<String> steps(List<Finding> findings, String name) {
    assertThat(findings).extracting(Finding::name).containsExactly(name);
    return findings.get(0).steps().stream().map(Step::text).toList();
  }

  private List<Finding> ofDirectory(
      Optional<Identity> identity, List<String> damage, long lastIndex) {
    return DirectoryDoctor.judge(
        new DirectoryFacts(
            "data/n3",
            Optional.empty(),
            "balsa",
            Optional.empty(),
            Optional.empty(),
            1L << 30,
            false,
            identity,
            identity.isPresent(),
            Optional.empty(),
            damage,
            false,
            DirectoryFacts.Unfinished.NONE,
            OptionalLong.of(lastIndex)),
        cluster.facts(),
        new Commands("balsa", "http://n1:2379", List.of()));
  }

  @Test
  void learnersThatDoNotRunAreNoProblem() {
    cluster
        .withLearner("old", true)
        .withLearner("killed", false)
        .silent("killed", "cannot connect");

    assertThat(cluster.findings()).isEmpty();
  }

  @Test
  void aClusterBelowMinInstancesIsNotHealthy() {
    cluster.processes.values().forEach(each -> each.instancesMin = Optional.of(3));
    assertThat(cluster.findings()).isEmpty();

    cluster.without("n2").without("n3").withLearner("old", true);

    assertThat(cluster.worst())
        .isEqualTo("NOTICE too-few-instances: The cluster has 1 member, but min-instances is 3");
  }

  @Test
  void theLowestMinInstancesCountsDuringARollout() {
    cluster.process("n1").instancesMin = Optional.of(5);
    cluster.process("n2").instancesMin = Optional.of(3);

    assertThat(cluster.findings()).isEmpty();
  }

  @Test
  void minInstancesIsNotGuessed() {
    assertThat(cluster.without("n2").without("n3").findings()).isEmpty();
  }

  @Test
  void aSilentVoterNeedsASpareInstance() {
    cluster.withLearner("old", true).silent("n3", "cannot connect");
    assertThat(steps(cluster.findings(), "member-down"))
        .singleElement()
        .asString()
        .startsWith("Start n3, or a spare instance");

    cluster.withLearner("n4", false).process("n1").links =
        List.of(link("n4id", "http://n4:2380", ""));
    assertThat(steps(cluster.findings(new SickCluster.Process("n4")), "member-down"))
        .singleElement()
        .asString()
        .startsWith("Wait: the leader gives its vote to a learner");
  }

  @Test
  void aLostMajorityIsRecoveredFromALearnerIfNoVoterIsLeft() {
    cluster.withLearner("n4", false).processes.put("n4", new SickCluster.Process("n4"));
    List.of("n1", "n2", "n3").forEach(name -> cluster.silent(name, "cannot connect"));
    cluster.withoutLeader().process("n4").warnings = List.of(NO_QUORUM);

    assertThat(steps(cluster.findings(), "majority-lost"))
        .endsWith("The warning of n4: no leader is known: set recover=ORDER");
  }

  @Test
  void aSurvivorThatHasNoAdviceYetIsAskedAgain() {
    cluster.silent("n2", "cannot connect").silent("n3", "cannot connect").withoutLeader();

    assertThat(steps(cluster.findings(), "majority-lost"))
        .last()
        .asString()
        .contains("If they have none yet, or disagree, diagnose again");
  }

  @Test
  void membersWithOneNameAreToldApartByTheirIds() {
    for (String place : List.of("n1", "n2")) {
      cluster.process(place).name = "vm";
      cluster.process(place).warnings = List.of(warning("fsync-slow", "slow"));
    }
    cluster.process("n3").version = "0.3.0";

    assertThat(cluster.findings())
        .extracting(Finding::text)
        .containsExactly(
            "vm (n1id) and vm (n2id): slow",
            "The members run different releases: vm (n1id) and vm (n2id) 0.2.0, n3 0.3.0");
  }

  @Test
  void aMemberThatAloneHasNoLeaderIsCutOff() {
    cluster.process("n3").leader = "";
    cluster.process("n3").warnings = List.of(NO_QUORUM);

    assertThat(steps(cluster.findings(), "no-quorum"))
        .containsExactly("Check the network between n3 and the voters, in both directions");
    assertThat(cluster.worst()).doesNotContain("ORDER");
  }

  @Test
  void aDivergedMemberIsRemovedByItsIdAndJoinsByItself() {
    cluster.process("n1").hashes = new ClusterFacts.Hashes(Map.of("n3id", 7L), false);

    assertThat(steps(cluster.findings(), "diverged"))
        .containsExactly(
            "Stop n3 (n3id)",
            "java -jar balsa.jar member remove --endpoints http://n1:2379 --cacert 'my ca.pem' n3id",
            "mv -T --backup=numbered /data/n3/member /data/n3/member.old",
            "Start n3: it joins as a new member by itself");
  }

  @Test
  void aCorruptOrOldDirectoryHealsAtItsNextStart() {
    cluster.silent("n3", "cannot connect");
    Optional<Identity> own = Optional.of(new Identity("c1", "n3id", "n3"));
    String heal =
        "Start the instance with --membership managed: it keeps the old files, and rejoins as a new member by itself";

    assertThat(steps(ofDirectory(own, List.of("wal: checksum mismatch"), 499), "damaged"))
        .containsExactly(heal);
    assertThat(steps(ofDirectory(own, List.of(), 400), "old-copy")).endsWith(heal).hasSize(2);
    assertThat(ofDirectory(Optional.empty(), List.of(), 0)).isEmpty();
  }

  @Test
  void aDirectoryOfAnAbsentLearnerIsSoundAndThatOfAForgottenOneEnrollsAgain() {
    cluster.withLearner("old", true);

    assertThat(ofDirectory(Optional.of(new Identity("c1", "oldid", "old")), List.of(), 9))
        .isEmpty();
    assertThat(
            steps(
                ofDirectory(Optional.of(new Identity("c1", "ff", "n3")), List.of(), 9),
                "not-member"))
        .first()
        .asString()
        .endsWith("it enrolls again by itself");
  }
}
