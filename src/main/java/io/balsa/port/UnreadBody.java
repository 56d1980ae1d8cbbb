package io.balsa.port;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of a request that have arrived and were not read. A single chunk, the usual case, is
 * not copied. More go into small blocks: a buffer that doubles would take twice what is booked.
 */
final class UnreadBody {
  private static final int BLOCK_BYTES = 2 << 10;

  private Buffer single; // Null unless it has all unread bytes.
  private List<byte[]> blocks; // Otherwise these have them; null for none.
  private int start; // Of the unread bytes, in the chunk or the first block.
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

  /** Counted from the first unread byte. */
  byte byteAt(int index) {
    int at = start + index;
    return single != null ? single.getByte(at) : blocks.get(at / BLOCK_BYTES)[at % BLOCK_BYTES];
  }

  /** Four bytes as an unsigned number, the highest first. */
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
