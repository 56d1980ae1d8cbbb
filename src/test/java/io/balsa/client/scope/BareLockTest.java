package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.Scope;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests, in virtual time, that a close never passes a lock on under a running holder. */
class BareLockTest {
  private static final Buffer ME = Buffer.buffer("me");

  private final ClientCluster cluster = new ClientCluster(Seed.of(BareLockTest.class));
  private final BalsaClient client = cluster.client();
  private final BalsaClient other = cluster.client();
  private final LogLines log = LogLines.of(Acquisition.class.getPackage());

  enum Kind {
    LOCK("lock=n"),
    READ_LOCK("lock=n"),
    PERMIT("semaphore=n"),
    LEADERSHIP("election=n");

    final String logged;

    Kind(String logged) {
      this.logged = logged;
    }

    Future<BalsaLock> acquire(BalsaClient client) {
      LockOptions options = new LockOptions();
      return switch (this) {
        case LOCK -> client.lock("n");
        case READ_LOCK -> client.readLock("n", options);
        case PERMIT -> client.permit("n", 1, options);
        case LEADERSHIP -> client.election("n").campaign(ME, options).map(BalsaLock.class::cast);
      };
    }

    Future<BalsaLock> succeed(BalsaClient client) {
      return (this == READ_LOCK ? LOCK : this).acquire(client);
    }
  }

  @AfterEach
  void closeLog() {
    log.close();
  }

  private String kindOf(Future<?> failing) {
    return ((BalsaException) cluster.failure(failing)).kind();
  }

  @ParameterizedTest
  @EnumSource
  void theHolderIsToldFirstAndTheLockPassesOnWhenItLetsGo(Kind kind) {
    BalsaLock lock = cluster.await(kind.acquire(client));
    Future<BalsaLock> successor = kind.succeed(other);

    Future<Void> closed = client.close();

    assertThat(kindOf(lock.ended())).isEqualTo("client-closed");
    assertThat(lock.isCancelled()).isTrue();
    cluster.advance(9_000);
    assertThat(successor.isComplete()).isFalse();
    assertThat(closed.isComplete()).isFalse();
    cluster.await(client.put("balsa/last", "words"));

    assertThat(cluster.millisUntil(Future.all(lock.unlock(), closed, successor))).isLessThan(500);
    assertThat(log.find("WARN")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aHolderThatNeverLetsGoLosesItsLockAsAfterACrash(Kind kind) {
    cluster.await(kind.acquire(client));
    String lease = cluster.await(client.lease(60)).id();
    cluster.await(client.put("balsa/registered", "yes", new PutOptions().setLeaseId(lease)));
    Future<BalsaLock> successor = kind.succeed(other);

    assertThat(cluster.millisUntil(client.close())).isBetween(9_900L, 10_500L);

    assertThat(log.find("WARN")).singleElement().asString().endsWith(kind.logged);
    assertThat(cluster.await(other.get("balsa/registered"))).isNull();
    assertThat(cluster.millisUntil(successor)).isBetween(6_000L, 11_000L);
  }

  @Test
  void aTransactionKeepsItsLockIfItsOverdueWorkEndsJustBeforeTheClose() {
    InternalClient internal = InternalClient.of(client);
    HoldRequest request = internal.lockRequest("n", /* isRead= */ false, new LockOptions());
    Acquisition lock =
        cluster.await(request.acquire(/* isScoped= */ true, Promise.promise().future()));
    lock.joinTransaction();
    Future<BalsaLock> successor = other.lock("n");
    cluster.await(internal.drain());

    lock.lose(ClientErrors.closed()); // The JDK API refuses calls from here on.
    lock.letGo();
    lock.endWork();
    cluster.await(client.close());

    assertThat(cluster.millisUntil(successor)).isBetween(6_000L, 11_000L);
  }

  @Test
  void allHoldersTogetherDelayTheCloseByOneTimeToLive() {
    BalsaClient session = cluster.await(client.exactlyOnce(10));
    for (String name : List.of("a", "b", "c")) {
      cluster.await(client.lock(name));
      cluster.await(session.lock("session-" + name));
    }

    assertThat(cluster.millisUntil(client.close())).isBetween(9_900L, 10_500L);
    assertThat(log.find("WARN")).hasSize(6);
  }

  @Test
  void aLongTimeToLiveDelaysTheCloseByThirtySeconds() {
    cluster.await(client.lock("n", new LockOptions().setTtlSeconds(600)));
    Future<BalsaLock> successor = other.lock("n");

    assertThat(cluster.millisUntil(client.close())).isBetween(29_900L, 30_500L);

    cluster.advance(60_000);
    assertThat(successor.isComplete()).isFalse();
  }

  @Test
  void aWaiterOfTheClosingClientDoesNotTakeOver() {
    BalsaLock lock = cluster.await(client.lock("n"));
    Future<BalsaLock> waiter = client.lock("n");
    lock.ended().onFailure(closing -> lock.unlock());

    assertThat(cluster.millisUntil(client.close())).isLessThan(500);

    assertThat(kindOf(waiter)).isEqualTo("client-closed");
    assertThat(cluster.millisUntil(other.lock("n"))).isLessThan(500);
  }

  @Test
  void cancelledWorkCanStillTakeALockToCleanUp() {
    Promise<Void> begun = Promise.promise();
    Promise<Boolean> wasCancelled = Promise.promise();
    client.withLock(
        "work",
        work -> {
          begun.complete();
          return work.ended()
              .recover(closing -> cluster.delay(100))
              .compose(none -> client.lock("clean-up"))
              .onSuccess(lock -> wasCancelled.complete(lock.isCancelled()))
              .compose(BalsaLock::unlock);
        });
    cluster.await(begun.future());

    assertThat(cluster.millisUntil(client.close())).isLessThan(1_000);
    assertThat(wasCancelled.future().result()).isFalse();
  }

  @Test
  void everyHolderSeesAPauseBeyondItsTimeToLiveBeforeAnyTimerFires() {
    Promise<BalsaLock> scoped = Promise.promise();
    Promise<Scope> leader = Promise.promise();
    Promise<Scope> run = Promise.promise();
    Future<Void> forever = Promise.<Void>promise().future();
    client.withLock("scoped", lock -> keep(lock, scoped, forever));
    client.election("led").whileLeading(ME, scope -> keep(scope, leader, forever));
    client.job("job", 3_600_000).schedule(scope -> keep(scope, run, forever));
    List<BooleanSupplier> checks =
        List.of(
            cluster.await(client.lock("bare"))::isCancelled,
            cluster.await(client.election("bare").campaign(ME, new LockOptions()))::isCancelled,
            cluster.await(scoped.future())::isCancelled,
            cluster.await(leader.future())::isCancelled,
            cluster.await(run.future())::isCancelled);
    assertThat(checks).noneMatch(BooleanSupplier::getAsBoolean);

    cluster.pause(16_000);
    cluster.advance(15_000);

    assertThat(checks).allMatch(BooleanSupplier::getAsBoolean);
  }

  private static <T> Future<Void> keep(T handle, Promise<T> kept, Future<Void> work) {
    kept.tryComplete(handle);
    return work;
  }
}
