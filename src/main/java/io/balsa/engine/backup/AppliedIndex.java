package io.balsa.engine.backup;

import io.balsa.data.MalformedException;
import io.balsa.storage.bolt.BoltReader;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;

/**
 * Reads from a backup file the index of the last log entry that the backup includes. It reads only
 * a few pages, and does not verify the backup.
 */
public final class AppliedIndex {
  private AppliedIndex() {}

  /**
   * Returns the applied index, or 0 if the database has none.
   *
   * @param length the database's length, without the checksum that may follow it in the file
   */
  public static long of(StoreFile file, long length) throws IOException, MalformedException {
    long[] index = {0};
    new BoltReader(file, length)
        .read(
            EtcdSchema.META,
            (key, value) -> {
              if (key.equals(EtcdSchema.APPLIED_INDEX)) {
                index[0] = EtcdSchema.number(value);
              }
            });
    return index[0];
  }
}
