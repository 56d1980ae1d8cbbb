package io.balsa.engine.backup;

import io.balsa.data.MalformedException;
import io.balsa.storage.bolt.BoltReader;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;

/** Reads up to which log index a backup goes. That takes a few pages, and verifies nothing. */
public final class AppliedIndex {
  private AppliedIndex() {}

  /**
   * The index; 0 if the database has none.
   *
   * @param length of the database: the file may have a checksum behind it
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
