package io.balsa.client.spi;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.ServiceInstance;
import io.balsa.client.WatchOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.MemberLinks;
import io.balsa.kit.OnEachThreadingModel;
import io.balsa.kit.TempMember;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class OwnershipTest {
  @TempMember(small = true)
  private static MemberLinks member;

  private static BalsaClient observer;

  @BeforeAll
  static void start() throws Exception {
    observer = member.client();
  }

  private static BalsaClient create(Vertx vertx) {
    return BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(member.url())));
  }

  private static Future<?> holdAll(BalsaClient client) {
    return Future.all(
        client.lock("job").onSuccess(OwnershipTest::unlockWhenTold),
        client
            .election("job")
            .campaign(Buffer.buffer("me"))
            .onSuccess(won -> won.ended().onFailure(closing -> won.resign())),
        client.service("web").register(new ServiceInstance("here", 80)),
        client.watch(WatchOptions.ofKey("k")));
  }

  private static void unlockWhenTold(BalsaLock lock) {
    lock.ended().onFailure(closing -> lock.unlock());
  }

  private static void assertNothingIsHeld() throws Exception {
    assertThat(await(observer.scan("balsa/").collect(Collectors.toList()))).isEmpty();
  }

  private static void deployAndUndeploy(ThreadingModel model, Deployable verticle)
      throws Exception {
    DeploymentOptions options = new DeploymentOptions().setThreadingModel(model);
    await(member.vertx.undeploy(await(member.vertx.deployVerticle(verticle, options))));
  }

  @ParameterizedTest
  @OnEachThreadingModel
  void aClientEndsWithItsVerticleAndGivesAllBack(ThreadingModel model) throws Exception {
    AtomicReference<BalsaClient> made = new AtomicReference<>();

    deployAndUndeploy(
        model,
        context -> {
          made.set(create(member.vertx));
          return holdAll(made.get());
        });

    assertNothingIsHeld();
    assertThat(((BalsaException) failure(made.get().put("a", "b"))).kind())
        .isEqualTo("client-closed");
  }

  @ParameterizedTest
  @OnEachThreadingModel
  void aClientOnTheEventBusEndsWithItsVerticleToo(ThreadingModel model) throws Exception {
    AtomicReference<BalsaClient> made = new AtomicReference<>();

    deployAndUndeploy(
        model,
        context -> {
          made.set(BalsaClient.onEventBus(member.vertx, 7_000));
          return Future.succeededFuture();
        });

    assertThat(((BalsaException) failure(made.get().get("a"))).kind()).isEqualTo("client-closed");
  }

  @Test
  void aVertxThatClosesGivesAllBackAndItsVerticlesUseTheirClientsAsTheyStop() throws Exception {
    Vertx application = Vertx.vertx();
    await(holdAll(create(application)));
    await(
        application.deployVerticle(
            new VerticleBase() {
              private BalsaClient own;

              @Override
              public Future<?> start() {
                own = create(vertx);
                return own.lock("own").onSuccess(OwnershipTest::unlockWhenTold);
              }

              @Override
              public Future<?> stop() {
                return own.put("last", "words");
              }
            }));

    await(application.close());

    assertNothingIsHeld();
    assertThat(await(observer.get("last")).text()).isEqualTo("words");
  }

  @ParameterizedTest
  @OnEachThreadingModel
  void aSharedClientOutlivesAVerticleButNotTheWatchOfIt(ThreadingModel model) throws Exception {
    FaultyLink link = member.faultyLink();
    BalsaClient shared = member.client(link);

    deployAndUndeploy(model, context -> shared.watch(WatchOptions.ofKey("k")));

    until("the watch has ended", () -> link.openWatches() == 0);
    assertThat(await(shared.get("k"))).isNull();
    await(shared.close());
  }

  @ParameterizedTest
  @OnEachThreadingModel
  void aRequestOfAnUndeployedVerticleStillTimesOut(ThreadingModel model) throws Exception {
    HttpServer silent =
        await(member.vertx.createHttpServer().requestHandler(request -> {}).listen(0, "127.0.0.1"));
    BalsaClient shared =
        BalsaClient.create(
            member.vertx,
            new BalsaClientOptions()
                .setEndpoints(List.of("http://127.0.0.1:" + silent.actualPort()))
                .setRequestTimeoutMillis(300));
    Promise<Object> outcome = Promise.promise();

    deployAndUndeploy(
        model,
        context -> {
          shared.get("k").onComplete(outcome);
          return member.vertx.timer(10);
        });

    assertThat(failure(outcome.future())).isInstanceOf(BalsaException.class);
    await(shared.close());
  }
}
