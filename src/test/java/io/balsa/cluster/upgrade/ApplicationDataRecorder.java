package io.balsa.cluster.upgrade;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Job;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Await;
import io.balsa.kit.Ports;
import io.balsa.shedlock.BalsaLockProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;

/**
 * Writes the data that {@link ReleasedApplicationDataTest} opens. The script {@code
 * keep-application.sh} runs this program on the jar of a release, so it uses only the public API.
 *
 * <p>A managed cluster runs and controls jobs, takes ShedLock locks, and writes a typed value and
 * an expiring key. It is then restored from its backups. The folder {@code data} is the restored
 * member's directory, and {@code backups} has the backups of both clusters. Partitions are left
 * out, because all their keys end with the leases of their instances.
 */
final class ApplicationDataRecorder {
  // Periods, locks and keys must still be current whenever the test runs.
  static final Instant LAST_PERIOD = Instant.parse("2100-01-01T00:00:00Z");
  private static final Duration LOCK_DURATION = Duration.ofDays(30_000);
  private static final Duration KEY_TTL = Duration.ofDays(30_000);

  record Tuning(int batchSize, String region) {}

  private ApplicationDataRecorder() {}

  /** Takes the directory to write to. */
  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[0]);
    try (BalsaMember first = start(settings(directory, "lost").set("found", "always"))) {
      runJobs(first);
      JobControlRecorder.record(first);
      LockProvider locks = new BalsaLockProvider(first);
      locks.lock(lock("held", Duration.ZERO));
      locks.lock(lock("held-at-least", LOCK_DURATION.dividedBy(2))).orElseThrow().unlock();
      locks.lock(lock("released", Duration.ZERO)).orElseThrow().unlock();
      first
          .value("tuning", Tuning.class, new Tuning(100, "north"))
          .update(old -> new Tuning(500, old.region()));
      first.put("expiring", "not yet", KEY_TTL);
      first.put("writer", "the first cluster");
    }
    try (BalsaMember restored = restore(directory, "data")) {
      restored.put("writer", "the restored cluster");
    }
  }

  private static void runJobs(BalsaMember balsa) {
    Instant firstPeriod = Instant.now().plusSeconds(3).truncatedTo(ChronoUnit.SECONDS);
    Job succeeded = job(balsa, "succeeded", firstPeriod);
    Job failed = job(balsa, "failed", firstPeriod);
    Await.until(() -> succeeded.runIfDue(run -> {}));
    try {
      failed.runIfDue(
          run -> {
            throw new IllegalStateException("the printer is out of paper");
          });
    } catch (IllegalStateException expected) {
      // The job's record now has the failure.
    }
    balsa.job("hourly", Duration.ofHours(1)).runIfDue(run -> {});
  }

  /**
   * Returns a job whose calendar has the given times in ascending order, and then {@link
   * #LAST_PERIOD}.
   */
  static Job job(BalsaMember balsa, String name, Instant... times) {
    return balsa.job(
        name,
        (LocalDateTime after) ->
            Stream.concat(Stream.of(times), Stream.of(LAST_PERIOD))
                .map(time -> LocalDateTime.ofInstant(time, ZoneOffset.UTC))
                .filter(after::isBefore)
                .findFirst()
                .orElse(null));
  }

  static LockConfiguration lock(String name, Duration atLeast) {
    return new LockConfiguration(Instant.now(), name, LOCK_DURATION, atLeast);
  }

  /** Restores the newest backup into the folder {@code dataFolder}, which must not exist. */
  static BalsaMember restore(Path directory, String dataFolder) {
    return start(
        settings(directory, dataFolder)
            .set("restore-from", directory.resolve("backups") + "@always"));
  }

  /** Starts a member, and waits until it is ready. */
  static BalsaMember start(MemberSettings settings) {
    BalsaMember member = BalsaMember.start(settings);
    Await.until("the member is ready", () -> member.status().notReadyReasons().isEmpty());
    return member;
  }

  static MemberSettings settings(Path directory, String dataFolder) {
    String address = "127.0.0.1:" + Ports.free();
    return new MemberSettings()
        .managed(address)
        .name("n1")
        .dataDir(directory.resolve(dataFolder))
        .listenClientUrls("none")
        .listenPeerUrl("http://" + address)
        .set("min-instances", 1)
        .set("quota-backend-bytes", 16 << 20) // A small quota gives short WAL segments.
        .set("backup-dir", directory.resolve("backups").toString());
  }
}
