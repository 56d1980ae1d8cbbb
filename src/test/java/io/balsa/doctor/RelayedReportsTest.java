package io.balsa.doctor;

import static io.balsa.doctor.SickCluster.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.doctor.ClusterFacts.Hashes;
import io.balsa.doctor.Finding.Step;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the findings and the advice when only n1 has a working URL, and relays the other reports.
 */
class RelayedReportsTest {
  private final SickCluster cluster = new SickCluster();

  @BeforeEach
  void relay() {
    cluster.process("n2").url = "";
    cluster.process("n3").url = "";
  }

  @Test
  void aMemberThatOnlyTheContactedMemberCannotReachIsNotSaidToHang() {
    cluster.unreached("n3", "timed out");
    cluster.process("n2").links = List.of(link("n3id", "http://n3:2380", ""));

    assertThat(cluster.worst())
        .isEqualTo("WARNING voter-silent: n3 is running, but n1 cannot exchange messages with it");
  }

  @Test
  void theContactedMemberIsReplacedThroughAnotherMember() {
    Hashes diverged = new Hashes(Map.of("n1id", 400L), false);
    cluster.processes.values().forEach(process -> process.hashes = diverged);

    assertThat(steps())
        .containsSequence(
            "Stop n1",
            "The next steps must reach n2: forward the port to n2, or use its address in them",
            "java -jar balsa.jar member remove --endpoints http://n1:2379 --cacert 'my ca.pem' n1");
  }

  private List<String> steps() {
    return cluster.findings().get(0).steps().stream().map(Step::text).toList();
  }
}
