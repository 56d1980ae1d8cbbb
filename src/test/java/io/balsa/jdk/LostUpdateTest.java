package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.jdk.StockDatabase.Row;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Sells from a stock of 10 in JPA transactions, and checks that the stock falls by one for each
 * committed sale. The first two tests show what the database does without a lock.
 */
class LostUpdateTest {
  private static final Duration MOMENT = Duration.ofMillis(150);

  private static BalsaMember member;
  private static StockDatabase database;

  private final TransactionTemplate transactions = new TransactionTemplate(database.transactions());
  private final FencedLock lock = member.lock("stock");
  private final Row row = database.newRow();
  private final AtomicBoolean hasWorkBegun = new AtomicBoolean();

  /** When a transaction writes its sale, and so locks the row. */
  enum Write {
    AT_THE_COMMIT,
    AT_ONCE;

    void sell(Row row) {
      switch (this) {
        case AT_THE_COMMIT -> row.sell();
        case AT_ONCE -> row.sellAndFlush();
      }
    }
  }

  @BeforeAll
  static void start() {
    member = BalsaMember.startTemporary();
    database = new StockDatabase();
  }

  @AfterAll
  static void stop() {
    database.close();
    member.close();
  }

  @AfterEach
  void noLockIsLeft() {
    until("the queues are empty", () -> member.list("balsa/").isEmpty());
  }

  private void inTransaction(Runnable work) {
    transactions.executeWithoutResult(_ -> work.run());
  }

  /** Runs a transaction that starts other work, and waits for that work after the commit. */
  private void commitAndAwait(Supplier<CompletionStage<?>> work) {
    CompletionStage<?> started = transactions.execute(_ -> work.get());
    done(started);
  }

  private CompletableFuture<Void> inOtherTransaction(Runnable work) {
    return CompletableFuture.runAsync(() -> inTransaction(work), Thread.ofPlatform()::start);
  }

  private CompletableFuture<Void> sellWithCallAsync(FencedLock lock, Row row) {
    CompletionStage<Void> sale =
        lock.callAsync(
            _ -> {
              hasWorkBegun.set(true);
              return inOtherTransaction(row::sell);
            });
    return sale.toCompletableFuture();
  }

  @Test
  void withoutALockASaleIsLost() {
    inTransaction(
        () -> {
          row.sell();
          done(inOtherTransaction(row::sell));
        });

    assertThat(row.stock()).isEqualTo(9);
  }

  @Test
  void withoutALockASaleWaitsForTheRowAndThenOverwritesIt() {
    commitAndAwait(
        () -> {
          row.sellAndFlush();
          CompletableFuture<Void> rival = inOtherTransaction(row::sell);
          until("the rival waits for the row", database::hasRowLockWaiter);
          return rival;
        });

    assertThat(row.stock()).isEqualTo(9);
  }

  @Test
  void aTransactionSellsTwiceUnderTheLock() {
    inTransaction(
        () -> {
          lock.run(_ -> row.sell());
          lock.run(_ -> row.sell());
        });

    assertThat(row.stock()).isEqualTo(8);
  }

  @ParameterizedTest
  @EnumSource
  void aRivalSellsAfterTheCommit(Write write) {
    commitAndAwait(
        () -> {
          lock.run(_ -> write.sell(row));
          CompletableFuture<Void> rival = inOtherTransaction(() -> lock.run(_ -> row.sell()));
          never("the rival ends", MOMENT, rival::isDone);
          return rival;
        });

    assertThat(row.stock()).isEqualTo(8);
  }

  @ParameterizedTest
  @EnumSource
  void callAsyncSellsAfterTheCommit(Write write) {
    commitAndAwait(
        () -> {
          lock.run(_ -> write.sell(row));
          CompletableFuture<Void> later = sellWithCallAsync(lock, row);
          never("the work ends", MOMENT, later::isDone);
          return later;
        });

    assertThat(row.stock()).isEqualTo(8);
  }

  @ParameterizedTest
  @EnumSource
  void aTransactionThatWaitsInVainForCallAsyncCommitsOnlyItsOwnSale(Write write) {
    inTransaction(
        () -> {
          lock.run(_ -> write.sell(row));
          CompletableFuture<Void> later = sellWithCallAsync(lock, row);
          assertThatThrownBy(() -> later.get(MOMENT.toMillis(), TimeUnit.MILLISECONDS))
              .isInstanceOf(TimeoutException.class);
          assertThat(hasWorkBegun).isFalse();
        });

    noLockIsLeft();
    assertThat(row.stock()).isEqualTo(9);
  }

