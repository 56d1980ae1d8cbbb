package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaLock;
import io.balsa.client.KeyValue;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.spi.InternalClient;
import io.balsa.transaction.SpringTransaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One acquisition of an exclusive or write lock, which lasts as long as the application or a Spring
 * transaction needs it.
 *
 * <p>A transaction keeps the lock if the lock is taken or released while that transaction is open.
 * The release, or a downgrade, then happens when the last such transaction has ended, so the next
 * holder sees what was committed. A lock that is lost before the commit makes the commit fail.
 *
 * <p>This class is thread-safe.
 */
final class TransactionalLock {
  private final Loop loop;
  private final InternalClient client;
  private final String name;
  private final String storedName;
  private final BalsaLock lock;
  // The client reports a leak if this hold becomes unreachable, so a transaction refers to it too.
  private final Hold first;
  // This object guards the next four fields.
  private final Map<SpringTransaction, Thread> keepers = new HashMap<>(0);
  private Hold user; // The application's current hold; null after the application's release.
  private boolean isDowngradeDue;
  private boolean isExclusive = true; // False once the release or downgrade has begun.

  /** Must be called on the loop. */
  TransactionalLock(Loop loop, InternalClient client, String name, String stored, BalsaLock lock) {
    this.loop = loop;
    this.client = client;
    this.name = name;
    this.storedName = stored;
    this.lock = lock;
    this.first = new Use(Hold.of(loop, lock));
    this.user = first;
  }

  /** Returns the hold of the caller that has acquired the lock. */
  Hold firstHold() {
    return first;
  }

  /** Implements {@link KeptLocks#takeAgain}. */
  synchronized Optional<Hold> takeAgain(boolean isRead) {
    if (user != null || !keepers.containsValue(Thread.currentThread())) {
      return Optional.empty();
    }
    first.checkNotLost(name);
    user = new Use(first);
    isDowngradeDue = isRead;
    return Optional.of(user);
  }

  private synchronized void joinTransaction() {
    if (!isExclusive) {
      return;
    }
    SpringTransaction.current()
        .filter(transaction -> !keepers.containsKey(transaction))
        .ifPresent(
            transaction -> {
              keepers.put(transaction, Thread.currentThread());
              loop.keptLocks().add(storedName, this);
              transaction.add(new Participation(transaction));
            });
  }

  /** Ends the application's use, and returns whether the lock must be released now. */
  private synchronized boolean letGo(Hold hold) {
    if (hold.equals(user)) {
      joinTransaction();
      user = null;
    }
    return user == null && endExclusionUnlessKept();
  }

  /** Returns whether the lock must be downgraded now. */
  private synchronized boolean requestDowngrade() {
    joinTransaction();
    isDowngradeDue = true;
    return endExclusionUnlessKept();
  }

  private synchronized boolean endExclusionUnlessKept() {
    isExclusive &= !keepers.isEmpty();
    return keepers.isEmpty();
  }

  private synchronized boolean isUsedBy(Hold hold) {
    return hold.equals(user);
  }

  /** Starts what was put off for the transaction, unless another one still keeps the lock. */
  private synchronized CompletableFuture<Void> leave(SpringTransaction transaction) {
    keepers.remove(transaction);
    if (keepers.isEmpty()) {
      loop.keptLocks().remove(storedName, this);
    }
    if ((user == null || isDowngradeDue) && endExclusionUnlessKept()) {
      return user == null ? first.tenure().requestRelease() : loop.write(0, lock::downgrade).send();
    }
    return CompletableFuture.completedFuture(null);
  }

  /** A hold whose release and downgrade wait for the transactions. */
  private final class Use extends Hold {
    Use(Hold plain) {
      super(plain);
    }

    @Override
    public boolean isHeld() {
      return super.isHeld() && isUsedBy(this);
    }

    @Override
    public void close() {
      EventLoops.refuseToBlock();
      if (letGo(this)) {
        super.close();
      }
    }

    @Override
    public CompletionStage<Void> closeAsync() {
      return MachineThreads.isCurrent() || letGo(this) // The superclass refuses a machine.
          ? super.closeAsync()
          : CompletableFuture.completedFuture(null);
    }

    @Override
    void downgrade() {
      if (requestDowngrade()) {
        super.downgrade();
      }
    }

    @Override
    void joinTransaction() {
      TransactionalLock.this.joinTransaction();
    }
  }

  private final class Participation implements SpringTransaction.Participant {
    private final SpringTransaction transaction;

    Participation(SpringTransaction transaction) {
      this.transaction = transaction;
    }

    /**
     * Reads the lock's key, because the client may not have noticed its deletion yet. If the
     * cluster does not respond, the lease's clock alone decides.
     */
    @Override
    public Runnable beginCommitCheck() {
      CompletableFuture<Boolean> isDeleted =
          loop.read(() -> client.get(lock.key()).map(this::isNotOwn))
              .send()
              .exceptionally(unavailable -> false);
      return () -> {
        boolean wasDeleted = first.loss().isEmpty() && Call.join(isDeleted);
        first.checkNotLost(name);
        if (wasDeleted) {
          throw new LockLostException(name, first.fencingToken(), ClientErrors.keyLost(lock.key()));
        }
      };
    }

    private boolean isNotOwn(KeyValue item) {
      return item == null || item.createRevision() != lock.fencingToken();
    }

    @Override
    public Runnable beginRelease() {
      // The client keeps retrying a release that fails.
      CompletableFuture<Void> released = leave(transaction).exceptionally(notReleasedYet -> null);
      return () -> Call.join(released);
    }
  }
}
