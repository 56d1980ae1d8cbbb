package io.balsa.protocol;

import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.ProtoReader;
import io.balsa.data.ProtoWriter;
import io.balsa.mvcc.command.KeyValue;
import java.util.List;

/** Writes and reads a key with its value as etcd's protobuf message {@code mvccpb.KeyValue}. */
public final class ItemProto {
  // The field numbers of that message.
  private static final int KEY = 1;
  private static final int CREATE_REVISION = 2;
  private static final int MOD_REVISION = 3;
  private static final int VERSION = 4;
  private static final int VALUE = 5;
  private static final int LEASE = 6;

  private ItemProto() {}

  /**
   * An item whose key and value have a reader's own type.
   *
   * @param value null if the value is empty, or was not requested
   * @param lease the lease's ID in hexadecimal; null for none
   */
  public record Item<T>(
      T key, T value, long createRevision, long modRevision, long version, String lease) {}

  /** Reads an item. */
  public static <T> Item<T> read(ProtoReader<T> message) throws MalformedException {
    T key = null;
    T value = null;
    long createRevision = 0;
    long modRevision = 0;
    long version = 0;
    long lease = 0;
    while (message.next()) {
      switch (message.field()) {
        case KEY -> key = message.bytes();
        case VALUE -> value = message.bytes();
        case CREATE_REVISION -> createRevision = message.number();
        case MOD_REVISION -> modRevision = message.number();
        case VERSION -> version = message.number();
        case LEASE -> lease = message.number();
        default -> {}
      }
    }
    message.check(key != null && modRevision > 0, "an item lacks its key or its revision");
    return new Item<>(
        key, value, createRevision, modRevision, version, lease == 0 ? null : HexId.format(lease));
  }

  /** Writes an item as a nested message in the given field. */
  public static void write(ProtoWriter out, int field, KeyValue item, boolean keysOnly) {
    int before = out.size();
    out.number(LEASE, item.lease())
        .bytes(VALUE, keysOnly ? Bytes.EMPTY : item.value())
        .number(VERSION, item.version())
        .number(MOD_REVISION, item.modRevision())
        .number(CREATE_REVISION, item.createRevision())
        .bytes(KEY, item.key())
        .message(field, before);
  }

  /**
   * Returns how many bytes {@link #write} produces in a field with a number below 16. The item's
   * own value is ignored, so that a caller can measure an item before it has read the value from
   * disk.
   */
  public static long bytes(KeyValue item, int valueLength) {
    long bytes =
        ProtoWriter.numberBytes(item.lease())
            + ProtoWriter.bytesBytes(valueLength)
            + ProtoWriter.numberBytes(item.version())
            + ProtoWriter.numberBytes(item.modRevision())
            + ProtoWriter.numberBytes(item.createRevision())
            + ProtoWriter.bytesBytes(item.key().length());
    return 1 + ByteWriter.varintBytes(bytes) + bytes;
  }

  /** Returns the room that the items need in a writer that shares large values. */
  public static int capacity(List<KeyValue> items, boolean keysOnly) {
    int bytes = 0;
    for (KeyValue item : items) {
      Bytes value = keysOnly ? Bytes.EMPTY : item.value();
      bytes += (int) bytes(item, value.length()) - ProtoWriter.sharedBytes(value);
    }
    return bytes;
  }
}
