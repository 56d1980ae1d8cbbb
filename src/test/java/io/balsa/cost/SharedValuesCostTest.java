package io.balsa.cost;

import static io.balsa.cost.Calls.concurrently;
import static io.balsa.cost.Calls.fill;
import static io.balsa.cost.Calls.inTurn;
import static io.balsa.cost.Calls.key;
import static io.balsa.cost.Metric.LOG_ENTRIES;
import static io.balsa.cost.Metric.REQUESTS;
import static io.balsa.cost.Setup.HTTP;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.SharedValues;
import io.balsa.jdk.BalsaStore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rows for typed values under a prefix. */
class SharedValuesCostTest extends GrowthBenchmark {
  private static final String PREFIX = "k/";
  private static final Quota DEFAULTS = new Quota(0);

  record Quota(int perMinute) {
    Quota plusOne() {
      return new Quota(perMinute + 1);
    }
  }

  /** The state of the stored entries. */
  enum Stored {
    GOOD("{\"perMinute\": 1}"),
    BAD("{\"perMinute\": \"many\"}");

    final String json;

    Stored(String json) {
      this.json = json;
    }
  }

  private static SharedValues<Quota> valuesOf(BalsaClient client) {
    return client.values(PREFIX, Quota.class, DEFAULTS);
  }

  @Test
  void entriesAreCreatedAndRemoved() throws Exception {
    Cost cost =
        linear(
            HTTP,
            100,
            (cluster, n) -> {
              SharedValues<Quota> values = valuesOf(cluster.client());
              return () -> {
                concurrently(n, i -> values.update("tenant" + i, Quota::plusOne));
                concurrently(n, i -> values.remove("tenant" + i));
              };
            });

    assertThat(cost.each(LOG_ENTRIES)).isLessThan(2.1);
  }

  @Test
  void entriesAreListed() throws Exception {
    linear(
        HTTP,
        2_000,
        (cluster, n) -> {
          fill(cluster.local(), n, Stored.GOOD.json);
          SharedValues<Quota> values = valuesOf(cluster.client());
          return () -> assertThat(await(values.list())).hasSize(n);
        });
  }

  @ParameterizedTest
  @EnumSource
  void anObserverLoadsEntries(Stored stored) throws Exception {
    Cost cost =
        linear(
            HTTP,
            2_000,
            (cluster, n) -> {
              fill(cluster.local(), n, stored.json);
              BalsaStore store = cluster.store();
              return () -> store.values(PREFIX, Quota.class, DEFAULTS).observe(_ -> {}).close();
            });

    assertThat(cost.total(REQUESTS)).isLessThan(50);
  }

  @ParameterizedTest
  @EnumSource
  void changesBesideManyObservedEntries(Stored stored) throws Exception {
    flat(
        HTTP,
        2_000,
        (cluster, n) -> {
          fill(cluster.local(), n, stored.json);
          AtomicInteger changes = new AtomicInteger();
          cluster
              .store()
              .values(PREFIX, Quota.class, DEFAULTS)
              .observe(_ -> changes.incrementAndGet());
          SharedValues<Quota> values = valuesOf(cluster.client());
          return () -> {
            inTurn(25, i -> values.update("tenant" + i, Quota::plusOne));
            inTurn(25, i -> cluster.local().put(key(i), stored.json));
            until(() -> changes.get() == n + 50);
          };
        });
  }
}
