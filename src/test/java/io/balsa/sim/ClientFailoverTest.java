package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Lease;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.kit.Seed;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when the client abandons a connection, and what happens to the calls on that connection.
 */
class ClientFailoverTest {
  private static final String KEY = "balsa/k";
  private static final long FROZEN_NANOS = 100 * Timeline.SECONDS;
  private static final long SILENT_MILLIS_MAX = 3_010;

  private final long seed = Seed.of(ClientFailoverTest.class);

  /** Connects the client to a follower only, so that pausing that member causes no election. */
  private LinkWorld atAFollower(int endpoints) {
    LinkWorld world = new LinkWorld(seed, endpoints);
    do {
      world.link.cut();
      world.await(world.client.get(KEY));
    } while (world.link.members().contains(world.cluster.leader()));
    return world;
  }

  private static void pause(LinkWorld world, long nanos) {
    world.link.members().get(0).pause(nanos);
  }

  @Test
  void aConnectionThatBringsAnswersIsNotCut() {
    LinkWorld world = new LinkWorld(seed, 1);
    world.await(world.client.put(KEY, "v".repeat(45_000)));
    world.link.shape(10, 1_000_000);
    List<Future<?>> calls = new ArrayList<>();

    IntStream.range(0, 80).forEach(i -> calls.add(world.client.get(KEY)));
    world.advance(1_000);
    calls.add(world.client.put("balsa/other", "v"));

    assertThat(world.outcomes(calls)).containsOnlyKeys("ok");
    assertThat(world.link.connectionsCut()).isZero();
  }

  @Test
  void oneLongRequestOrAnswerIsNoSilence() {
    LinkWorld world = new LinkWorld(seed, 1);
    BalsaClient session = world.await(world.client.exactlyOnce(60));
    world.link.shape(10, 40_000);

    Future<?> put = session.put(KEY, "v".repeat(150_000));
    assertThat(world.until(put::isComplete)).isBetween(5_000L, 5_200L);
    assertThat(world.await(world.client.get(KEY)).value().length()).isEqualTo(150_000);

    assertThat(world.link.connectionsCut()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aWriteInFlightOutlastsAPauseOfItsMember(int endpoints) {
    LinkWorld world = atAFollower(endpoints);

    pause(world, 4 * Timeline.SECONDS);

    assertThat(world.await(world.client.put(KEY, "v")).version()).isEqualTo(1);
    assertThat(world.link.connectionsCut()).isEqualTo(1);
  }

  @Test
  void aWriteToAFrozenMemberIsUnknownAtItsDeadline() {
    LinkWorld world = atAFollower(1);

    pause(world, FROZEN_NANOS);
    Future<?> put = world.client.put(KEY, "v");

    assertThat(world.until(put::isComplete)).isBetween(6_990L, 7_010L);
    assertThat(put.cause()).isInstanceOf(OutcomeUnknownException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aReadLeavesAFrozenMemberWithinThreeSeconds(int endpoints) {
    LinkWorld world = atAFollower(endpoints);

    assertLeavesFrozenMember(world, 1);
  }

  @Test
  void writesThatWaitForAFrozenMemberDoNotHoldUpLaterCalls() {
    assertLeavesFrozenMember(atAFollower(1), 1_024);
  }

  private static void assertLeavesFrozenMember(LinkWorld world, int writes) {
    SimMember frozen = world.link.members().get(0);
    pause(world, FROZEN_NANOS);
    IntStream.range(0, writes).forEach(i -> world.client.put(KEY, "v"));
    Future<?> read = world.client.get(KEY);

    assertThat(world.until(() -> world.link.connectionsCut() == 1)).isLessThan(SILENT_MILLIS_MAX);
    world.advance(50);

    // The load balancer may have chosen the same member again.
    assertThat(read.succeeded() || world.link.members().contains(frozen)).isTrue();
    assertThat(world.link.members()).hasSize(1);
  }

  @Test
  void aLeaseOutlivesAFrozenMemberBehindALoadBalancer() {
    LinkWorld world = atAFollower(1);
    Lease lease = world.await(world.client.lease(10));
    SimMember frozen = world.link.members().get(0);

    pause(world, FROZEN_NANOS);
    world.until(() -> world.link.connectionsCut() == 1);
    frozen.removed(); // The load balancer's health check has failed by now.
    world.advance(30_000);

    assertThat(lease.ended().isComplete()).isFalse();
  }

  @Test
  void aPauseOfTheClientIsNoSilenceOfItsMember() {
    LinkWorld world = atAFollower(1);
    world.link.shape(300, 0);

    for (int i = 0; i < 10; i++) {
      world.scheduler.pause(5 * Timeline.SECONDS);
      world.advance(6_100 + 100 * i);
    }

    assertThat(world.link.connectionsCut()).isZero();
  }
}
