package io.balsa.cli;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.BackupResponses;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code snapshot save} when something is wrong. */
class SnapshotCommandTest {
  private static final String LEADER = "{\"leader\":{},\"appliedIndex\":1}";

  @TempVertx private Vertx vertx;
  private final List<String> asked = new CopyOnWriteArrayList<>();
  @TempDir private Path directory;

  @Test
  void theSurvivorOfALostMajorityIsSaved() {
    String url = url();
    List<String> peers = List.of(url(), url());
    Future<Balsa> first = start(1, url, peers);
    Balsa second = start(2, url(), peers).await();
    first.await();
    until("a write", () -> Console.run("put", "k", "v", "--endpoints", url).exitCode() == 0);
    second.stop().await();

    Console saved = save(url);

    assertThat(saved.err()).startsWith("warning: " + url + " has no leader");
    assertThat(saved.out()).contains(", 1 keys, ");
    assertThat(saved.exitCode()).isZero();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
  void anUnreadableSnapshotIsNotCalledMissing() throws IOException {
    Path broken = Files.createSymbolicLink(directory.resolve("b.db"), Path.of("b.db"));

    assertThat(Console.run("snapshot", "status", broken.toString()).err())
        .contains("cannot be read: ")
        .doesNotContain("no such file");
  }

  @Test
  void theJdkApiStreamsTheSameBytes() {
    String url = url();
    Path file = directory.resolve("same.db");
    MemberSettings settings = new MemberSettings().listenClientUrls(url);
    try (BalsaMember member = BalsaMember.startTemporary(settings);
        BalsaStore remote = BalsaStore.connect(url)) {
      member.put("k", "v".repeat(300_000));

      // A new member still writes entries of its own, and a backup names the last one.
      until(
          "three equal backups",
          () ->
              Console.run("snapshot", "save", file.toString(), "--endpoints", url).exitCode() == 0
                  && isBackupOf(member, file)
                  && isBackupOf(remote, file));
    }
  }

  private static boolean isBackupOf(BalsaStore store, Path file) {
    try (InputStream backup = store.backup()) {
      return Arrays.equals(backup.readAllBytes(), Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Future<Balsa> start(int number, String url, List<String> peers) {
    return Balsa.start(
        vertx,
        new BalsaOptions()
            .setName("n" + number)
            .setDataDir(directory.resolve("n" + number).toString())
            .setListenClientUrls(List.of(url))
            .setListenPeerUrl(peers.get(number - 1))
            .setInitialCluster("n1=" + peers.get(0) + ",n2=" + peers.get(1))
            .setHeartbeatIntervalMillis(30)
            .setElectionTimeoutMillis(300)
            .setRequestTimeoutMillis(1_000));
  }

  @Test
  void aMemberWithALeaderIsPreferredAndThenTheOneThatHasAppliedMost() {
    String behind = standIn("behind", "{\"leader\":null,\"appliedIndex\":5}");
    String ahead = standIn("ahead", "{\"leader\":null,\"appliedIndex\":6}");

    save(String.join(",", behind, ahead, standIn("led", LEADER)));
    save(String.join(",", behind, ahead, url()));

    assertThat(asked).containsExactly("led hasleader=true", "ahead hasleader=false");
  }

  /** Answers for its status, and refuses a snapshot. */
  private String standIn(String name, String status) {
    return serve(
        status,
        request -> {
          if (request.path().endsWith("/snapshot")) {
            asked.add(name + " hasleader=" + request.getHeader("Grpc-Metadata-hasleader"));
          }
          request.response().setStatusCode(500).end("{\"message\":\"refused\"}");
        });
  }

  @Test
  void aMemberThatFallsSilentEndsTheTransferAndLeavesNoFile() {
    String url =
        serve(
            LEADER,
            request -> BackupResponses.begin(request).write(BackupResponses.part(new byte[2])));

    Console console = save(url, "--idle-timeout=300ms");

    assertThat(console.err()).contains(url + " does not respond: nothing received for");
    assertThat(console.exitCode()).isEqualTo(1);
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"<html>", "[]", "{\"result\":{\"blob\":", "{\"result\":{\"blob\":\"%\"}}"})
  void anotherFormatIsRefused(String answer) {
    String url = serve(LEADER, request -> request.response().end(answer));

    assertThat(save(url).err())
        .isEqualTo("balsa: " + url + " does not respond like a Balsa member\n");
  }

  @Test
  void twoSavesToOneFileDoNotMeetAndOnlyAbandonedPartsAreDeleted() throws Exception {
    Path file = directory.resolve("backup.db");
    Files.setLastModifiedTime(
        Files.createFile(directory.resolve("backup.db.17.part")), FileTime.fromMillis(0));
    try (PartFile one = new PartFile(file);
        PartFile other = new PartFile(file)) {
      Files.writeString(one.path(), "one");
      Files.writeString(other.path(), "other");

      one.complete();
      assertThat(file).hasContent("one");
      other.complete();
      assertThat(file).hasContent("other");
    }
    assertThat(directory.toFile().list()).containsExactly("backup.db");
  }

  @Test
  void aPipeIsNeitherReplacedNorRead() throws Exception {
    Path pipe = directory.resolve("backup.db");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

    assertThat(save(url()).err()).contains("must be a regular file");
    assertThat(Console.run("snapshot", "status", pipe.toString()).err())
        .contains("must be a regular file");
    assertThat(Files.isRegularFile(pipe)).isFalse();
  }

  private String serve(String status, Handler<HttpServerRequest> snapshots) {
    return StandIn.serve(
        vertx,
        request -> {
          if (request.path().equals("/v1/status")) {
            request.response().end(status);
          } else {
            snapshots.handle(request);
          }
        });
  }

  private Console save(String endpoints) {
    return save(endpoints, "--idle-timeout=30s");
  }

  private Console save(String endpoints, String option) {
    String file = directory.resolve("backup.db").toString();
    return Console.run("snapshot", "save", file, "--endpoints", endpoints, option);
  }

  private static String url() {
    return Ports.freeUrl();
  }
}
