package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.reactivex.rxjava3.core.Observable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.rxjava3.ext.web.client.WebClient;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class ExamplesTest {
  @TempVertx private static Vertx vertx;

  @TempMember(small = true)
  private static TestMember member;

  private static BalsaClient balsa;

  @BeforeAll
  static void start() throws Exception {
    balsa = member.client();
  }

  @Test
  void anotherServiceTakesOverWhenTheActiveOneEnds() throws Exception {
    BlockingQueue<String> active = new LinkedBlockingQueue<>();
    BalsaClient first = newClient();
    String deployment = await(vertx.deployVerticle(service(first, "a", active)));
    assertThat(active.poll(30, TimeUnit.SECONDS)).isEqualTo("a");
    await(vertx.deployVerticle(service(balsa, "b", active)));

    await(vertx.undeploy(deployment));

    assertThat(active.poll(30, TimeUnit.SECONDS)).isEqualTo("a stands by");
    assertThat(active.poll(30, TimeUnit.SECONDS)).isEqualTo("b");
    assertThat(await(balsa.election("importer").leader()).text()).isEqualTo("b");
    await(first.close());
  }

  private static LeaderElection service(BalsaClient client, String name, Queue<String> events) {
    return new LeaderElection(
        client, name, token -> events.add(name), () -> events.add(name + " stands by"));
  }

  @Test
  void noLineOfALockedJobIsLost() throws Exception {
    LockedJob job = new LockedJob(balsa);

    List<Future<Boolean>> runs = IntStream.range(0, 10).mapToObj(i -> job.run()).toList();

    assertThat(await(Future.all(runs)).<Boolean>list()).containsOnly(true);
    assertThat(await(balsa.get("report/lines")).text()).isEqualTo("10");
  }

  @Test
  void conditionalWritesLoseNoLine() throws Exception {
    WebClient web = WebClient.create(new io.vertx.rxjava3.core.Vertx(vertx));
    ConditionalWrites writes = new ConditionalWrites(web, member.port());

    long lines =
        Observable.range(0, 20)
            .flatMapSingle(i -> writes.append("minutes", "line " + i))
            .count()
            .timeout(30, TimeUnit.SECONDS)
            .blockingGet();

    assertThat(lines).isEqualTo(20);
    assertThat(await(balsa.get("minutes")).text().split("\n"))
        .containsExactlyInAnyOrder(
            IntStream.range(0, 20).mapToObj(i -> "line " + i).toArray(String[]::new));
    web.close();
  }

  private static BalsaClient newClient() {
    return BalsaClient.create(
        vertx, new BalsaClientOptions().setEndpoints(List.of("http://127.0.0.1:" + member.port())));
  }
}
