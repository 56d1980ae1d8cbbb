package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.link;
import static io.balsa.doctor.SickCluster.warning;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.NotReady;
import io.balsa.doctor.Finding.Step;
import io.balsa.engine.request.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the doctor's findings about peer security and backups. */
class ProtectionTest {
  private static final String MISMATCH = "it presents another cluster secret";

  private final SickCluster cluster = new SickCluster();

  private static List<String> steps(List<Finding> findings) {
    return findings.stream().flatMap(each -> each.steps().stream()).map(Step::text).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "peers-insecure, INFO, cluster-secret",
    "backup-overdue, WARNING, backup-dir",
    "backup-local, NOTICE, backup-dir",
    "settings, NOTICE, settings"
  })
  void aWarningKeepsItsDetailAndNamesItsSetting(String name, String severity, String setting) {
    cluster.process("n2").warnings = List.of(warning(name, "the specifics"));

    assertThat(cluster.worst()).isEqualTo(severity + " " + name + ": n2: the specifics");
    assertThat(steps(cluster.findings())).singleElement().asString().contains(setting);
  }

  @ParameterizedTest
  @CsvSource({
    "bucket, credentials, mounted",
    "directory, mounted, bucket",
    "'', has a leader, mounted"
  })
  void theAdviceForAnOverdueBackupFitsItsCause(String kind, String advised, String unrelated) {
    cluster.process("n2").warnings = List.of(warning("backup-overdue", kind, "the specifics"));

    assertThat(steps(cluster.findings()))
        .singleElement()
        .asString()
        .contains(advised)
        .doesNotContain(unrelated);
  }

  @Test
  void everyWarningOfThisReleaseIsKnown() {
    cluster.process("n2").warnings =
        Reply.Warning.NAMES.stream()
            // A waiting member has no report.
            .filter(name -> !name.equals(ClusterFacts.Waiting.NAME))
            .map(name -> warning(name, "detail"))
            .toList();

    assertThat(steps(cluster.findings())).noneMatch(step -> step.contains("of its release"));
  }

  @Test
  void anOpenPeerPortDoesNotHideAMemberThatIsNotReady() {
    cluster.process("n2").warnings = List.of(warning("peers-insecure", "open"));
    cluster.process("n2").notReady =
        List.of(new NotReady("catching-up", "a snapshot is being restored"));

    assertThat(cluster.findings())
        .extracting(Finding::name)
        .containsExactly("not-ready", "peers-insecure");
  }

  @ParameterizedTest
  @ValueSource(strings = {MISMATCH, "closed without a response: does the other end expect https?"})
  void aFailedHandshakeIsNoFirewall(String trouble) {
    cluster.cutOff("n3", trouble);
    // n1 has not tried to connect again since n3 started.
    cluster.process("n1").links = List.of(link("n3id", "http://n3:2380", "Connection refused"));

    assertThat(cluster.worst())
        .isEqualTo(
            "WARNING peer-tls: n3 is running, but TLS with it fails at http://n3:2380: " + trouble);
    assertThat(steps(cluster.findings())).singleElement().asString().contains("cluster-secret");
  }

  /**
   * A proxy closes connections to a dead member, and a member with a secret closes connections
   * without TLS.
   */
  @Test
  void closedConnectionsLeaveBothCausesOpen() {
    String closed = "closed without a response: does the other end expect https?";
    cluster.managed().unreached("n2", closed).unreached("n3", closed).withoutLeader();
    cluster.process("n1").warnings = List.of(warning("no-quorum", "set recover=ORDER"));

    List<Finding> findings = cluster.findingsForJava();

    assertThat(findings).extracting(Finding::name).containsExactly("majority-lost");
    assertThat(steps(findings).get(0)).contains("If they are running", "cluster-secret");
    assertThat(steps(findings)).last().asString().endsWith("recover=ORDER");
  }

  @Test
  void aMemberWithAnotherSecretHasNotLostItsMajority() {
    cluster.managed().unreached("n2", MISMATCH).unreached("n3", MISMATCH).withoutLeader();
    cluster.process("n1").warnings = List.of(warning("no-quorum", "no leader is known"));

    List<Finding> findings = cluster.findingsForJava();

    assertThat(findings)
        .extracting(Finding::name)
        .containsExactly("peer-tls", "peer-tls", "no-quorum");
    assertThat(findings.toString()).doesNotContain("network", "firewall");
  }
}
