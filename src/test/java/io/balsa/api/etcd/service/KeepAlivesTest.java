package io.balsa.api.etcd.service;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.EtcdClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.balsa.api.http.ApiServer;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.balsa.mvcc.command.Command;
import io.balsa.port.ApiOptions;
import io.balsa.port.PortMemory;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.client.GrpcClientRequest;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** LeaseKeepAlive over gRPC. */
class KeepAlivesTest {
  @TempVertx private static Vertx vertx;
  private final BlockingQueue<LeaseKeepAliveResponse> responses = new LinkedBlockingQueue<>();
  private Promise<String> end;
  private PortMemory memory;
  private ApiServer server;
  private EtcdClient client;
  private GrpcClientRequest<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;

  @BeforeEach
  void start() {
    start(16 << 20);
  }

  private void start(long requestBytes) {
    server =
        ApiServer.start(
            vertx,
            defaults -> {
              ApiOptions options =
                  defaults
                      .withRequestLimits(1 << 10, 10, 60_000)
                      .within(requestBytes, 16 << 20, 16 << 20, 16 << 20, 1);
              memory = options.memory();
              return options;
            });
    Promise<String> ended = Promise.promise();
    end = ended;
    client = new EtcdClient(vertx, server.port);
    call = await(client.grpc.request(client.server, LeaseGrpcClient.LeaseKeepAlive));
    call.response()
        .onSuccess(
            response -> {
              response.handler(responses::add);
              response.endHandler(
                  none ->
                      ended.complete(
                          response.status().name()
                              + " "
                              + (response.trailers().contains("grpc-message")
                                  ? response.trailers().get("grpc-message")
                                  : response.headers().get("grpc-message"))));
            });
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private void keepAlive(long id) {
    call.write(LeaseKeepAliveRequest.newBuilder().setID(id).build());
  }

  private LeaseKeepAliveResponse next() throws InterruptedException {
    LeaseKeepAliveResponse next = responses.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  @Test
  void eachLeaseIsAnsweredInItsTurnAndAnUnknownOneHasNoTimeLeft() throws Exception {
    server.replica.override =
        request ->
            request instanceof Request.Change change
                    && change.command() instanceof Command.LeaseKeepAlive alive
                    && alive.id() != 77
                ? new Reply.Lease(
                    new Reply.LeaseState(alive.id(), alive.id() * 10, 1), java.util.List.of(), 1)
                : null;
    for (long id : new long[] {1, 77, 2, 3, 77}) {
      keepAlive(id);
    }
    call.end();

    for (long id : new long[] {1, 77, 2, 3, 77}) {
      LeaseKeepAliveResponse answer = next();
      assertThat(answer.getID()).isEqualTo(id);
      assertThat(answer.getTTL()).isEqualTo(id == 77 ? 0 : id * 10);
      assertThat(answer.getHeader().getRevision()).isEqualTo(1);
      assertThat(answer.getHeader().getClusterId()).isEqualTo(77);
    }
    assertThat(await(end.future())).isEqualTo("OK null");
  }

  private static long leaseOf(Request request) {
    return request instanceof Request.Change change
            && change.command() instanceof Command.LeaseKeepAlive renewal
        ? renewal.id()
        : 0;
  }

  private long renewalsAtReplica() {
    return server.replica.requests.stream().filter(request -> leaseOf(request) != 0).count();
  }

  /** Renews the leases from 1 to {@code count}, which the replica holds back until it speaks. */
  private void holdBack(int count) throws InterruptedException {
    keepAlive(-1);
    next();
    server.replica.requests.clear();
    server.replica.silent = true;
    for (long id = 1; id <= count; id++) {
      keepAlive(id);
    }
    Await.until(() -> renewalsAtReplica() >= Math.min(count, 1_024));
  }

  private void assertAnswered(long... ids) throws InterruptedException {
    for (long id : ids) {
      assertThat(next().getID()).isEqualTo(id);
    }
  }

  @Test
  void aBoundedNumberOfRenewalsIsOpenAtOnce() throws Exception {
    holdBack(1_500);
    await(call.end());
    assertThat(renewalsAtReplica()).isEqualTo(1_024);

    server.replica.speak();

    assertAnswered(LongStream.rangeClosed(1, 1_500).toArray());
    assertThat(await(end.future())).isEqualTo("OK null");
  }

  @Test
  void openRenewalsAreBookedUntilTheyAreAnsweredOrTheCallEnds() throws Exception {
    holdBack(100);
    assertThat(memory.reservedBytes().requests()).isGreaterThanOrEqualTo(100 * 512);
    server.replica.speak();
    assertAnswered(LongStream.rangeClosed(1, 100).toArray());
    Await.until(() -> memory.reservedBytes().requests() == 0);

    holdBack(100);
    call.cancel();
    Await.until(() -> memory.reservedBytes().requests() == 0);
  }

  @Test
  void aStreamIsServedWithLittleMemory() throws Exception {
    stop();
    start(128 << 10);

    for (long id = 1; id <= 1_500; id++) {
      keepAlive(id);
    }

    assertAnswered(LongStream.rangeClosed(1, 1_500).toArray());
    assertThat(server.replica.largestBatch).isLessThan(64); // A quarter of the memory is spare.
  }

  @Test
  void aRenewalWithoutPermissionEndsTheCallAfterTheOthersAreAnswered() throws Exception {
    server.replica.override =
        request -> leaseOf(request) == 2 ? new Reply.Refused(Refusal.PERMISSION_DENIED) : null;
    holdBack(4);

    server.replica.speak();

    assertAnswered(1, 3, 4);
    assertThat(await(end.future())).isEqualTo("PERMISSION_DENIED etcdserver: permission denied");
  }

  @Test
  void aRenewalThatFindsNoPlaceBehindOthersIsSentAgain() throws Exception {
    AtomicBoolean isFull = new AtomicBoolean(true);
    server.replica.override =
        request ->
            leaseOf(request) == 1 && isFull.getAndSet(false)
                ? new Reply.Refused(Refusal.TOO_MANY_REQUESTS)
                : null;
    holdBack(3);

    server.replica.speak();

    assertAnswered(1, 2, 3);
    assertThat(renewalsAtReplica()).isEqualTo(4);
  }

  @Test
  void aReplicaWithoutAnyPlaceEndsTheCall() throws Exception {
    server.replica.override =
        request -> leaseOf(request) > 0 ? new Reply.Refused(Refusal.TOO_MANY_REQUESTS) : null;
    holdBack(3);

    server.replica.speak();

    assertThat(await(end.future())).endsWith("etcdserver: too many requests");
  }

  @Test
  void withoutALeaderTheCallEnds() {
    server.replica.override =
        request ->
            request instanceof Request.Change
                ? new Reply.Refused(Refusal.NO_LEADER, false, "none")
                : null;
    keepAlive(1);
    assertThat(await(end.future())).isEqualTo("UNAVAILABLE etcdserver: no leader");
  }

  @Test
  void aMemberThatStopsEndsTheCall() throws Exception {
    keepAlive(1);
    next();
    await(server.undeploy());
    assertThat(await(end.future())).isEqualTo("UNAVAILABLE etcdserver: server stopped");
  }
}
