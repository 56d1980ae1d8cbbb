package io.balsa.api.etcd;

import static io.balsa.api.etcd.EtcdEndpoint.bytes;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchCreateRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.WatchRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.kit.TempMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What programs with etcd's Go client do all day, on the one connection that this client has:
 * thousands of watches, leases renewed once, watches given up, calls that need a leader, and long
 * lists. No call may fail, and the connection stays.
 *
 * <p>The slow one lasts for {@code -Dsession.seconds}.
 */
class ClientSessionTest {
  private static final int WATCHES = 2_100; // Each on a stream of its own, as jetcd has them.
  private static final int LIST_KEYS = 400;
  private static final int LIST_VALUE_BYTES = 10_000;

  private final AtomicLong calls = new AtomicLong();
  @TempMember private EtcdEndpoint etcd;
  private SessionClient client;
  private long end;

  @BeforeEach
  void connect() {
    client =
        new SessionClient(
            etcd,
            new GrpcClientOptions().setMaxMessageSize(1 << 30),
            Map.of("hasleader", "true")); // As clientv3.WithRequireLeader.
  }

  @Test
  void nothingFailsInASecond() throws Exception {
    run(1);
  }

  @Test
  @Tag("slow")
  void norInALongSession() throws Exception {
    run(Integer.getInteger("session.seconds", 15));
  }

  private void run(int seconds) throws Exception {
    etcd.grant(1, 600);
    for (int i = 0; i < LIST_KEYS; i++) {
      await(
          client.call(
              KVGrpcClient.Put, SessionClient.put("list/" + i, "x".repeat(LIST_VALUE_BYTES))));
    }
    List<Long> seen = new CopyOnWriteArrayList<>();
    List<Future<WatchResponse>> created = new ArrayList<>();
    for (int i = 0; i < WATCHES; i++) {
      created.add(watch(i == 0 ? "seen" : "none", i == 0 ? seen : new ArrayList<>(), false));
    }
    await(Future.all(created));

    end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    List<Long> written = new CopyOnWriteArrayList<>();
    Future.all(
            repeat(() -> write(written)),
            repeat(this::list),
            repeat(this::keepAliveOnce),
            repeat(() -> watch("seen", new ArrayList<>(), true)),
            repeat(this::get))
        .toCompletionStage()
        .toCompletableFuture()
        .get(seconds + 60, TimeUnit.SECONDS);

    until("every put to be seen", () -> seen.size() >= written.size());
    assertThat(seen).isEqualTo(written);
    assertThat(client.connections).hasSize(1);
    System.out.printf(
        "ClientSessionTest: %d calls in %d s, %d puts seen%n", calls.get(), seconds, seen.size());
  }

  /** Does a step again and again until the time is over. */
  private Future<Void> repeat(Supplier<Future<?>> step) {
    Promise<Void> over = Promise.promise();
    repeat(step, over);
    return over.future();
  }

  private void repeat(Supplier<Future<?>> step, Promise<Void> over) {
    if (System.nanoTime() - end > 0) {
      over.complete();
    } else {
      calls.incrementAndGet();
      step.get().onSuccess(none -> repeat(step, over)).onFailure(over::fail);
    }
  }

  // ---- Calls

  private Future<?> write(List<Long> written) {
    return client
        .call(KVGrpcClient.Put, SessionClient.put("seen", "value"))
        .onSuccess(put -> written.add(put.getHeader().getRevision()));
  }

  private Future<?> get() {
    return client.call(KVGrpcClient.Range, RangeRequest.newBuilder().setKey(bytes("seen")).build());
  }

  private Future<?> list() {
    RangeRequest all =
        RangeRequest.newBuilder().setKey(bytes("list/")).setRangeEnd(bytes("list0")).build();
    return client
        .call(KVGrpcClient.Range, all)
        .onSuccess(list -> assertThat(list.getKvsCount()).isEqualTo(LIST_KEYS));
  }

  /** As the Go client's KeepAliveOnce: the stream is ended and cancelled with the first answer. */
  private Future<?> keepAliveOnce() {
    return client
        .request(LeaseGrpcClient.LeaseKeepAlive)
        .compose(
            request -> {
              Promise<LeaseKeepAliveResponse> answered = Promise.promise();
              request
                  .response()
                  .onSuccess(response -> response.handler(answered::tryComplete))
                  .onFailure(answered::tryFail);
              request.write(LeaseKeepAliveRequest.newBuilder().setID(1).build());
              return answered
                  .future()
                  .onSuccess(
                      none -> {
                        request.end();
                        request.cancel();
                      });
            });
  }

  /** Completes when the watch is created, and has been given up again if it {@code isShort}. */
  private Future<WatchResponse> watch(String key, List<Long> seen, boolean isShort) {
    return client
        .request(WatchGrpcClient.Watch)
        .compose(
            request -> {
              Promise<WatchResponse> created = Promise.promise();
              request
                  .response()
                  .onSuccess(
                      response ->
                          response.handler(
                              event -> {
                                created.tryComplete(event);
                                event
                                    .getEventsList()
                                    .forEach(change -> seen.add(change.getKv().getModRevision()));
                              }))
                  .onFailure(created::tryFail);
              request.write(
                  WatchRequest.newBuilder()
                      .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
                      .build());
              return created.future().onSuccess(none -> cancelIf(isShort, request));
            });
  }

  private static void cancelIf(boolean isShort, GrpcClientRequest<?, ?> request) {
    if (isShort) {
      request.cancel();
    }
  }
}
