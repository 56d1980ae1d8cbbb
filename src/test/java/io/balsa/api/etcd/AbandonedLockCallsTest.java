package io.balsa.api.etcd;

import static io.balsa.api.etcd.EtcdEndpoint.bytes;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.EtcdEndpoint.Started;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.api.etcd.proto.v3electionpb.CampaignRequest;
import io.balsa.api.etcd.proto.v3electionpb.ElectionGrpcClient;
import io.balsa.api.etcd.proto.v3lockpb.LockGrpcClient;
import io.balsa.api.etcd.proto.v3lockpb.LockRequest;
import io.balsa.api.etcd.proto.v3lockpb.UnlockRequest;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that an abandoned Lock or Campaign call does not disturb the next call. All such calls on
 * one lease share a key. The abandoned call's writes must not take that key from the next call,
 * however late they are applied.
 */
class AbandonedLockCallsTest {
  private static final long OTHER_LEASE = 1;
  private static final long LEASE = 2;
  private static final String GRANTED = "granted";

  enum Way {
    LOCK,
    CAMPAIGN,
    JSON_LOCK,
    JSON_CAMPAIGN
  }

  /**
   * A call under way.
   *
   * @param outcome {@link #GRANTED}, or the error message
   */
  private record Pending(Future<String> outcome, Runnable abandon) {}

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static List<EtcdEndpoint> members;
  private static EtcdEndpoint etcd; // The member that receives the abandoned calls.
  private static HttpClient http;
  private static HeldWrites writes;
  private static int queues;
  private String name;

  @BeforeAll
  static void start() {
    writes = new HeldWrites(vertx);
    members =
        TestMember.start(vertx, TestMember.cluster(2, directory, TestMember::options)).stream()
            .map(EtcdEndpoint::new)
            .toList();
    etcd = members.get(0);
    http = vertx.createHttpClient();
    etcd.grant(OTHER_LEASE, 600);
    etcd.grant(LEASE, 600);
  }

  @AfterAll
  static void stop() {
    members.forEach(EtcdEndpoint::stopMember);
  }

  @BeforeEach
  void nameQueue() {
    name = "q" + ++queues;
  }

  /**
   * Returns each way of calling twice: with the next call at the same member, and at the other
   * member.
   */
  static Stream<Arguments> allWays() {
    return atEachMember(Way.values());
  }

  static Stream<Arguments> grpcWays() {
    return atEachMember(Way.LOCK, Way.CAMPAIGN);
  }

  private static Stream<Arguments> atEachMember(Way... ways) {
    return Stream.of(ways).flatMap(way -> Stream.of(Arguments.of(way, 0), Arguments.of(way, 1)));
  }

  @ParameterizedTest
  @MethodSource("allWays")
  void lateCleanUpKeepsTheLockOfTheNextCall(Way way, int member) {
    lockByOther();
    Runnable cleanUp = writes.hold(0, enter(way, 0).abandon());
    unlockByOther();
    assertThat(await(call(way, member).outcome())).isEqualTo(GRANTED);

    release(cleanUp);

    assertThat(queue()).containsExactly(name + "/2");
  }

  @ParameterizedTest
  @MethodSource("allWays")
  void lateCleanUpKeepsThePlaceOfTheNextCall(Way way, int member) {
    lockByOther();
    Runnable cleanUp = writes.hold(0, enter(way, 0).abandon());
    Pending next = enter(way, member);

    release(cleanUp);

    unlockByOther();
    assertThat(await(next.outcome())).isEqualTo(GRANTED);
  }

  @ParameterizedTest
  @MethodSource("grpcWays")
  void latePutKeepsThePlaceOfTheNextCall(Way way, int member) {
    lockByOther();
    Runnable put = abandonAtWrite(0, way);
    Pending next = enter(way, member);

    release(put);

    unlockByOther();
    assertThat(await(next.outcome())).isEqualTo(GRANTED);
  }

  @ParameterizedTest
  @MethodSource("grpcWays")
  void cleanUpOfALatePutKeepsTheLockOfTheNextCall(Way way, int member) {
    Runnable cleanUp = writes.hold(0, abandonAtWrite(0, way));
    assertThat(await(call(way, member).outcome())).isEqualTo(GRANTED);

    release(cleanUp);

    assertThat(queue()).containsExactly(name + "/2");
  }

  @ParameterizedTest
  @MethodSource("grpcWays")
  void lateClaimKeepsThePlaceOfTheNextCall(Way way, int member) {
    lockByOther();
    enter(way, 0);
    Runnable claim = abandonAtWrite(1, way);
    Pending next = enter(way, member);

    release(claim);

    unlockByOther();
    assertThat(await(next.outcome())).isEqualTo(GRANTED);
  }

  @ParameterizedTest
  @MethodSource("grpcWays")
  void lateCleanUpKeepsTheLockOfAnEarlierCall(Way way, int member) {
    lockByOther();
    Pending earlier = enter(way, member);
    Runnable cleanUp = writes.hold(0, enter(way, 0).abandon());
    unlockByOther();
    assertThat(await(earlier.outcome())).isEqualTo(GRANTED);

    release(cleanUp);

    assertThat(queue()).containsExactly(name + "/2");
  }

