package io.balsa.restore;

import io.balsa.backupstore.StoredFile;
import io.balsa.data.MalformedException;
import io.balsa.data.Sha256;
import io.balsa.data.Text;
import io.balsa.engine.backup.EtcdBackupCheck;
import io.balsa.engine.backup.Progress;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An open backup, with the SHA-256 of its contents behind them. A copy of etcd's own file has none.
 */
public final class BackupFile implements AutoCloseable {
  private static final int BLOCK_BYTES = 512; // The contents are a multiple of it.

  private final StoredFile path;
  private final StoreFile file;
  private final long fileBytes;
  private final long contentBytes;

  BackupFile(StoredFile path, boolean skipHashCheck) throws IOException, StorageException {
    this.path = path;
    this.file = path.store().open(path.name());
    this.fileBytes = file.size();
    boolean hasHash = fileBytes > Sha256.BYTES && fileBytes % BLOCK_BYTES == Sha256.BYTES;
    this.contentBytes = hasHash ? fileBytes - Sha256.BYTES : fileBytes;
    if (!hasHash && !skipHashCheck) {
      file.close();
      throw new StorageException(
          Text.format(
              "snapshot: %s has no checksum at its end, or is truncated; a copy of etcd's"
                  + " member/snap/db has none, and is read only if the hash check is skipped",
              path));
    }
  }

  /**
   * Verifies the checksum and the structure of a backup that Balsa wrote. Needs no heap for its
   * keys, so a running member can afford it.
   *
   * @throws StorageException if it is corrupt
   */
  public static EtcdBackupCheck.Found verify(StoredFile path, Progress progress)
      throws IOException, StorageException {
    try (BackupFile backup = new BackupFile(path, false)) {
      return backup.check(progress);
    } catch (MalformedException e) {
      throw new StorageException(
          Text.format("snapshot: %s cannot be read: %s", path, e.getMessage()));
    }
  }

  /** Computes the checksum just behind the check of the structure, so a bucket is read once. */
  private EtcdBackupCheck.Found check(Progress progress)
      throws IOException, MalformedException, StorageException {
    HashedFile hashed = new HashedFile(file, contentBytes);
    EtcdBackupCheck.Found found;
    try {
      found =
          EtcdBackupCheck.check(
              hashed,
              contentBytes,
              (done, total) -> {
                hashed.catchUp();
                progress.reached(done, total);
              });
    } catch (MalformedException e) {
      sha256(hashed, true, progress); // A wrong checksum is the better explanation.
      throw e;
    }
    sha256(hashed, true, progress);
    return found;
  }

  /** Reads what a backup of Balsa says about its cluster, without verifying it. */
  public static EtcdBackupCheck.Header headerOf(StoredFile path)
      throws IOException, MalformedException, StorageException {
    try (BackupFile backup = new BackupFile(path, false)) {
      return EtcdBackupCheck.headerOf(backup.file, backup.contentBytes);
    }
  }

  StoreFile file() {
    return file;
  }

  /** All of the file. */
  long fileBytes() {
    return fileBytes;
  }

  /** Without the checksum. */
  long contentBytes() {
    return contentBytes;
  }

  /**
   * The SHA-256 of the contents in hexadecimal.
   *
   * @param isExpected whether that must stand behind them
   */
  String sha256(boolean isExpected, Progress progress) throws IOException, StorageException {
    return sha256(new HashedFile(file, contentBytes), isExpected, progress);
  }

  private String sha256(HashedFile hashed, boolean isExpected, Progress progress)
      throws IOException, StorageException {
    byte[] found = hashed.finish(progress);
    ByteBuffer expected = ByteBuffer.allocate(Sha256.BYTES);
    if (isExpected) {
      file.read(expected, contentBytes);
    }
    if (isExpected && !Arrays.equals(found, expected.array())) {
      throw new StorageException(
          Text.format(
              "snapshot: checksum mismatch in %s: expected %s, found %s",
              path, HexFormat.of().formatHex(expected.array()), HexFormat.of().formatHex(found)));
    }
    return HexFormat.of().formatHex(found);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
