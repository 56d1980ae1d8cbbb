package io.balsa.port;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Buffers the bytes of a request body that have arrived but have not been read yet.
 *
 * <p>Usually the body is a single chunk, which is kept without copying. Several chunks are copied
 * into small fixed-size blocks, because a buffer that grows by doubling could use twice the memory
 * reserved for the request.
 */
final class UnreadBody {
  private static final int BLOCK_BYTES = 2 << 10;

  private Buffer single; // The only chunk, if it holds all unread bytes; otherwise null.
  private List<byte[]> blocks; // The unread bytes of several chunks; otherwise null.
  private int start; // The offset of the first unread byte in the chunk or the first block.
  private int length;

  int length() {
    return length;
  }

  void append(Buffer chunk) {
    if (length == 0) {
      single = chunk;
      length = chunk.length();
      return;
    }
    if (single != null) {
      Buffer first = single.slice(start, start + length);
      skip(length);
      blocks = new ArrayList<>();
      copy(first);
    }
    copy(chunk);
  }

  private void copy(Buffer chunk) {
    int from = 0;
    while (from < chunk.length()) {
      int at = (start + length) % BLOCK_BYTES;
      if (at == 0) {
        blocks.add(new byte[BLOCK_BYTES]);
      }
      int count = Math.min(BLOCK_BYTES - at, chunk.length() - from);
      chunk.getBytes(from, from + count, blocks.get(blocks.size() - 1), at);
      from += count;
      length += count;
    }
  }

  /** Returns the byte at an index, counted from the first unread byte. */
  byte byteAt(int index) {
    int at = start + index;
    return single != null ? single.getByte(at) : blocks.get(at / BLOCK_BYTES)[at % BLOCK_BYTES];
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
    byte[] read = single != null ? single.getBytes(start, start + count) : fromBlocks(count);
    skip(count);
    return read;
  }

  private byte[] fromBlocks(int count) {
    byte[] read = new byte[count];
    int done = 0;
    while (done < count) {
      int at = start + done;
      int part = Math.min(BLOCK_BYTES - at % BLOCK_BYTES, count - done);
      System.arraycopy(blocks.get(at / BLOCK_BYTES), at % BLOCK_BYTES, read, done, part);
      done += part;
    }
    return read;
  }

  void skip(int count) {
    start += count;
    length -= count;
    if (length == 0) {
      single = null;
      blocks = null;
      start = 0;
    } else if (blocks != null && start >= BLOCK_BYTES) {
      blocks.subList(0, start / BLOCK_BYTES).clear();
      start %= BLOCK_BYTES;
    }
  }
}
