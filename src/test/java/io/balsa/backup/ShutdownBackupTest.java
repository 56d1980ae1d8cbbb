package io.balsa.backup;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.StoredBackups;
import io.balsa.kit.TempVertx;
import io.balsa.restore.BackupName;
import io.balsa.restore.Restoration;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the backups that managed members take when they stop gracefully. The members run in this
 * JVM.
 */
@Tag("extended")
class ShutdownBackupTest {
  @TempDir Path root;
  @TempVertx private Vertx vertx;
  private final LogLines log = LogLines.of(ShutdownBackup.class.getPackage());
  private final List<String> peerUrls = Stream.generate(Ports::freeUrl).limit(3).toList();
  private final List<BalsaMember> started = new CopyOnWriteArrayList<>();

  @AfterEach
  void closeAll() {
    close(started);
    log.close();
    assertThat(log.find("WARN")).isEmpty();
  }

  private static void close(List<BalsaMember> members) {
    members.stream()
        .map(member -> member.closeAsync().toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  private Path backups() {
    return root.resolve("backups");
  }

  private List<String> marks() {
    return Stream.of(backups().toFile().list()).filter(name -> name.endsWith(".last")).toList();
  }

  private Restoration.Contents newest() throws IOException, StorageException {
    List<BackupName> all = StoredBackups.list(backups());
    return Restoration.inspect(backups().resolve(all.get(all.size() - 1).fileName()));
  }

  private MemberSettings settings(int index) {
    return new MemberSettings()
        .name("n" + index)
        .dataDir(root.resolve("n" + index))
        .listenPeerUrl(peerUrls.get(index))
        .listenClientUrls("none")
        .set("backup-dir", backups().toString())
        .set("backup-keep", 1)
        .set("heartbeatIntervalMillis", 50)
        .set("electionTimeoutMillis", 500);
  }

  private List<BalsaMember> startOfThree(IntStream indexes) {
    List<BalsaMember> members =
        indexes
            .mapToObj(
                index ->
                    settings(index)
                        .managed(peerUrls.toArray(String[]::new))
                        .set("voterTimeoutMillis", 3_000)
                        .set("found", LocalDate.now(ZoneOffset.UTC).plusDays(1).toString()))
            .map(settings -> BalsaMember.startAsync(settings).toCompletableFuture())
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    started.addAll(members);
    until(
        "all are ready",
        Duration.ofSeconds(30),
        () -> members.stream().allMatch(member -> member.status().notReadyReasons().isEmpty()));
    return members;
  }

  @Test
  void aRollingRestartTakesNoneAndAStopOfAllSavesWritesAfterItsAnnouncement() throws Exception {
    List<BalsaMember> first = startOfThree(IntStream.range(0, 3));
    until(() -> first.stream().anyMatch(member -> member.status().lastBackup().isPresent()));
    first.get(2).close();
    List<BalsaMember> all =
        List.of(first.get(0), first.get(1), startOfThree(IntStream.of(2)).get(0));
    assertThat(marks()).isEmpty();

    all.stream()
        .map(member -> member.announceStop().toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
    all.get(0).put("after the announcement", "v");
    all.get(0).close();
    assertThat(newest().keys()).isEqualTo(1);
    all.get(1).put("after the first exit", "v");
    close(all);

    assertThat(newest().keys()).isEqualTo(2);
    assertThat(marks()).hasSize(1);
    assertThat(StoredBackups.list(backups())).hasSize(2);
  }

  @Test
  void restartsOfASoleInstanceEvictNoHistory() throws Exception {
    for (int run = 1; run <= 3; run++) {
      try (BalsaMember member = BalsaMember.start(settings(0).managed())) {
        until(() -> member.status().lastBackup().isPresent());
        member.put("k" + run, "v");
      }
      assertThat(newest().keys()).isEqualTo(run);
    }

    List<BackupName> all = StoredBackups.list(backups());
    assertThat(all).hasSize(2);
    assertThat(Restoration.inspect(backups().resolve(all.get(0).fileName())).keys()).isZero();
    assertThat(marks()).containsExactly(all.get(1).fileName() + ".last");
  }

  @Test
  void closingVertxIsAGracefulStopToo() throws Exception {
    BalsaOptions options =
        new BalsaOptions()
            .setMembership("managed")
            .setDataDir(root.resolve("data").toString())
            .setListenPeerUrl(peerUrls.get(0))
            .setListenClientUrls(List.of("none"))
            .setBackupDir(backups().toString());
    await(await(Balsa.start(vertx, options)).client().put("k", "v"));

    await(vertx.close());

    assertThat(marks()).hasSize(1);
    assertThat(newest().keys()).isEqualTo(1);
  }
}
