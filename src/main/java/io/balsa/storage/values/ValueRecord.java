package io.balsa.storage.values;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * One value in a segment, and the place that names it:
 *
 * <pre>
 *  0  u32  CRC-32C of the place, as eight bytes little-endian, and the value; little-endian
 *  4       the value
 * </pre>
 *
 * The length is not in the record: whoever knows the place knows it too.
 */
public final class ValueRecord {
  /** The bytes of a record before its value. */
  public static final int HEADER_BYTES = 4;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private ValueRecord() {}

  /** The bytes that a value of this length takes in a segment. */
  public static int sizeOf(int valueBytes) {
    return HEADER_BYTES + valueBytes;
  }

  /** Writes the record of a value that will lie at {@code place} into {@code target}. */
  public static void put(byte[] target, int at, long place, Bytes value) {
    value.copyTo(target, at + HEADER_BYTES);
    INTS.set(target, at, checksum(place, target, at + HEADER_BYTES, value.length()));
  }

  /** The record of a value that will lie at {@code place}. */
  public static Bytes of(long place, Bytes value) {
    byte[] record = new byte[sizeOf(value.length())];
    put(record, 0, place, value);
    return Bytes.wrap(record);
  }

  /**
   * The place of the record that begins {@code offset} bytes after the start of a segment.
   *
   * @param segment 1 to 2^31 - 1
   * @param offset 0 to 2^31 - 1
   */
  public static long place(long segment, long offset) {
    Checks.invariant(
        segment > 0 && segment <= Integer.MAX_VALUE && offset >= 0 && offset <= Integer.MAX_VALUE,
        "values: no such place",
        segment,
        offset);
    return segment << 32 | offset;
  }

  /** The segment of a place. */
  public static long segment(long place) {
    return place >>> 32;
  }

  /** Where in its segment a place is. */
  public static long offset(long place) {
    return place & 0xffff_ffffL;
  }

  static int checksum(long place, byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      crc.update((int) (place >>> shift)); // Takes the lowest byte.
    }
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
