package io.balsa.load;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Watches of all keys, on one event loop. They measure how old each change is. */
final class Watchers {
  private static final int CREATE_REQUEST = 1; // Fields of etcd's rpc.proto and kv.proto.
  private static final int EVENTS = 11;
  private static final int KEY_VALUE = 2;
  private static final int VALUE = 5;

  private LoadResult result; // Null until the load begins.

  private Watchers() {}

  /** Opens {@code count} watches. */
  static Future<Watchers> open(List<GrpcConnection> connections, int count) {
    Watchers watchers = new Watchers();
    byte[] message =
        new ProtoWriter(64)
            .bytes(2, Bytes.utf8(LoadPlan.PREFIX_END))
            .bytes(1, Bytes.utf8(LoadPlan.PREFIX))
            .message(CREATE_REQUEST, 0)
            .toArray();
    List<Future<?>> opened = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      GrpcConnection connection = connections.get(i % connections.size());
      opened.add(
          connection.open(
              connection.method("/etcdserverpb.Watch/Watch"), message, watchers::response));
    }
    return Future.all(opened).map(watchers);
  }

  /** Counts events from now on. Must be called on the event loop. */
  void count(LoadResult counted) {
    result = counted;
  }

  private void response(byte[] message) {
    if (result == null) {
      return;
    }
    try {
      each(
          CodedInputStream.newInstance(message),
          EVENTS,
          event -> each(event, KEY_VALUE, item -> each(item, VALUE, this::value)));
    } catch (IOException e) {
      throw new IllegalStateException("the store does not speak etcd's protocol", e);
    }
  }

  private void value(CodedInputStream value) throws IOException {
    result.seen(Long.reverseBytes(value.readFixed64()));
  }

  private interface Part {
    void read(CodedInputStream in) throws IOException;
  }

  /** Reads the fields of this number, and skips the others. */
  private static void each(CodedInputStream in, int field, Part part) throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) != field) {
        in.skipField(tag);
        continue;
      }
      int limit = in.pushLimit(in.readRawVarint32());
      part.read(in);
      in.skipRawBytes(in.getBytesUntilLimit());
      in.popLimit(limit);
    }
  }
}
