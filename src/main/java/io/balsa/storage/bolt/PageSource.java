package io.balsa.storage.bolt;

import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads the file by position. */
record PageSource(StoreFile file, long length) {
  /** So many bytes from {@code offset} on. */
  ByteBuffer read(long offset, int count) throws IOException, MalformedException {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    int found = offset + count > length ? 0 : file.read(bytes, offset);
    if (found < count) {
      throw damaged(offset, "the file ends before this, at byte " + length);
    }
    return bytes.flip().order(ByteOrder.LITTLE_ENDIAN);
  }

  static DamagedPageException damaged(long offset, String what) {
    return new DamagedPageException(Text.format("corrupt at byte %d: %s", offset, what));
  }

  /** Names the place. */
  static final class DamagedPageException extends MalformedException {
    private static final long serialVersionUID = 1L;

    DamagedPageException(String message) {
      super(message);
    }
  }
}
