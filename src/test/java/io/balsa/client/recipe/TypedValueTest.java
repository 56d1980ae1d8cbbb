package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Lease;
import io.balsa.client.PutOptions;
import io.balsa.client.SharedValue;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests typed values, in virtual time. */
class TypedValueTest {
  private static final String KEY = "balsa/settings";
  private static final Settings DEFAULTS = new Settings(100, new Limits(10, 20), List.of());

  record Limits(int low, int high) {}

  record Settings(int pauseMillis, Limits limits, List<Limits> more) {
    Settings {
      if (pauseMillis < 1) {
        throw new IllegalArgumentException("pauseMillis must be positive");
      }
    }

    Settings slower() {
      return new Settings(pauseMillis + 1, limits, more);
    }
  }

  private final ClientCluster cluster = new ClientCluster(Seed.of(TypedValueTest.class));
  private final BalsaClient client = cluster.client();
  private final SharedValue<Settings> settings = valueOf(client);

  private static SharedValue<Settings> valueOf(BalsaClient client) {
    return client.value(KEY, Settings.class, DEFAULTS);
  }

  private void store(String json) {
    cluster.await(client.put(KEY, json));
    cluster.advance(100);
  }

  private String stored() {
    return cluster.await(client.get(KEY)).text();
  }

  private String kind(Future<?> call) {
    return ((BalsaException) cluster.failure(call)).kind();
  }

  @Test
  void aMissingKeyOrComponentTakesItsDefault() {
    assertThat(cluster.await(settings.get())).isEqualTo(DEFAULTS);

    store("\uFEFF{\"limits\": {\"high\": 5}, \"more\": [{\"low\": 1}]}\r\n");

    assertThat(cluster.await(settings.get()))
        .isEqualTo(new Settings(100, new Limits(10, 5), List.of(new Limits(1, 0))));
  }

  @Test
  void anUpdateKeepsUnknownComponentsAndTheLease() {
    Lease lease = cluster.await(client.lease(60));
    Buffer json = Buffer.buffer("{\"colour\":\"red\",\"limits\":{\"burst\":[3]}}");
    cluster.await(client.put(Buffer.buffer(KEY), json, new PutOptions().setLeaseId(lease.id())));

    assertThat(cluster.await(settings.update(Settings::slower)).pauseMillis()).isEqualTo(101);

    assertThat(stored())
        .isEqualTo(
            "{\"pauseMillis\":101,\"limits\":{\"low\":10,\"high\":20,\"burst\":[3]},\"more\":[],\"colour\":\"red\"}");
    assertThat(cluster.await(client.get(KEY)).leaseId()).isEqualTo(lease.id());
  }

