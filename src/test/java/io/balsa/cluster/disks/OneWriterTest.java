package io.balsa.cluster.disks;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.Answer;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Command;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.Release;
import io.balsa.cluster.faults.SmallDisk;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.TimeLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that are started on one data directory, whose file {@code lock} a script deletes. */
@Tag("slow")
class OneWriterTest {
  @RegisterExtension final Servers servers = new Servers();

  private int serverCount;
  private List<String> commonOptions = List.of();

  private Path data() {
    return servers.directory().resolve("volume/data").toAbsolutePath();
  }

  private ServerProcess start(Path jar, String name, String... options) {
    ServerProcess server =
        servers.closeLater(
            new ServerProcess(
                name,
                servers.directory().resolve("server" + ++serverCount),
                List.of(),
                Stream.concat(commonOptions.stream(), Stream.of(options)).toList()));
    server.start(jar, Map.of("--data-dir", data().toString()));
    return server;
  }

  private ServerProcess serving(Path jar, String key, String... options) {
    ServerProcess server = start(jar, "n1", options);
    server.awaitReady();
    assertThat(server.endpoint().put(key, "value").status()).isEqualTo(200);
    return server;
  }

  private void deleteTheLock() throws IOException {
    Files.delete(data().resolve("lock"));
  }

  private static void awaitRetaking(ServerProcess server) {
    until(
        "the lock is taken again",
        TimeLimits.seconds(1, 10),
        () -> server.logText().contains("took the data directory's lock again"));
  }

  private void assertIsRefused(Path jar, ServerProcess holder, String pid) {
    ServerProcess second = start(jar, "n1");
    assertThat(second.awaitExit()).isEqualTo(1);
    assertThat(second.lastLine()).contains("held by process " + pid);
    assertThat(holder.endpoint().put("still", "serving").status()).isEqualTo(200);
  }

  private void assertIsRefused(Path jar, ServerProcess holder) {
    assertIsRefused(jar, holder, Long.toString(holder.pid()));
  }

  /** Resumes a paused server, for which a write is waiting, and expects it to stop. */
  private static void assertStopsOnResuming(ServerProcess paused, String reason) {
    CompletableFuture<Answer> late =
        CompletableFuture.supplyAsync(() -> paused.endpoint().put("late", "value"));
    paused.resume();
    assertThat(paused.awaitExit()).isEqualTo(1);
    assertThat(paused.lastLine()).contains(reason);
    assertThat(late.join().status()).isNotEqualTo(200);
  }

  private void assertRestartsWith(String... keys) {
    ServerProcess last = serving(BalsaJar.jar(), "last");
    for (String key : keys) {
      assertThat(last.endpoint().get(ClientPort.kv(key)).status()).as(key).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"manual", "managed"})
  void aPausedServerLeavesTheDirectoryToTheHolder(String mode) throws IOException {
    ServerProcess first = serving(BalsaJar.jar(), "first", "--membership", mode);
    first.pause();
    deleteTheLock();
    ServerProcess second = serving(BalsaJar.jar(), "second", "--membership", mode);

    assertStopsOnResuming(first, "is now held by process " + second.pid());

    second.kill();
    ServerProcess last = serving(BalsaJar.jar(), "last", "--membership", mode);
    assertThat(last.endpoint().get(ClientPort.kv("second")).status()).isEqualTo(200);
  }

  @Test
  void aPausedServerNoticesAWriterThatHasLeft() throws IOException {
    noticesAWriterThatHasLeft(BalsaJar.jar());
  }

  private void noticesAWriterThatHasLeft(Path jar) throws IOException {
    ServerProcess first = serving(BalsaJar.jar(), "first");
    first.pause();
    deleteTheLock();
    serving(jar, "second").kill();
    deleteTheLock();

    assertStopsOnResuming(first, "another process has written");

    assertRestartsWith("first", "second");
  }

  @Test
  void aProcessThatOnlyTookTheLockStopsNobody() throws IOException {
    ServerProcess first = serving(BalsaJar.jar(), "first");
    first.pause();
    deleteTheLock();
    ServerProcess misnamed = start(BalsaJar.jar(), "n2");
    assertThat(misnamed.awaitExit()).isEqualTo(1);
    assertThat(misnamed.lastLine()).contains("belongs to member n1");

    first.resume();

    awaitRetaking(first);
    assertIsRefused(BalsaJar.jar(), first);
  }

  @Test
  void aServerThatWaitsForItsPeersKeepsTheLockOrStops() throws IOException {
    String[] options = {"--membership", "managed", "--seeds", Ports.freeUrl()};
    ServerProcess first = start(BalsaJar.jar(), "n1", options);
    until("it waits", () -> first.endpoint().get("/readyz").status() == 503);
    deleteTheLock();
    awaitRetaking(first);

    first.pause();
    deleteTheLock();
    ServerProcess second = serving(BalsaJar.jar(), "second");

    assertStopsOnResuming(first, "is now held by process " + second.pid());
  }

  private SmallDisk mountTheVolume() {
    Optional<SmallDisk> disk = SmallDisk.mount(data().getParent(), 300);
    assumeTrue(disk.isPresent(), "needs the right to mount a file system");
    return disk.get();
  }

  @Test
  void aFullDiskDoesNotCostTheLock() throws IOException {
    try (SmallDisk disk = mountTheVolume();
        ServerProcess first = serving(BalsaJar.jar(), "first")) {
      first.pause();
      deleteTheLock();
      disk.fill();
      first.resume();

      awaitRetaking(first);
      disk.free();
      until("it has space", () -> first.endpoint().put("k", "v").status() == 200);
      assertIsRefused(BalsaJar.jar(), first, "");
    }
  }

  @Test
  void doctorNoticesAReadOnlyMount() throws IOException {
    SmallDisk disk = mountTheVolume();
    try (disk) {
      serving(BalsaJar.jar(), "first").terminate();
      Command.run(List.of("mount", "-o", "remount,ro", data().getParent().toString()));

      Output doctor =
          BalsaJar.run(
              servers.directory(),
              List.of("doctor", "--endpoints", Ports.freeUrl(), data().toString()));

      assertThat(doctor.out()).startsWith("warning: " + data() + " is read-only");
      assertThat(doctor.out()).doesNotContain("chown");
      assertThat(doctor.exitCode()).isEqualTo(4);
    }
  }

  /** A managed member delays the rise of the cluster version, so both releases can serve it. */
  private ServerProcess foundWithTheLastRelease() {
    commonOptions = List.of("--membership", "managed");
    return serving(Release.newest().jar(), "old");
  }

  @Test
  @Tag("upgrade")
  void thisReleaseAndTheLastExcludeEachOther() throws IOException {
    Path released = Release.newest().jar();
    ServerProcess old = foundWithTheLastRelease();
    assertIsRefused(BalsaJar.jar(), old);
    old.terminate();

    ServerProcess upgraded = serving(BalsaJar.jar(), "upgraded");
    assertIsRefused(released, upgraded);
    deleteTheLock();
    awaitRetaking(upgraded);
    assertIsRefused(released, upgraded);

    upgraded.pause();
    deleteTheLock();
    ServerProcess second = serving(released, "second");
    assertStopsOnResuming(upgraded, "is now held by process " + second.pid());
    second.kill();
    assertRestartsWith("old", "upgraded", "second");
  }

  @Test
  @Tag("upgrade")
  void aPausedServerNoticesTheWritesOfTheLastRelease() throws IOException {
    foundWithTheLastRelease().terminate();
    noticesAWriterThatHasLeft(Release.newest().jar());
  }
}
