package io.balsa.spring;

import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.LockLostException;
import io.balsa.kit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.integration.util.CheckedCallable;

@Tag("extended")
class ExecuteLockedTest {
  private static final String QUEUE = "balsa/lock/k/";

  private final BalsaMember member = BalsaMember.startTemporary();
  private final BalsaStore session = member.exactlyOnce(Duration.ofMinutes(1));
  private final BalsaLockRegistry locks = new BalsaLockRegistry(session);

  @AfterEach
  void close() {
    member.close();
  }

  private <T> T execute(boolean isTimed, CheckedCallable<T, Exception> work) throws Exception {
    return isTimed ? locks.executeLocked("k", Await.LIMIT, work) : locks.executeLocked("k", work);
  }

  private Hold heldByAnother() {
    Hold hold = member.lock("k").lockAsync().toCompletableFuture().join();
    var _ = hold.lost().thenRun(hold::close);
    return hold;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void closingTheStoreWaitsForTheWork(boolean isTimed) {
    CompletableFuture<String> work = new CompletableFuture<>();
    FutureTask<String> call = new FutureTask<>(() -> execute(isTimed, work::join));
    new Thread(call).start();
    until(() -> work.getNumberOfDependents() > 0);

    CompletionStage<Void> closed = session.closeAsync();
    never("the close ends", Duration.ofMillis(500), closed.toCompletableFuture()::isDone);
    assertThat(member.lock("k").tryLock()).isFalse();

    work.complete("done");
    assertThat(call).succeedsWithin(Await.LIMIT).isEqualTo("done");
    assertThat(closed).succeedsWithin(Await.LIMIT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void isReentrantAndPassesOnWhatTheWorkThrows(boolean isTimed) throws Exception {
    IOException failure = new IOException("of the work");

    assertThat(execute(isTimed, () -> execute(isTimed, () -> locks.obtain("k").holdCount())))
        .isEqualTo(2);
    assertThatThrownBy(
            () ->
                execute(
                    isTimed,
                    () -> {
                      throw failure;
                    }))
        .isSameAs(failure);
    assertThat(member.list(QUEUE)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anInterruptDuringTheWaitIsAnInterruptedException(boolean isTimed) {
    heldByAnother();
    FutureTask<Boolean> call =
        new FutureTask<>(
            () -> {
              assertThatThrownBy(() -> execute(isTimed, () -> "ran"))
                  .isInstanceOf(InterruptedException.class);
              return Thread.currentThread().isInterrupted();
            });
    Thread waiter = new Thread(call);
    waiter.start();
    until(() -> member.list(QUEUE).size() == 2);

    waiter.interrupt();

    assertThat(call).succeedsWithin(Await.LIMIT).isEqualTo(false);
  }

  @Test
  void aLockThatIsNotAcquiredInTimeIsATimeout() {
    heldByAnother();

    assertThatThrownBy(() -> locks.executeLocked("k", Duration.ofMillis(1), () -> {}))
        .isInstanceOf(TimeoutException.class)
        .hasMessage("The lock [k] was not acquired in time: PT0.001S");
  }

  @Test
  void aLostLockTakesPrecedenceOverTheFailureOfTheWork() {
    IOException failure = new IOException("of the work");

    assertThatThrownBy(
            () ->
                execute(
                    false,
                    () -> {
                      member.delete(member.list(QUEUE).get(0).key());
                      locks.obtain("k").lost().toCompletableFuture().join();
                      throw failure;
                    }))
        .isInstanceOf(LockLostException.class)
        .hasSuppressedException(failure);
  }
}
