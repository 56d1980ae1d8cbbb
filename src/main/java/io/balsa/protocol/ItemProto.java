package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.mvcc.command.KeyValue;

/** Writes a key with its value as etcd's protobuf message {@code mvccpb.KeyValue}. */
public final class ItemProto {
  // The field numbers of that message.
  public static final int KEY = 1;
  public static final int CREATE_REVISION = 2;
  public static final int MOD_REVISION = 3;
  public static final int VERSION = 4;
  public static final int VALUE = 5;
  public static final int LEASE = 6;

  private ItemProto() {}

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
}
