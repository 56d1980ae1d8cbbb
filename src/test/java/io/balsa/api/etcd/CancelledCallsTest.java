package io.balsa.api.etcd;

import static io.balsa.api.etcd.EtcdEndpoint.bytes;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.balsa.api.etcd.proto.etcdserverpb.MaintenanceGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.SnapshotRequest;
import io.balsa.api.etcd.proto.etcdserverpb.SnapshotResponse;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCancelRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.WatchRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.api.etcd.proto.v3lockpb.LockGrpcClient;
import io.balsa.api.etcd.proto.v3lockpb.LockRequest;
import io.balsa.kit.TempMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.common.GrpcErrorException;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client of etcd has all its calls on one connection, and cancels those that it wants no more by
 * a reset: nothing else on that connection may notice.
 */
class CancelledCallsTest {
  private static final int IN_FLIGHT = 50;
  private static final long WAITING_LEASE = 2;

  private final AtomicInteger cancelled = new AtomicInteger(); // Calls, at their deadline.
  @TempMember private EtcdEndpoint etcd;
  private SessionClient client;

  @BeforeEach
  void connect() {
    client =
        new SessionClient(
            etcd, new GrpcClientOptions().setScheduleDeadlineAutomatically(true), Map.of());
  }

  @Test
  void nothingElseOnTheConnectionNotices() throws Exception {
    cancel(100, 600, 50);
  }

  @Test
  @Tag("slow")
  void norDoesItNoticeThousands() throws Exception {
    cancel(1_000, 10_000, 500);
  }

  /** A member lets four be read at a time. */
  @Test
  void snapshotsThatAreCancelledMakeRoomForOthers() throws Exception {
    for (int i = 0; i < 4; i++) { // More than is sent at once.
      await(client.call(KVGrpcClient.Put, SessionClient.put("long" + i, "x".repeat(1_000_000))));
    }
    for (int i = 0; i < 10; i++) {
      SnapshotResponse first =
          await(
              client
                  .request(MaintenanceGrpcClient.Snapshot)
                  .compose(
                      request -> {
                        Promise<SnapshotResponse> come = Promise.promise();
                        request
                            .response()
                            .onSuccess(response -> response.handler(come::tryComplete))
                            .onFailure(come::tryFail);
                        request.end(SnapshotRequest.getDefaultInstance());
                        return come.future().onSuccess(none -> request.cancel());
                      }));
      assertThat(first.getRemainingBytes()).isGreaterThan(3_000_000);
    }
  }

  private void cancel(int watches, int calls, int keepAlives) throws Exception {
    etcd.grant(1, 600);
    etcd.grant(WAITING_LEASE, 600);
    await(
        client.call(
            LockGrpcClient.Lock,
            LockRequest.newBuilder().setName(bytes("held")).setLease(1).build()));
    List<Long> seen = new CopyOnWriteArrayList<>();
    await(watchLong(seen));
    List<Long> written = new CopyOnWriteArrayList<>();
    AtomicBoolean enough = new AtomicBoolean();
    Future<Void> writing = repeat(done -> !enough.get(), done -> write(written));

    long start = System.nanoTime();
    await(repeat(done -> done < watches, this::cancelledWatch));
    long afterWatches = System.nanoTime();
    await(manyAtATime(calls));
    long afterCalls = System.nanoTime();
    await(repeat(done -> done < keepAlives, this::cancelledKeepAlive));
    long afterKeepAlives = System.nanoTime();
    enough.set(true);
    await(writing);

    until("every put to be seen", () -> seen.size() >= written.size());
    assertThat(seen).isEqualTo(written);
    assertThat(client.connections).hasSize(1);
    System.out.printf(
        "CancelledCallsTest: %d watches in %d ms, %d calls in %d ms, %d keepalives in %d ms,"
            + " %d puts meanwhile%n",
        watches,
        millis(start, afterWatches),
        cancelled.get(),
        millis(afterWatches, afterCalls),
        keepAlives,
        millis(afterCalls, afterKeepAlives),
        written.size());
    until("no place left", () -> etcd.keys("held/").equals(List.of("held/1")));
  }

