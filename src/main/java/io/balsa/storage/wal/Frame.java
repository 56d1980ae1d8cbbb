package io.balsa.storage.wal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The header of a frame, all numbers little-endian:
 *
 * <pre>
 *  0  u32  bytes of the body without padding, at least 1
 *  4  u32  what the body is, {@link Record}, XOR the upper half of the segment's salt
 *  8  u32  checksum of the frame before this one, over segment borders too: the chain
 * 12  u32  how many bytes of this segment were known to be forced when this was written
 * 16  u32  CRC-32C of segment number XOR salt, position and the bytes 0 to 16
 * 20  u32  CRC-32C of the bytes 16 to 20, the body and its padding: the frame's checksum
 * 24       body, padded with zeros to a multiple of eight bytes
 * </pre>
 *
 * The header has a checksum of its own so that a frame behind a damaged one can be found. The salt
 * ({@link SegmentId}) keeps that from finding one in the bytes of a value: both places need it.
 */
record Frame(int bodyBytes, int kind, int previousCrc, int forcedBytes, int headerCrc, int crc) {
  static final int HEADER_BYTES = 24;
  static final int ALIGNMENT_BYTES = 8;
  static final int CRC = 20;

  private static final int KIND = 4;
  private static final int PREVIOUS_CRC = 8;
  private static final int FORCED_BYTES = 12;
  private static final int HEADER_CRC = 16;

  /** The bytes that a body of this length takes with header and padding. */
  static long sizeOf(long bodyBytes) {
    return HEADER_BYTES + aligned(bodyBytes);
  }

  static long aligned(long bytes) {
    return (bytes + ALIGNMENT_BYTES - 1) & -ALIGNMENT_BYTES;
  }

  /** The bytes of this frame on disk. */
  long size() {
    return sizeOf(bodyBytes);
  }

  /** Whether nothing but zeros stands where a header would. */
  static boolean isBlank(ByteBuffer buffer, int offset) {
    return (buffer.getLong(offset) | buffer.getLong(offset + 8) | buffer.getLong(offset + 16)) == 0;
  }

  /** The kind in the header at {@code offset}, if it is one. */
  static int kind(ByteBuffer buffer, int offset, SegmentId segment) {
    return segment.hidden(buffer.getInt(offset + KIND));
  }

  /**
   * The first aligned offset from this one on where a header would have a valid kind, or where the
   * buffer has no room for a header. A start scans up to a whole segment of old bytes with this, so
   * most offsets cost one array access.
   */
  static int nextKind(ByteBuffer buffer, int offset, SegmentId segment) {
    byte[] bytes = buffer.array();
    byte highest = (byte) (segment.hidden(0) >>> 24); // The same for all kinds.
    int last = buffer.limit() - HEADER_BYTES;
    int at = offset;
    while (at <= last && (bytes[at + KIND + 3] != highest || !isKind(kind(buffer, at, segment)))) {
      at += ALIGNMENT_BYTES;
    }
    return at;
  }

  private static boolean isKind(int kind) {
    return kind >= Record.HEAD && kind <= Record.END;
  }

  /** Reads the header at {@code offset} without judging it. */
  static Frame read(ByteBuffer buffer, int offset, SegmentId segment) {
    return new Frame(
        buffer.getInt(offset),
        kind(buffer, offset, segment),
        buffer.getInt(offset + PREVIOUS_CRC),
        buffer.getInt(offset + FORCED_BYTES),
        buffer.getInt(offset + HEADER_CRC),
        buffer.getInt(offset + CRC));
  }

  /** Changes which frame the header at the start of {@code buffer} follows. */
  static void putPreviousCrc(ByteBuffer buffer, int crc) {
    buffer.putInt(PREVIOUS_CRC, crc);
  }

  /** Computes checksums; keeps its scratch space, so one thread only. */
  static final class Checksums {
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer place = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);

    /** The checksum that belongs into the header at {@code offset} of {@code buffer}. */
    int ofHeader(SegmentId segment, long position, ByteBuffer buffer, int offset) {
      crc.reset();
      place.putLong(0, segment.checksummed()).putLong(8, position);
      crc.update(place.array());
      return update(buffer, offset, HEADER_CRC);
    }

    /** The checksum of the frame at {@code offset}, whose header checksum is in place. */
    int ofFrame(ByteBuffer buffer, int offset, int paddedBodyBytes) {
      crc.reset();
      update(buffer, offset + HEADER_CRC, 4);
      return update(buffer, offset + HEADER_BYTES, paddedBodyBytes);
    }

    /** Goes on with the last checksum, over the first bytes of {@code buffer}. */
    int continued(ByteBuffer buffer, int length) {
      return update(buffer, 0, length);
    }

    private int update(ByteBuffer buffer, int offset, int length) {
      int limit = buffer.limit();
      int position = buffer.position();
      buffer.limit(offset + length).position(offset);
      crc.update(buffer);
      buffer.limit(limit).position(position);
      return (int) crc.getValue();
    }
  }

  /**
   * Completes the frame that starts at {@code offset}: its body lies in the buffer already, up to
   * the buffer's position. Pads it, fills in the header, and leaves the position behind it.
   *
   * @return the frame's checksum
   */
  static int seal(
      ByteBuffer buffer,
      int offset,
      int kind,
      SegmentId segment,
      long position,
      int previousCrc,
      int forcedBytes,
      Checksums checksums) {
    int bodyBytes = buffer.position() - offset - HEADER_BYTES;
    int paddedBytes = (int) aligned(bodyBytes);
    for (int i = bodyBytes; i < paddedBytes; i++) {
      buffer.put((byte) 0);
    }
    putHeader(
        buffer, offset, bodyBytes, kind, segment, position, previousCrc, forcedBytes, checksums);
    int crc = checksums.ofFrame(buffer, offset, paddedBytes);
    buffer.putInt(offset + CRC, crc);
    return crc;
  }

  /** Fills in the header at {@code offset}, but for the frame's checksum. */
  static void putHeader(
      ByteBuffer buffer,
      int offset,
      int bodyBytes,
      int kind,
      SegmentId segment,
      long position,
      int previousCrc,
      int forcedBytes,
      Checksums checksums) {
    buffer.putInt(offset, bodyBytes);
    buffer.putInt(offset + KIND, segment.hidden(kind));
    buffer.putInt(offset + PREVIOUS_CRC, previousCrc);
    buffer.putInt(offset + FORCED_BYTES, forcedBytes);
    buffer.putInt(offset + HEADER_CRC, checksums.ofHeader(segment, position, buffer, offset));
  }
}
