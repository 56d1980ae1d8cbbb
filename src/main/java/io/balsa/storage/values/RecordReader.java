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
  /** The most that is read together. A longer record is read straight into its value. */
  static final int BUFFER_BYTES = 256 << 10;

  private final ByteBuffer buffer =
      ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private StoreFile file;
  private long start; // The place of the first byte in the buffer.

  /**
   * Reads the records of a segment between two places. They must fit into the buffer, or be a
   * single record, of which only the header is read then.
   */
  void load(StoreFile segment, long from, long to) throws IOException {
    file = segment;
    start = from;
    buffer.clear().limit(to - from > BUFFER_BYTES ? ValueRecord.HEADER_BYTES : (int) (to - from));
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
    int loaded = Math.min(length, buffer.remaining());
    buffer.get(value, 0, loaded);
    if (loaded < length) {
      ByteBuffer rest = ByteBuffer.wrap(value, loaded, length - loaded);
      if (file.read(rest, ValueRecord.offset(place) + ValueRecord.sizeOf(loaded))
          < length - loaded) {
        throw cutOff(place);
      }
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
