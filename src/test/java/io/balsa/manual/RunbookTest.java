package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Subprocess;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the runbook's commands for disasters, with a shell function in place of kubectl. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the commands need Bash")
class RunbookTest {
  /**
   * Reads the pods' logs and volumes from the test's directory, and records every change. A command
   * that matches the pattern in {@code failing} fails.
   */
  private static final String KUBECTL =
      """
      kubectl() {
        [[ "$*" != $failing ]] || return 1
        case "$*" in
          logs*--tail=5) ;;
          logs*--prefix*) cat "$world/logs" ;;
          'get statefulset/app deployment/app'*) echo statefulset.apps/app ;;
          'get statefulset.apps/app'*) printf registry.example/app:7 ;;
          'get configmap'*) printf s3://bucket/app ;;
          'get pvc -o name') ls "$world/volumes" | sed 's|^|persistentvolumeclaim/|' ;;
          'create -f -') cat > "$world/pod.yaml" ;;
          exec*)
            claim=$(sed -n 's/^ *claimName: //p' "$world/pod.yaml")
            sh -c "${6//\\/var\\/lib\\/balsa/$world/volumes/$claim}" ;;
          'delete pod balsa-maintenance' | wait*) ;;
          *) echo "$*" >> "$world/changes" ;;
        esac
      }
      """;

  private static final String VALUE = "a277bbc01e63ed35-603d012b87970f33-7-48211";
  private static final String OTHER_VALUE = "a277bbc01e63ed35-603d012b87970f33-8-48300";
  private static final String BACKUP = "/mnt/backups/balsa-a277bbc01e63ed35-20270105T100000Z-r9.db";
  private static final String RUNNING = "no leader is known: ";
  private static final String EMPTY = "waiting for cluster a277bbc01e63ed35 to have a leader";
  private static final String IF_LOST =
      "start a majority of the voters on their disks (the best surviving log lists n1, n2, n3); if they are lost for good, ";
  private static final String FROM_SURVIVOR =
      IF_LOST
          + "give all instances recover="
          + VALUE
          + ", which continues with the data of n1, and can lose the last acknowledged writes";
  private static final String FROM_BACKUP =
      IF_LOST
          + "give all instances recover="
          + OTHER_VALUE
          + ", which continues with the backup "
          + BACKUP
          + "; only to ignore the backups, set recover to "
          + VALUE;
  private static final String RESTORE =
      "restore a backup, because it is newer than every surviving log (index 48300, but n1 has only 48211): stop all instances, move the contents of their data directories to a safe place, and start them with restore-from="
          + BACKUP
          + "@2027-01-06";
  private static final String NO_RESPONSE = "; no response from n2, n3, which may have newer data";
  private static final String UNREAD =
      "; there may be a newer backup, but backup-dir does not respond";
  private static final String OVERRIDE = "To override this check, at the risk of losing writes: ";
  private static final String SET = "set env statefulset.apps/app BALSA_MEMBER_";
  private static final String RENEW =
      "delete pods -l app.kubernetes.io/name=app,statefulset.kubernetes.io/pod-name --wait=false";
  private static final String STOP = "scale statefulset.apps/app --replicas=0";

  private final Page runbook = Page.of("docs/runbook.md");
  private final StringBuilder logs = new StringBuilder();
  @TempDir private Path world;

  @Test
  void appliesTheValueOnWhichAllPodsAgree() throws IOException {
    log("app-0", RUNNING + FROM_SURVIVOR + NO_RESPONSE);
    log("app-1", EMPTY + ": " + FROM_SURVIVOR);

    assertThat(recover()).contains(RUNNING + FROM_SURVIVOR + NO_RESPONSE, "[pod/app-1/app]");
    assertThat(changes()).containsExactly(SET + "RECOVER=" + VALUE, RENEW);
  }

