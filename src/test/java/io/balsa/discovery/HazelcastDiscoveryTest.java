package io.balsa.discovery;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A stand-in for Hazelcast fails and recovers. */
class HazelcastDiscoveryTest {
  private static final Sighting N2 = new Sighting("n2", List.of("http://n2:2380"), List.of());

  @TempVertx private Vertx vertx;
  private final AtomicInteger open = new AtomicInteger();
  private volatile Error trouble; // Null while Hazelcast works.
  private HazelcastDiscovery discovery;

  private final class StandIn implements Presence {
    StandIn() {
      look();
      open.incrementAndGet();
    }

    @Override
    public List<Sighting> look() {
      Error now = trouble;
      if (now != null) {
        throw now;
      }
      return List.of(N2);
    }

    @Override
    public void leave() {
      open.decrementAndGet();
    }
  }

  @AfterEach
  void close() {
    discovery.close().await();
    await(vertx.close()); // Before the check.
    assertThat(open).hasValue(0);
  }

  @Test
  void aFailedStartIsReportedAndRetried() {
    trouble = new NoClassDefFoundError("com/hazelcast/Node");
    discovery = HazelcastDiscovery.start(vertx, StandIn::new, 1).await();
    assertThat(discovery.failure()).contains("java.lang.NoClassDefFoundError: com/hazelcast/Node");
    assertThat(discovery.clusteredVertx(new VertxOptions()).cause())
        .hasMessageStartingWith("event-bus=clustered needs Hazelcast, which is down: java.lang.");

    trouble = null;

    until("it works", () -> discovery.failure().isEmpty());
    assertThat(discovery.sightings()).containsExactly(N2);
  }

  @Test
  void aFailureIsTransientOnlyIfTheOthersDidNotAdmitThisMember() {
    discovery =
        HazelcastDiscovery.start(
                vertx,
                () -> {
                  if (trouble == null) {
                    throw new NotAdmittedException("not admitted", null);
                  }
                  throw trouble;
                },
                1)
            .await();
    assertThat(discovery.isFailureTransient()).isTrue();

    trouble = new NoClassDefFoundError();

    until("the failure is permanent", () -> !discovery.isFailureTransient());
  }

  @Test
  void aHazelcastThatStopsIsReleasedAndStartedAgain() {
    discovery = HazelcastDiscovery.start(vertx, StandIn::new, 1).await();
    assertThat(discovery.failure()).isEqualTo(Optional.empty());
    assertThat(discovery.sightings()).containsExactly(N2);

    trouble = new OutOfMemoryError();
    until("it is released", () -> open.get() == 0);
    assertThat(discovery.failure()).isPresent();
    assertThat(discovery.sightings()).isEmpty();

    trouble = null;
    until("it works again", () -> discovery.sightings().contains(N2));
  }
}
