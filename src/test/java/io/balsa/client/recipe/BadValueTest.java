package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how observers wait for a good value and report a bad one, in virtual time. */
class BadValueTest {
  private static final String KEY = "balsa/tuning";
  private static final String BAD = "{\"batchSize\": \"many\"}";

  record Tuning(int batchSize) {}

  private final ClientCluster cluster = new ClientCluster(Seed.of(BadValueTest.class));
  private final BalsaClient operator = cluster.client();
  private final BalsaClient client = cluster.client();
  private final List<Object> seen = new ArrayList<>();

  private ReadStream<Tuning> observe(BalsaClient observer) {
    ReadStream<Tuning> stream = observer.value(KEY, Tuning.class, new Tuning(100)).observe();
    stream.exceptionHandler(seen::add).endHandler(none -> seen.add("end")).handler(seen::add);
    cluster.advance(100);
    return stream;
  }

  private void store(String json) {
    cluster.await(operator.put(KEY, json));
    cluster.advance(100);
  }

  private Set<String> badValues() {
    return InternalClient.of(client).badValues();
  }

  @Test
  void anObserverWaitsForTheFirstGoodValueAndSaysHowToCorrectIt() {
    store(BAD);
    try (LogLines log = LogLines.of(ValueStream.class.getPackage())) {
      observe(client);
      cluster.advance(60_000);
      store("still bad");

      assertThat(seen).isEmpty();
      assertThat(badValues()).containsExactly(KEY);
      assertThat(log.count("WARN", "waiting for a good value", "balsa put", KEY)).isEqualTo(2);
    }
    store("{\"batchSize\": 5}");

    assertThat(seen).containsExactly(new Tuning(5));
    assertThat(badValues()).isEmpty();
  }

  @Test
  void anObserverLogsTenBadValuesAMinute() {
    observe(client);
    try (LogLines log = LogLines.of(ValueStream.class.getPackage())) {
      for (int i = 0; i < 20; i++) {
        store(BAD);
      }
      assertThat(log.count("WARN", "keeping the last good value")).isEqualTo(10);
      assertThat(log.count("WARN", "not logging further bad values", KEY)).isOne();

      cluster.advance(60_000);
      store(BAD);

      assertThat(log.count("WARN", "keeping the last good value")).isEqualTo(11);
    }
  }

  @Test
  void deletingABadValueGivesAWaitingObserverTheDefaults() {
    store(BAD);
    observe(client);

    cluster.await(operator.delete(KEY));
    cluster.advance(100);

    assertThat(seen).containsExactly(new Tuning(100));
  }

  @Test
  void aLaterBadValueCountsUntilItsLastObserverHasStopped() {
    ReadStream<Tuning> first = observe(client);
    ReadStream<Tuning> second = observe(client);
    assertThat(badValues()).isEmpty();
    store(BAD);

    first.handler(null);
    cluster.advance(100);
    assertThat(badValues()).containsExactly(KEY);

    second.handler(null);
    cluster.advance(100);
    assertThat(badValues()).isEmpty();
  }

  @Test
  void theObserverOfASessionCountsForItsClientAndEndsWithTheSession() {
    store(BAD);
    BalsaClient session = cluster.await(client.exactlyOnce(30));
    observe(session);
    assertThat(badValues()).containsExactly(KEY);

    cluster.await(session.close());
    cluster.advance(100);

    assertThat(seen).containsExactly("end");
    assertThat(badValues()).isEmpty();
  }
}