  /** Does steps one after the other, as long as more are wanted than were done. */
  private static Future<Void> repeat(IntPredicate more, IntFunction<Future<Void>> step) {
    Promise<Void> end = Promise.promise();
    repeat(0, more, step, end);
    return end.future();
  }

  private static void repeat(
      int done, IntPredicate more, IntFunction<Future<Void>> step, Promise<Void> end) {
    if (more.test(done)) {
      step.apply(done).onSuccess(none -> repeat(done + 1, more, step, end)).onFailure(end::fail);
    } else {
      end.complete();
    }
  }

  private static long millis(long from, long to) {
    return TimeUnit.NANOSECONDS.toMillis(to - from);
  }

  // ---- What must not notice

  private Future<Void> watchLong(List<Long> seen) {
    Promise<Void> created = Promise.promise();
    return client
        .request(WatchGrpcClient.Watch)
        .compose(
            request -> {
              request
                  .response()
                  .onSuccess(
                      response ->
                          response.handler(
                              event -> {
                                created.tryComplete();
                                event
                                    .getEventsList()
                                    .forEach(change -> seen.add(change.getKv().getModRevision()));
                              }));
              request.write(create("long"));
              return created.future();
            });
  }

  private Future<Void> write(List<Long> written) {
    return client
        .call(KVGrpcClient.Put, SessionClient.put("long", "value"))
        .onSuccess(put -> written.add(put.getHeader().getRevision()))
        .mapEmpty();
  }

  private static WatchRequest create(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  // ---- What is cancelled

  private Future<Void> manyAtATime(int calls) {
    List<Future<Void>> lanes = new ArrayList<>();
    for (int i = 0; i < IN_FLIGHT; i++) {
      lanes.add(repeat(done -> cancelled.get() < calls, this::lateCall));
    }
    return Future.all(lanes).mapEmpty();
  }

  /** Cancelled before it is answered, as soon as it is there, or behind its own end. */
  private Future<Void> cancelledWatch(int number) {
    return client
        .request(WatchGrpcClient.Watch)
        .compose(
            request -> {
              Promise<WatchResponse> created = Promise.promise();
              request
                  .response()
                  .onSuccess(response -> response.handler(created::tryComplete))
                  .onFailure(created::tryFail);
              Future<Void> sent = request.write(create("long"));
              if (number % 3 == 0) {
                return sent.onSuccess(none -> request.cancel());
              }
              return created
                  .future()
                  .onSuccess(
                      none -> {
                        if (number % 3 == 1) {
                          request.write(
                              WatchRequest.newBuilder()
                                  .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                                  .build());
                          request.end();
                        }
                        request.cancel();
                      })
                  .mapEmpty();
            });
  }

  /** One that waits longer than it may, or that is cancelled about when it is answered. */
  private Future<Void> lateCall(int number) {
    return switch (number % 3) {
      case 0 ->
          late(
              LockGrpcClient.Lock,
              LockRequest.newBuilder().setName(bytes("held")).setLease(WAITING_LEASE).build());
      case 1 -> late(KVGrpcClient.Put, SessionClient.put("other", "value"));
      default -> late(KVGrpcClient.Range, RangeRequest.newBuilder().setKey(bytes("other")).build());
    };
  }

  private <Q, R> Future<Void> late(ServiceMethod<R, Q> method, Q message) {
    return client
        .request(method)
        .compose(
            request ->
                request
                    .timeout(2, TimeUnit.MILLISECONDS)
                    .send(message)
                    .compose(response -> response.last()))
        .transform(
            outcome -> {
              if (outcome.cause() instanceof GrpcErrorException reset) {
                assertThat(reset.status()).isEqualTo(GrpcStatus.CANCELLED);
                cancelled.incrementAndGet();
              }
              return Future.succeededFuture();
            });
  }

  private Future<Void> cancelledKeepAlive(int number) {
    return client
        .request(LeaseGrpcClient.LeaseKeepAlive)
        .compose(
            request -> {
              Promise<LeaseKeepAliveResponse> answered = Promise.promise();
              request.response().onSuccess(response -> response.handler(answered::tryComplete));
              request.write(LeaseKeepAliveRequest.newBuilder().setID(1).build());
              return answered.future().onSuccess(none -> request.cancel()).mapEmpty();
            });
  }
}
