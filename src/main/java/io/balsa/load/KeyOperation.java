package io.balsa.load;

import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/** Reads and writes of random keys. */
final class KeyOperation implements Operation {
  private static final int FRAME_BYTES = 64;

  private final List<GrpcConnection> connections;
  private final List<Http2Headers> puts;
  private final List<Http2Headers> ranges;
  private final LoadPlan plan;
  private final int readPercent;
  private final SplittableRandom random = new SplittableRandom();
  private int next; // Connection.

  KeyOperation(List<GrpcConnection> connections, LoadPlan plan) {
    this.connections = connections;
    this.puts = connections.stream().map(each -> each.method("/etcdserverpb.KV/Put")).toList();
    this.ranges = connections.stream().map(each -> each.method("/etcdserverpb.KV/Range")).toList();
    this.plan = plan;
    this.readPercent =
        switch (plan.workload()) {
          case GET -> 100;
          case MIXED -> plan.readPercent();
          default -> 0;
        };
  }

  @Override
  public Future<?> begin(long dueNanos) {
    next = (next + 1) % connections.size();
    GrpcConnection connection = connections.get(next);
    Bytes key = key(random.nextInt(plan.keys()));
    if (random.nextInt(100) < readPercent) {
      return connection
          .call(ranges.get(next), range(key))
          .compose(answer -> checkFound(answer, plan.valueBytes()));
    }
    return connection.call(puts.get(next), put(key, dueNanos));
  }

  /** A key by its number, all of one length. */
  static Bytes key(int number) {
    // Eight digits. A format would take a tenth of the time of a request.
    return Bytes.utf8(LoadPlan.PREFIX + Integer.toString(100_000_000 + number).substring(1));
  }

  private byte[] range(Bytes key) {
    return new ProtoWriter(FRAME_BYTES).bool(7, plan.serializable()).bytes(1, key).toArray();
  }

  /** The value begins with the time at which the write was due. */
  private byte[] put(Bytes key, long dueNanos) {
    byte[] value = new byte[plan.valueBytes()];
    ByteBuffer longs = ByteBuffer.wrap(value);
    for (int at = 0; at + Long.BYTES <= value.length; at += Long.BYTES) {
      longs.putLong(at, at == 0 ? dueNanos : random.nextLong());
    }
    return new ProtoWriter(FRAME_BYTES + value.length)
        .bytes(2, Bytes.wrap(value))
        .bytes(1, key)
        .toArray();
  }

  /** An answer without the key is shorter than a value. */
  private static Future<Void> checkFound(byte[] answer, int valueBytes) {
    return answer.length > valueBytes + LoadPlan.PREFIX.length()
        ? Future.succeededFuture()
        : Future.failedFuture("the key was not found");
  }
}