  @ParameterizedTest
  @MethodSource("grpcWays")
  void nextCallCreatesTheKeyAgainIfTheCleanUpPrecedesItsClaim(Way way, int member) {
    lockByOther();
    Runnable cleanUp = writes.hold(0, enter(way, 0).abandon());
    AtomicReference<Pending> next = new AtomicReference<>();
    Runnable claim = writes.hold(1, () -> next.set(call(way, member)));
    cleanUp.run();
    until("the clean-up", () -> queue().size() == 1);
    unlockByOther();

    release(claim);

    assertThat(await(next.get().outcome())).isEqualTo(GRANTED);
    assertThat(queue()).containsExactly(name + "/2");
  }

  @ParameterizedTest
  @MethodSource("grpcWays")
  void keyIsDeletedIfTheNextCallIsAbandonedToo(Way way, int member) {
    lockByOther();
    Runnable first = writes.hold(0, enter(way, 0).abandon());
    Runnable second = writes.hold(0, enter(way, member).abandon());

    first.run();
    release(second);

    assertThat(queue()).containsExactly(name + "/1");
  }

  @ParameterizedTest
  @MethodSource("grpcWays")
  void keyOfALoneCallIsDeletedEvenInFront(Way way, int member) {
    lockByOther();
    Runnable cleanUp = writes.hold(0, enter(way, member).abandon());
    unlockByOther();

    release(cleanUp);

    assertThat(queue()).isEmpty();
  }

  @Test
  void holderThatLocksAgainWritesItsKeyOnlyOnceAndKeepsItsValue() {
    CampaignRequest.Builder campaign =
        CampaignRequest.newBuilder().setName(bytes(name)).setLease(LEASE).setValue(bytes("v"));
    long created =
        etcd.call(ElectionGrpcClient.Campaign, campaign.build()).ok().getLeader().getRev();

    for (int i = 0; i < 3; i++) {
      etcd.call(LockGrpcClient.Lock, lockRequest(LEASE)).ok();
    }

    KeyValue key = etcd.items(name + "/").get(0);
    assertThat(key.getCreateRevision()).isEqualTo(created);
    assertThat(key.getVersion()).isEqualTo(2);
    assertThat(key.getValue()).isEqualTo(bytes("v"));
    assertThat(key.getLease()).isEqualTo(LEASE);
  }

  private List<String> queue() {
    return etcd.keys(name + "/");
  }

  private void lockByOther() {
    etcd.call(LockGrpcClient.Lock, lockRequest(OTHER_LEASE)).ok();
  }

  private void unlockByOther() {
    etcd.call(LockGrpcClient.Unlock, UnlockRequest.newBuilder().setKey(bytes(name + "/1")).build())
        .ok();
  }

  private static void release(Runnable write) {
    write.run();
    writes.awaitAnswers();
  }

  /** Starts a call, and returns when it waits behind the other lease. */
  private Pending enter(Way way, int member) {
    int before = writes.lockWaits();
    Pending pending = call(way, member);
    until("the call to wait", () -> writes.lockWaits() > before);
    return pending;
  }

  /**
   * Cancels a gRPC call while one of its writes is delayed. Returns an action that sends the write.
   */
  private Runnable abandonAtWrite(int passed, Way way) {
    AtomicReference<Pending> pending = new AtomicReference<>();
    Runnable write = writes.hold(passed, () -> pending.set(call(way, 0)));
    pending.get().abandon().run();
    // This read follows the cancellation on the same connection, so the member has seen the
    // cancellation when the read returns.
    queue();
    return write;
  }

  private Pending call(Way way, int member) {
    EtcdEndpoint at = members.get(member);
    return switch (way) {
      case LOCK -> pending(at.start(LockGrpcClient.Lock, lockRequest(LEASE)));
      case CAMPAIGN ->
          pending(
              at.start(
                  ElectionGrpcClient.Campaign,
                  CampaignRequest.newBuilder().setName(bytes(name)).setLease(LEASE).build()));
      case JSON_LOCK -> post(at, "/v3/lock/lock");
      case JSON_CAMPAIGN -> post(at, "/v3/election/campaign");
    };
  }

  private LockRequest lockRequest(long lease) {
    return LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
  }

  private static <Q, R> Pending pending(Started<Q, R> started) {
    return new Pending(
        started
            .answer()
            .map(answer -> answer.status() == GrpcStatus.OK ? GRANTED : answer.message()),
        started.request()::cancel);
  }

  private Pending post(EtcdEndpoint at, String path) {
    String encoded = Base64.getEncoder().encodeToString(bytes(name).toByteArray());
    HttpClientRequest request = await(http.request(HttpMethod.POST, at.port, "127.0.0.1", path));
    Future<String> outcome =
        request
            .response()
            .compose(HttpClientResponse::body)
            .map(body -> body.toJsonObject().getString("message", GRANTED));
    request.end(new JsonObject().put("name", encoded).put("lease", LEASE).encode());
    return new Pending(outcome, request.connection()::close);
  }
}
