package io.balsa.jdk;

import io.balsa.client.KeyValue;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.scope.Acquisition;
import io.balsa.client.scope.HoldState;
import io.balsa.client.spi.InternalClient;
import io.balsa.transaction.SpringTransaction;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tenure of an exclusive or write lock, which also reports the events of Spring transactions. A
 * transaction keeps the lock if the lock is taken or released while that transaction is open, so
 * that the next holder sees what was committed. A lock that is lost before the commit makes the
 * commit fail.
 *
 * <p>This class is thread-safe.
 */
final class TransactionalLock extends Tenure {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionalLock.class);

  private final InternalClient client;
  private final String name;
  private final String storedName;
  private volatile List<Keeper> keepers = List.of(); // Oldest first. Written while holding "this".
  private boolean hasQueue; // Whether a keeper's thread has had to wait. Guarded by this.
  private volatile boolean isLent; // From lendToWork until that work unlocks.
  private SequencedSet<Waiter> waiters; // Null before the first. Confined to the loop.

  /** How long a thread's open transaction has kept the lock while the work had unlocked it. */
  record Keeping(String thread, long millis) {}

  /** A request of a keeper's thread; see {@link #inTurn}. */
  private record Waiter(Supplier<Optional<Future<Hold>>> attempt, Promise<Hold> outcome) {}

  /** Must be called on the loop. */
  TransactionalLock(
      Loop loop, InternalClient client, String name, String stored, Acquisition acquisition) {
    super(loop, acquisition);
    this.client = client;
    this.name = name;
    this.storedName = stored;
  }

  @Override
  synchronized void joinTransaction() {
    if (!state().canBeKept()) {
      return;
    }
    SpringTransaction transaction = SpringTransaction.current().orElse(null);
    if (transaction != null && keepers.stream().noneMatch(each -> each.belongsTo(transaction))) {
      Keeper keeper = new Keeper(transaction);
      if (transaction.add(keeper)) {
        acquisition.joinTransaction();
        keepers = Stream.concat(keepers.stream(), Stream.of(keeper)).toList();
        loop.keptLocks().put(storedName, this);
      }
    }
  }

  @Override
  synchronized void letGo() {
    super.letGo();
    isLent = false;
    if (!keepers.isEmpty()) {
      updateClocks();
      loop.run(this::offerTurn);
    }
  }

  @Override
  synchronized boolean requestDowngrade() {
    joinTransaction();
    boolean isDue = super.requestDowngrade();
    updateClocks();
    return isDue;
  }

  /**
   * Notes that asynchronous work has the lock beside the transaction. That work has not seen the
   * transaction's writes, so it could undo them if they were committed before it ends.
   */
  void lendToWork() {
    isLent = true;
  }

  private void checkNotLent() {
    if (isLent) {
      throw new IllegalStateException(
          "the transaction cannot commit, because it took the lock '"
              + name
              + "' again asynchronously, and that hold is still open. Another thread could use it to overwrite what the transaction wrote: close the hold before the transaction's method returns, or use callAsync and do not wait for it");
    }
  }

  LockLostException lostError() {
    return lostError(name);
  }

  /** Returns whether a transaction of the thread keeps the lock. */
  boolean isKeptBy(Thread thread) {
    return keepers.stream().anyMatch(keeper -> keeper.thread.equals(thread));
  }

  /**
   * Works like {@link #takeAgain} on the caller's thread. Once such a call has found the lock in
   * use, all later calls queue on the loop, so that none overtakes it.
   */
  synchronized Optional<Hold> takeAgainAtOnce(boolean isRead, boolean isScoped, Throwable site) {
    if (!isKeptBy(Thread.currentThread())) {
      return Optional.empty();
    }
    checkNotLost(name);
    if (isScoped) {
      checkAdmitsWork();
    }
    Optional<Hold> again = hasQueue ? Optional.empty() : takeAgain(isRead, isScoped, site);
    hasQueue = again.isEmpty();
    return again;
  }

  /**
   * Returns a new hold, if the work has unlocked and only transactions keep the lock.
   *
   * @param isRead whether the hold is for a reader, and so is downgraded after the transaction
   */
  synchronized Optional<Hold> takeAgain(boolean isRead, boolean isScoped, Throwable site) {
    if (!state().isOnlyKept(/* fromReader= */ false)) {
      return Optional.empty();
    }
    Hold hold = new Hold(this);
    acquisition.holder().unbind();
    acquisition.holder().guard(hold, storedName, site);
    acquisition.retake(isRead);
    if (isScoped) {
      acquisition.beginWork();
    }
    updateClocks();
    return Optional.of(hold);
  }

  /**
   * Queues a request behind the earlier ones. Only the first is attempted, whenever the work
   * unlocks, a transaction ends or the lock is in danger. Must be called on the loop.
   *
   * @param attempt returns the request's outcome, or nothing if the request must go on waiting
   */
  Future<Hold> inTurn(Supplier<Optional<Future<Hold>>> attempt, Future<?> giveUp) {
    if (waiters == null) {
      waiters = new LinkedHashSet<>();
      acquisition.alarm().onComplete((_, _) -> loop.run(this::offerTurn));
    }
    Waiter waiter = new Waiter(attempt, Promise.promise());
    waiters.add(waiter);
    offerTurn();
    giveUp.onComplete((_, _) -> loop.run(() -> withdraw(waiter)));
    return waiter.outcome().future();
  }

  private void withdraw(Waiter waiter) {
    if (waiters.remove(waiter)) {
      waiter.outcome().fail(ClientErrors.lockBusy());
    }
  }

  private void offerTurn() {
    while (waiters != null && !waiters.isEmpty()) {
      Optional<Future<Hold>> outcome = waiters.getFirst().attempt().get();
      if (outcome.isEmpty()) {
        return;
      }
      outcome.get().onComplete(waiters.removeFirst().outcome());
    }
  }

  /** Describes the oldest transaction, if only transactions keep a reader or a writer waiting. */
  synchronized Optional<Keeping> keeping(boolean fromReader) {
    return keepers.isEmpty() || !state().reliesOnLease() || !state().isOnlyKept(fromReader)
        ? Optional.empty()
        : Optional.of(keepers.getFirst().keeping());
  }

  private void updateClocks() {
    keepers.forEach(keeper -> keeper.runClock(state().isOnlyKept(/* fromReader= */ true)));
  }

  @Override
  public long check() {
    if (!keepers.isEmpty()) {
      loop.run(this::warnOfLongKeeping); // A logger may block, which the watchdog must not.
    }
    return super.check();
  }

  /** Other instances wait without a limit, and cannot see why. */
  private synchronized void warnOfLongKeeping() {
    long limit = Contender.transactionWaitMillis(acquisition.lock().ttlMillis());
    Keeping oldest = keeping(/* fromReader= */ true).orElse(null);
    if (oldest != null && oldest.millis() >= limit && !keepers.getFirst().isReported) {
      keepers.getFirst().isReported = true;
      LOG.warn(
          "a Spring transaction has kept a lock for {} ms after its unlock, so nobody else can take it name={} thread=\"{}\"",
          oldest.millis(),
          storedName,
          oldest.thread());
    }
  }

  /** Starts what was put off for the transaction, unless another one still keeps the lock. */
  private synchronized CompletableFuture<Void> leave(Keeper ended) {
    keepers = keepers.stream().filter(keeper -> !keeper.equals(ended)).toList();
    if (keepers.isEmpty()) {
      loop.keptLocks().remove(storedName, this);
    }
    HoldState next = acquisition.endTransaction();
    loop.run(this::offerTurn);
    return next.isDowngraded() ? downgrade() : release();
  }

  /** One open transaction that keeps the lock. The enclosing object guards its fields. */
  private final class Keeper implements SpringTransaction.Participant {
    private final SpringTransaction transaction;
    private final Thread thread = Thread.currentThread();
    private long keptNanos;
    private long updatedNanos;
    private boolean isClockRunning;
    private boolean isReported;

    Keeper(SpringTransaction transaction) {
      this.transaction = transaction;
    }

    boolean belongsTo(SpringTransaction other) {
      return transaction.equals(other);
    }

    void runClock(boolean runs) {
      long now = System.nanoTime();
      keptNanos += isClockRunning ? now - updatedNanos : 0;
      updatedNanos = now;
      isClockRunning = runs;
    }

    Keeping keeping() {
      runClock(isClockRunning);
      return new Keeping(thread.getName(), TimeUnit.NANOSECONDS.toMillis(keptNanos));
    }

    /**
     * Reads the lock's key, because the client may not have noticed its deletion yet. If the
     * cluster does not respond, the lease's clock alone decides.
     */
    @Override
    public Runnable beginCommitCheck() {
      String key = acquisition.lock().key();
      CompletableFuture<Boolean> isDeleted =
          loop.read(() -> client.get(key).map(this::isNotOwn))
              .send()
              .exceptionally(unavailable -> false);
      return () -> {
        if (state().loss() == null && Call.join(isDeleted)) {
          acquisition.lose(ClientErrors.keyLost(key));
        }
        checkNotLost(name);
        checkNotLent();
      };
    }

    private boolean isNotOwn(KeyValue item) {
      return item == null || item.createRevision() != acquisition.lock().fencingToken();
    }

    @Override
    public Runnable beginRelease() {
      // The client keeps retrying a release that fails.
      CompletableFuture<Void> released = leave(this).exceptionally(notReleasedYet -> null);
      return () -> Call.join(released);
    }
  }
}
