package io.balsa.storage.file;

import io.balsa.data.Bytes;
import java.nio.ByteBuffer;

/** A file in memory that is only read. */
public record MemoryFile(Bytes content) implements ReadOnlyFile {
  @Override
  public int read(ByteBuffer target, long position) {
    int count = (int) Math.max(0, Math.min(target.remaining(), content.length() - position));
    if (count > 0) {
      target.put(content.unsafeBuffer().slice((int) position, count));
    }
    return count;
  }

  @Override
  public long size() {
    return content.length();
  }

  @Override
  public void close() {}
}
