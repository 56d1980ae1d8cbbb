package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.jdk.Stores.next;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests threads, interrupts, completion stages and exceptions in the JDK API's scoped calls, which
 * run work under a lock, while leading, or once per period.
 */
class ScopedCallsTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static BalsaMember balsa;

  private final String name = "n" + NAMES.incrementAndGet();
  private final FencedLock lock = balsa.lock(name);
  private final IOException bug = new IOException("a bug");

  @BeforeAll
  static void start() {
    balsa = BalsaMember.startTemporary();
  }

  @AfterAll
  static void stop() {
    balsa.close();
  }

  private void fail(Object scope) throws IOException {
    throw bug;
  }

  private int keys() {
    return balsa.list("balsa/lock/" + name + "/").size();
  }

  @Test
  void aLockIsReentrantInItsScopeAndReleasedHoweverThatEnds() {
    long token = lock.call(outer -> lock.call(Hold::fencingToken) - outer.fencingToken());

    assertThat(token).isZero();
    assertThatThrownBy(() -> lock.run(this::fail)).isSameAs(bug);
    assertThat(lock.holdCount()).isZero();
    assertThat(keys()).isZero();
  }

  @Test
  void workThatHasReenteredCannotReleaseTheOuterHold() {
    lock.run(
        outer -> {
          lock.run(Hold::close);
          lock.run(inner -> done(inner.closeAsync()));

          assertThat(outer.isHeld()).isTrue();
          assertThat(keys()).isOne();
        });

    assertThat(keys()).isZero();
  }

  @Test
  void workThatHasClosedItsHoldCannotReenter() {
    lock.run(
        hold -> {
          hold.close();

          assertThatThrownBy(lock::tryLock).isExactlyInstanceOf(IllegalMonitorStateException.class);
          assertThatThrownBy(() -> lock.run(this::fail)).hasMessageContaining("closed the hold");
        });

    assertThat(lock.call(Hold::isHeld)).isTrue();
  }

  @Test
  void aNestedRunDoesNotHideThatItsThreadIsAtWork() {
    BalsaStore session = balsa.exactlyOnce(Duration.ofMinutes(1));
    FencedLock own = session.lock(name);

    own.run(
        hold -> {
          own.run(nested -> {});
          session.close();
          assertThat(keys()).isOne();
        });

    until(() -> keys() == 0);
  }

  @Test
  void aLossIsThrownAfterTheWorkAndDoesNotHideWhatTheWorkThrew() {
    Work<Hold, RuntimeException> lose = hold -> balsa.deletePrefix("balsa/lock/" + name + "/");

    assertThatThrownBy(() -> lock.run(lose)).isInstanceOf(LockLostException.class);
    assertThatThrownBy(
            () ->
                lock.run(
                    hold -> {
                      lose.run(hold);
                      fail(hold);
                    }))
        .isSameAs(bug);
    assertThat(bug.getSuppressed()).hasOnlyElementsOfType(LockLostException.class).hasSize(1);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void workDoesNotRunWithoutTheLock() throws IOException {
    try (Hold other = done(lock.lockAsync())) {
      assertThat(lock.tryRun(Duration.ZERO, this::fail)).isFalse();
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> lock.run(this::fail)).isInstanceOf(RefusedException.class);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(other.isHeld()).isTrue();
    }
    assertThat(lock.tryRun(Duration.ZERO, hold -> assertThat(keys()).isOne())).isTrue();
  }

  @Test
  void noTimeoutOnAChainLeaksTheLock() {
    Hold first = done(lock.lockAsync());
    CompletionStage<Long> withdrawn = lock.callAsync(hold -> balsa.putAsync(name, "withdrawn"));
    CompletionStage<Long> chained = lock.callAsync(hold -> balsa.putAsync(name + "-chained", ""));
    withdrawn.toCompletableFuture().completeExceptionally(new TimeoutException());
    chained.thenApply(String::valueOf).toCompletableFuture().cancel(false);

    first.close();

    assertThat(Stores.failure(chained)).isInstanceOf(RefusedException.class);
    until(() -> keys() == 0);
    assertThat(balsa.list(name)).noneMatch(item -> item.key().matches(name + "(-chained)?"));
  }

  @Test
  void asynchronousWorkFailsAsItDidOrByItsLoss() {
    assertThat(Stores.failure(lock.callAsync(hold -> CompletableFuture.failedFuture(bug))))
        .isSameAs(bug);
    assertThat(Stores.failure(lock.callAsync(hold -> null)))
        .isInstanceOf(NullPointerException.class);
    assertThat(
            Stores.failure(lock.callAsync(hold -> balsa.deletePrefixAsync("balsa/lock/" + name))))
        .isInstanceOf(LockLostException.class);
    assertThat(keys()).isZero();
  }

  @Test
  void closingALeaderInterruptsItsWorkAndResignsAfterThat() throws InterruptedException {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    Routine leader =
        balsa
            .election(name)
            .whileLeading(
                "me",
                scope -> {
                  try {
                    events.add("leads");
                    new LinkedBlockingQueue<>().take();
                  } catch (InterruptedException e) {
                    events.add("held " + balsa.txn(new Txn().when(scope.held())).succeeded());
                  }
                });
    assertThat(next(events)).isEqualTo("leads");

    leader.close();

    assertThat(events).containsExactly("held true");
    assertThat(balsa.election(name).leader()).isEmpty();
  }

  @Test
  void workMayCloseItsOwnRoutine() {
    CompletableFuture<Routine> routine = new CompletableFuture<>();
    CompletableFuture<Scope> cancelled = new CompletableFuture<>();
    Work<Scope, Exception> work =
        scope -> {
          routine.get().close();
          scope.cancelled().thenRun(() -> cancelled.complete(scope));
          scope.awaitCancellation();
        };

    routine.complete(balsa.election(name).whileLeading("me", work));

    assertThat(done(cancelled).isCancelled()).isTrue();
    done(done(routine).closeAsync());
  }

  @Test
  void closingTheStoreInterruptsItsRoutines() throws InterruptedException {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    BalsaMember own = BalsaMember.startTemporary();
    Routine routine =
        own.job(name, YEAR)
            .schedule(
                run -> {
                  try {
                    events.add("runs");
                    new LinkedBlockingQueue<>().take();
                  } finally {
                    events.add("cancelled " + run.isCancelled());
                  }
                });
    assertThat(next(events)).isEqualTo("runs");

    own.close();

    assertThat(next(events)).isEqualTo("cancelled true");
    routine.close();
    assertThatThrownBy(() -> own.job(name, YEAR).schedule(this::fail))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void aTriggeredJobRunsOnTheCallersThreadUntilItHasSucceeded() throws IOException {
    ZoneId zone = ZoneId.of("Asia/Kolkata");
    Job job = balsa.job(name, YEAR).zone(zone).ttl(Duration.ofSeconds(30));
    Thread caller = Thread.currentThread();

    assertThatThrownBy(() -> job.runIfDue(this::fail)).isSameAs(bug);
    assertThatThrownBy(() -> job.runIfDue(run -> balsa.deletePrefix("balsa/job/" + name + "/")))
        .isInstanceOf(OutcomeUnknownException.class);
    boolean ran =
        job.runIfDue(
            run -> {
              assertThat(Thread.currentThread()).isSameAs(caller);
              assertThat(run.periodStart().atZone(zone).toLocalTime()).isEqualTo("00:00");
            });

    assertThat(ran).isTrue();
    assertThat(job.runIfDue(this::fail)).isFalse();
  }
}
