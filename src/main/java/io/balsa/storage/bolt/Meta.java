package io.balsa.storage.bolt;

import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * What a database says of itself. It has two of these, which its transactions write in turns.
 *
 * @param root of the bucket that holds all buckets
 * @param pages how many there are
 * @param transaction the last one
 */
record Meta(int pageSize, long root, long pages, long transaction) {
  private static final int PAGE_SIZE_MIN = 512;
  private static final int PAGE_SIZE_MAX = 1 << 20;

  /** The newer one that is whole. */
  static Meta read(PageSource source) throws IOException, MalformedException {
    Meta first = at(source, 0);
    Meta second = first == null ? null : at(source, first.pageSize);
    for (int size = PAGE_SIZE_MIN; first == null && second == null && size <= PAGE_SIZE_MAX; ) {
      second = at(source, size);
      size *= 2;
    }
    if (first == null && second == null) {
      throw PageSource.damaged(
          0, "no database of etcd, or both of its meta pages are corrupt, or of another version");
    }
    Meta newer =
        second == null || (first != null && first.transaction > second.transaction)
            ? first
            : second;
    if (newer.pages > source.length() / newer.pageSize) {
      throw PageSource.damaged(
          source.length(),
          Text.format(
              "the file is truncated: it had %d pages of %d bytes", newer.pages, newer.pageSize));
    }
    return newer;
  }

  /** Null if there is none, or it is damaged. */
  private static Meta at(PageSource source, long offset) throws IOException, MalformedException {
    if (source.length() - offset < PageFormat.HEADER_BYTES + PageFormat.META_BYTES) {
      return null;
    }
    ByteBuffer meta = source.read(offset + PageFormat.HEADER_BYTES, PageFormat.META_BYTES);
    int size = meta.getInt(8);
    boolean isWhole =
        meta.getInt(0) == PageFormat.META_MAGIC
            && meta.getInt(4) == PageFormat.META_VERSION
            && meta.getLong(56) == PageFormat.checksum(meta)
            && size >= PAGE_SIZE_MIN
            && size <= PAGE_SIZE_MAX
            && Integer.bitCount(size) == 1
            && (offset == 0 || offset == size)
            && meta.getLong(40) >= 0
            && meta.getLong(40) <= Integer.MAX_VALUE;
    return isWhole ? new Meta(size, meta.getLong(16), meta.getLong(40), meta.getLong(48)) : null;
  }
}
