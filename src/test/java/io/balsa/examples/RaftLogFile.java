package io.balsa.examples;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.data.Bytes;
import io.balsa.raft.Ready;
import io.balsa.raft.log.LogStorage;
import io.balsa.raft.log.MemoryStorage;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The durable state of a {@link RaftMap}: a file, and a copy in memory for the core to read. Each
 * line is one record, as a checksum and Base64. The first record begins with the snapshot.
 */
final class RaftLogFile {
  private final MemoryStorage storage = new MemoryStorage();
  private final Path file;
  private byte[] snapshotContent = {};

  RaftLogFile(Path file) throws IOException {
    this.file = file.toAbsolutePath();
    String[] lines =
        Files.exists(file) ? Files.readString(file, ISO_8859_1).split("\n") : new String[0];
    for (int i = 0; i < lines.length; i++) {
      String record = lines[i].substring(lines[i].indexOf(' ') + 1);
      if (lines[i].equals(withChecksum(record))) {
        read(Base64.getDecoder().decode(record), i == 0);
      } else if (i == 0 || i < lines.length - 1) { // A crash can tear only the last append.
        throw new IOException(file + " is corrupt in line " + (i + 1));
      }
    }
    rewrite(); // Drops a torn record, which was never acknowledged, and syncs the rest.
  }

  LogStorage storage() {
    return storage;
  }

  Snapshot snapshot() {
    return storage.snapshot().orElse(Snapshot.EMPTY);
  }

  byte[] snapshotContent() {
    return snapshotContent;
  }

  /** Makes a Ready durable, all or nothing. {@code content} belongs to its snapshot, if any. */
  void save(Ready ready, byte[] content) throws IOException {
    if (!ready.snapshot().isEmpty()) {
      storage.applySnapshot(ready.snapshot());
      snapshotContent = content;
    }
    storage.setHardState(ready.hardState());
    storage.append(ready.entries());
    if (!ready.snapshot().isEmpty()) {
      rewrite();
    } else if (!ready.hardState().isEmpty() || !ready.entries().isEmpty()) {
      Files.writeString(file, line(false, ready.entries()), StandardOpenOption.APPEND);
      sync(file);
    }
  }

  /** Replaces the entries up to {@code index} with a snapshot. */
  void compact(long index, ConfState members, byte[] content) throws IOException {
    storage.createSnapshot(index, members);
    storage.compact(index);
    snapshotContent = content;
    rewrite();
  }

  private void rewrite() throws IOException {
    var entries = storage.entries(storage.firstIndex(), storage.lastIndex() + 1, Long.MAX_VALUE);
    Path next = Files.writeString(Path.of(file + ".next"), line(true, entries));
    sync(next);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.getParent());
  }

  private String line(boolean withSnapshot, List<Entry> entries) throws IOException {
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(record);
    if (withSnapshot) {
      ConfState members = snapshot().confState();
      write(out, List.of(snapshot().last().term(), snapshot().last().index()));
      write(out, members.voters());
      write(out, members.votersOutgoing());
      write(out, members.learners());
      write(out, members.learnersNext());
      out.writeBoolean(members.autoLeave());
      out.writeInt(snapshotContent.length);
      out.write(snapshotContent);
    }
    HardState state = storage.initialState().hardState();
    write(out, List.of(state.term(), state.vote(), state.commit()));
    for (Entry entry : entries) {
      write(out, List.of(entry.term(), entry.index()));
      out.writeUTF(entry.type().name());
      out.writeInt(entry.data().length());
      out.write(entry.data().toArray());
    }
    return withChecksum(Base64.getEncoder().encodeToString(record.toByteArray())) + "\n";
  }

  private void read(byte[] record, boolean withSnapshot) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(record));
    if (withSnapshot) {
      List<Long> last = longs(in);
      var members = new ConfState(longs(in), longs(in), longs(in), longs(in), in.readBoolean());
      storage.applySnapshot(new Snapshot(new EntryId(last.get(0), last.get(1)), members));
      snapshotContent = in.readNBytes(in.readInt());
    }
    List<Long> state = longs(in);
    storage.setHardState(new HardState(state.get(0), state.get(1), state.get(2)));
    while (in.available() > 0) {
      List<Long> id = longs(in);
      EntryType type = EntryType.valueOf(in.readUTF());
      Bytes data = Bytes.wrap(in.readNBytes(in.readInt()));
      // Replaces an earlier entry with this index and all after it, as it did before the restart.
      storage.append(List.of(new Entry(id.get(0), id.get(1), type, data)));
    }
  }

  private static void write(DataOutputStream out, List<Long> values) throws IOException {
    out.writeInt(values.size());
    for (long value : values) {
      out.writeLong(value);
    }
  }

  private static List<Long> longs(DataInputStream in) throws IOException {
    List<Long> values = new ArrayList<>();
    for (int count = in.readInt(); count > 0; count--) {
      values.add(in.readLong());
    }
    return values;
  }

  private static String withChecksum(String record) {
    CRC32C checksum = new CRC32C();
    checksum.update(record.getBytes(ISO_8859_1));
    return checksum.getValue() + " " + record;
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
