package io.balsa.storage.bolt;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A leaf or a branch: a page with those that belong to it, or a part of a value. Only its beginning
 * is in memory; a long value is read when it is asked for.
 */
final class Node {
  static final int HEAD_BYTES_MAX = 64 * 1024;

  private final PageSource source;
  private final long offset;
  private final ByteBuffer head;
  private final boolean isLeaf;
  private final int[] flags;
  private final long[] children;
  // Where the key of each element begins, from the offset on, and where its value; then the end.
  private final long[] keys;
  private final long[] values;

  /**
   * Reads the elements.
   *
   * @param head its beginning
   * @param length of the node, with what it does not use
   */
  Node(PageSource source, long offset, ByteBuffer head, long length)
      throws IOException, MalformedException {
    this.source = source;
    this.offset = offset;
    this.head = head;
    int kind = head.getShort(8) & 0xffff;
    if (kind != PageFormat.LEAF && kind != PageFormat.BRANCH) {
      throw PageSource.damaged(offset, "neither a leaf nor a branch but of kind " + kind);
    }
    isLeaf = kind == PageFormat.LEAF;
    int count = head.getShort(10) & 0xffff;
    flags = new int[count];
    children = new long[isLeaf ? 0 : count];
    keys = new long[count + 1];
    values = new long[count];
    long end = PageFormat.HEADER_BYTES + (long) count * PageFormat.ELEMENT_BYTES;
    if (end > length) {
      throw PageSource.damaged(offset, Text.format("%d elements do not fit", count));
    }
    ByteBuffer elements = end <= head.limit() ? head : source.read(offset, (int) end);
    for (int i = 0; i < count; i++) {
      end = readElement(elements, i, end, length);
    }
    keys[count] = end;
  }

  /** The keys and values stand one behind the other, without gaps. */
  private long readElement(ByteBuffer elements, int i, long begin, long length)
      throws MalformedException {
    int at = PageFormat.HEADER_BYTES + i * PageFormat.ELEMENT_BYTES;
    long position = elements.getInt(isLeaf ? at + 4 : at) & 0xffffffffL;
    long keyBytes = elements.getInt(isLeaf ? at + 8 : at + 4) & 0xffffffffL;
    long valueBytes = isLeaf ? elements.getInt(at + 12) & 0xffffffffL : 0;
    long end = begin + keyBytes + valueBytes;
    if (at + position != begin || end > length || keyBytes > PageFormat.KEY_BYTES_MAX) {
      throw PageSource.damaged(
          offset + at,
          Text.format(
              "element %d has its %d bytes at %d, expected %d to %d",
              i, keyBytes + valueBytes, at + position, begin, length));
    }
    if (isLeaf) {
      flags[i] = elements.getInt(at);
    } else {
      children[i] = elements.getLong(at + 8);
    }
    keys[i] = begin;
    values[i] = begin + keyBytes;
    return end;
  }

  boolean isLeaf() {
    return isLeaf;
  }

  int count() {
    return values.length;
  }

  /** The bytes that it uses. */
  long usedBytes() {
    return keys[values.length];
  }

  boolean isBucket(int element) {
    return (flags[element] & PageFormat.BUCKET) != 0;
  }

  /** The page below an element of a branch. */
  long child(int element) {
    return children[element];
  }

  Bytes key(int element) throws IOException, MalformedException {
    return read(keys[element], values[element]);
  }

  Bytes value(int element) throws IOException, MalformedException {
    return read(values[element], keys[element + 1]);
  }

  /** Where the value begins in the file. */
  long valueOffset(int element) {
    return offset + values[element];
  }

  private Bytes read(long from, long to) throws IOException, MalformedException {
    if (to <= head.limit()) {
      return Bytes.copyOf(head.array(), (int) from, (int) (to - from));
    }
    if (to - from > Integer.MAX_VALUE - Long.BYTES) {
      throw PageSource.damaged(offset + from, Text.format("a value of %d bytes", to - from));
    }
    return Bytes.wrap(source.read(offset + from, (int) (to - from)).array());
  }
}
