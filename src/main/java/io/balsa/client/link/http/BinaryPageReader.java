package io.balsa.client.link.http;

import io.balsa.client.KeyValue;
import io.balsa.client.RangeResult;
import io.balsa.protocol.BinaryPages;
import io.balsa.protocol.HexId;
import io.balsa.protocol.ItemProto;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes a page in the encoding of {@link BinaryPages}, and skips fields that it does not know.
 *
 * <p>Unlike {@link io.balsa.data.ProtoReader}, it needs no contiguous array, so each value is
 * copied once from the chunks in which it arrived. An item shares no memory with the rest of its
 * page.
 */
final class BinaryPageReader {
  // The wire types of protobuf.
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int DELIMITED = 2;
  private static final int FIXED32 = 5;

  private final Buffer body;
  private int position;
  private int end; // The end of the current message, which is the page or an item.
  private int wireType; // The type of the current field.

  private BinaryPageReader(Buffer body) {
    this.body = body;
    this.end = body.length();
  }

  /**
   * Decodes a whole response body.
   *
   * @throws IllegalArgumentException if the page is incomplete or malformed
   */
  static RangeResult read(Buffer body) {
    return new BinaryPageReader(body).page();
  }

  private RangeResult page() {
    List<KeyValue> items = new ArrayList<>();
    String next = null;
    long count = 0;
    for (int field = field(); field != BinaryPages.REVISION; field = field()) {
      switch (field) {
        case BinaryPages.ITEMS -> items.add(item());
        case BinaryPages.NEXT -> next = bytes().toString();
        case BinaryPages.COUNT -> count = number();
        default -> skip();
      }
    }
    long revision = number();
    check(position == end, "bytes follow the revision");
    check(revision > 0, "the revision is not positive");
    check(count >= items.size(), "the count is less than the number of items");
    return new RangeResult(revision, count, items, next);
  }

  private KeyValue item() {
    int length = length();
    end = position + length;
    Buffer key = null;
    Buffer value = null;
    long createRevision = 0;
    long modRevision = 0;
    long version = 0;
    long lease = 0;
    while (position < end) {
      switch (field()) {
        case ItemProto.KEY -> key = bytes();
        case ItemProto.VALUE -> value = bytes();
        case ItemProto.CREATE_REVISION -> createRevision = number();
        case ItemProto.MOD_REVISION -> modRevision = number();
        case ItemProto.VERSION -> version = number();
        case ItemProto.LEASE -> lease = number();
        default -> skip();
      }
    }
    end = body.length();
    check(key != null && modRevision > 0, "an item lacks its key or its revision");
    return new KeyValue(
        key,
        value == null ? Buffer.buffer(0) : value,
        createRevision,
        modRevision,
        version,
        lease == 0 ? null : HexId.format(lease));
  }

  /** Reads a tag, and returns its field number. */
  private int field() {
    long tag = varint();
    check(tag >>> 3 != 0 && tag >>> Integer.SIZE == 0, "a field number is out of range");
    wireType = (int) (tag & 7);
    return (int) (tag >>> 3);
  }

  private long number() {
    check(wireType == VARINT, "a field is not a number");
    return varint();
  }

  private Buffer bytes() {
    int length = length();
    Buffer bytes = Buffer.buffer(length).appendBuffer(body, position, length);
    position += length;
    return bytes;
  }

  private int length() {
    check(wireType == DELIMITED, "a field has no length");
    return available(varint());
  }

  private void skip() {
    if (wireType == VARINT) {
      varint();
      return;
    }
    int length =
        switch (wireType) {
          case FIXED64 -> available(Long.BYTES);
          case FIXED32 -> available(Integer.BYTES);
          default -> length();
        };
    position += length;
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      check(shift < Long.SIZE, "a number has more than ten bytes");
      available(1);
      byte next = body.getByte(position++);
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  /** Returns the length after checking that the current message has that many bytes left. */
  private int available(long length) {
    check(length >= 0 && length <= end - position, "the page or an item ends early");
    return (int) length;
  }

  private void check(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(
          "binary page: " + problem + " at byte " + position + " of " + body.length());
    }
  }
}
