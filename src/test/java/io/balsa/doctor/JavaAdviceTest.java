package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Warning;
import io.balsa.doctor.Finding.Certainty;
import io.balsa.doctor.Finding.Step;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the doctor's findings for a Java application, which knows other members only through their
 * peers.
 */
class JavaAdviceTest {
  private static final String REFUSED = "Connection refused";

  private final SickCluster cluster = new SickCluster();

  private Finding only(String name) {
    assertThat(cluster.findingsForJava()).extracting(Finding::name).containsExactly(name);
    return cluster.findingsForJava().get(0);
  }

  private List<String> steps(String name) {
    return only(name).steps().stream().map(Step::text).toList();
  }

  @Test
  void aDivergedMemberIsReplacedWithCalls() {
    cluster.process("n1").hashes = new ClusterFacts.Hashes(Map.of("n3id", 7L), false);

    assertThat(steps("diverged"))
        .containsExactly(
            "Stop n3",
            "On a healthy member, call members().remove(\"n3\")",
            "Rename /data/n3/member to /data/n3/member.old",
            "On a healthy member, call members().addLearner(\"n3\", \"http://n3:2380\")",
            "Start n3 with initial-cluster-state=existing",
            "On a healthy member, call members().promote(\"n3\") when it has caught up");
  }

  @Test
  void theVertxApiGetsTheCallsOfItsAdmin() {
    cluster.process("n1").hashes = new ClusterFacts.Hashes(Map.of("n3id", 7L), false);

    assertThat(ClusterDoctor.judge(cluster.facts(), JavaCalls.VERTX).get(0).steps())
        .extracting(Step::text)
        .containsSubsequence(
            "On a healthy member, call admin().removeMember(\"n3\", false)",
            "On a healthy member, call admin().addMember(\"n3\", List.of(\"http://n3:2380\"),"
                + " true)",
            "On a healthy member, call admin().promoteMember(\"n3\") when it has caught up");
  }

  @Test
  void aManualClusterRecoversByBecomingManaged() {
    cluster.unreached("n2", REFUSED).unreached("n3", REFUSED).withoutLeader();
    assertThat(steps("majority-lost"))
        .last()
        .asString()
        .contains("membership=managed", "the setting recover");

    cluster.process("n1").warnings = List.of(warning("no-quorum", "set recover=ORDER"));
    assertThat(steps("majority-lost")).endsWith("The warning of n1: set recover=ORDER");
  }

  @Test
  void aMemberThatReachesNobodyMayBeTheOneThatIsCutOff() {
    cluster.unreached("n2", REFUSED).unreached("n3", REFUSED).withoutLeader();

    assertThat(only("majority-lost").certainty()).isEqualTo(Certainty.LIKELY);
    assertThat(steps("majority-lost").get(0)).contains("a quorum of their own", "no other step");
  }

  @Test
  void aPeerThatCannotBeReachedIsDownOrCutOff() {
    cluster.unreached("n3", "connection timed out");

    assertThat(only("member-down").text())
        .isEqualTo("n3 is down: http://n3:2380: connection timed out");
    assertThat(steps("member-down")).startsWith("Start n3").last().asString().contains("network");
  }

  @Test
  void aConnectedPeerThatNeitherAnswersNorSendsHangs() {
    cluster.unreached("n3", "").missed("n3", 3_000);

    assertThat(steps("member-hangs")).endsWith("Start n3");
  }

  @Test
  void anExpiredCertificateOfAPeerIsOneFinding() {
    cluster.unreached("n3", "its certificate has expired: NotAfter: yesterday");

    assertThat(only("certificate-ended").text()).startsWith("n3: its certificate has expired");
  }

  @Test
  void parkedTimersAreListedAsKeys() {
    cluster.process("n1").warnings =
        List.of(
            new Warning(
                "timers-parked",
                "machine m has timers that failed: fix the cause",
                "",
                "machine m has timers that failed",
                List.of("m"),
                ""));

    assertThat(only("timers-parked").text()).isEqualTo("machine m has timers that failed");
    assertThat(steps("timers-parked").get(0)).startsWith("Call list(\"balsa/machine/m/parked/\")");
  }
}
