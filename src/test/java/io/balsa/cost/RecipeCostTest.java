package io.balsa.cost;

import static io.balsa.cost.Calls.VALUE;
import static io.balsa.cost.Calls.concurrently;
import static io.balsa.cost.Calls.inTurn;
import static io.balsa.cost.Calls.key;
import static io.balsa.cost.Setup.HTTP;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Lease;
import io.balsa.client.MachineClient;
import io.balsa.client.PutOptions;
import io.balsa.client.Registration;
import io.balsa.client.Routine;
import io.balsa.client.Service;
import io.balsa.client.ServiceInstance;
import io.balsa.kit.Shelf;
import io.vertx.core.Future;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.shareddata.AsyncMap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rows for leases, services, jobs, state machines and the Vert.x cluster manager. */
class RecipeCostTest extends GrowthBenchmark {
  private static final long TTL_SECONDS = 600;
  private static final long PERIOD_MILLIS = Duration.ofDays(365).toMillis();

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "PASSWORD_USER", "THREE_MEMBERS"})
  void keysOnOneLease(Setup setup) throws Exception {
    linear(
        setup,
        300,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          Lease lease = await(client.lease(TTL_SECONDS));
          PutOptions onLease = new PutOptions().setLeaseId(lease.id());
          return () -> {
            concurrently(n, i -> client.put(key(i), VALUE, onLease));
            await(lease.revoke());
          };
        });
  }

  @Test
  void leasesAreGrantedAndRevoked() throws Exception {
    linear(
        HTTP,
        200,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          return () -> {
            List<Lease> leases = concurrently(n, i -> client.lease(TTL_SECONDS));
            concurrently(n, i -> leases.get(i).revoke());
          };
        });
  }

  @Test
  void instancesOfAServiceRegister() throws Exception {
    linear(
        HTTP,
        60,
        (cluster, n) -> {
          Service service = cluster.client().service("name");
          return () -> {
            List<Registration> all =
                concurrently(
                    n, i -> service.register(new ServiceInstance("host" + i, 8080), TTL_SECONDS));
            assertThat(await(service.instances())).hasSize(n);
            concurrently(n, i -> all.get(i).deregister());
          };
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "THREE_MEMBERS"})
  void jobsAreScheduledAndRun(Setup setup) throws Exception {
    linear(
        setup,
        30,
        (cluster, n) -> {
          BalsaClient client = cluster.client();
          AtomicInteger runs = new AtomicInteger();
          return () -> {
            List<Routine> schedules =
                IntStream.range(0, n)
                    .mapToObj(i -> client.job("job" + i, PERIOD_MILLIS))
                    .map(job -> job.schedule(run -> Future.succeededFuture(runs.incrementAndGet())))
                    .toList();
            until(() -> runs.get() >= n);
            concurrently(n, i -> schedules.get(i).close());
            assertThat(await(client.jobs())).hasSize(n);
          };
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP", "THREE_MEMBERS"})
  void commandsOfALargeMachine(Setup setup) throws Exception {
    flat(
        setup,
        300,
        (cluster, n) -> {
          MachineClient<Shelf.Call, Object> shelf = cluster.client().machine(Shelf.TYPE);
          concurrently(n, i -> shelf.submit(new Shelf.Store(key(i), VALUE)));
          return () -> {
            inTurn(50, i -> shelf.submit(new Shelf.Store(key(i), "changed")));
            inTurn(50, i -> shelf.query(new Shelf.Length(key(i))));
          };
        });
  }

  @Test
  void clusterWideMapIsFilledAndRead() throws Exception {
    linear(
        HTTP,
        150,
        (cluster, n) -> {
          AsyncMap<String, String> map = map(cluster);
          return () -> {
            concurrently(n, i -> map.put(key(i), VALUE));
            assertThat(await(map.entries())).hasSize(n);
            await(map.clear());
          };
        });
  }

  @Test
  void sizeOfALargeClusterWideMap() throws Exception {
    flat(
        HTTP,
        150,
        (cluster, n) -> {
          AsyncMap<String, String> map = map(cluster);
          concurrently(n, i -> map.put(key(i), VALUE));
          return () -> assertThat(inTurn(20, i -> map.size())).containsOnly(n);
        });
  }

  private static AsyncMap<String, String> map(Deployment cluster) {
    return await(cluster.clusteredVertx().sharedData().getClusterWideMap("name"));
  }

  @Test
  void clusteredConsumersRegisterAndReply() throws Exception {
    linear(
        HTTP,
        80,
        (cluster, n) -> {
          EventBus bus = cluster.clusteredVertx().eventBus();
          return () -> {
            concurrently(
                n, i -> bus.consumer(key(i), message -> message.reply(VALUE)).completion());
            concurrently(n, i -> bus.request(key(i), VALUE));
          };
        });
  }
}
