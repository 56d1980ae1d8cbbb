package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.MadeUpHost;
import io.balsa.config.MemberConfig;
import io.balsa.kit.Subprocess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class SystemdTest {
  /** How long a member takes to find that it cannot start, on a slow machine. */
  private static final int START_SECONDS_MAX = 20;

  private static final String TEXT = DeployFiles.text("systemd/balsa.service");

  private final SystemdUnit unit = SystemdUnit.parse(TEXT);
  private final Map<String, String> variables =
      SystemdUnit.variables(DeployFiles.text("systemd/balsa.env"));

  @Test
  void refusesWhatIsNoDirective() {
    for (String wrong :
        List.of(
            TEXT.replace("ProtectSystem=", "ProtectSystems="),
            TEXT.replace("[Service]\n", ""),
            TEXT.replace("Type=exec\n", "Type=exec\nType=simple\n"))) {
      assertThatThrownBy(() -> SystemdUnit.parse(wrong)).isInstanceOf(AssertionError.class);
    }
  }

  @Test
  void startsAMemberWithItsDataInTheStateDirectory() {
    assertThat(unit.get("ExecStart")).isEqualTo("/opt/balsa/balsa server");
    assertThat(unit.get("Environment")).startsWith("\"DEFAULT_JAVA_OPTS=");
    List<String> options = List.of(unit.get("Environment").split("_OPTS=|[ \"]"));
    assertThat(options).contains("-XX:+ExitOnOutOfMemoryError");
    MemberConfig config = config();
    assertThat(config.name()).isEqualTo(MadeUpHost.NAME);
    assertThat(config.managed().orElseThrow().seeds()).hasSize(3);
    assertThat(config.advertisePeerUrls()).containsExactly(MadeUpHost.url(2380));
    assertThat(config.advertiseClientUrls()).containsExactly(MadeUpHost.url(2379));
    assertThat(config.dataDir()).hasToString("/var/lib/" + unit.get("StateDirectory"));
    assertThat(variables.get("JAVA_OPTS")).isEqualTo("-Xmx3456m");
    Heap.checkHeap(3_456L << 20, config.limits());
    Heap.checkRegions(options, config.limits());
  }

  private MemberConfig config() {
    Map<String, String> environment = new HashMap<>(variables);
    environment.remove("JAVA_OPTS");
    environment.replace("BALSA_CLUSTER_SECRET", "", ServerFlags.SECRET);
    assertThat(environment.keySet()).allMatch(name -> name.startsWith("BALSA_"));
    return ServerFlags.config(List.of("server"), environment);
  }

  @Test
  void stopsAndRestartsAsTheServerDoes() {
    assertThat(unit.get("KillSignal")).isEqualTo("SIGTERM");
    assertThat(Integer.parseInt(unit.get("TimeoutStopSec"))).isGreaterThan(10 + 15 + 10);
    assertThat(unit.get("Restart")).isEqualTo("on-failure");
    assertThat(unit.get("RestartPreventExitStatus")).isEqualTo("2");
    assertThat(unit.get("SuccessExitStatus")).isEqualTo("143");
    // One that can never start is given up: as many starts as are allowed must fit in the interval.
    int starts = Integer.parseInt(unit.get("StartLimitBurst"));
    int secondsEach = Integer.parseInt(unit.get("RestartSec")) + START_SECONDS_MAX;
    assertThat(unit.get("StartLimitIntervalSec")).isEqualTo("5min");
    assertThat(starts * secondsEach).isLessThan(5 * 60);
  }

  @Test
  void passesSystemdsOwnChecks() {
    String file = DeployFiles.path("systemd/balsa.service").toString();
    // How exposed a unit is, from 0 to 100; a service with no protection has 96.
    DeployFiles.checkIfInstalled(
        "systemd-analyze", "security", "--offline=true", "--threshold=25", file);
    // It also complains that /opt/balsa/balsa is missing: only its words on our file count.
    assertThat(Subprocess.run("systemd-analyze", "verify", file).out()).doesNotContain(file + ":");
  }
}
