package io.balsa.storage.values;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Takes checked values out of segments. One thread at a time. */
final class RecordReader {
  /** The most that one call of the file system reads. */
  static final int BUFFER_BYTES = 256 << 10;

  private final ByteBuffer buffer =
      ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private StoreFile file;
  private long start; // The place of the first byte in the buffer.

  /** Reads the bytes of a segment between two places, or as many as the buffer holds. */
  void load(StoreFile segment, long from, long to) throws IOException {
    file = segment;
    start = from;
    buffer.clear().limit((int) Math.min(to - from, BUFFER_BYTES));
    file.read(buffer, ValueRecord.offset(from));
    buffer.flip();
  }

  /** The value of a record that begins in what was loaded; reads on if it does not end there. */
  Bytes value(long place, int length) throws IOException, DamagedException {
    buffer.position((int) Math.min(place - start, buffer.limit()));
    if (buffer.remaining() < ValueRecord.HEADER_BYTES) {
      throw cutOff(place);
    }
    int expected = buffer.getInt();
    byte[] value = new byte[length];
    for (int done = 0; done < length; ) {
      if (!buffer.hasRemaining()) {
        long next = place + ValueRecord.sizeOf(done);
        load(file, next, next + length - done);
        if (!buffer.hasRemaining()) {
          throw cutOff(place);
        }
      }
      int count = Math.min(length - done, buffer.remaining());
      buffer.get(value, done, count);
      done += count;
    }
    int found = ValueRecord.checksum(place, value, 0, length);
    if (found != expected) {
      throw damaged(
          "checksum mismatch", place, Text.format(": expected %08x, found %08x", expected, found));
    }
    return Bytes.wrap(value);
  }

  private static DamagedException cutOff(long place) {
    return damaged("value truncated", place, "");
  }

  private static DamagedException damaged(String what, long place, String details) {
    String name = ValueFiles.nameOf(ValueRecord.segment(place));
    long offset = ValueRecord.offset(place);
    return new DamagedException(
        Text.format("values: %s in %s at byte %d%s", what, name, offset, details), name, offset);
  }
}
