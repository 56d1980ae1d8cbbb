package io.balsa.cluster.upgrade;

import static io.balsa.cluster.upgrade.ApplicationDataRecorder.PARTITION_KEYS;
import static io.balsa.cluster.upgrade.ApplicationDataRecorder.feed;
import static io.balsa.cluster.upgrade.ApplicationDataRecorder.job;
import static io.balsa.cluster.upgrade.ApplicationDataRecorder.lock;
import static io.balsa.cluster.upgrade.ApplicationDataRecorder.restore;
import static io.balsa.cluster.upgrade.ApplicationDataRecorder.settings;
import static io.balsa.cluster.upgrade.ApplicationDataRecorder.start;
import static io.balsa.cluster.upgrade.ApplicationDataRecorder.tuning;
import static io.balsa.cluster.upgrade.JobControlRecorder.PAUSED;
import static io.balsa.cluster.upgrade.JobControlRecorder.REPEATED;
import static io.balsa.cluster.upgrade.JobControlRecorder.REPEAT_REQUESTED;
import static io.balsa.cluster.upgrade.JobControlRecorder.REQUESTED_EARLY;
import static io.balsa.cluster.upgrade.JobControlRecorder.RETRIED;
import static io.balsa.cluster.upgrade.JobControlRecorder.RETRY_REQUESTED;
import static io.balsa.cluster.upgrade.JobControlRecorder.SUPPLIED_LAST_DONE;
import static io.balsa.cluster.upgrade.JobControlRecorder.missedThenPausedJob;
import static io.balsa.cluster.upgrade.JobControlRecorder.resumedJob;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.cluster.artifacts.Release;
import io.balsa.cluster.upgrade.ApplicationDataRecorder.Tuning;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Item;
import io.balsa.jdk.Job;
import io.balsa.jdk.JobAttempt;
import io.balsa.jdk.JobInfo;
import io.balsa.kit.StoredBackups;
import io.balsa.restore.BackupName;
import io.balsa.shedlock.BalsaLockProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that this build correctly reads the job records, job controls, ShedLock locks, partitions,
 * typed values, expiring keys and backup lineage that earlier releases stored. {@link
 * ApplicationDataRecorder} wrote the archived data.
 */
