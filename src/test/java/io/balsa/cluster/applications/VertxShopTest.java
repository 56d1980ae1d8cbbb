package io.balsa.cluster.applications;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.Servers;
import io.balsa.cluster.applications.WarehouseCustomers.Delivery;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.Item;
import io.balsa.kit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs three instances of the fat jar of {@code docs/vertx.md}, which meet through Hazelcast, under
 * the writes of {@link ShopCustomers} or the commands of {@link WarehouseCustomers}.
 */
@Tag("slow")
@Tag("packaged")
class VertxShopTest {
  @RegisterExtension final Servers servers = new Servers();

  @Test
  void aRollingRestartFailsNoAcceptedRequestAndAFrozenOrKilledLeaderLosesNoWrite()
      throws Exception {
    Path project = build();
    List<ShopInstance> shops = ShopInstance.three(project);
    shops.forEach(servers::closeLater);
    startAll(shops);
    BalsaStore store =
        servers.closeLater(
            BalsaStore.connect(shops.stream().map(ShopInstance::clientUrl).toArray(String[]::new)));
    // The client connects now, because the customers' threads would slow down its cold start.
    assertThat(store.list("invoices/")).isEmpty();
    ShopCustomers customers = servers.closeLater(new ShopCustomers(project, shops));
    customers.awaitServedBy(shops);
    until(
        "the gauges show that the report has succeeded",
        () -> shops.get(0).reportsMetric("balsa_job_last_success_timestamp.*report.* [1-9].*"));

    for (ShopInstance shop : shops) {
      assertThat(shop.web().get("/").status()).isEqualTo(200);
      shop.terminate();
      serveWithoutAndRestart(shop, shops, customers);
    }

    List<String> accepted = shops.stream().flatMap(shop -> shop.acceptedWrites().stream()).toList();
    System.out.println("requests accepted during the rolling restart: " + accepted.size());
    assertThat(accepted).isNotEmpty();
    assertThat(customers.failuresAmong(accepted)).as("accepted requests that failed").isEmpty();

    letWaitsForTheLockExpire(store, shops);
    ShopInstance frozen = leader(shops);
    frozen.freeze();
    customers.awaitServedBy(without(frozen, shops));
    frozen.thaw();
    customers.awaitServedBy(shops);

    ShopInstance leader = leader(shops);
    leader.kill();
    serveWithoutAndRestart(leader, shops, customers);

    List<String> acknowledged = customers.finish();
    Set<String> lost = new HashSet<>(acknowledged);
    for (String prefix : ShopCustomers.PREFIXES) {
      store.list(prefix).forEach(item -> lost.remove(item.key()));
    }
    System.out.println("acknowledged writes: " + acknowledged.size());
    assertThat(lost).as("acknowledged writes that are not stored").isEmpty();
    assertThat(store.counter("visits").get()).as("visits written at SIGTERM").isEqualTo(3);
    assertThat(store.list("reports/")).isNotEmpty().extracting(Item::version).containsOnly(1L);
    assertBillingHasWorked(store, shops);
    for (ShopInstance shop : shops) {
      assertThat(shop.web().get("/orders").text().lines()).hasSameSizeAs(store.list("orders/"));
      assertThat(shop.log()).noneMatch(line -> line.contains("ERROR io.balsa"));
      assertThat(shop.log()).noneMatch(line -> line.contains("--add-opens"));
    }

    // Readiness outlasts the quorum, so that a platform keeps the last copy of the data.
    ShopInstance survivor = shops.get(0);
    shops.get(1).kill();
    shops.get(2).kill();
    until("the survivor has no leader", () -> survivor.reportsMetric("balsa_has_leader\\S* 0.*"));
    assertThat(survivor.web().get("/ready").status()).isEqualTo(200);
  }

