package io.balsa.cli;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that commands can use seeds and the cluster secret to reach members that have no client
 * port.
 */
@Tag("extended")
class SeedsOptionTest {
  private static final String SECRET = "cli-0123456789abcdefghijklmnopqrstuvwxyz";
  private static final Map<String, String> WITH_SECRET = Map.of("BALSA_CLUSTER_SECRET", SECRET);

  private final int port = Ports.free();
  private final String seeds = "--seeds=localhost:" + port;
  @TempDir Path directory;

  private BalsaMember start(String name, int peerPort) {
    BalsaMember member =
        BalsaMember.start(
            new MemberSettings()
                .managed("127.0.0.1:" + port)
                .name(name)
                .dataDir(directory.resolve(name))
                .listenClientUrls("none")
                .listenPeerUrl("http://127.0.0.1:" + peerPort)
                .set("cluster-secret", SECRET)
                .set("found", "always")
                .set("min-instances", 1)
                .set("max-voters", 1));
    until("ready", Duration.ofSeconds(60), () -> member.status().notReadyReasons().isEmpty());
    return member;
  }

  @Test
  void writeReadExamineAndBackUp() throws Exception {
    Path file = Files.writeString(directory.resolve("secret"), SECRET + "\n");
    Path backup = directory.resolve("backup.db");
    try (BalsaMember seed = start("seed", port);
        BalsaMember other = start("other", Ports.free())) {
      Console put = Console.run("put", seeds, "--cluster-secret-file=" + file, "k", "v");
      Console status = Console.run(WITH_SECRET, "status", seeds);
      Console doctor = Console.run(WITH_SECRET, "doctor", seeds, "--json");
      Console save = Console.run(WITH_SECRET, "snapshot", "save", seeds, backup.toString());

      assertThat(put.exitCode()).as(put.err()).isZero();
      assertThat(other.get("k")).isPresent();
      assertThat(Console.run(WITH_SECRET, "get", seeds, "k").out()).contains("v");
      assertThat(status.exitCode()).as(status.toString()).isZero();
      assertThat(status.out()).contains(seed.status().id(), other.status().id());
      assertThat(doctor.out()).as(doctor.err()).contains("findings");
      assertThat(doctor.exitCode()).as(doctor.out()).isIn(0, 3);
      assertThat(save.exitCode()).as(save.err()).isZero();
      assertThat(save.err()).containsPattern("the snapshot is of cluster [0-9a-f]{8,}\\R");
      assertThat(status.out()).contains(save.err().strip().replaceFirst("(?s).* is of ", ""));
      assertThat(save.out()).startsWith("snapshot saved at ").hasLineCount(1);
      assertThat(backup).isNotEmptyFile();
    }
  }

  @Test
  void theVariablesOfAServerDoNotRedirectACommand() {
    String nobody = Ports.freeUrl();
    Map<String, String> ofServer =
        Map.of("BALSA_SEEDS", "peers", "BALSA_CLUSTER_SECRET", SECRET, "BALSA_ENDPOINTS", nobody);

    assertThat(Console.run(ofServer, "get", "k").err()).contains(nobody);
  }

  @Test
  void refusesOptionsThatDoNotGoTogether() {
    assertThat(Console.run("get", seeds, "k").err())
        .contains("needs the cluster secret: set --cluster-secret-file or BALSA_CLUSTER_SECRET");
    assertThat(Console.run("get", "--cluster-secret-file=f", "k").err()).contains("needs --seeds");
    assertThat(Console.run(WITH_SECRET, "get", seeds, "--user=u:p", "k").err())
        .contains("cannot be combined with --user");
  }
}
