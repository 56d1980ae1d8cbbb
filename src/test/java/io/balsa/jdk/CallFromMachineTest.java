package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.Registration;
import io.balsa.client.ServiceInstance;
import io.balsa.client.WatchOptions;
import io.balsa.examples.Tally;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that calls from a state machine's thread fail at once and have no effect, with both the JDK
 * client and the Vert.x client.
 */
class CallFromMachineTest {
  private static final Duration TTL = Duration.ofSeconds(60);

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static TestMember member;

  @BeforeAll
  static void start() {
    member = TestMember.start(vertx, TestMember.small(directory).addMachine(new Tally()));
    await(member.client().machine(Tally.TYPE).submit(0L));
  }

  @Test
  void blockingCallsThrowAndTheirTwinsHaveFailedWhenTheyReturn() {
    try (BalsaStore store = BalsaStore.connect(member.url())) {
      MachineClient<Long, Long> tally = store.machine(Tally.TYPE);
      Hold hold = done(store.lock("held").lockAsync());
      long revision = store.put("before", "v");

      assertThrown(
          () -> store.put("k", "v"),
          () -> store.get("k"),
          () -> store.scan("k").forEach(item -> {}),
          () -> store.lock("free").lock(),
          () -> store.lock("free").lockInterruptibly(),
          () -> tally.submit(1L),
          hold::close,
          store::close);
      List<CompletionStage<?>> stages =
          inMachine(
              () ->
                  List.of(
                      store.putAsync("k", "v"),
                      store.leaseAsync(TTL),
                      store.lock("free").lockAsync(),
                      tally.submitAsync(1L),
                      tally.queryAsync(0L),
                      hold.closeAsync(),
                      store.closeAsync()));

      assertThat(stages)
          .allSatisfy(stage -> assertThat(stage).isCompletedExceptionally())
          .allSatisfy(stage -> assertRefused(Stores.failure(stage)));
      assertThat(hold.isHeld()).isTrue();
      assertThat(store.put("after", "v")).isEqualTo(revision + 1);
      hold.close();
    }
  }

  @Test
  void futuresOfTheVertxClientHaveFailedWhenTheyAreReturned() {
    BalsaClient client = member.client();
    BalsaClient session = await(client.exactlyOnce(60));
    io.balsa.client.Lease lease = await(client.lease(60));
    BalsaLock lock = await(client.lock("taken"));
    ServiceInstance instance = new ServiceInstance("i", "localhost", 1, new JsonObject());
    Registration registration = await(client.service("s").register(instance, 60));
    long revision = await(client.put("before", "v")).revision();

    List<Future<?>> futures =
        inMachine(
            () ->
                List.of(
                    client.put("k", "v"),
                    client.get("k"),
                    session.put("k", "v"),
                    client.machine(Tally.TYPE).submit(1L),
                    session.machine(Tally.TYPE).submit(1L),
                    client.machine(Tally.TYPE).query(0L),
                    client.watch(WatchOptions.ofPrefix("k")),
                    client.lease(60),
                    client.exactlyOnce(60),
                    client.lock("free"),
                    client
                        .election("e")
                        .campaign(Buffer.buffer("v"), new io.balsa.client.LockOptions()),
                    client.election("e").leader(),
                    client.counter("c").get(),
                    client.counter("c").add(1),
                    client.latch("l").trySet(1),
                    client.latch("l").await(),
                    client.service("s").instances(),
                    client.admin().status(),
                    lease.revoke(),
                    lock.unlock(),
                    registration.deregister(),
                    client.close(),
                    member.balsa().stop()));

    assertThat(futures).allSatisfy(future -> assertRefused(future.cause()));
    assertThat(lease.ended().isComplete()).isFalse();
    assertThat(await(client.put("after", "v")).revision()).isEqualTo(revision + 1);
  }

  @Test
  void noStreamOfTheVertxClientIsOpened() {
    BalsaClient client = member.client();

    assertThrown(
        () -> client.scan("k"),
        () -> client.mirror(WatchOptions.ofPrefix("k")),
        () -> client.election("e").observe(),
        () -> client.service("s").observe(),
        () -> client.admin().backup());
  }

  private static void assertThrown(ThrowingCallable... calls) {
    assertThat(calls).allSatisfy(call -> assertRefused(inMachine(() -> catchThrowable(call))));
  }

  private static void assertRefused(Throwable failure) {
    assertThat(failure)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("must not call a Balsa client", "State", "watch");
  }

  private static <T> T inMachine(Supplier<T> code) {
    return done(
        CompletableFuture.supplyAsync(
            code, task -> new Thread(task, "balsa-machine-tally").start()));
  }
}
