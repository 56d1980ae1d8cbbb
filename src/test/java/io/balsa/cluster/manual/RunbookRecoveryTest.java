package io.balsa.cluster.manual;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.Answer;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.faults.Network;
import io.balsa.engine.RestoreRequest;
import io.balsa.kit.Await;
import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import io.balsa.manual.Block;
import io.balsa.manual.Page;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Follows the runbook's section "A majority is lost" with three managed servers, which run in
 * network namespaces. A shell function stands in for kubectl.
 */
@Tag("slow")
@Tag("network")
class RunbookRecoveryTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Pattern RECOVER = Pattern.compile("recover=([0-9a-f-]+)");
  private static final List<String> KEYS = IntStream.range(0, 30).mapToObj(n -> "key" + n).toList();

  /** Treats the servers in {@code running} as pods, and prints the commands that change them. */
  private static final String KUBECTL =
      """
      kubectl() {
        case "$*" in
          'get pods'*) printf 'pod/%s\\n' $running ;;
          logs*) sed "s|^|[$2] |" "$directory/${2#pod/}/output.log" ;;
          *) echo "kubectl $*" ;;
        esac
      }
      export -f kubectl
      renew() { echo renew; }
      prefix=BALSA workload=statefulset/balsa pods=app=balsa
      """;

  @RegisterExtension final Servers servers = new Servers();

  private final List<Block> commands =
      Page.of("docs/runbook.md").section("A majority is lost").blocks();
  private final Set<String> earlierValues = new HashSet<>();
  private Network network;
  private TestCluster cluster;
  private ServerProcess n1;
  private List<ServerProcess> others;

  @BeforeEach
  void openNetwork() {
    Optional<Network> opened = Network.open(3);
    assumeTrue(opened.isPresent(), "needs root, ip, and a network namespace of its own");
    network = servers.closeLater(opened.get());
  }

  @Test
  void aPartitionIsRepairedWithoutARecovery() {
    start();
    followTheStepsInAPartition();

    until(
        "n1 withdraws its advice",
        LIMIT,
        () -> paste(commands.get(1)).ok().contains("a leader is known again"));
  }

  @Test
  void aTrueLossIsRecoveredWithTheAdvisedValue() {
    start();
    followTheStepsAfterALoss();
  }

  private void followTheStepsInAPartition() {
    for (int other : List.of(1, 2)) {
      network.cut(0, other);
      network.cut(other, 0);
    }
    write(others.get(0), "acknowledged beside a partition");
    String value = awaitLoggedValue();

    assertThat(paste(commands.get(1)).ok()).containsPattern("n[23]] .*became leader");
    // The log and the status have separate timers, so the advice can be logged before n1 warns.
    assertThat(doctor(cluster.members())).doesNotContain(value);
    awaitWarningOfN1();
    assertThat(doctor(cluster.members()))
        .contains("n1: no leader is known, but other members have one, so do not recover")
        .doesNotContain(value);
    // Through one member, the doctor still asks the others at their client URLs.
    assertThat(doctor(List.of(n1))).contains("do not recover").doesNotContain(value);
    Output withoutValue = paste(commands.get(2));
    assertThat(withoutValue.exitCode()).isNotZero();
    assertThat(withoutValue.out()).isEmpty();

    for (int other : List.of(1, 2)) {
      network.heal(0, other);
      network.heal(other, 0);
    }
    assertAllServe("acknowledged beside a partition");
  }

  private void followTheStepsAfterALoss() {
    write(n1, "acknowledged before the loss");
    cluster.awaitAgreement();
    for (ServerProcess lost : others) {
      lost.kill();
      Servers.deleteAll(lost.dataDirectory());
    }
    String value = awaitLoggedValue();
    awaitWarningOfN1();

    assertThat(doctor(List.of(n1)))
        .startsWith("critical: Quorum is lost")
        .containsSubsequence("1. Rule out a partition", "The warning of n1: ", "recover=" + value);
    assertThat(paste("value=" + value + "\n" + commands.get(2).text()).ok())
        .isEqualTo("kubectl set env statefulset/balsa BALSA_RECOVER=" + value + "\nrenew\n");

    n1.terminate();
    for (ServerProcess member : cluster.members()) {
      member.addOption("--recover=" + value);
      member.start();
    }
    assertAllServe("acknowledged before the loss");
  }

  private void start() {
    List<String> settings =
        List.of(
            "--membership=managed",
            "--insecure-peers=true",
            "--voter-timeout=6s",
            "--found=" + RestoreRequest.tomorrow(System.currentTimeMillis()));
    cluster =
        servers.closeLater(
            TestCluster.prepare(network.places(), servers.directory(), List.of(), settings));
    String seeds =
        cluster.members().stream()
            .map(member -> URI.create(member.peerUrl()).getAuthority())
            .collect(Collectors.joining(","));
    for (ServerProcess member : cluster.members()) {
      member.setDiscovery(List.of("--seeds=" + seeds));
      member.start();
    }
    cluster.members().forEach(ServerProcess::awaitReady);
    n1 = cluster.members().get(0);
    others = cluster.members().subList(1, 3);
  }

  private static void write(ServerProcess member, String text) {
    for (String key : KEYS) {
      until("a write of " + key, LIMIT, () -> member.endpoint().put(key, text).isApplied());
    }
  }

  private void assertAllServe(String text) {
    for (ServerProcess member : cluster.members()) {
      member.awaitReady();
      for (String key : KEYS) {
        String found =
            Await.value(
                "a read of " + key + " at " + member,
                LIMIT,
                () ->
                    Optional.of(member.endpoint().get(ClientPort.kv(key)))
                        .filter(Answer::isApplied)
                        .map(Answer::text));
        assertThat(found).isEqualTo(text);
      }
    }
  }

  /**
   * Repeats the runbook's command for the logs until n1's last line has a new value. If one outage
   * follows another within seconds, that line may at first still be the earlier outage's advice.
   */
  private String awaitLoggedValue() {
    return Await.value(
        "advice in the log of n1",
        LIMIT,
        () ->
            lastLineOfN1()
                .flatMap(line -> RECOVER.matcher(line).results().findFirst())
                .map(match -> match.group(1))
                .filter(earlierValues::add));
  }

  private Optional<String> lastLineOfN1() {
    return paste(commands.get(1))
        .ok()
        .lines()
        .filter(line -> line.startsWith("[pod/n1]"))
        .reduce((earlier, later) -> later);
  }

  private void awaitWarningOfN1() {
    until(
        "the warning no-quorum in the status of n1",
        LIMIT,
        () -> n1.endpoint().get("/v1/status").text().contains("\"no-quorum\""));
  }

  private String doctor(List<ServerProcess> endpoints) {
    String urls =
        endpoints.stream()
            .map(member -> member.endpoint().base().toString())
            .collect(Collectors.joining(","));
    Output diagnosis = BalsaJar.run(servers.directory(), List.of("doctor", "--endpoints", urls));
    System.out.println(diagnosis.out());
    return diagnosis.out();
  }

  private Output paste(Block block) {
    return paste(block.text());
  }

  private Output paste(String text) {
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", KUBECTL + text);
    shell
        .environment()
        .put(
            "running",
            cluster.running().stream().map(ServerProcess::name).collect(Collectors.joining(" ")));
    shell.environment().put("directory", servers.directory().toString());
    return Subprocess.run(shell);
  }
}
