package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Identity;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.ServiceInstance;
import io.balsa.examples.LiveConfiguration.Tuning;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.reactivex.rxjava3.subscribers.TestSubscriber;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.WebClient;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Examples that work alike with each of the three clients, and with their RxJava 3 twins. */
class EveryClientTest {

  /** The ways from an application to a member. */
  enum Way {
    IN_PROCESS,
    HTTP,
    EVENT_BUS
  }

  @TempVertx private static Vertx vertx;
  private static final Map<Way, BalsaClient> CLIENTS = new EnumMap<>(Way.class);

  @TempMember(small = true)
  private static TestMember member;

  @BeforeAll
  static void start() throws Exception {
    CLIENTS.put(Way.IN_PROCESS, member.client());
    CLIENTS.put(
        Way.HTTP,
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(member.url()))));
    CLIENTS.put(Way.EVENT_BUS, BalsaClient.onEventBus(vertx, 7_000));
  }

  @BeforeEach
  void empty() throws Exception {
    for (String prefix : List.of("settings/", "config/", "orders/")) {
      await(member.client().deletePrefix(Buffer.buffer(prefix)));
    }
  }

  private static io.balsa.rxjava3.client.BalsaClient twin(Way way) {
    return new io.balsa.rxjava3.client.BalsaClient(CLIENTS.get(way));
  }

  @ParameterizedTest
  @EnumSource
  void settingsAreLoadedAndThenFollowTheCluster(Way way) throws Exception {
    BalsaClient balsa = CLIENTS.get(way);
    await(balsa.put("settings/level", "info"));
    Settings settings = new Settings(balsa);

    await(settings.loaded());
    assertThat(settings.get("level", "none")).isEqualTo("info");
    assertThat(settings.get("colour", "none")).isEqualTo("none");

    await(balsa.put("settings/colour", "green"));
    await(balsa.delete("settings/level"));
    until(
        "both changes are there",
        () -> (settings.get("colour", "") + settings.get("level", "")).equals("green"));
  }

  @ParameterizedTest
  @EnumSource
  void configurationIsAFlowable(Way way) throws Exception {
    BalsaClient balsa = CLIENTS.get(way);
    await(balsa.put("tuning", "{\"batchSize\":5}"));
    LiveConfiguration configuration = new LiveConfiguration(twin(way));
    TestSubscriber<Tuning> seen = configuration.values().take(2).test();
    until("the first value is seen", () -> seen.values().size() == 1);

    assertThat(configuration.pause().blockingGet()).isEqualTo(new Tuning(5, true));

    assertThat(seen.await(30, TimeUnit.SECONDS)).isTrue();
    seen.assertValues(new Tuning(5, false), new Tuning(5, true));
  }

  @ParameterizedTest
  @EnumSource
  void aSoleInstanceWorksAllPartitionsUntilItsRoutineIsClosed(Way way) throws Exception {
    Set<Integer> worked = ConcurrentHashMap.newKeySet();
    var routine =
        OutboxRelay.start(
            io.vertx.rxjava3.core.Vertx.newInstance(vertx),
            twin(way),
            24,
            (partition, count, token) ->
                twin(way)
                    .rxGet("outbox")
                    .ignoreElement()
                    .doOnComplete(() -> worked.add(partition))
                    .toSingleDefault(1));

    until("all partitions are worked", () -> worked.size() == 24);
    await(routine.getDelegate().close());

    RangeOptions owners =
        new RangeOptions().setPrefix(Buffer.buffer("balsa/partitions/outbox/owner/"));
    assertThat(await(CLIENTS.get(way).range(owners)).items()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aServiceStartsWhereEverybodyMayDoEverything(Way way) throws Exception {
    await(vertx.deployVerticle(new CheckedStart(CLIENTS.get(way), "billing")));

    assertThat(twin(way).whoAmI().blockingGet()).isEqualTo(new Identity(null, List.of(), true));
  }

  @ParameterizedTest
  @EnumSource
  void instancesAreCalledAsLongAsTheyRun(Way way) throws Exception {
    BalsaClient balsa = CLIENTS.get(way);
    WebClient web = WebClient.create(vertx);
    LoadBalancer balancer = new LoadBalancer(balsa, web);
    String first = await(vertx.deployVerticle(new RegisteredService(balsa)));
    String second = await(vertx.deployVerticle(new RegisteredService(balsa)));
    until("both are known", () -> balancer.size() == 2);
    assertThat(await(balancer.call()) + await(balancer.call())).isEqualTo("hellohello");
    assertThat(twin(way).service("greeter").instances().blockingGet())
        .hasSize(2)
        .extracting(ServiceInstance::host)
        .containsOnly("127.0.0.1");

    await(vertx.undeploy(first));
    until("one is left", () -> balancer.size() == 1);
    assertThat(await(balancer.call())).isEqualTo("hello");
    await(vertx.undeploy(second));
    web.close();
  }

  @ParameterizedTest
  @EnumSource
  void ordersAreSummedOverAllPages(Way way) throws Exception {
    Orders orders = new Orders(CLIENTS.get(way));
    List<Future<?>> placed = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      placed.add(orders.place(i, new JsonObject().put("amount", i)));
    }
    await(Future.all(placed));

    assertThat(await(orders.total())).isEqualTo(44_850);
    assertThat(
            twin(way)
                .scan("orders/")
                .toFlowable()
                .map(KeyValue::json)
                .reduce(0L, (sum, order) -> sum + order.getLong("amount"))
                .blockingGet())
        .isEqualTo(44_850);
  }
}
