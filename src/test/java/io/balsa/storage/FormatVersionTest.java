package io.balsa.storage;

import static io.balsa.storage.Batches.append;
import static io.balsa.storage.Batches.entries;
import static io.balsa.storage.Batches.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.raft.message.HardState;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What is on the disk says in which version it is written. The bytes of a version do not change any
 * more; a later one is refused for what it is, and never taken for damage. Version 1 is that of
 * release 0.1.0; the log is in version 2.
 */
class FormatVersionTest {
  private static final Path ROOT = Path.of("/data").toAbsolutePath();
  private static final Path IDENTITY = ROOT.resolve("member/identity");
  private static final Path SEGMENT = ROOT.resolve("member/wal/0000000000000001.wal");
  private static final Path SNAPSHOT =
      ROOT.resolve("member/snap/0000000000000001-0000000000000003.snap");
  private static final String ADVICE =
      ": format version %d, this release reads %d: use the release that wrote it, or a newer one";
  private static final String IS_VERSION_2 = ADVICE.formatted(2, 1);

  private final SimulatedFileSystem files = new SimulatedFileSystem(new SplittableRandom(1));

  @BeforeEach
  void fillADirectory() throws StorageException {
    try (MemberStore store = open()) {
      store.append(List.of(append(new HardState(2, 0xa1, 4), entries(1, 1, 4))));
      store.writeSnapshot(1, snapshot(1, 3), 0, Bytes.utf8("state"), true);
      store.release(snapshot(1, 3), 4);
      store.append(List.of(append(entries(2, 5, 6))));
    }
  }

  private MemberStore open() throws StorageException {
    DataDir directory = DataDir.open(files, ROOT);
    try {
      return MemberStore.open(
          directory,
          new Identity(0xc1, 0xa1, "n1"),
          new WalOptions(4096, 0, () -> 0x5a17),
          () -> 0);
    } catch (StorageException e) {
      directory.close();
      throw e;
    }
  }

  @Test
  void aVersionIsAlwaysWrittenTheSame() throws Exception {
    DataDir.open(files, ROOT).note("note").write(List.of("a b"));

    assertThat(new String(files.content(IDENTITY), StandardCharsets.US_ASCII))
        .isEqualTo(
            "balsa 1\ncluster 00000000000000c1\nmember 00000000000000a1\nname n1\n"
                + "checksum c08ecee0\n");
    assertThat(new String(files.content(ROOT.resolve("note")), StandardCharsets.US_ASCII))
        .isEqualTo("a b\nchecksum c4de6cd7\n");
    assertThat(crc(ByteBuffer.wrap(files.content(SEGMENT)))).isEqualTo(0xf3e72f1f);
    assertThat(crc(ByteBuffer.wrap(files.content(SNAPSHOT)))).isEqualTo(0xc1b3014d);
  }

  @Test
  void refusesALaterIdentity() throws Exception {
    String lines = "balsa 2\ncluster c1\nand more\n";
    rewrite(IDENTITY, (lines + NoteFile.checksum(lines) + "\n").getBytes(StandardCharsets.UTF_8));
    assertRefused("storage: " + IDENTITY + IS_VERSION_2);
  }

  @Test
  void refusesALaterLog() throws Exception {
    ByteBuffer segment =
        ByteBuffer.wrap(files.content(SEGMENT)).order(ByteOrder.LITTLE_ENDIAN).putInt(24, 3);
    int bodyBytes = (segment.getInt(0) + 7) & -8;
    ByteBuffer covered = ByteBuffer.allocate(4 + bodyBytes);
    covered.put(segment.slice(16, 4)).put(segment.slice(24, bodyBytes)).flip();
    segment.putInt(20, crc(covered));
    rewrite(SEGMENT, segment.array());
    assertRefused("wal: " + SEGMENT.getFileName() + ADVICE.formatted(3, 2));
  }

  @Test
  void refusesALaterSnapshot() throws Exception {
    byte[] snapshot = files.content(SNAPSHOT);
    snapshot[8] = 2;
    snapshot[snapshot.length - 1] ^= 1; // A later foot would hardly be as that of version 1.
    rewrite(SNAPSHOT, snapshot);
    assertRefused("snapshot: " + SNAPSHOT.getFileName() + IS_VERSION_2);
  }

  @Test
  void refusesALaterNote() throws Exception {
    String lines = "version 2\nwhatever it is\n";
    Path path = ROOT.resolve("note");
    files.create(path).close();
    rewrite(path, (lines + NoteFile.checksum(lines) + "\n").getBytes(StandardCharsets.UTF_8));
    try (DataDir directory = DataDir.open(files, ROOT)) {
      assertThatThrownBy(() -> directory.note("note").read())
          .isNotInstanceOf(DamagedException.class)
          .hasMessage("storage: " + path + IS_VERSION_2);
    }
  }

  /** By a member that starts, and by {@code balsa wal}; both leave everything as it is. */
  private void assertRefused(String message) throws IOException {
    List<Path> before = files.allFiles();
    assertThatThrownBy(this::open)
        .isInstanceOf(StorageException.class)
        .isNotInstanceOf(DamagedException.class)
        .hasMessage(message);
    assertThatThrownBy(() -> WalInspector.inspect(files, ROOT))
        .isInstanceOf(StorageException.class)
        .isNotInstanceOf(DamagedException.class)
        .hasMessage(message);
    assertThat(files.allFiles()).isEqualTo(before);
  }

  private void rewrite(Path path, byte[] content) throws IOException {
    files.truncate(path, 0);
    try (StoreFile file = files.open(path)) {
      file.write(ByteBuffer.wrap(content), 0);
    }
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