  /** Runs both cases together, because each takes 20 s. */
  @Test
  @Tag("extended")
  void aTransactionThatJoinsCallAsyncFailsAndSellsNothing() {
    Row flushed = database.newRow();

    List<CompletableFuture<Void>> deadlocked =
        List.of(sellAndJoin(Write.AT_THE_COMMIT, row), sellAndJoin(Write.AT_ONCE, flushed));

    until("both fail", () -> deadlocked.stream().allMatch(CompletableFuture::isDone));
    for (CompletableFuture<Void> transaction : deadlocked) {
      assertThat(Stores.failure(transaction).getCause())
          .hasMessageContaining("wait for callAsync or lockAsync only after the transaction")
          .isInstanceOfSatisfying(
              RefusedException.class,
              refusal -> assertThat(refusal.kind()).isEqualTo(ErrorKinds.LOCK_TIMEOUT));
    }
    noLockIsLeft();
    assertThat(List.of(row, flushed)).map(Row::stock).containsExactly(10, 10);
  }

  private CompletableFuture<Void> sellAndJoin(Write write, Row row) {
    FencedLock brief = member.lock(write.name(), Duration.ofSeconds(3));
    return inOtherTransaction(
        () -> {
          brief.run(_ -> write.sell(row));
          sellWithCallAsync(brief, row).join();
        });
  }

  @Test
  void aSaleUnderAHoldThatAnotherThreadClosesIsCommittedBeforeTheNextSale() {
    CompletableFuture<CompletionStage<Void>> next = new CompletableFuture<>();

    inTransaction(
        () -> {
          Hold hold = done(lock.tryLockAsync(Duration.ZERO).thenApply(Optional::orElseThrow));
          row.sell();
          done(CompletableFuture.runAsync(hold::close));
          assertThat(member.list("balsa/lock/stock/")).hasSize(1);
          next.complete(sellWithCallAsync(lock, row));
        });

    done(done(next));
    assertThat(row.stock()).isEqualTo(8);
  }

  @Test
  void aTransactionDoesNotTakeItsLockAgainWhileAnotherThreadsSaleIsUncommitted() {
    CompletableFuture<Void> hasSold = new CompletableFuture<>();
    CompletableFuture<Void> mayCommit = new CompletableFuture<>();

    inTransaction(
        () -> {
          Hold hold = done(lock.lockAsync());
          CompletableFuture<Void> worker =
              inOtherTransaction(
                  () -> {
                    row.sell();
                    hold.close();
                    hasSold.complete(null);
                    done(mayCommit);
                  });
          done(hasSold);
          boolean wasTakenEarly = lock.tryRun(Duration.ZERO, _ -> {});
          mayCommit.complete(null);
          done(worker);
          assertThat(wasTakenEarly).isFalse();
          lock.run(_ -> row.sell());
        });

    assertThat(row.stock()).isEqualTo(8);
  }

  @Test
  void aLostLockRollsTheSaleBack() {
    Runnable sale =
        () -> {
          lock.run(_ -> row.sell());
          member.deletePrefix("balsa/lock/stock/");
          done(inOtherTransaction(() -> lock.run(_ -> row.sell())));
          row.sell();
        };

    assertThatThrownBy(() -> inTransaction(sale)).isInstanceOf(LockLostException.class);

    assertThat(row.stock()).isEqualTo(9);
  }

  record Sold(Row row) {}

  record AfterSale(Consumer<Row> action) {
    @TransactionalEventListener
    void on(Sold event) {
      action.accept(event.row());
    }
  }

  /** Spring logs a listener's exception, so only the stock shows that the listener has worked. */
  @Test
  void aTransactionalEventListenerSellsUnderLockAsync() {
    Consumer<Row> sellAgain =
        sold -> {
          try (Hold _ = done(lock.lockAsync())) {
            done(inOtherTransaction(sold::sell));
          }
        };
    try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
      context.register(TransactionalEventListenerFactory.class);
      context.registerBean(AfterSale.class, () -> new AfterSale(sellAgain));
      context.refresh();

      inTransaction(
          () -> {
            context.publishEvent(new Sold(row));
            lock.run(_ -> row.sell());
          });
    }

    assertThat(row.stock()).isEqualTo(8);
  }

  @Test
  void anAfterCommitCallbackMayTakeAnotherLockAndStartCallAsync() {
    CompletableFuture<CompletionStage<Void>> later = new CompletableFuture<>();
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            done(member.lock("cache").lockAsync()).close();
            later.complete(sellWithCallAsync(lock, row));
          }
        };

    inTransaction(
        () -> {
          lock.run(_ -> row.sell());
          TransactionSynchronizationManager.registerSynchronization(callback);
        });

    done(done(later));
    assertThat(row.stock()).isEqualTo(8);
  }
}