  @Test
  void aRolloutLosesNoCommandAndNoneTakesEffectTwice() throws Exception {
    List<ShopInstance> warehouses = ShopInstance.threeWarehouses(build());
    warehouses.forEach(servers::closeLater);
    ShopInstance first = warehouses.getFirst();
    first.start();
    until(
        "it waits", () -> first.log().stream().anyMatch(line -> line.contains("waiting to join")));
    first.terminate();
    for (ShopInstance warehouse : warehouses) {
      warehouse.start();
    }
    warehouses.forEach(ShopInstance::awaitReady);
    WarehouseCustomers customers = servers.closeLater(new WarehouseCustomers(warehouses));
    customers.awaitProgress();

    for (ShopInstance warehouse : warehouses) {
      warehouse.terminate();
      warehouse.start();
      warehouse.awaitReady();
      customers.awaitProgress();
    }

    Map<String, List<Delivery>> byItem = customers.finish();
    System.out.println("commands: " + byItem.values().stream().mapToInt(List::size).sum());
    BalsaStore store = servers.closeLater(BalsaStore.connect(first.clientUrl()));
    assertThat(store.list("stock/")).isNotEmpty().hasSize(byItem.size());
    byItem.forEach(
        (item, deliveries) -> {
          Delivery early = deliveries.getFirst();
          assertThat(customers.deliver(early.id(), item, 0)).as("a repeat").isEqualTo(early);
          assertThat(deliveries.stream().map(Delivery::count).sorted())
              .as("the results of %s", item)
              .isEqualTo(LongStream.rangeClosed(1, deliveries.size()).boxed().toList());
          assertThat(store.get("stock/" + item).map(Item::text)).hasValue("" + deliveries.size());
        });
    for (ShopInstance warehouse : warehouses) {
      assertThat(warehouse.log()).noneMatch(line -> line.contains("ERROR io.balsa"));
    }
  }

  private static void letWaitsForTheLockExpire(BalsaStore store, List<ShopInstance> shops) {
    FencedLock lock = store.lock("invoices");
    lock.lock();
    try {
      assertThat(shops.parallelStream().map(s -> s.billing().send("PUT", "/invoices/late", null)))
          .extracting(Answer::status)
          .containsOnly(503);
    } finally {
      lock.unlock();
    }
  }

  private static void assertBillingHasWorked(BalsaStore store, List<ShopInstance> shops) {
    List<Long> numbers =
        store.list("invoices/").stream().map(item -> Long.valueOf(item.text())).sorted().toList();
    assertThat(numbers).isEqualTo(LongStream.rangeClosed(1, numbers.size()).boxed().toList());
    assertThat(store.get("invoices/late")).isEmpty();
    assertThat(store.list("closings/")).isNotEmpty();
    assertThat(shops)
        .as("instances that have run the leader's loop")
        .filteredOn(
            shop -> shop.log().stream().anyMatch(line -> line.startsWith("invoices so far")))
        .hasSizeGreaterThan(1);
  }

  private static List<ShopInstance> without(ShopInstance absent, List<ShopInstance> shops) {
    return shops.stream().filter(shop -> !shop.equals(absent)).toList();
  }

  private Path build() throws IOException {
    Path directory = servers.directory().resolve("shop");
    MavenRepository repository = MavenRepository.withBuiltArtifacts(servers.directory());
    Servers.copyAll(Path.of("src/test/applications/vertx-5"), directory);
    // EmbeddedApplicationTest runs the sample's own tests.
    new MavenProject(directory, repository).maven("-Dmaven.test.skip", "package");
    return directory;
  }

  /** Also asserts that an instance is not ready while it waits for the other two. */
  private static void startAll(List<ShopInstance> shops) throws IOException {
    ShopInstance first = shops.get(0);
    first.start();
    until("the first instance listens", () -> first.web().get("/ready").status() != 0);
    assertThat(first.web().get("/ready").status()).isEqualTo(503);
    shops.get(1).start();
    shops.get(2).start();
    shops.forEach(ShopInstance::awaitReady);
  }

  private static ShopInstance leader(List<ShopInstance> shops) {
    return Await.value(
        "an instance reports that it is the leader",
        Await.LIMIT,
        () -> shops.stream().filter(s -> s.reportsMetric("balsa_is_leader\\S* 1.*")).findFirst());
  }

  private static void serveWithoutAndRestart(
      ShopInstance stopped, List<ShopInstance> shops, ShopCustomers customers) throws IOException {
    customers.awaitServedBy(without(stopped, shops));
    stopped.start();
    stopped.awaitReady();
    customers.awaitServedBy(shops);
  }
}
