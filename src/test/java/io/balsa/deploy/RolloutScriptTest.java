package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script that updates in Kubernetes, with a stand-in for kubectl whose objects are files. */
@Tag("extended")
class RolloutScriptTest {
  private static final String KUBECTL =
      """
      #!/bin/sh
      cd "${0%/*}"
      case "$1 $2" in
        'get statefulset') cat set ;;
        'get pods') cat balsa-* ;;
        'get persistentvolumeclaims') cat claims ;;
        'delete pod') shift 3; echo "$*" >> deleted
          for pod; do echo "$pod,$(cat replacement)" > "$pod"; done ;;
        *) exit 9 ;;
      esac
      """;
  private static final String OLD = "old,True,";
  private static final String NEW = "new,True,";

  @TempDir Path directory;

  @BeforeEach
  void threeOldPods() throws IOException {
    assertThat(write("kubectl", KUBECTL).toFile().setExecutable(true)).isTrue();
    write("set", "3,2,2,new");
    write("claims", "persistentvolumeclaim/data-balsa-2\npersistentvolumeclaim/other-7\n");
    write("replacement", NEW);
    write("deleted", "");
    for (int i = 0; i < 3; i++) {
      pod(i, OLD);
    }
  }

  private Path write(String file, String text) throws IOException {
    return Files.writeString(directory.resolve(file), text);
  }

  /** Its revision, whether it is ready, and since when it terminates. */
  private void pod(int number, String state) throws IOException {
    write("balsa-" + number, "balsa-" + number + "," + state + "\n");
  }

  private Output rollOut() {
    return Subprocess.run(
        "env",
        "PATH=" + directory + ":" + System.getenv("PATH"),
        "NAMESPACE=",
        "WAIT_SECONDS=0",
        "SETTLE_SECONDS=0",
        DeployFiles.path("kubernetes/rollout.sh").toString());
  }

  private List<String> deleted() throws IOException {
    return Files.readAllLines(directory.resolve("deleted"));
  }

  private void assertStopsAt(String reason) {
    Output run = rollOut();
    assertThat(run.exitCode()).as(run.out()).isEqualTo(1);
    assertThat(run.out()).contains(reason);
  }

  @Test
  void replacesEachOutdatedPodOnce() throws IOException {
    assertThat(rollOut().out()).endsWith("all 3 pods of balsa are up to date and ready\n");
    assertThat(rollOut().exitCode()).isZero();

    assertThat(deleted()).containsExactly("balsa-2", "balsa-1", "balsa-0");
  }

  @Test
  void stopsNoPodWhileAnotherIsDownStartsOrTerminates() throws IOException {
    for (String state : List.of("new,False,", "new,,", "old,True,2026-01-01T00:00:00Z")) {
      pod(0, state);
      assertStopsAt("no further pod is stopped: balsa-0");
    }
    Files.delete(directory.resolve("balsa-0"));
    assertStopsAt("no further pod is stopped: balsa-0");

    assertThat(deleted()).isEmpty();
  }

  @Test
  void replacesAllOutdatedPodsThatAreDownAtOnceAndFirst() throws IOException {
    pod(0, "old,False,");
    pod(1, "old,,");

    assertThat(rollOut().exitCode()).isZero();

    assertThat(deleted()).containsExactly("balsa-0 balsa-1", "balsa-2");
  }

  @Test
  void stopsAtAChangeThatFailsAndBeginsItsCureWithThatPod() throws IOException {
    pod(2, NEW);
    write("replacement", "new,False,");
    assertStopsAt("no further pod is stopped: balsa-1");
    assertThat(deleted()).containsExactly("balsa-1");

    write("set", "3,3,3,cure");
    write("replacement", "cure,True,");

    assertThat(rollOut().exitCode()).isZero();
    assertThat(deleted()).containsExactly("balsa-1", "balsa-1", "balsa-2", "balsa-0");
  }

  @Test
  void waitsForTheControllerAndRefusesMembersWithoutPods() throws IOException {
    write("set", "3,2,1,old");
    assertStopsAt("statefulset/balsa");

    write("set", "3,2,2,new");
    write("claims", "persistentvolumeclaim/data-balsa-3\n");
    assertStopsAt("balsa-3 has a volume but no pod: run scale.sh 3 first");

    assertThat(deleted()).isEmpty();
  }
}
