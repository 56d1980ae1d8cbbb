package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Lease;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.LinkCalls;
import io.balsa.kit.Seed;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a client whose calls arrive faster than its bandwidth or its in-flight limit allows. */
class ClientOverloadTest {
  private static final String KEY = "balsa/k";
  private static final String VALUE = "v".repeat(3_600); // About 5,000 bytes on the wire.
  private static final long NARROW_BYTES_PER_SECOND = 100_000;
  private static final int NARROW_CALLS_PER_SECOND = 20;
  private static final int SECONDS = 20;

  private final LinkWorld world = new LinkWorld(Seed.of(ClientOverloadTest.class), 2);
  private long acknowledged;

  /** Makes calls in an open loop. */
  private List<Future<?>> arrive(int perSecond, int seconds, Supplier<Future<?>> call) {
    List<Future<?>> calls = new ArrayList<>();
    for (int i = 0; i < perSecond * seconds; i++) {
      calls.add(call.get().onSuccess(done -> acknowledged++));
      world.timeline.runUntil(world.timeline.now() + Timeline.SECONDS / perSecond);
    }
    return calls;
  }

  private List<Future<?>> burst(int count, Supplier<Future<?>> call) {
    return Stream.generate(call).limit(count).toList();
  }

  private Future<?> put() {
    return world.client.put(KEY, VALUE);
  }

  private Future<?> get() {
    return world.client.get(KEY);
  }

  @ParameterizedTest
  @CsvSource({
    "2, 1, true", "10, 1, true", "2, 300, true", "10, 300, true",
    "2, 1, false", "10, 1, false", "2, 300, false", "10, 300, false"
  })
  @Tag("extended")
  void aNarrowLinkStaysUseful(int factor, long roundTripMillis, boolean writes) {
    world.await(put());
    Lease lease = world.await(world.client.lease(10));
    world.link.shape(roundTripMillis, NARROW_BYTES_PER_SECOND);
    Supplier<Future<?>> call = writes ? this::put : this::get;

    List<Future<?>> calls = arrive(factor * NARROW_CALLS_PER_SECOND, SECONDS, call);

    assertThat(acknowledged).isGreaterThan(NARROW_CALLS_PER_SECOND * SECONDS * 8 / 10);
    assertThat(world.outcomes(calls)).containsOnlyKeys("ok", "RefusedException");
    assertThat(lease.ended().isComplete()).isFalse();
    assertThat(world.outcomes(burst(NARROW_CALLS_PER_SECOND, call))).containsOnlyKeys("ok");
  }

  /** A full queue takes four round trips, which is longer than the timeout. */
  @ParameterizedTest
  @CsvSource({"10, true", "2, false"})
  @Tag("slow")
  void theLimitOfCallsInFlightStaysUseful(int factor, boolean writes) {
    world.link.shape(2_000, 0);
    int capacity = 512;
    int seconds = 16;

    List<Future<?>> calls =
        arrive(factor * capacity, seconds, writes ? () -> world.client.delete(KEY) : this::get);

    assertThat(acknowledged).isGreaterThan(capacity * (seconds - 2) * 8 / 10);
    assertThat(world.outcomes(calls)).containsOnlyKeys("ok", "RefusedException");
  }

  @ParameterizedTest
  @CsvSource({"5120, 1300, 0", "5120, 1, 100000"})
  @Tag("extended")
  void aBurstThatFitsIntoItsDeadlineSucceeds(int calls, long roundTripMillis, long bytesPerSecond) {
    world.link.shape(roundTripMillis, bytesPerSecond);
    world.await(get());

    assertThat(world.outcomes(burst(calls, () -> world.client.delete(KEY))))
        .isEqualTo(Map.of("ok", (long) calls));
  }

  @Test
  void aBurstOutlastsAStallOfTheCluster() {
    world.await(get());
    world.cluster.running().forEach(member -> member.pause(1_900 * Timeline.MILLIS));

    assertThat(world.outcomes(burst(5_120, this::get))).containsOnlyKeys("ok");
  }

  @Test
  @Tag("extended")
  void aLongerRoundTripIsNotTakenForAQueue() {
    world.link.shape(10, 0);
    List<Future<?>> calls = arrive(300, 1, () -> world.client.delete(KEY));

    world.link.shape(1_500, 0);
    calls.addAll(arrive(300, SECONDS, () -> world.client.delete(KEY)));

    assertThat(world.outcomes(calls)).containsOnlyKeys("ok");
  }

  @Test
  void aSlowDiskBesideQuickReadsIsNotTakenForAQueue() {
    // A sync takes up to twice this. At an election timeout, the leader would hand over.
    world.cluster.members().forEach(member -> member.syncNanos = 420 * Timeline.MILLIS);

    List<Future<?>> writes = arrive(40, SECONDS, () -> Future.all(get(), put()));

    assertThat(world.outcomes(writes)).containsOnlyKeys("ok");
  }

  @Test
  void aWaitingCallEndsByItsOwnDeadline() {
    world.link.shape(5_000, 0);
    burst(1_024, () -> world.client.delete(KEY));

    Future<?> call =
        world.link.send(LinkCalls.grantLease(10).until(Deadline.in(500, world.scheduler)));

    assertThat(world.until(call::isComplete)).isBetween(499L, 502L);
    assertThat(world.outcomes(List.of(call))).containsOnlyKeys("RefusedException");
  }
}
