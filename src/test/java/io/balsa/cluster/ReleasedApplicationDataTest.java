package io.balsa.cluster;

import static io.balsa.cluster.ApplicationDataRecorder.job;
import static io.balsa.cluster.ApplicationDataRecorder.lock;
import static io.balsa.cluster.ApplicationDataRecorder.restore;
import static io.balsa.cluster.ApplicationDataRecorder.settings;
import static io.balsa.cluster.ApplicationDataRecorder.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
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
import java.util.List;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that this build correctly reads the job records, ShedLock locks and backup lineage that
 * earlier releases stored. {@link ApplicationDataRecorder} wrote the archived data.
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

  private static void assertJobsContinue(BalsaMember member) {
    List<JobInfo> jobs = member.jobs();
    assertThat(jobs).map(JobInfo::name).containsExactly("failed", "hourly", "succeeded");
    JobAttempt failure = jobs.get(0).lastFailure().orElseThrow();
    JobInfo hourly = jobs.get(1);
    JobInfo succeeded = jobs.get(2);
    Instant period = failure.periodStart();

    assertThat(failure.message()).endsWith("the printer is out of paper");
    assertThat(hourly.lastDone())
        .hasValue(hourly.lastSuccess().orElseThrow().started().truncatedTo(ChronoUnit.HOURS));
    assertThat(succeeded.lastDone()).hasValue(period);
    assertThat(succeeded.next()).hasValue(ApplicationDataRecorder.SECOND_PERIOD);
    assertThat(job(member, "succeeded", period).runIfDue(run -> {}))
        .as("a period that is done runs again")
        .isFalse();
    assertThat(failure.number()).isEqualTo(1);
    assertThat(jobs.get(0).lastDone()).isEmpty();
  }
}
