package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.jdk.Stores.failure;
import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.client.BalsaException;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where calls may block, and what an interrupt does to them. */
class BlockingTest {
  @TempMember(small = true)
  static TestMember member;

  @TempVertx static Vertx vertx;

  private FaultyProxy proxy;
  private BalsaStore store;

  @BeforeEach
  void connect() {
    proxy = FaultyProxy.start(vertx, member.port());
    store = BalsaStore.connect(proxy.url());
    store.get("connected");
  }

  @AfterEach
  void close() {
    store.close();
    proxy.stop();
  }

  @Test
  void aBlockingCallOnAnEventLoopIsRefusedAndHasNoEffect() {
    List<Runnable> calls =
        List.of(
            () -> store.put("loop", "v"),
            () -> store.lock("loop").lock(),
            () -> store.scan("").count(),
            () -> BalsaMember.start(new MemberSettings()),
            store::close);
    Context loop = vertx.getOrCreateContext();

    for (Runnable call : calls) {
      CompletableFuture<Throwable> thrown = new CompletableFuture<>();
      loop.runOnContext(none -> thrown.complete(catchThrowable(call::run)));
      assertThat(done(thrown))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("event loop", "vert.x-eventloop-thread-", "Async");
    }

    CompletableFuture<Optional<Item>> read = new CompletableFuture<>();
    loop.runOnContext(none -> store.getAsync("loop").thenAccept(read::complete));
    assertThat(done(read)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"vert.x-eventloop-thread-3", "nioEventLoopGroup-2-1"})
  void theEventLoopsOfOtherLibrariesAreRecognised(String name) {
    Stores.Running<Long> put =
        Stores.run(
            () -> {
              Thread.currentThread().setName(name);
              return store.put("k", "v");
            });

    assertThat(failure(put.result())).hasMessageContaining("event loop thread '" + name + "'");
  }

  @Test
  void aWorkerVerticleOfTheApplicationMayBlock() {
    DeploymentOptions worker = new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER);

    await(
        vertx.deployVerticle(context -> Future.succeededFuture(store.put("worker", "v")), worker));

    assertThat(store.get("worker")).isPresent();
  }

  @Test
  void anInterruptedWriteHasAnUnknownOutcome() {
    assertThat(interrupt(() -> store.put("k", "v")))
        .isInstanceOfSatisfying(
            OutcomeUnknownException.class, e -> assertThat(e.kind()).isEqualTo("interrupted"));
  }

  @Test
  void anInterruptedReadIsRefused() {
    assertThat(interrupt(() -> store.get("k")))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("interrupted"));
  }

  @Test
  void aThreadThatIsInterruptedAlreadySendsNothing() {
    Thread.currentThread().interrupt();
    Throwable failure = catchThrowable(() -> store.put("unsent", "v"));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).isInstanceOf(RefusedException.class);
    assertThat(store.get("unsent")).isEmpty();
  }

  @Test
  void closingEndsACallInFlightAndRefusesLaterOnes() {
    proxy.freeze();
    CompletionStage<Long> put = store.putAsync("k", "v");

    store.close();

    assertThat(failure(put)).isInstanceOf(BalsaException.class);
    assertThat(failure(store.getAsync("k"))).hasMessage("the client is closed");
    assertThatThrownBy(() -> store.put("k", "v"))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("client-closed"));
  }

  /** Interrupts a call that gets no response, and checks that the thread stays interrupted. */
  private Throwable interrupt(Runnable call) {
    proxy.freeze();
    Stores.Running<Throwable> running =
        Stores.run(
            () -> {
              Throwable failure = catchThrowable(call::run);
              assertThat(Thread.interrupted()).isTrue();
              return failure;
            });
    Await.until(() -> running.thread().getState() == Thread.State.WAITING);
    running.thread().interrupt();
    return done(running.result());
  }
}
