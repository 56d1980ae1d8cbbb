package io.balsa.shedlock;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Condition;
import io.balsa.jdk.Item;
import io.balsa.jdk.Lease;
import io.balsa.jdk.Operation;
import io.balsa.jdk.OperationResult;
import io.balsa.jdk.Txn;
import io.balsa.teststore.StoreTime;
import io.balsa.transaction.SpringTransaction;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ShedLock {@code LockProvider} that keeps its locks in Balsa. Spring Boot auto-configures it if
 * {@code shedlock-core} is on the class path. This class is thread-safe.
 *
 * <p>ShedLock gives each lock two durations. A lock that is never unlocked lasts for {@code
 * lockAtMostFor}. A lock that is unlocked early still lasts for {@code lockAtLeastFor}. Both apply
 * even if the holder pauses, crashes or closes its client. They count from the call that acquires
 * or extends the lock, and are limited to 100 years. No wall clock is used.
 *
 * <p>A lock is stored as the key {@code balsa/shedlock/NAME}, attached to a lease that is not
 * renewed. If the holder's process is still running, it frees the lock on time. Otherwise the lock
 * is freed when the lease expires. That can be later, because the lease's TTL is rounded up to
 * whole seconds and is at least one and a half election timeouts.
 *
 * <p>An unlock inside a Spring transaction takes effect when the transaction has ended, so that the
 * next holder sees the task's writes. Until then, the transaction's thread can take the lock again.
 *
 * <p>These locks have no fencing token, and are independent of the locks of {@link
 * BalsaStore#lock(String)}. Failures are thrown as {@code LockException}, whose cause is a {@link
 * BalsaException}.
 *
 * <p>Locks stay taken while the Raft leader changes or members restart. A lock's lease may then
 * expire late, but never early. If the store is full, acquiring or extending a lock fails, but
 * unlocking still works.
 */
public final class BalsaLockProvider implements ExtensibleLockProvider {
  private static final Logger LOG = LoggerFactory.getLogger(BalsaLockProvider.class);
  // This prefix must never change, or two instances could hold the same lock in a rolling upgrade.
  private static final String PREFIX = "balsa/shedlock/";
  private static final Duration DURATION_MIN = Duration.ofNanos(1);
  private static final Duration DURATION_MAX = Duration.ofDays(36_525);

  private final BalsaStore balsa;
  private final OpenLocks openLocks;
  private final Map<Unlock, Hold> deferred = new ConcurrentHashMap<>();
  private final LongSupplier nanos;
  private final long originNanos;
  // A lock's value is this text, followed by its deadline on this provider's clock.
  private final String signature =
      "host=" + Utils.getHostname() + " provider=" + UUID.randomUUID() + " deadline=";

  /** An unlock that waits for the end of a thread's transaction, which may be suspended. */
  private record Unlock(Thread thread, String name) {}

  private record Keeper(SpringTransaction transaction, Thread thread) {
    Keeper(SpringTransaction transaction) {
      this(transaction, Thread.currentThread());
    }
  }

  /**
   * Creates a provider. It sends no request.
   *
   * @param balsa the member or client, which the provider does not close
   */
  public BalsaLockProvider(BalsaStore balsa) {
    this.balsa = Objects.requireNonNull(balsa, "balsa");
    this.openLocks = OpenLocks.of(balsa);
    this.nanos = balsa instanceof StoreTime ofTest ? ofTest::nanos : System::nanoTime;
    this.originNanos = nanos.getAsLong();
  }

  /**
   * Waits until the running tasks have unlocked, and logs a warning for each lock that remains. A
   * task cannot unlock once its store is closed, so call this method after you have stopped the
   * scheduler and before you close the store. Balsa's auto-configuration does that for Spring Boot.
   *
   * <p>This method releases no lock itself. An interrupt ends the wait, and its status is kept.
   *
   * @param balsa the store; the locks of all its providers are awaited
   * @param limit the longest time to wait
   */
  public static void awaitUnlocks(BalsaStore balsa, Duration limit) {
    for (OpenLocks.OpenLock lock :
        OpenLocks.of(Objects.requireNonNull(balsa, "balsa")).awaitNone(limit)) {
      LOG.warn(
          "a task is still running at shutdown, so its lock stays until lockAtMostFor; to free the lock once the task has ended, delete its key key={} remainingSeconds={}",
          PREFIX + lock.name(),
          lock.remaining().toSeconds());
    }
  }

