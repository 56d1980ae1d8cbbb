package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.DeleteRangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.mvccpb.Event;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;

/**
 * A write of one key to the destination.
 *
 * @param pair the key as the source has it; a deletion has only the key
 */
record Change(Kind kind, KeyValue pair) {
  enum Kind {
    /** A put whose order among other keys does not matter. */
    PUT,
    /** A put that creates a key at the end of its {@linkplain Queues queue}. */
    ENQUEUE,
    DELETE
  }

  static Change put(KeyValue pair) {
    return new Change(Kind.PUT, pair);
  }

  static Change delete(ByteString key) {
    return new Change(Kind.DELETE, KeyValue.newBuilder().setKey(key).build());
  }

  /** The change that repeats an event of the source. */
  static Change of(Event event) {
    KeyValue pair = event.getKv();
    if (event.getType() == Event.EventType.DELETE) {
      return delete(pair.getKey());
    }
    boolean isNew = pair.getCreateRevision() == pair.getModRevision();
    return new Change(isNew && Queues.isQueued(pair) ? Kind.ENQUEUE : Kind.PUT, pair);
  }

  ByteString key() {
    return pair.getKey();
  }

  /** The lease that the write needs, or 0. */
  long lease() {
    return pair.getLease();
  }

  long bytes() {
    return pair.getSerializedSize();
  }

  RequestOp operation() {
    RequestOp.Builder operation = RequestOp.newBuilder();
    if (kind == Kind.DELETE) {
      operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key()));
    } else {
      operation.setRequestPut(
          PutRequest.newBuilder().setKey(key()).setValue(pair.getValue()).setLease(lease()));
    }
    return operation.build();
  }
}
