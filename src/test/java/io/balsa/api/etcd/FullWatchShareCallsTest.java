package io.balsa.api.etcd;

import static io.balsa.api.etcd.EtcdEndpoint.bytes;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.etcd.proto.v3electionpb.CampaignRequest;
import io.balsa.api.etcd.proto.v3electionpb.ElectionGrpcClient;
import io.balsa.api.etcd.proto.v3lockpb.LockGrpcClient;
import io.balsa.api.etcd.proto.v3lockpb.LockRequest;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.WatchOptions;
import io.balsa.client.watch.Watches;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests lock waiters of each remote API on a member whose memory for watches is really full. */
@Tag("extended")
class FullWatchShareCallsTest {
  // A waiter that let its link retry a refusal for the whole request timeout would miss its lock.
  private static final long WAIT_MILLIS = 20_000;
  private static final long REQUEST_MILLIS = 2 * WAIT_MILLIS;

  enum Route {
    HTTP,
    EVENT_BUS
  }

  @TempVertx private Vertx vertx;
  private TestMember member;

  @BeforeEach
  void start(@TempDir Path directory) {
    member =
        TestMember.start(
            vertx,
            TestMember.options(directory).setMemoryBudgetBytes(48 << 20).setEventBus("local"));
  }

  @AfterEach
  void stop() {
    member.stop();
  }

  private BalsaClient client(Route route, long timeoutMillis) {
    return route == Route.EVENT_BUS
        ? BalsaClient.onEventBus(vertx, timeoutMillis)
        : BalsaClient.create(
            vertx,
            new BalsaClientOptions()
                .setEndpoints(List.of(member.url()))
                .setRequestTimeoutMillis(timeoutMillis));
  }

  private void fill(Route route) {
    BalsaClient neighbour = client(route, 2_000);
    WatchOptions options = new WatchOptions().setKey(Buffer.buffer("k")).setFrom(1);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 100_000; i++) {
                await(neighbour.watch(options));
              }
            })
        .hasMessageContaining("watches");
  }

  @ParameterizedTest
  @EnumSource
  void aTimedWaitGetsTheLock(Route route) {
    fill(route);
    BalsaClient client = client(route, REQUEST_MILLIS);
    BalsaLock first = await(member.client().lock("a"));
    BalsaLock second = await(member.client().lock("b"));
    LockOptions timed = new LockOptions().setWaitMillis(WAIT_MILLIS);
    try (LogLines log = LogLines.of(Watches.class.getPackage())) {
      Future<BalsaLock> writer = client.lock("a", timed);
      Future<BalsaLock> reader = client.readLock("b", timed);
      until("the client polls", () -> log.count("WARN", "refuses watches") == 1);

      await(Future.all(first.unlock(), second.unlock()));

      await(Future.all(writer, reader));
    }
  }

  @Test
  void etcdCallsThatMustWaitFailAndLeaveNoKey() {
    EtcdEndpoint etcd = new EtcdEndpoint(member);
    etcd.grant(1, 600);
    etcd.grant(2, 600);
    fill(Route.HTTP);
    LockRequest.Builder lock = LockRequest.newBuilder().setName(bytes("q"));
    CampaignRequest campaign = CampaignRequest.newBuilder().setName(bytes("q")).setLease(2).build();
    etcd.call(LockGrpcClient.Lock, lock.setLease(1).build()).ok();

    assertThat(etcd.call(LockGrpcClient.Lock, lock.setLease(2).build()).status())
        .isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
    until("the lock call's key is deleted", () -> etcd.keys("q/").equals(List.of("q/1")));

    assertThat(etcd.call(ElectionGrpcClient.Campaign, campaign).status())
        .isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
    until("the candidate's key is deleted", () -> etcd.keys("q/").equals(List.of("q/1")));
  }
}
