package io.balsa.engine.backup;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.BackupLabel;
import io.balsa.storage.bolt.BoltReader;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;

/**
 * Checks the structure of a backup that Balsa wrote, and decodes each change of a key. Unlike
 * {@link EtcdBackupReader} it builds no index: it needs heap for one value, and a bit for each
 * page.
 */
public final class EtcdBackupCheck {
  /** The state that a backup holds. */
  public record Found(long clusterId, long revision) {}

  private final BoltReader database;
  private final long length;
  private final Progress progress;
  private long revision = 1; // A store without changes.
  private long pagesReported;

  private EtcdBackupCheck(BoltReader database, long length, Progress progress) {
    this.database = database;
    this.length = length;
    this.progress = progress;
  }

  /**
   * Reads a whole database.
   *
   * @param length of the database: the file may have a checksum behind it
   */
  public static Found check(StoreFile file, long length, Progress progress)
      throws IOException, MalformedException, StorageException {
    return new EtcdBackupCheck(new BoltReader(file, length), length, progress).check();
  }

  /** Reads only the label, without a check of the rest. */
  public static BackupLabel labelOf(StoreFile file, long length)
      throws IOException, MalformedException {
    return OwnState.originOf(new BoltReader(file, length)).label();
  }

  private Found check() throws IOException, MalformedException, StorageException {
    long clusterId = OwnState.originOf(database).clusterId();
    for (String bucket : EtcdSchema.BUCKETS_READ) {
      if (!database.hasBucket(bucket)) {
        throw new MalformedException(Text.format("bucket %s is missing", bucket));
      }
      database.read(
          bucket, bucket.equals(EtcdSchema.KEYS) ? this::change : (key, value) -> reportProgress());
    }
    return new Found(clusterId, revision);
  }

  private void change(Bytes revisionKey, Bytes message)
      throws MalformedException, StorageException {
    revision = EtcdSchema.revision(revisionKey); // The last one is that of the store.
    EtcdRecords.change(revisionKey, message);
    reportProgress();
  }

  private void reportProgress() throws StorageException {
    if (database.pagesRead() > pagesReported) {
      pagesReported = database.pagesRead();
      progress.reached(length / database.pages() * pagesReported, length);
    }
  }
}
