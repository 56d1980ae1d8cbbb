package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.Seed;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a caller who gives up on the stage of an asynchronous request leaves no lock. */
class GivingUpTheWaitTest {
  private static BalsaMember store;

  enum Request {
    LOCK,
    TRY_LOCK,
    PERMIT,
    CAMPAIGN,
    CALL;

    CompletionStage<?> send(AtomicBoolean hasRun) {
      return switch (this) {
        case LOCK -> store.lock("n").lockAsync();
        case TRY_LOCK -> store.lock("n").tryLockAsync(Duration.ofHours(1));
        case PERMIT -> store.semaphore("n", 1).acquireAsync();
        case CAMPAIGN -> store.election("n").campaignAsync("me");
        case CALL ->
            store
                .lock("n")
                .callAsync(hold -> CompletableFuture.completedFuture(hasRun.getAndSet(true)));
      };
    }

    Hold hold() {
      return (Hold) done((this == PERMIT || this == CAMPAIGN ? this : LOCK).send(null));
    }
  }

  enum Way {
    GET,
    GET_OF_DERIVED,
    INTERRUPTED_GET,
    OR_TIMEOUT,
    OR_TIMEOUT_OF_DERIVED,
    COMPLETE_ON_TIMEOUT_OF_DERIVED,
    CANCEL_OF_DERIVED;

    void giveUp(CompletableFuture<?> stage) throws Exception {
      CompletableFuture<String> derived = stage.thenApply(String::valueOf);
      switch (this) {
        case GET -> stage.get(10, MILLISECONDS);
        case GET_OF_DERIVED -> derived.get(10, MILLISECONDS);
        case INTERRUPTED_GET -> {
          Thread.currentThread().interrupt();
          stage.get();
        }
        case OR_TIMEOUT -> stage.orTimeout(10, MILLISECONDS).join();
        case OR_TIMEOUT_OF_DERIVED -> derived.orTimeout(10, MILLISECONDS).join();
        case COMPLETE_ON_TIMEOUT_OF_DERIVED ->
            throw new TimeoutException(derived.completeOnTimeout("late", 10, MILLISECONDS).join());
        case CANCEL_OF_DERIVED -> {
          derived.cancel(false);
          derived.join();
        }
      }
    }
  }

  @BeforeAll
  static void start() {
    store = BalsaMember.startTemporary();
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  static Stream<Arguments> requestsAndWays() {
    return Stream.of(Request.values())
        .flatMap(request -> Stream.of(Way.values()).map(way -> Arguments.of(request, way)));
  }

  private static void awaitEmptyQueue() {
    until("the queue is empty", () -> store.list("balsa/").isEmpty());
  }

  @ParameterizedTest
  @MethodSource("requestsAndWays")
  void givingUpWithdrawsTheRequest(Request request, Way way) {
    AtomicBoolean hasRun = new AtomicBoolean();
    Hold holder = request.hold();
    CompletableFuture<?> waiting = request.send(hasRun).toCompletableFuture();

    assertThatThrownBy(() -> way.giveUp(waiting)).isInstanceOf(Exception.class);

    until("the request fails", waiting::isCompletedExceptionally);
    holder.close();
    awaitEmptyQueue();
    assertThat(hasRun).isFalse();
  }

  @Test
  void aLoopThatPollsFailsAtItsSecondTryAndLearnsTheRemedy() {
    Hold holder = Request.LOCK.hold();
    CompletableFuture<Hold> waiting = store.lock("n").lockAsync().toCompletableFuture();

    assertThatThrownBy(() -> waiting.get(1, MILLISECONDS)).isInstanceOf(TimeoutException.class);

    assertThatThrownBy(() -> waiting.get(1, MILLISECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("tryLockAsync");
    holder.close();
  }

  @Test
  void aGrantThatRacesWithTheTimeoutIsEitherReceivedOrReleased() throws Exception {
    Random random = new Random(Seed.of(GivingUpTheWaitTest.class));
    for (int i = 0; i < 200; i++) {
      CompletableFuture<Hold> request = store.lock("n").lockAsync().toCompletableFuture();
      try (Hold hold = request.get(random.nextInt(2_000), MICROSECONDS)) {
        assertThat(store.txn(new Txn().when(hold.held())).succeeded()).isTrue();
      } catch (TimeoutException e) {
        until("the request fails", request::isCompletedExceptionally);
      }
    }

    awaitEmptyQueue();
  }

  @Test
  void givingUpAfterTheGrantReleasesNothing() {
    CompletableFuture<Hold> request = store.lock("n").lockAsync().toCompletableFuture();
    CompletableFuture<Object> work = request.thenCompose(hold -> new CompletableFuture<>());
    try (Hold hold = request.join()) {
      assertThatThrownBy(() -> work.get(1, MILLISECONDS)).isInstanceOf(TimeoutException.class);
      assertThat(work.cancel(false)).isTrue();
      assertThat(request.cancel(false)).isFalse();

      never("the lock is released", Duration.ofMillis(100), () -> !hold.isHeld());
    }
  }

  @Test
  void workThatHasBegunCanBePolled() {
    CompletableFuture<Hold> begun = new CompletableFuture<>();
    CompletableFuture<String> work = new CompletableFuture<>();
    CompletableFuture<String> call =
        store
            .lock("n")
            .callAsync(
                hold -> {
                  begun.complete(hold);
                  return work;
                })
            .toCompletableFuture();
    Hold hold = done(begun);

    assertThatThrownBy(() -> call.get(1, MILLISECONDS)).isInstanceOf(TimeoutException.class);

    assertThat(hold.isHeld()).isTrue();
    work.complete("done");
    assertThat(done(call)).isEqualTo("done");
  }
}
