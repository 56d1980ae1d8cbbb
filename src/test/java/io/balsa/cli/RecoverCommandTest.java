package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.StoredMember;
import io.balsa.engine.replica.StoppedMember;
import io.balsa.engine.replica.StoppedMember.Found;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RecoverCommandTest {
  @TempDir Path root;

  private static Console recover(String answer, Path directory, String... more) {
    return Console.pipe(
        answer,
        Stream.concat(Stream.of("recover", directory.toString()), Stream.of(more))
            .toArray(String[]::new));
  }

  static Map<String, String> files(Path directory) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!file.endsWith("lock")) {
          files.put(
              file.toString(), new String(Files.readAllBytes(file), StandardCharsets.US_ASCII));
        }
      }
    }
    return files;
  }

  @Test
  void foundsAClusterWithAllThatTheSurvivorHas() throws StorageException {
    Path data = root.resolve("data");
    StoppedMember.write(data, "n1", "n2", "n3");

    Console console = recover("yes\n", data);

    assertThat(console.err()).isEmpty();
    assertThat(console.exitCode()).isZero();
    assertThat(console.out())
        .startsWith("member 1 (n1) of cluster c1\n")
        .contains("voters: n1, n2, n3\n")
        .contains("last entry: index 11, term 3\n")
        .contains("known to be committed: up to index 6\n")
        .contains("The last 5 entries may not have been committed")
        .contains("recovered 9 keys");
    Found found = StoppedMember.read(data);
    assertThat(found.values()).hasSize(9).containsEntry("k1", "changed").containsEntry("k9", "v9");
    assertThat(found.revision()).isEqualTo(1_000_000_011);
    assertThat(found.identity().clusterId()).isNotEqualTo(0xc1);
    assertThat(found.members())
        .singleElement()
        .satisfies(
            member -> {
              assertThat(member.id()).isEqualTo(found.identity().memberId()).isNotEqualTo(1);
              assertThat(member.name()).isEqualTo("n1");
              assertThat(member.peerUrls()).containsExactly("http://n1:2380");
            });
    assertThat(found.removed()).containsExactlyInAnyOrder(1L, 2L, 3L);
    assertThat(data).isDirectoryNotContaining("glob:**.tmp");
    assertThat(data.resolve("member.replaced")).isNotEmptyDirectory();

    Console again = recover("yes\n", data);

    assertThat(again.exitCode()).isZero();
    assertThat(again.out()).contains("is the only voter of its cluster: start it");
    assertThat(StoppedMember.read(data)).isEqualTo(found);
  }

  @Test
  void changesNothingWithoutConsent() throws StorageException, IOException {
    Path data = root.resolve("data");
    StoppedMember.write(data, "n1", "n2", "n3");
    Map<String, String> before = files(data);

    for (String answer : new String[] {"", "\n", "no\n", "y\n"}) {
      Console console = recover(answer, data);

      assertThat(console.exitCode()).isEqualTo(1);
      assertThat(console.err()).isEqualTo("balsa: not confirmed, nothing was changed\n");
      assertThat(files(data)).isEqualTo(before);
    }
    assertThat(recover("", data, "--yes").exitCode()).isZero();
  }

  @Test
  void refusesWhatIsNoDataOfAStoppedMember() throws StorageException, IOException {
    Path empty = Files.createDirectory(root.resolve("empty"));
    Console missing = recover("", root.resolve("missing"), "--yes");
    assertThat(missing.exitCode()).isEqualTo(2);
    assertThat(missing.err()).contains("DATA-DIR", "missing", "must be a data directory");
    assertThat(recover("", empty, "--yes").err()).contains("empty has no data of a member");
    assertThat(empty).isEmptyDirectory();

    Path data = root.resolve("data");
    StoppedMember.write(data, "n1", "n2", "n3");
    try (DataDir running = DataDir.open(new LocalFileSystem(), data)) {
      Console held = recover("", data, "--yes");
      assertThat(held.exitCode()).isEqualTo(1);
      assertThat(held.err())
          .contains("cannot take data directory " + running.root(), "held by this process");
    }
    assertThat(StoppedMember.read(data).identity().clusterId()).isEqualTo(0xc1);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
  void doesNotRecoverWithoutALogSegmentThatItCannotRead() throws StorageException, IOException {
    Path data = root.resolve("data");
    StoppedMember.write(data, "n1", "n2", "n3");
    // A link to itself fails every access, even root's.
    Path segment = data.resolve("member/wal/00000000000000ff.wal");
    Files.createSymbolicLink(segment, segment);

    Console console = recover("", data, "--yes");

    assertThat(console.err()).contains("cannot copy " + data);
    assertThat(console.exitCode()).isEqualTo(1);
    Files.delete(segment);
    assertThat(StoppedMember.read(data).identity().clusterId()).isEqualTo(0xc1);
  }

  @Test
  void namesACorruptValueBeforeItAsks() throws StorageException, IOException {
    StoredMember.writeWithCorruptValue(root, 3);

    assertThat(recover("no\n", root).out())
        .contains(
            "checksum mismatch in 0000000000000001.values at byte 208",
            "the other values are intact");
  }
}
