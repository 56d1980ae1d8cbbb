package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.link;
import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.ClusterFacts.Progress;
import io.balsa.doctor.Finding.Severity;
import io.balsa.doctor.Finding.Step;
import io.balsa.doctor.SickCluster.Process;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterDoctorTest {
  private static final String CLOSED = "does not respond: cannot connect";
  private static final String EXPIRED =
      "does not respond: its certificate has expired: NotAfter: Wed Dec 23 12:00:00 UTC 2026";

  private final SickCluster cluster = new SickCluster();

  @Test
  void findsNothingInAHealthyCluster() {
    assertThat(cluster.findings()).isEmpty();
  }

  @Test
  void aMemberThatLearnsIsHealthy() {
    cluster.process("n3").notReady =
        List.of(new NotReady("not-voter", "the member is not a voter"));

    assertThat(cluster.findings()).isEmpty();
  }

  @Test
  void tellsAStoppedMemberFromOneThatHangs() {
    assertThat(cluster.silent("n3", CLOSED).worst())
        .isEqualTo(
            "WARNING member-down: n3 is down: http://n3:2379 does not respond: cannot connect");
    assertThat(
            new SickCluster()
                .silent("n3", "does not respond: request timed out")
                .missed("n3", 0)
                .worst())
        .isEqualTo("WARNING member-hangs: n3 hangs: it accepts connections, but does not respond");
  }

  @Test
  void aMemberThatTheOthersReachHasAWrongClientUrl() {
    assertThat(cluster.silent("n3", CLOSED).cutOff("n3", "").worst())
        .startsWith("WARNING client-url: n3 is running, but not at its client URL: http://n3:2379");
  }

  @Test
  void aLostMajorityIsOneFindingWithTheWayOut() {
    cluster.silent("n2", CLOSED).silent("n3", CLOSED).withoutLeader();

    assertThat(cluster.findings()).hasSize(1);
    Finding lost = cluster.findings().get(0);
    assertThat(lost.severity()).isEqualTo(Severity.CRITICAL);
    assertThat(lost.text())
        .isEqualTo(
            "Quorum is lost: 2 of 3 voters do not respond (n2 and n3), so writes are unavailable");
    assertThat(lost.steps()).contains(Step.run("java -jar balsa.jar recover /data/n1"));
  }

  @Test
  void aMajorityThatOnlyWeCannotReachIsNotLost() {
    cluster.silent("n2", CLOSED).silent("n3", CLOSED);

    assertThat(cluster.findings())
        .extracting(Finding::name)
        .containsExactly("member-down", "member-down");
  }

  @Test
  void expiredCertificatesExplainWhyThereIsNoLeader() {
    cluster.silent("n2", EXPIRED).silent("n3", EXPIRED).withoutLeader();

    assertThat(cluster.worst())
        .startsWith("CRITICAL certificate-ended: n2: does not respond: its certificate has");
    assertThat(new SickCluster().cutOff("n3", "connect failed: " + EXPIRED).worst())
        .startsWith("WARNING certificate-ended: n3: connect failed: " + EXPIRED);
  }

  @Test
  void findsAMemberThatListensElsewhereThanItSays() {
    cluster.cutOff("n3", "connect failed: Connection refused: n3/10.0.0.3:2380");
    cluster.process("n3").listenPeerUrl = "http://n3:12380";

    assertThat(cluster.worst())
        .isEqualTo(
            "WARNING peer-url: n3 has a wrong peer URL: its peers connect to http://n3:2380, but"
                + " it listens on http://n3:12380");
  }

  @Test
  void aConnectionThatFailsForOneMemberOnlyIsNoFinding() {
    cluster.cutOff("n3", "connection closed");
    cluster.process("n2").links = List.of(link("n3id", "http://n3:2380", ""));

    assertThat(cluster.findings()).isEmpty();
  }

  @Test
  void findsTwoProcessesUnderOneName() {
    Process copy = new Process("n3");
    copy.url = "http://n4:2379";

    assertThat(cluster.worst(copy))
        .isEqualTo(
            "CRITICAL two-processes: 2 processes run as n3: http://n3:2379 with /data/n3,"
                + " http://n4:2379 with /data/n4");
    String member = "java -jar balsa.jar member ";
    String access = " --endpoints http://n1:2379 --cacert 'my ca.pem'";
    assertThat(cluster.findings(copy).get(0).steps())
        .containsExactly(
            Step.todo("Stop the processes at http://n3:2379 and http://n4:2379"),
            Step.run(member + "remove" + access + " n3"),
            Step.run("mv -T --backup=numbered /data/n3/member /data/n3/member.old"),
            Step.run("mv -T --backup=numbered /data/n4/member /data/n4/member.old"),
            Step.run(member + "add" + access + " n3 http://n3:2380"),
            Step.todo("Start n3 with initial-cluster-state=existing"),
            Step.run(member + "promote --wait" + access + " n3"));
  }

  @Test
  void findsAProcessOfAnotherCluster() {
    Process stranger = new Process("x1");
    stranger.clusterId = "c2";

    assertThat(cluster.worst(stranger))
        .isEqualTo("WARNING other-cluster: http://x1:2379 belongs to another cluster: c2, not c1");
  }

  @Test
  void findsAMemberThatNeverStarted() {
    cluster.members.add(SickCluster.member("n4", List.of()));

    assertThat(cluster.worst())
        .isEqualTo("WARNING never-started: n4 is a member, but has never started");

    assertThat(cluster.cutOff("n4", "").findings()).as("it has just started").isEmpty();
  }

  @Test
  void aNewcomerIsNotBlamedWhileDiscoveryIsDown() {
    cluster.members.add(SickCluster.member("n4", List.of()));
    cluster.process("n2").warnings = List.of(warning("no-discovery", "Hazelcast is down"));

    assertThat(cluster.findings())
        .extracting(Finding::text)
        .containsExactly("n2: Hazelcast is down");
    assertThat(cluster.findings().get(0).steps().get(0).text()).contains("restarts Hazelcast");
  }

  @Test
  void joinsTheWarningsOfMembersThatSayTheSame() {
    cluster
        .processes
        .values()
        .forEach(each -> each.warnings = List.of(warning("over-quota", "puts are refused")));
    cluster.process("n2").warnings = List.of(warning("disk-full", "12 MiB free"));

    assertThat(cluster.findings())
        .extracting(each -> each.severity() + " " + each.text())
        .containsExactly("CRITICAL n1 and n3: puts are refused", "WARNING n2: 12 MiB free");
    assertThat(cluster.findings().get(0).steps().get(0).text())
        .endsWith("quota-backend-bytes=2097152");
  }

  @Test
  void aFullDiskStandsBeforeWhatTheOthersSayOfIt() {
    cluster.process("n1").warnings = List.of(warning("member-impaired", "n2 takes no writes"));
    cluster.process("n2").warnings = List.of(warning("disk-full", "0 MiB free"));

    assertThat(cluster.findings())
        .extracting(Finding::text)
        .containsExactly("n2: 0 MiB free", "n1: n2 takes no writes");
  }

  @Test
  void findsTheClockThatIsWrong() {
    cluster.process("n2").clockAheadMillis = Optional.of(3_600_000L);

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo("NOTICE clocks-apart: n2: its clock is 3600 s ahead of the others");
  }

  @Test
  void ourOwnClockIsNoFinding() {
    cluster.processes.values().forEach(each -> each.clockAheadMillis = Optional.of(-90_000L));

    assertThat(cluster.findings()).isEmpty();
  }

  @Test
  void findsMembersThatLagOrRunAnotherRelease() {
    cluster.process("n1").progress = List.of(new Progress("n2id", -20_000, true));
    cluster.process("n3").version = "0.3.0";

    assertThat(cluster.findings())
        .extracting(Finding::text)
        .containsExactly(
            "n2 is 20500 entries behind the leader",
            "The members run different releases: n1 and n2 0.2.0, n3 0.3.0");
  }

  @Test
  void saysWhyAMemberIsNotReadyOnlyWhereNothingElseExplainsIt() {
    cluster.withoutLeader();
    cluster.process("n3").notReady = List.of(new NotReady("no-leader", "no leader is known"));

    assertThat(cluster.worst())
        .isEqualTo("CRITICAL not-ready: n3 is not ready: no leader is known");

    cluster.silent("n2", CLOSED);
    assertThat(cluster.findings()).extracting(Finding::name).containsExactly("member-down");
  }

  @Test
  void saysWhyNobodyAnswers() {
    cluster.members.clear();
    cluster.silent("n1", CLOSED).silent("n2", EXPIRED).silent("n3", CLOSED);

    assertThat(cluster.findings())
        .extracting(Finding::name)
        .containsExactly("no-answer", "certificate-ended", "no-answer");
  }

  @Test
  void namesAreQuotedForTheShell() {
    Member odd = SickCluster.member("n'$(id)", List.of());
    cluster.members.add(odd);

    assertThat(cluster.findings().get(0).steps().get(1).text()).endsWith(" 'n'\\''$(id)'");
    assertThat(Commands.word("it's")).isEqualTo("'it'\\''s'");
  }

  @Test
  void aDivergedMemberIsOneFindingWithTheStepsThatReplaceIt() {
    for (String name : List.of("n1", "n2", "n3")) {
      cluster.process(name).hashes = new ClusterFacts.Hashes(Map.of("n1id", 412L), false);
      cluster.process(name).warnings = List.of(warning("diverged", "the state of n1 differs"));
    }
    cluster.process("n1").notReady =
        List.of(new NotReady("diverged", "this member's state differs"));

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.worst())
        .isEqualTo(
            "CRITICAL diverged: n1 has diverged: its state differs from the majority's since"
                + " index 412, and it rejects client requests");
    String access = " --endpoints http://n2:2379 --cacert 'my ca.pem' n1";
    assertThat(cluster.findings().get(0).steps())
        .extracting(Step::text)
        .containsExactly(
            "Stop n1",
            "java -jar balsa.jar member remove" + access,
            "mv -T --backup=numbered /data/n1/member /data/n1/member.old",
            "java -jar balsa.jar member add" + access + " http://n1:2380",
            "Start n1 with initial-cluster-state=existing",
            "java -jar balsa.jar member promote --wait" + access);
  }

  @Test
  void whereNoSoundMajorityIsLeftNobodyIsEmptied() {
    cluster.process("n1").hashes =
        new ClusterFacts.Hashes(Map.of("n1id", 412L, "n2id", 412L), false);

    assertThat(cluster.findings()).hasSize(1);
    assertThat(cluster.findings().get(0).steps())
        .noneMatch(Step::isCommand)
        .extracting(Step::text)
        .anyMatch(step -> step.contains("the release and the code that they ran before"));
  }

  @Test
  void blamesNoMemberWhereNoMajorityAgrees() {
    cluster.process("n2").hashes = new ClusterFacts.Hashes(Map.of(), true);

    assertThat(cluster.worst()).startsWith("CRITICAL diverged: The members have diverged");
    assertThat(cluster.findings().get(0).steps()).noneMatch(Step::isCommand);
  }
}
