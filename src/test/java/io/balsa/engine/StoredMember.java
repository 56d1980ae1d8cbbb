package io.balsa.engine;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What a member leaves on its disk that has taken a snapshot of a few values. */
public final class StoredMember {
  public static final Path DIRECTORY = Path.of("/balsa");

  /** Its only value segment. */
  public static final String SEGMENT = "member/values/0000000000000001.values";

  private StoredMember() {}

  /** The disk of a member that has {@code keys} keys, with a value of 100 bytes each. */
  public static SimulatedFileSystem disk(int keys) throws StorageException {
    return member(keys, 1).files;
  }

  /** The open store of such a member. */
  public static MemberStore store(int keys) throws StorageException {
    return member(keys, 1).store;
  }

  private static EngineMember member(int keys, int members) throws StorageException {
    EngineCluster cluster = new EngineCluster(1);
    // The first entry is the new leader's. A sole member adds its release and the upgrade.
    cluster.snapshotEntries = keys + (members == 1 ? 3 : 1);
    cluster.founders(members);
    for (int i = 0; i < keys; i++) {
      cluster.call(cluster.leader(), write("key" + i, "%0100d".formatted(i)));
    }
    cluster.ticks(3); // The snapshot is taken meanwhile.
    return cluster.leader();
  }

  /** The same as real files in an empty directory. */
  public static void writeTo(Path directory) throws IOException, StorageException {
    writeTo(directory, 1);
  }

  /** The same of a cluster of this size, with a flipped bit in the value at byte 208. */
  public static void writeWithCorruptValue(Path directory, int members)
      throws IOException, StorageException {
    writeTo(directory, members);
    byte[] bytes = Files.readAllBytes(directory.resolve(SEGMENT));
    bytes[250] ^= 1; // In the third record of 104 bytes.
    Files.write(directory.resolve(SEGMENT), bytes);
  }

  private static void writeTo(Path directory, int members) throws IOException, StorageException {
    SimulatedFileSystem disk = member(50, members).files;
    for (Path file : disk.allFiles()) {
      Path target = directory.resolve(DIRECTORY.relativize(file).toString());
      Files.createDirectories(target.getParent());
      Files.write(target, disk.content(file));
    }
  }

  private static Request write(String key, String value) {
    return new Request.Write(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value), 0));
  }
}
