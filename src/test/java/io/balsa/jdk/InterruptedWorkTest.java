package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.jdk.Stores.next;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.scope.HeldScope;
import io.balsa.kit.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the interrupt of a routine's thread means for a job's period and for a clean-up. */
class InterruptedWorkTest {
  private static final Duration YEAR = Duration.ofDays(366);

  enum Stop {
    CLOSE_ROUTINE,
    SUSPEND_GROUP,
    CLOSE_STORE
  }

  private final BalsaMember balsa = BalsaMember.startTemporary();
  private final BlockingQueue<Thread> workers = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    balsa.close();
  }

  /** Returns normally with the interrupt status set, like a loop that catches its exceptions. */
  private void returnAtInterrupt() {
    workers.add(Thread.currentThread());
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.park();
    }
  }

  @ParameterizedTest
  @EnumSource
  void anInterruptedRunIsRepeatedAlthoughItReturnsNormally(Stop stop) throws InterruptedException {
    try (LogLines log = LogLines.of(HeldScope.class.getPackage());
        BalsaStore session = balsa.exactlyOnce(Duration.ofMinutes(1))) {
      RoutineGroup group = new RoutineGroup();
      Routine routine = session.job("j", YEAR).maxAttempts(1).schedule(run -> returnAtInterrupt());
      group.add(routine);
      next(workers);

      switch (stop) {
        case CLOSE_ROUTINE -> routine.close();
        case SUSPEND_GROUP -> group.suspend();
        case CLOSE_STORE -> done(session.closeAsync());
      }

      CompletableFuture<Integer> attempt = new CompletableFuture<>();
      balsa.job("j", YEAR).maxAttempts(1).schedule(run -> attempt.complete(run.attempt()));
      assertThat(done(attempt)).isOne();
      assertThat(log.count("INFO", "will be repeated", "job=j")).isOne();
    }
  }

  enum OwnClose {
    ROUTINE,
    ROUTINE_ASYNC,
    STORE,
    STORE_ASYNC;

    void close(Routine routine, BalsaStore store) {
      switch (this) {
        case ROUTINE -> routine.close();
        case ROUTINE_ASYNC -> routine.closeAsync();
        case STORE -> store.close();
        case STORE_ASYNC -> store.closeAsync();
      }
    }
  }

  /** Schedules work that gets its own routine, and returns whether its first run was recorded. */
  private boolean isRecorded(BalsaStore store, BiConsumer<Routine, JobRun> work) {
    CompletableFuture<Routine> routine = new CompletableFuture<>();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    routine.complete(
        store
            .job("j", YEAR)
            .schedule(
                run -> {
                  work.accept(routine.join(), run);
                  ended.complete(null);
                }));
    done(ended);
    until("the lock is released", () -> balsa.list("balsa/job/j/lock/").isEmpty());
    return balsa.job("j").info().lastDone().isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void aRunThatClosesItsOwnRoutineOrStoreIsInterruptedAndDone(OwnClose own) {
    BalsaStore session = balsa.exactlyOnce(Duration.ofMinutes(1));

    assertThat(
            isRecorded(
                session,
                (routine, run) -> {
                  own.close(routine, session);
                  returnAtInterrupt();
                }))
        .isTrue();
  }

  @Test
  void aRunThatClosesItsOwnMemberIsDone(@TempDir Path directory) {
    MemberSettings settings =
        new MemberSettings().dataDir(directory).listenPeerUrl("none").listenClientUrls("none");
    BalsaMember own = BalsaMember.start(settings);
    own.job("j", YEAR)
        .schedule(
            run -> {
              own.close();
              returnAtInterrupt();
            });
    until(() -> !workers.isEmpty());
    own.close();

    try (BalsaMember restarted = BalsaMember.start(settings)) {
      assertThat(restarted.job("j").info().lastDone()).isPresent();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunThatObservesItsOwnCloseIsNotDone(boolean consumesInterrupt) {
    BiConsumer<Routine, JobRun> work =
        (routine, run) -> {
          routine.close();
          returnAtInterrupt();
          assertThat(consumesInterrupt ? Thread.interrupted() : run.isCancelled()).isTrue();
        };

    assertThat(isRecorded(balsa, work)).isFalse();
  }

  @Test
  void aRunThatAnotherThreadHasCancelledIsNotDoneByClosingItsRoutineToo() {
    BiConsumer<Routine, JobRun> work =
        (routine, run) -> {
          var _ = CompletableFuture.runAsync(routine::closeAsync);
          returnAtInterrupt();
          routine.close();
        };

    assertThat(isRecorded(balsa, work)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunThatItsTimeoutInterruptsFailsAlthoughItReturnsNormally(boolean closesItsRoutine) {
    Job job = balsa.job("j", YEAR).timeout(Duration.ofMillis(20)).maxAttempts(1);
    CompletableFuture<Routine> routine = new CompletableFuture<>();

    routine.complete(
        job.schedule(
            run -> {
              returnAtInterrupt();
              if (closesItsRoutine) {
                routine.join().close();
              }
            }));

    until(() -> job.info().lastFailure().isPresent() || job.info().lastDone().isPresent());
    assertThat(job.info().lastDone()).isEmpty();
    assertThat(job.info().lastFailure().orElseThrow().message()).contains("timeout of 20 ms");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCleanUpAfterAwaitCancellationIsNotInterrupted(boolean interruptArrivesFirst)
      throws InterruptedException {
    for (int round = 0; round < 20; round++) {
      CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
      Work<Scope, InterruptedException> work =
          scope -> {
            try {
              if (interruptArrivesFirst) {
                returnAtInterrupt();
              } else {
                workers.add(Thread.currentThread());
              }
              scope.awaitCancellation();
              scope.awaitCancellation(); // A second call has no interrupt to wait for.
              balsa.put("cleaned", "yes"); // A late interrupt makes this call fail.
              isInterrupted.complete(Thread.currentThread().isInterrupted());
            } finally {
              isInterrupted.complete(true);
            }
          };
      Routine leader = balsa.election("e").whileLeading("me", work);
      next(workers);

      leader.close();

      assertThat(done(isInterrupted)).isFalse();
    }
  }

  @Test
  void awaitCancellationThrowsAtAnInterruptThatIsNoCancellation() throws InterruptedException {
    CompletableFuture<Boolean> isCancelled = new CompletableFuture<>();
    balsa
        .election("e")
        .whileLeading(
            "me",
            scope -> {
              workers.add(Thread.currentThread());
              try {
                scope.awaitCancellation();
              } catch (InterruptedException expected) {
                isCancelled.complete(scope.isCancelled());
              }
            });

    next(workers).interrupt();

    assertThat(done(isCancelled)).isFalse();
  }
}