@Tag("extended")
class ReleasedApplicationDataTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(from = "V0_6_0")
  void theDataDirectoryOfARestoredClusterOpensWhole(Release release) throws IOException {
    unpack(release);

    try (BalsaMember member = start(settings(directory, "data"))) {
      assertAllIsThere(member);
    }
  }

  @ParameterizedTest
  @EnumSource(from = "V0_6_0")
  void aRestoreFollowsTheLineageToTheNewerOfTwoClusters(Release release) throws IOException {
    unpack(release);
    List<BackupName> backups = StoredBackups.list(directory.resolve("backups"));
    assertThat(backups.stream().map(BackupName::clusterId).distinct()).hasSize(2);

    try (BalsaMember member = restore(directory, "empty")) {
      assertAllIsThere(member);
      assertThat(member.put("new", "v"))
          .isGreaterThan(backups.get(backups.size() - 1).revision() + 1_000_000_000);
    }
  }

  @ParameterizedTest
  @EnumSource(from = "V0_7_0")
  void jobControlsInADataDirectoryAreObeyed(Release release) throws IOException {
    unpack(release);

    try (BalsaMember member = start(settings(directory, "data"))) {
      assertJobControlsAreObeyed(member, release);
    }
  }

  @ParameterizedTest
  @EnumSource(from = "V0_7_0")
  void jobControlsInABackupAreObeyed(Release release) throws IOException {
    unpack(release);

    try (BalsaMember member = restore(directory, "empty")) {
      assertJobControlsAreObeyed(member, release);
    }
  }

  @ParameterizedTest
  @EnumSource(from = "V0_11_0")
  void valuesAndPartitionsInADataDirectoryContinue(Release release) throws IOException {
    unpack(release);

    try (BalsaMember member = start(settings(directory, "data"))) {
      assertValuesAreThere(member);
      assertPartitionsContinue(member);
    }
  }

  @ParameterizedTest
  @EnumSource(from = "V0_11_0")
  void valuesAndPartitionsInABackupContinue(Release release) throws IOException {
    unpack(release);

    try (BalsaMember member = restore(directory, "empty")) {
      assertValuesAreThere(member);
      assertPartitionsContinue(member);
    }
  }

  private void unpack(Release release) throws IOException {
    ReleasedFormatsTest.unpack(release.version() + "-application.zip", directory);
  }

  private static void assertAllIsThere(BalsaMember member) {
    assertThat(member.get("writer").orElseThrow().text()).isEqualTo("the restored cluster");
    assertJobsContinue(member);

    LockProvider locks = new BalsaLockProvider(member);
    assertThat(locks.lock(lock("held", Duration.ZERO))).isEmpty();
    assertThat(locks.lock(lock("held-at-least", Duration.ZERO))).isEmpty();
    assertThat(locks.lock(lock("released", Duration.ZERO))).isPresent();
  }

  private static void assertValuesAreThere(BalsaMember member) {
    assertThat(tuning(member).get()).isEqualTo(new Tuning(500, true, List.of("north", "south")));
    assertThat(tuning(member).update(old -> new Tuning(501, old.isPaused(), old.regions())))
        .isEqualTo(new Tuning(501, true, List.of("north", "south")));

    Item expiring = member.get("expiring").orElseThrow();
    assertThat(expiring.text()).isEqualTo("not yet");
    assertThat(expiring.leaseId()).isPresent();
  }

  /**
   * The recorded plan gives 0 to 2 to one instance, and 3 to 5 to another. A third instance takes
   * one partition of each. If it could not read the plan, it would take 4 and 5.
   */
  private static void assertPartitionsContinue(BalsaMember member) {
    String locks = PARTITION_KEYS + "owner/";
    List<Item> recordedLocks = member.list(locks);
    Set<Integer> worked = ConcurrentHashMap.newKeySet();

    feed(member)
        .whileOwning(
            scope -> {
              worked.add(scope.partition());
              new Semaphore(0).acquire();
            });

    until("it waits for two locks", () -> member.list(locks).size() == recordedLocks.size() + 2);
    assertThat(worked).as("partitions that a recorded instance still owns").isEmpty();
    recordedLocks.forEach(lock -> member.delete(lock.key()));
    until("it works two partitions", () -> worked.size() == 2);
    assertThat(worked).containsExactlyInAnyOrder(2, 5);
  }

  private static void assertJobsContinue(BalsaMember member) {
    List<JobInfo> jobs =
        member.jobs().stream()
            .filter(job -> !job.name().startsWith(JobControlRecorder.PREFIX))
            .toList();
    assertThat(jobs).map(JobInfo::name).containsExactly("failed", "hourly", "succeeded");
    JobAttempt failure = jobs.get(0).lastFailure().orElseThrow();
    JobInfo hourly = jobs.get(1);
    JobInfo succeeded = jobs.get(2);
    Instant period = failure.periodStart();

    assertThat(failure.message()).endsWith("the printer is out of paper");
    assertThat(hourly.lastDone())
        .hasValue(hourly.lastSuccess().orElseThrow().started().truncatedTo(ChronoUnit.HOURS));
    assertThat(succeeded.lastDone()).hasValue(period);
    assertThat(succeeded.next()).hasValue(ApplicationDataRecorder.LAST_PERIOD);
    assertThat(job(member, "succeeded", period).runIfDue(run -> {}))
        .as("a period that is done runs again")
        .isFalse();
    assertThat(failure.number()).isEqualTo(1);
    assertThat(jobs.get(0).lastDone()).isEmpty();
  }

  private static void assertJobControlsAreObeyed(BalsaMember member, Release release) {
    Instant period = job(member, REPEATED).info().lastDone().orElseThrow();

    if (release == Release.V0_7_0) {
      assertThat(job(member, PAUSED).info().pausedAt()).isEmpty();
    } else {
      assertPausesKeepTheirStart(member, period);
    }
    assertRunsOnlyAfterResume(job(member, PAUSED, period), period);
    assertSkipsThePausedPeriod(resumedJob(member, period), period);
    assertRunsAnExtraPeriod(job(member, REQUESTED_EARLY), period);

    assertThat(runOnce(job(member, RETRY_REQUESTED, period).maxAttempts(1)))
        .isEqualTo(new Run(period, Optional.empty(), 1));
    assertNotDue(job(member, RETRIED, period).maxAttempts(1));

    Run repetition = new Run(period, Optional.of(SUPPLIED_LAST_DONE), 1);
    assertThat(runOnce(job(member, REPEAT_REQUESTED, period))).isEqualTo(repetition);
    Job repeated = job(member, REPEATED, period);
    assertNotDue(repeated);
    repeated.runAgain(); // Takes the last done period from the release's record.
    assertThat(runOnce(repeated)).isEqualTo(repetition);
  }

  /** The recorder paused the job {@code PAUSED} at most 3 s before the given time. */
  private static void assertPausesKeepTheirStart(BalsaMember member, Instant time) {
    assertThat(job(member, PAUSED).info().pausedAt().orElseThrow())
        .isBetween(time.minusSeconds(3), time);

    Job resumed = missedThenPausedJob(member, time);
    assertThat(runOnce(resumed).periodStart()).isEqualTo(time.plusSeconds(8));
    assertThat(resumed.info().missed()).as("only the period before the pause").isEqualTo(1);
  }

  private static void assertRunsOnlyAfterResume(Job paused, Instant period) {
    assertThat(paused.info().isPaused()).isTrue();
    assertNotDue(paused);
    assertThatThrownBy(paused::runNow)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("paused");

    paused.resume();

    assertThat(runOnce(paused)).isEqualTo(new Run(period, Optional.empty(), 1));
  }

  private static void assertSkipsThePausedPeriod(Job resumed, Instant pausedPeriod) {
    assertThat(runOnce(resumed).periodStart()).isEqualTo(pausedPeriod.plusSeconds(1));
    assertThat(resumed.info().missed()).isZero();
  }

  /** The extra period begins at the request, which the recorder made right after the given time. */
  private static void assertRunsAnExtraPeriod(Job requested, Instant time) {
    assertThat(runOnce(requested).periodStart()).isBetween(time, time.plusSeconds(10));
    assertThat(requested.info().next()).hasValue(ApplicationDataRecorder.LAST_PERIOD);
  }

  /** Runs the job, and asserts that it is due exactly once. */
  private static Run runOnce(Job job) {
    List<Run> runs = new ArrayList<>();
    job.runIfDue(run -> runs.add(new Run(run.periodStart(), run.lastDone(), run.attempt())));
    assertThat(runs).as("runs of %s", job).hasSize(1);
    assertNotDue(job);
    return runs.get(0);
  }

  private static void assertNotDue(Job job) {
    assertThat(job.runIfDue(run -> {})).as("%s has run", job).isFalse();
  }

  private record Run(Instant periodStart, Optional<Instant> lastDone, int attempt) {}
}