  /**
   * Acquires the lock if it is free, without waiting for its holder.
   *
   * @return the lock, or empty if it is held
   * @throws LockException if the cluster is unavailable or refuses a request. If the write was
   *     applied and cannot be undone, the lock stays until {@code lockAtMostFor}
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    return lockAgain(configuration).or(() -> acquire(configuration));
  }

  /** Takes back a lock that stays only because this thread's transaction has not ended. */
  private Optional<SimpleLock> lockAgain(LockConfiguration configuration) {
    Unlock unlock = new Unlock(Thread.currentThread(), configuration.getName());
    Optional<SimpleLock> again =
        Optional.ofNullable(deferred.get(unlock))
            .filter(hold -> hasPassed(hold.atLeastUntil))
            .flatMap(hold -> hold.doExtend(configuration));
    again.ifPresent(taken -> deferred.remove(unlock));
    return again;
  }

  private Optional<SimpleLock> acquire(LockConfiguration configuration) {
    Hold hold = new Hold(configuration, new CopyOnWriteArrayList<>());
    boolean isAcquired = false;
    openLocks.add(hold.openLock); // A shutdown must also wait for a write that is under way.
    try {
      isAcquired = hold.write(hold.atMostUntil, this::isFree);
    } catch (BalsaException e) {
      throw hold.failure("acquire", e);
    } finally {
      if (!isAcquired) { // Undoes a write whose outcome is unknown, or prevents it.
        hold.leases.forEach(lease -> lease.expireAfter(Duration.ZERO));
        openLocks.remove(hold.openLock);
      }
    }
    return isAcquired ? Optional.of(hold) : Optional.empty();
  }

  /**
   * Returns whether the key is missing, or holds an expired lock of this provider. The provider
   * knows its own deadlines, so it need not wait for the deletion.
   */
  private boolean isFree(Optional<Item> found) {
    return found
        .map(Item::text)
        .map(
            value ->
                value.startsWith(signature)
                    && hasPassed(Duration.parse(value.substring(signature.length()))))
        .orElse(true);
  }

  /** Returns the time on this provider's monotonic clock. */
  private Duration now() {
    return Duration.ofNanos(nanos.getAsLong() - originNanos);
  }

  private boolean hasPassed(Duration deadline) {
    return now().compareTo(deadline) >= 0;
  }

  private static Duration bounded(Duration duration) {
    if (duration.compareTo(DURATION_MIN) < 0) {
      return DURATION_MIN;
    }
    return duration.compareTo(DURATION_MAX) > 0 ? DURATION_MAX : duration;
  }

  /** Sends a transaction that is safe to repeat, and returns what its last operation has read. */
  private Optional<Item> send(Txn txn) {
    List<OperationResult> results;
    try {
      results = balsa.txn(txn).results();
    } catch (OutcomeUnknownException e) {
      // If the write was applied, all other instances skip the task, so this instance must learn
      // the outcome.
      results = balsa.txn(txn).results();
    }
    return results.get(results.size() - 1).items().stream().findFirst();
  }

  /**
   * An acquired lock. It unlocks only by revoking its own leases, so it can never delete a later
   * holder's key.
   */
  private final class Hold extends AbstractSimpleLock implements SpringTransaction.Participant {
    private final String key;
    private final Duration atMostUntil;
    private final Duration atLeastUntil;
    private final OpenLocks.OpenLock openLock;
    // The key is attached to one of these leases. There are several after a failed write.
    private final List<Lease> leases;
    private volatile Keeper keeper; // Null until a transaction has kept the lock.

    Hold(LockConfiguration configuration, List<Lease> leases) {
      super(configuration);
      this.key = PREFIX + configuration.getName();
      this.atMostUntil = now().plus(bounded(configuration.getLockAtMostFor()));
      this.atLeastUntil = now().plus(bounded(configuration.getLockAtLeastFor()));
      long expiryNanos = System.nanoTime() + atMostUntil.minus(now()).toNanos();
      this.openLock = new OpenLocks.OpenLock(configuration.getName(), expiryNanos);
      this.leases = leases;
    }

