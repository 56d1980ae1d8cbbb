package io.balsa.cost;

import static io.balsa.cost.Calls.VALUE;
import static io.balsa.cost.Calls.concurrently;
import static io.balsa.cost.Calls.countChanges;
import static io.balsa.cost.Calls.fill;
import static io.balsa.cost.Calls.inTurn;
import static io.balsa.cost.Calls.key;
import static io.balsa.cost.Metric.CLIENT_BYTES;
import static io.balsa.cost.Metric.REQUESTS;
import static io.balsa.cost.Metric.WRITTEN_BYTES;
import static io.balsa.cost.Setup.EMBEDDED;
import static io.balsa.cost.Setup.HTTP;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.summingInt;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.PutOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.WatchOptions;
import io.balsa.kit.TestUsers;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows for reads and writes of keys, large values, and backups. */
class KeyCostTest extends GrowthBenchmark {
  // The cluster keeps a lease without keys for the client's request timeout.
  private static final long EMPTY_LEASE_MILLIS = 15_000;

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED", "EVENT_BUS", "HTTP", "THREE_MEMBERS"})
  void putsAndGets(Setup setup) throws Exception {
    linear(
        setup,
        200,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          return () ->
              concurrently(n, i -> client.put(key(i), VALUE).compose(put -> client.get(key(i))));
        });
  }

  @Test
  void exactlyOncePuts() throws Exception {
    linear(
        HTTP,
        200,
        (cluster, n) -> {
          BalsaClient session = await(cluster.client().exactlyOnce(600));
          return () -> concurrently(n, i -> session.put(key(i), VALUE));
        });
  }

  /** Each put has another TTL, and so takes a lease of its own, as puts over a long time do. */
  @Test
  void rewritesOfAnExpiringKey() throws Exception {
    linear(
        HTTP,
        100,
        (cluster, n) -> {
          BalsaClient client = cluster.client(EMPTY_LEASE_MILLIS);
          return () -> {
            concurrently(n, i -> client.put("seen", VALUE, ttlOfDays(1 + i)));
            awaitLeaseCount(cluster, 1);
          };
        });
  }

  @Test
  void deletedExpiringKeys() throws Exception {
    linear(
        HTTP,
        100,
        (cluster, n) -> {
          BalsaClient client = cluster.client(EMPTY_LEASE_MILLIS);
          return () -> {
            concurrently(n, i -> client.put(key(i), VALUE, ttlOfDays(1 + i)));
            await(client.deletePrefix(Buffer.buffer("k/")));
            awaitLeaseCount(cluster, 0);
          };
        });
  }

  private static PutOptions ttlOfDays(int days) {
    return new PutOptions().setTtlSeconds(TimeUnit.DAYS.toSeconds(days));
  }

  private static void awaitLeaseCount(Deployment cluster, int count) {
    until(
        count + " leases are left",
        () -> cluster.get("/v1/leases").getJsonArray("leases").size() == count);
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "THREE_MEMBERS"})
  void transactions(Setup setup) throws Exception {
    linear(
        setup,
        2_000,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          return () -> fill(client, n);
        });
  }

  @Test
  void callsBesideManyKeys() throws Exception {
    flat(
        HTTP,
        3_000,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          fill(cluster.local(), n);
          RangeOptions first = new RangeOptions().setPrefix(Buffer.buffer("k/")).setLimit(1);
          return () -> {
            inTurn(30, i -> client.range(first).compose(page -> client.delete(key(i))));
            inTurn(10, i -> client.admin().status());
          };
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"EMBEDDED", "EVENT_BUS", "HTTP"})
  void scan(Setup setup) throws Exception {
    linear(
        setup,
        3_000,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          fill(cluster.local(), n);
          return () -> assertThat(await(client.scan("k/").collect(counting()))).isEqualTo(n);
        });
  }

  @Test
  void smallPagesOfKeysThatHaveChangedSince() throws Exception {
    linear(
        EMBEDDED,
        3_000,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          fill(client, n);
          long revision = await(client.put("other", VALUE)).revision();
          concurrently(n / 10, i -> client.put(key(10 * i), "changed"));
          RangeOptions pages =
              new RangeOptions().setPrefix(Buffer.buffer("k/")).setRevision(revision).setLimit(20);
          return () -> {
            do {
              pages.setAfter(await(client.range(pages)).next());
            } while (pages.getAfter() != null);
          };
        });
  }

  @Test
  void deletionOfAWatchedPrefix() throws Exception {
    linear(
        HTTP,
        2_000,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          fill(cluster.local(), n);
          AtomicInteger changes = countChanges(client, WatchOptions.ofPrefix("k/"));
          return () -> {
            await(client.deletePrefix(Buffer.buffer("k/")));
            until(() -> changes.get() == n);
          };
        });
  }

  @Test
  void etcdRangeAndCompaction() throws Exception {
    linear(
        HTTP,
        1_000,
        (cluster, n) -> {
          fill(cluster.local(), n);
          fill(cluster.local(), n);
          long revision = await(cluster.local().put("other", VALUE)).revision();
          TestUsers gateway = new TestUsers(cluster.url());
          return () -> {
            gateway.post(null, "kv/range", "{'key':'AA==','range_end':'AA==','sort_target':'MOD'}");
            gateway.post(null, "kv/compaction", "{'physical':true,'revision':" + revision + "}");
          };
        });
  }

  /** Base64 would add a third to each value, and a second round trip would double the requests. */
  @ParameterizedTest
  @ValueSource(ints = {20_000, 50_000})
  void getsOfLargeValues(int bytes) throws Exception {
    Cost cost =
        linear(
            HTTP,
            40,
            (cluster, n) -> {
              BalsaClient client = cluster.client();
              await(client.put("large", largeValue(bytes)));
              return () -> concurrently(n, i -> client.get("large"));
            });

    assertThat(cost.each(CLIENT_BYTES)).isLessThan(1.1 * bytes);
    assertThat(cost.each(REQUESTS)).isLessThan(1.1);
  }

  @Test
  void eventsWithLargeValues() throws Exception {
    Cost cost =
        linear(
            HTTP,
            20,
            (cluster, n) -> {
              AtomicInteger changes = countChanges(cluster.client(), WatchOptions.ofKey("large"));
              Buffer value = largeValue(20_000);
              return () -> {
                inTurn(n, i -> cluster.local().put("large", value));
                until(() -> changes.get() == n);
              };
            });

    assertThat(cost.each(CLIENT_BYTES)).isLessThan(1.1 * 20_000);
  }

  /** A member writes each value twice: to its log, and to a value file. */
  @Test
  void putsOfLargeValues() throws Exception {
    Cost cost =
        linear(
            EMBEDDED,
            60,
            (cluster, n) -> {
              Buffer value = largeValue(100_000);
              return () -> inTurn(n, i -> cluster.local().put(key(i), value));
            });

    assertThat(cost.each(WRITTEN_BYTES)).isLessThan(2.4 * 100_000);
  }

  @Test
  void backup() throws Exception {
    AtomicInteger fileBytes = new AtomicInteger();
    Cost cost =
        linear(
            HTTP,
            3_000,
            (cluster, n) -> {
              BalsaClient client = cluster.client();
              fill(cluster.local(), n);
              return () ->
                  fileBytes.set(await(client.admin().backup().collect(summingInt(Buffer::length))));
            });

    assertThat((double) cost.total(CLIENT_BYTES)).isLessThan(1.1 * fileBytes.get());
  }

  /** Returns bytes that are not text, so that no API can send them as a JSON string. */
  private static Buffer largeValue(int bytes) {
    byte[] value = new byte[bytes];
    Arrays.fill(value, (byte) 0xfe);
    return Buffer.buffer(value);
  }
}