  @Test
  void continuesFromANewerBackupAndNotFromTheAlternative() throws IOException {
    log("app-0", RUNNING + FROM_BACKUP);

    assertThat(recover()).contains(FROM_BACKUP);
    assertThat(changes()).containsExactly(SET + "RECOVER=" + OTHER_VALUE, RENEW);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        RUNNING + FROM_SURVIVOR + UNREAD,
        RUNNING + FROM_SURVIVOR + "; there may be a newer backup, but b.db cannot be read",
        RUNNING + FROM_SURVIVOR + NO_RESPONSE + "; this gives up the writes that only n4 has",
        RUNNING + FROM_SURVIVOR + "; there may be a ne...",
        RUNNING
            + IF_LOST
            + RESTORE
            + "; only if that backup is unusable, put the data back and set recover to "
            + VALUE,
        RUNNING
            + "cluster b1 has replaced this cluster, as its backup b.db shows; start its instances; if they are lost for good, "
            + RESTORE
            + "; only to discard the writes of cluster b1, set recover to "
            + VALUE
      })
  void stopsAtAWarningAndPrintsAnOverrideThatWorks(String advice) throws IOException {
    log("app-0", advice);

    String shown = recover();

    assertThat(shown).contains(advice, "Nothing was changed.").containsOnlyOnce(OVERRIDE);
    assertThat(changes()).isEmpty();

    run(shown.substring(shown.indexOf(OVERRIDE) + OVERRIDE.length()));

    assertThat(changes()).containsExactly(SET + "RECOVER=" + VALUE, RENEW);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        RUNNING + FROM_SURVIVOR + UNREAD,
        RUNNING + FROM_BACKUP,
        RUNNING + "a majority of the voters answers, so an election is under way",
        EMPTY,
        "waiting for member 1f, because the setting recover names it",
        "waiting for a newer cluster, because the setting restore-from is new",
        "waiting for an operator: cluster b1 was restored from this member's cluster"
      })
  void onePodThatDisagreesStopsTheRecovery(String advice) throws IOException {
    log("app-0", advice);
    log("app-1", RUNNING + FROM_SURVIVOR);

    assertThat(recover()).contains(advice, RUNNING + FROM_SURVIVOR);
    assertThat(changes()).isEmpty();
  }

  @Test
  void onlyThePodsLatestAdviceCounts() throws IOException {
    log("app-0", RUNNING + FROM_SURVIVOR + UNREAD);
    log("app-0", RUNNING + FROM_BACKUP);
    log("app-0", "waiting for peer=n2 url=http://n2:2380");
    log("app-0", "a call failed: no leader is known: is a majority of the voters running?");

    assertThat(recover()).doesNotContain(UNREAD);
    assertThat(changes()).containsExactly(SET + "RECOVER=" + OTHER_VALUE, RENEW);
  }

  @ParameterizedTest
  @ValueSource(strings = {"became leader member=1f term=9", "became follower member=1f term=9"})
  void adviceFromAnEarlierOutageIsIgnored(String election) throws IOException {
    log("app-0", RUNNING + FROM_SURVIVOR);
    log("app-0", election);

    assertThat(recover()).isEqualTo("The logs have no advice yet.\nNothing was changed.\n");
    assertThat(changes()).isEmpty();
  }

  @Test
  void aFailedRecoveryIsShownAndNotRepeated() throws IOException {
    log("app-0", RUNNING + FROM_BACKUP);
    log("app-0", "cannot recover from a lost majority reason=checksum mismatch");

    assertThat(recover()).contains("checksum mismatch").doesNotContain(OVERRIDE);
    assertThat(changes()).isEmpty();
  }

  @Test
  void readsJsonLogs() throws IOException {
    logJson(RUNNING + FROM_SURVIVOR + "; there may be a ne...");
    recover();
    assertThat(changes()).isEmpty();

    logJson(RUNNING + FROM_SURVIVOR);
    recover();
    assertThat(changes()).containsExactly(SET + "RECOVER=" + VALUE, RENEW);
  }

  @Test
  void aRestoreRequestExpiresTomorrow() throws IOException {
    LocalDate before = LocalDate.now(ZoneOffset.UTC);
    run(commands("All data is lost"));
    LocalDate after = LocalDate.now(ZoneOffset.UTC);

    assertThat(changes().get(0))
        .isIn(
            Stream.of(before, after)
                .map(today -> SET + "RESTORE_FROM=s3://bucket/app@" + today.plusDays(1))
                .toList());
  }

  @Test
  void restoringOverAClusterKeepsEachDataDirectoryOnItsVolume() throws IOException {
    Path first = volumeWithData("data-app-0");
    Path empty = Files.createDirectory(world.resolve("volumes/data-app-1"));
    Path last = volumeWithData("data-app-10");
    Path foreign = volumeWithData("data-app-cache-0");

    run("file=" + BACKUP + "\n" + commands("Restoring over a cluster"));

    for (Path volume : List.of(first, last)) {
      assertThat(volume.resolve("data")).doesNotExist();
      assertThat(volume).isDirectoryRecursivelyContaining("glob:**/data-2*Z/member");
    }
    assertThat(empty).isEmptyDirectory();
    assertThat(foreign.resolve("data/member")).exists();
    assertThat(world.resolve("pod.yaml"))
        .content()
        .contains("image: registry.example/app:7\n")
        .doesNotContain("serviceAccountName");
    assertThat(String.join("\n", changes()))
        .startsWith(STOP + "\n" + SET + "RESTORE_FROM=" + BACKUP + "@2")
        .endsWith("\nscale statefulset.apps/app --replicas=3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"wait --for=delete*", "create*", "wait --for=condition*", "exec*"})
  void restoringOverAClusterStartsNoPodAfterAFailure(String failing) throws IOException {
    Path volume = volumeWithData("data-app-0");

    run("file=b.db failing='" + failing + "'\n" + commands("Restoring over a cluster") + "true");

    assertThat(volume.resolve("data/member")).exists();
    assertThat(changes()).containsExactly(STOP);
  }

  private Path volumeWithData(String claim) throws IOException {
    Path volume = world.resolve("volumes").resolve(claim);
    Files.createDirectories(volume.resolve("data/member"));
    return volume;
  }

  private void log(String pod, String message) {
    logs.append(
        "[pod/%s/app] 2027-01-05T10:40:30.000Z WARN  JoinDriver %s\n".formatted(pod, message));
  }

  private void logJson(String message) {
    logs.append("[pod/app-0/app] ")
        .append(new JsonObject().put("message", message).put("level", "WARN").encode())
        .append('\n');
  }

  private String recover() throws IOException {
    Files.writeString(world.resolve("logs"), logs);
    return run(commands("A majority is lost"));
  }

  private String commands(String heading) {
    return runbook.section(heading).blocks().stream()
        .map(Block::text)
        .collect(Collectors.joining());
  }

  private String run(String commands) {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-c", KUBECTL + commands("Preparing your shell") + commands);
    shell.environment().put("world", world.toString());
    return Subprocess.run(shell.redirectErrorStream(true)).ok();
  }

  private List<String> changes() throws IOException {
    Path changes = world.resolve("changes");
    return Files.exists(changes) ? Files.readAllLines(changes) : List.of();
  }
}
