package io.balsa.engine.replica;

import io.balsa.data.Bytes;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.backup.EtcdBackupWriter;
import io.balsa.engine.backup.EtcdBackupWriter.Origin;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.file.MemoryFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** Backups of clusters that there never were. */
public final class SampleBackup {
  private final EtcdBackupWriter writer;

  /** A backup with these keys and users. */
  public SampleBackup(Store keys, Auth users) {
    this(keys, users, 7, BackupLabel.NONE);
  }

  private SampleBackup(Store keys, Auth users, long cluster, BackupLabel label) {
    Origin origin =
        new Origin(cluster, new EntryId(3, 400), ConfState.ofVoters(List.of(5L)), label);
    writer = new EtcdBackupWriter(origin, keys, users.state(), false);
  }

  /** The next part, null behind the last. */
  Bytes next() {
    return writer.isAtEnd() ? null : writer.next();
  }

  /** All of it in a file. */
  public MemoryFile file() {
    Bytes all = Bytes.EMPTY;
    for (Bytes part = next(); part != null; part = next()) {
      all = all.append(part);
    }
    return new MemoryFile(all);
  }

  /** Keys that begin alike would share their beginning in memory. */
  private static Bytes key(int number, int bytes) {
    String begin = number + "-";
    return Bytes.utf8(begin + "k".repeat(bytes - begin.length()));
  }

  /** Writes a file with so many keys, each of so many bytes and with a value of so many. */
  public static void write(Path file, int keys, int keyBytes, int valueBytes) throws IOException {
    new SampleBackup(store(keys, keyBytes, valueBytes), new Auth()).writeTo(file);
  }

  /** The same of a certain cluster, with small keys. */
  public static void write(Path file, long cluster, BackupLabel label, int keys)
      throws IOException {
    new SampleBackup(store(keys, 10, 10), new Auth(), cluster, label).writeTo(file);
  }

  private static Store store(int keys, int keyBytes, int valueBytes) {
    Store store = new Store();
    Bytes value = Bytes.wrap(new byte[valueBytes]);
    for (int i = 0; i < keys; i++) {
      store.apply(new Command.Write(Op.Put.of(key(i, keyBytes), value, 0)));
    }
    return store;
  }

  private void writeTo(Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file);
        DigestOutputStream digesting =
            new DigestOutputStream(out, MessageDigest.getInstance("SHA-256"))) {
      for (Bytes part = next(); part != null; part = next()) {
        digesting.write(part.toArray());
      }
      out.write(digesting.getMessageDigest().digest());
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
