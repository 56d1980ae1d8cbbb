package app;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.junit5.BalsaEndpoint;
import io.balsa.junit5.BalsaExtension;
import io.balsa.rxjava3.client.BalsaClient;
import io.balsa.rxjava3.client.BalsaLock;
import io.balsa.rxjava3.client.JobRun;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.observers.TestObserver;
import io.reactivex.rxjava3.processors.PublishProcessor;
import io.vertx.core.Future;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.ext.web.client.WebClient;
import io.vertx.rxjava3.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BalsaExtension.class)
@Timeout(60)
class OrdersTest {
  private final Vertx vertx = Vertx.vertx();
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> stepHasBegun = new CompletableFuture<>();
  private final CompletableFuture<Void> stepMayEnd = new CompletableFuture<>();
  private BalsaClient balsa;
  private BalsaClient otherInstance;
  private Orders orders;

  @BeforeEach
  void placeTwoOrders(BalsaEndpoint endpoint) {
    balsa = BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(endpoint.url())));
    otherInstance = BalsaClient.newInstance(endpoint.client());
    orders = new Orders(vertx, balsa);
    orders.place("1", "tea").andThen(orders.place("2", "milk")).blockingAwait();
  }

  @AfterEach
  void closeVertx() {
    stepMayEnd.complete(null);
    vertx.rxClose().blockingAwait();
  }

  @Test
  void anExportKeepsItsLockUntilItsStepEndsAtAShutdown() throws Exception {
    TestObserver<Long> export = orders.export(this::blockingStep).test();
    stepHasBegun.get();

    TestObserver<Void> closed = balsa.rxClose().test();
    assertIsHeld("export");
    stepMayEnd.complete(null);

    export.await().assertError(CancellationException.class);
    closed.await().assertComplete();
    assertEquals(List.of("orders/1"), steps);
    assertIsFree("export");
  }

  @Test
  void anExportStartsNoFurtherStepAfterItsLockIsLost(BalsaEndpoint endpoint) throws Exception {
    TestObserver<Long> export = orders.export(this::blockingStep).test();
    stepHasBegun.get();
    // A client's locks share a lease, so they are lost together.
    BalsaLock witness = balsa.rxLock("witness").blockingGet();
    KeyValue holder = otherInstance.rxGet(witness.key()).blockingGet();

    WebClient.create(vertx.getDelegate()).deleteAbs(endpoint.url() + "/v1/leases/" + holder.leaseId())
        .send().expecting(HttpResponseExpectation.SC_SUCCESS).await();
    witness.rxEnded().test().await().assertError(BalsaException.class);
    var _ = balsa.rxGet("orders/1").blockingGet(); // The client reports both losses before it answers.
    export.assertNoErrors().assertNotComplete();
    stepMayEnd.complete(null);

    export.await().assertError(CancellationException.class);
    assertEquals(List.of("orders/1"), steps);
  }

  @Test
  void anExportKeepsItsLockUntilItsStepEndsIfTheScanFails() throws Exception {
    PublishProcessor<KeyValue> scan = PublishProcessor.create();
    BalsaClient withFailingScan = new BalsaClient(balsa.getDelegate()) {
      @Override
      public Flowable<KeyValue> rxScan(String prefix) {
        return super.rxScan(prefix).take(1).concatWith(scan);
      }
    };
    TestObserver<Long> export = new Orders(vertx, withFailingScan).export(this::blockingStep).test();
    stepHasBegun.get();

    scan.onError(new IllegalStateException("the next page is unavailable"));
    assertIsHeld("export");
    stepMayEnd.complete(null);

    export.await().assertError(IllegalStateException.class);
    assertIsFree("export");
  }

  @Test
  void anExportThatWaitsTooLongLeavesNoLockBehind() throws Exception {
    BalsaLock held = otherInstance.rxLock("export").blockingGet();

    orders.export(this::blockingStep).test().await()
        .assertError(failure -> failure instanceof BalsaException e && e.kind().equals(ErrorKinds.LOCK_TIMEOUT));
    held.rxUnlock().blockingAwait();

    assertIsFree("export");
    assertEquals(List.of(), steps);
  }

  @Test
  void anUndeployedReportFinishesItsStepUnderTheLockAndIsRepeated() throws Exception {
    CompletableFuture<JobRun> firstRun = new CompletableFuture<>();
    String first = deployJob(balsa, run -> {
      firstRun.complete(run);
      return orders.report(run, this::block);
    });
    stepHasBegun.get();
    CompletableFuture<Void> secondRun = new CompletableFuture<>();
    CompletableFuture<Object> reported = new CompletableFuture<>();
    deployJob(otherInstance, run -> {
      secondRun.complete(null);
      return orders.report(run, this::block).doOnSuccess(reported::complete);
    });

    TestObserver<Void> undeployed = vertx.rxUndeploy(first).test();
    firstRun.get().rxCancelled().test().await();
    assertThrows(TimeoutException.class, () -> secondRun.get(2, SECONDS));
    stepMayEnd.complete(null);

    undeployed.await().assertComplete();
    reported.get();
    assertEquals(List.of("orders/1", "orders/1", "orders/2"), steps);
    assertEquals("2", balsa.rxScan("reports/").blockingSingle().text());
  }

  @Test
  void anOrderIsNotRetriedAfterAPermanentRefusal() {
    orders.place("x".repeat(5_000), "tea").test().awaitDone(20, SECONDS).assertError(BalsaException.class);
  }

  @Test
  void anOrderIsNotRetriedOnAClosedClient() {
    balsa.rxClose().blockingAwait();

    orders.place("17", "tea").test().awaitDone(20, SECONDS).assertError(BalsaException.class);
  }

  /** Like a JDBC call, this step ignores both a disposal and an interrupt. */
  private void block(KeyValue order) {
    steps.add(order.keyText());
    stepHasBegun.complete(null);
    stepMayEnd.join();
  }

  private Completable blockingStep(KeyValue order) {
    return vertx.rxExecuteBlocking(() -> {
      block(order);
      return order;
    }).ignoreElement();
  }

  private String deployJob(BalsaClient client, Function<JobRun, Single<?>> work) {
    return vertx.getDelegate().deployVerticle(context -> {
      // So long a period that it does not end during the test.
      client.job("report", Duration.ofDays(365).toMillis()).schedule(run -> work.apply(run));
      return Future.succeededFuture();
    }).await();
  }

  private void assertIsHeld(String lock) {
    BalsaException refusal = assertThrows(BalsaException.class,
        () -> otherInstance.rxLock(lock, new LockOptions().setWaitMillis(1_000)).blockingGet());
    assertEquals(ErrorKinds.LOCK_TIMEOUT, refusal.kind());
  }

  private void assertIsFree(String lock) {
    otherInstance.rxLock(lock, new LockOptions().setWaitMillis(5_000)).flatMapCompletable(BalsaLock::rxUnlock).blockingAwait();
  }
}