    /**
     * Attaches the key to a new lease that ends at the deadline, if {@code mayReplace} accepts the
     * key's current state. Returns whether the key was attached.
     */
    boolean write(Duration deadline, Predicate<Optional<Item>> mayReplace) {
      Optional<Item> found = balsa.get(key);
      if (!mayReplace.test(found)) {
        return false;
      }
      Lease lease = balsa.lease(bounded(deadline.minus(now())));
      lease.expireAfter(lease.ttl()); // From here on, closing the client leaves the lock alone.
      leases.add(lease);
      do {
        found =
            send(
                new Txn()
                    .when(Condition.modRevisionIs(key, found.map(Item::modRevision).orElse(0L)))
                    .then(Operation.put(key, signature + deadline, lease), Operation.get(key))
                    .otherwise(Operation.get(key)));
        if (isAttached(found, lease)) {
          List<Lease> earlier = leases.subList(0, leases.size() - 1);
          earlier.forEach(each -> each.expireAfter(Duration.ZERO));
          earlier.clear();
          expireAt(deadline, lease);
          return true;
        }
      } while (mayReplace.test(found));
      leases.remove(lease);
      lease.expireAfter(Duration.ZERO);
      return false;
    }

    private boolean isOwn(Optional<Item> found) {
      return leases.stream().anyMatch(lease -> isAttached(found, lease));
    }

    private static boolean isAttached(Optional<Item> found, Lease lease) {
      return found.flatMap(Item::leaseId).equals(Optional.of(lease.id()));
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration configuration) {
      Hold extended = new Hold(configuration, leases);
      extended.keeper = keeper;
      try {
        boolean isExtended = !hasPassed(atMostUntil) && write(extended.atMostUntil, this::isOwn);
        if (isExtended) {
          openLocks.add(extended.openLock);
        }
        openLocks.remove(openLock);
        return isExtended ? Optional.of(extended) : Optional.empty();
      } catch (BalsaException e) {
        throw failure("extend", e);
      }
    }

    @Override
    protected void doUnlock() {
      // This thread's suspended transaction, from which it took the lock back, ends last.
      Keeper earlier = keeper;
      Keeper outer =
          earlier != null && earlier.thread().equals(Thread.currentThread()) ? earlier : null;
      Keeper current = SpringTransaction.current().map(Keeper::new).orElse(null);
      if (!defer(outer) && !defer(current) && !defer(earlier)) {
        release();
      }
    }

    private boolean defer(Keeper until) {
      if (until == null) {
        return false;
      }
      Unlock unlock = new Unlock(until.thread(), lockConfiguration.getName());
      keeper = until;
      deferred.put(unlock, this);
      return until.transaction().add(this) || !deferred.remove(unlock, this);
    }

    @Override
    public Runnable beginCommitCheck() {
      return () -> {}; // ShedLock lets a task continue after lockAtMostFor.
    }

    @Override
    public Runnable beginRelease() {
      return () -> {
        try {
          if (deferred.values().remove(this)) {
            release();
          }
        } catch (LockException e) { // The transaction's other locks must still be released.
          LOG.warn("the lock stays until lockAtMostFor reason=\"{}\"", e.getMessage());
        }
      };
    }

    private void release() {
      // Clear the interrupt status, because a task that a shutdown interrupts must unlock too.
      boolean isInterrupted = Thread.interrupted();
      try {
        if (hasPassed(atLeastUntil)) {
          leases.forEach(Lease::close);
        } else {
          shorten();
        }
      } catch (BalsaException e) {
        throw failure("release", e);
      } finally {
        openLocks.remove(openLock);
        if (isInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    /**
     * Moves the key to a shorter lease, which frees the lock after {@code lockAtLeastFor} even if
     * this process ends.
     */
    private void shorten() {
      try {
        write(atLeastUntil, this::isOwn);
      } catch (BalsaException e) { // A full store refuses the write, but accepts a revocation.
        LOG.warn(
            "cannot store lockAtLeastFor; if this process ends first, the lock stays until"
                + " lockAtMostFor name={} reason={}",
            lockConfiguration.getName(),
            e.getMessage());
      }
      leases.forEach(lease -> expireAt(atLeastUntil, lease));
    }

    private void expireAt(Duration deadline, Lease lease) {
      lease.expireAfter(Collections.min(List.of(deadline.minus(now()), lease.ttl())));
    }

    LockException failure(String action, BalsaException cause) {
      String advice =
          cause.kind().equals(ErrorKinds.PERMISSION_DENIED)
              ? "; the user needs read and write permission on the prefix " + PREFIX
              : "";
      String name = lockConfiguration.getName();
      return new LockException(
          "cannot " + action + " the lock '" + name + "': " + cause.getMessage() + advice, cause);
    }
  }
}