  @Test
  void anUpdateThatCouldLoseAnUnknownComponentIsRefused() {
    store("{\"more\":[{\"low\":1,\"high\":2,\"burst\":3}]}");

    Future<Settings> update =
        settings.update(old -> new Settings(1, old.limits(), List.of(new Limits(7, 8))));

    assertThat(cluster.failure(update)).hasMessageContaining("unknown component 'burst'");
    assertThat(stored()).contains("burst");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "fast",
        "{\"pauseMillis\":\"fast\"}",
        "{\"pauseMillis\":0}",
        "{\"pauseMilis\":5}",
        "{\"pause_millis\":5}",
        "{\"more\":[{\"low\":1,\"hihg\":2}]}"
      })
  void aBadValueIsNeitherReturnedNorOverwritten(String bad) {
    store(bad);
    List<Object> seen = new ArrayList<>();

    settings.observe().exceptionHandler(seen::add).handler(seen::add);

    assertThat(kind(settings.get())).isEqualTo("bad-value");
    assertThat(kind(settings.update(old -> DEFAULTS))).isEqualTo("bad-value");
    assertThat(stored()).isEqualTo(bad);
    cluster.advance(1_000);
    assertThat(seen).isEmpty();
    assertThat(cluster.failure(settings.get()))
        .hasMessageContaining("the value of " + KEY + " cannot be read");
  }

  @Test
  void anObserverKeepsTheLastGoodValueAndTakesTheCorrection() {
    List<Integer> pauses = new ArrayList<>();
    try (LogLines log = LogLines.of(ValueStream.class.getPackage())) {
      settings.observe().handler(value -> pauses.add(value.pauseMillis()));
      cluster.advance(100);

      store("{\"pauseMillis\":5}");
      store("{\"pauseMilis\":6}");
      assertThat(log.count("WARN", "last good", "found 'pauseMilis', expected 'pauseMillis'"))
          .isOne();
      store("{\"pauseMillis\":6,\"colour\":\"red\"}");
      store("{\"pauseMillis\":7,\"colour\":\"red\"}");
      cluster.await(client.delete(KEY));
      cluster.advance(100);

      assertThat(pauses).containsExactly(100, 5, 6, 7, 100);
      assertThat(log.count("WARN", "does not know", "colour")).isOne();
    }
  }

  @Test
  void aNullThatAnUpdateHasStoredIsObservedWithOneWarning() {
    List<Settings> seen = new ArrayList<>();
    try (LogLines log = LogLines.of(ValueStream.class.getPackage())) {
      cluster.await(settings.update(old -> new Settings(5, null, old.more())));
      settings.observe().handler(seen::add);
      cluster.advance(100);
      cluster.await(settings.update(Settings::slower));
      cluster.advance(100);

      assertThat(seen)
          .containsExactly(new Settings(5, null, List.of()), new Settings(6, null, List.of()));
      assertThat(log.count("WARN", "/limits: found null")).isOne();
    }
  }

  @Test
  void aFunctionThatFailsWritesNothing() {
    RuntimeException thrown = new IllegalStateException("no");

    assertThat(
            cluster.failure(
                settings.update(
                    old -> {
                      throw thrown;
                    })))
        .isSameAs(thrown);
    assertThat(cluster.failure(settings.update(old -> null)))
        .isInstanceOf(NullPointerException.class);
    assertThat(cluster.await(client.get(KEY))).isNull();
  }

  @Test
  void competingClientsTakeTurnsAndNeedAtMostFourLogEntriesForEachUpdate() {
    List<SharedValue<Settings>> values =
        IntStream.range(0, 16).mapToObj(i -> valueOf(cluster.client())).toList();
    // Each client opens its session, and the lease of its locks.
    cluster.await(Future.all(values.stream().map(value -> updates(value, 2)).toList()));
    long entriesBefore = cluster.logEntries();

    List<Future<Void>> loops = values.stream().map(value -> updates(value, 20)).toList();
    cluster.await(Future.any(loops));
    int whenTheFirstEnded = cluster.await(settings.get()).pauseMillis();
    cluster.await(Future.all(loops));

    assertThat(cluster.await(settings.get()).pauseMillis()).isEqualTo(100 + 16 * 22);
    assertThat(whenTheFirstEnded).isGreaterThan(100 + 16 * 19);
    assertThat(cluster.logEntries() - entriesBefore).isLessThanOrEqualTo(4 * 16 * 20);
  }

  @Test
  void anUpdateWithoutCompetitionNeedsOneLogEntry() {
    cluster.advance(10_000); // The members write entries of their own after their start.
    cluster.await(settings.update(Settings::slower));
    long entriesBefore = cluster.logEntries();

    cluster.await(updates(settings, 10));

    assertThat(cluster.logEntries() - entriesBefore).isEqualTo(10);
  }

  private static Future<Void> updates(SharedValue<Settings> value, int count) {
    return count == 0
        ? Future.succeededFuture()
        : value.update(Settings::slower).compose(updated -> updates(value, count - 1));
  }

  @Test
  void anEmptyKeyAndAnUnsupportedTypeAreRefused() {
    assertThatThrownBy(() -> client.value("", Settings.class, DEFAULTS))
        .hasMessageContaining("found ''");
    assertThatThrownBy(() -> client.value(KEY, Thread.class, Thread.currentThread()))
        .hasMessageContaining("the defaults of " + KEY + " cannot be stored");
  }
}
