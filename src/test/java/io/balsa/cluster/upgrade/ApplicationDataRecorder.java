package io.balsa.cluster.upgrade;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Item;
import io.balsa.jdk.Job;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Partitions;
import io.balsa.jdk.Routine;
import io.balsa.jdk.SharedValue;
import io.balsa.kit.Await;
import io.balsa.kit.Ports;
import io.balsa.shedlock.BalsaLockProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;

/**
 * Writes the data that {@link ReleasedApplicationDataTest} opens. The script {@code
 * keep-application.sh} runs this program on the jar of a release, so it uses only the public API.
 *
 * <p>A managed cluster runs and controls jobs, takes ShedLock locks, works partitions, and writes a
 * typed value and an expiring key. It is then restored from its backups. The folder {@code data} is
 * the restored member's directory, and {@code backups} has the backups of both clusters.
 */
final class ApplicationDataRecorder {
  // Periods and locks must still be current whenever the test runs.
  static final Instant LAST_PERIOD = Instant.parse("2100-01-01T00:00:00Z");
  private static final Duration LOCK_DURATION = Duration.ofDays(30_000);

  static final String PARTITION_KEYS = "balsa/partitions/feed/";

  record Tuning(int batchSize, boolean isPaused, List<String> regions) {}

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
      tuning(first).update(old -> new Tuning(500, true, List.of("north", "south")));
      first.put("expiring", "not yet", LOCK_DURATION);
      joinPartitionsAndCrash(first, 6); // It owns all six.
      joinPartitionsAndCrash(first, 9); // It is assigned 3 to 5, and waits for their locks.
      first.put("writer", "the first cluster");
    }
    try (BalsaMember restored = restore(directory, "data")) {
      restored.put("writer", "the restored cluster");
    }
  }

  static SharedValue<Tuning> tuning(BalsaMember balsa) {
    return balsa.value("tuning", Tuning.class, new Tuning(100, false, List.of()));
  }

  static Partitions feed(BalsaMember balsa) {
    return balsa.partitions("feed", 6);
  }

  /**
   * Leaves the keys of an instance that has crashed, once the given number of keys hold or await a
   * partition's lock. A close deletes the instance's keys, so they are written back unchanged.
   */
  private static void joinPartitionsAndCrash(BalsaMember balsa, int lockKeys) {
    List<Item> earlier = balsa.list(PARTITION_KEYS);
    Routine instance = feed(balsa).whileOwning(scope -> new Semaphore(0).acquire());
    Await.until(() -> balsa.list(PARTITION_KEYS + "owner/").size() == lockKeys);
    List<Item> own =
        balsa.list(PARTITION_KEYS).stream().filter(item -> !earlier.contains(item)).toList();
    instance.close();
    Await.until(
        () ->
            own.stream()
                .allMatch(item -> item.key().endsWith("/plan") || balsa.get(item.key()).isEmpty()));
    own.forEach(item -> balsa.put(item.key(), item.bytes(), LOCK_DURATION));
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
