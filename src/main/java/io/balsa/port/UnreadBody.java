package io.balsa.port;

import io.vertx.core.buffer.Buffer;

/**
 * Buffers the bytes of a request body that have arrived but have not been read yet.
 *
 * <p>Chunks are kept as they came, because a buffer that grows by doubling could use twice the
 * memory reserved for the request. Only short chunks are joined, or their objects would take more
 * memory than their bytes.
 */
final class UnreadBody {
  private static final int PIECE_BYTES_MIN = 2 << 10; // Of every piece but the last.

  /** One chunk, or several that were joined. */
  private static final class Piece {
    final long position; // Of its first byte, counted from the start of the body.
    Buffer bytes;
    boolean isJoined; // The buffer is ours, and has room for PIECE_BYTES_MIN.
    Piece next;

    Piece(long position, Buffer bytes) {
      this.position = position;
      this.bytes = bytes;
    }

    long end() {
      return position + bytes.length();
    }

    void join(Buffer chunk) {
      int joinedBytes = bytes.length() + chunk.length();
      if (!isJoined || joinedBytes > PIECE_BYTES_MIN) {
        bytes = Buffer.buffer(Math.max(PIECE_BYTES_MIN, joinedBytes)).appendBuffer(bytes);
        isJoined = true;
      }
      bytes.appendBuffer(chunk);
    }
  }

  // All three are null if nothing is unread.
  private Piece first;
  private Piece last;
  private Piece recent; // Where byteAt has looked last, so that a scan takes linear time.
  private long position; // Of the first unread byte.
  private int length;

  int length() {
    return length;
  }

  /** Adds a chunk, which the caller must not modify afterwards. */
  void append(Buffer chunk) {
    if (length == 0) {
      first = new Piece(position, chunk);
      last = first;
      recent = first;
    } else if (last.bytes.length() < PIECE_BYTES_MIN) {
      last.join(chunk);
    } else {
      last.next = new Piece(last.end(), chunk);
      last = last.next;
    }
    length += chunk.length();
  }

  /** Returns the byte at an index, counted from the first unread byte. */
  byte byteAt(int index) {
    long at = position + index;
    recent = at < recent.position ? first : recent;
    while (at >= recent.end()) {
      recent = recent.next;
    }
    return recent.bytes.getByte((int) (at - recent.position));
  }

  /** Returns the four bytes at an index as an unsigned big-endian number. */
  long numberAt(int index) {
    long number = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      number = number << Byte.SIZE | Byte.toUnsignedLong(byteAt(index + i));
    }
    return number;
  }

  byte[] read(int count) {
    byte[] read = new byte[count];
    int done = 0;
    for (Piece piece = first; done < count; piece = piece.next) {
      int from = (int) (position + done - piece.position);
      int part = Math.min(piece.bytes.length() - from, count - done);
      piece.bytes.getBytes(from, from + part, read, done);
      done += part;
    }
    skip(count);
    return read;
  }

  void skip(int count) {
    position += count;
    length -= count;
    while (first != null && first.end() <= position) {
      first = first.next;
    }
    recent = first;
    last = first == null ? null : last;
  }
}
