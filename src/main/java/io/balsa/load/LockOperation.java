package io.balsa.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantResponse;
import io.balsa.api.etcd.proto.v3lockpb.LockRequest;
import io.balsa.api.etcd.proto.v3lockpb.LockResponse;
import io.balsa.api.etcd.proto.v3lockpb.UnlockRequest;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/** Takes a random lock and gives it back. */
final class LockOperation implements Operation {
  private static final String LEASE = "/etcdserverpb.Lease/LeaseGrant";
  private static final String LOCK = "/v3lockpb.Lock/Lock";
  private static final String UNLOCK = "/v3lockpb.Lock/Unlock";
  private static final int SPARE_SECONDS = 60;

  private final LoadPlan plan;
  private final SplittableRandom random = new SplittableRandom();
  private final Deque<Holder> idle;

  /** Whoever can hold one lock at a time. */
  private record Holder(GrpcConnection connection, long lease) {}

  private LockOperation(LoadPlan plan, List<Holder> holders) {
    this.plan = plan;
    this.idle = new ArrayDeque<>(holders);
  }

  /** Grants a lease to each of {@code places} holders, which must outlive the measurement. */
  static Future<Operation> prepare(List<GrpcConnection> connections, LoadPlan plan, int places) {
    byte[] lease =
        LeaseGrantRequest.newBuilder()
            .setTTL(plan.warmUpSeconds() + plan.seconds() + SPARE_SECONDS)
            .build()
            .toByteArray();
    List<Future<Holder>> holders = new ArrayList<>();
    for (int i = 0; i < places; i++) {
      GrpcConnection connection = connections.get(i % connections.size());
      holders.add(
          connection
              .call(connection.method(LEASE), lease)
              .map(answer -> new Holder(connection, id(answer))));
    }
    return Future.all(holders).map(all -> new LockOperation(plan, all.list()));
  }

  private static long id(byte[] answer) {
    try {
      return LeaseGrantResponse.parseFrom(answer).getID();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the store does not speak etcd's protocol", e);
    }
  }

  @Override
  public Future<?> begin(long dueNanos) {
    Holder holder = idle.remove();
    GrpcConnection connection = holder.connection();
    ByteString name = ByteString.copyFrom(KeyOperation.key(random.nextInt(plan.keys())).toArray());
    return connection
        .call(
            connection.method(LOCK),
            LockRequest.newBuilder().setName(name).setLease(holder.lease()).build().toByteArray())
        .compose(answer -> connection.call(connection.method(UNLOCK), unlock(answer)))
        .andThen(done -> idle.add(holder));
  }

  private static byte[] unlock(byte[] locked) {
    try {
      return UnlockRequest.newBuilder()
          .setKey(LockResponse.parseFrom(locked).getKey())
          .build()
          .toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the store does not speak etcd's protocol", e);
    }
  }
}
