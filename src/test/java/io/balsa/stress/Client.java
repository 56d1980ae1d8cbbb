package io.balsa.stress;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Watch;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A remote client or a session of the member, which many workers share, and which is closed while
 * they use it.
 */
final class Client {
  /** No lease expires during a run, so a leaked lock makes its waiters hang. */
  static final Duration TTL = Duration.ofHours(1);

  private static final int CLEAN_UP_MILLIS = 30;

  private final String name;
  private final Findings findings;
  private final BalsaStore store;
  private final Occurrence closing;
  private final Subscription openSubscription;
  private final Hold openHold;
  private final Semaphore workStarts = new Semaphore(0);
  private volatile boolean isClosing;
  private volatile boolean isClosed;

  /** Opens a subscription and a lock that only the store's close will end. */
  Client(String name, BalsaStore store, Occurrence closing, Findings findings) {
    this.name = name;
    this.findings = findings;
    this.store = store;
    this.closing = closing;
    openSubscription = store.watch(Watch.key(name), event -> {});
    // With a TTL of its own, this lock does not share the lease of the workers' locks.
    openHold = store.lock(name, TTL.multipliedBy(2)).lockAsync().toCompletableFuture().join();
    var _ = openHold.lost().thenRun(() -> Pauses.upTo(CLEAN_UP_MILLIS)).thenRun(openHold::close);
  }

  BalsaStore store() {
    return store;
  }

  /** Returns whether the close has begun. It stays true afterwards. */
  boolean isClosing() {
    return isClosing;
  }

  /** Closes the store, and checks on the member that its lock was released, not left to expire. */
  void close(BalsaMember member) {
    isClosing = true;
    store.close();
    isClosed = true;
    findings.check(!openHold.isHeld(), "left after the close: a lock of " + name);
    findings.check(
        member.list("balsa/lock/" + name + "/").isEmpty(),
        "left after the close: the key of a lock of " + name);
    openSubscription.ended().toCompletableFuture().join();
    findings.count(closing);
  }

  /** Waits up to 3 s for the next scoped call or run to start its work. */
  void awaitWorkStart() throws InterruptedException {
    workStarts.drainPermits();
    var _ = workStarts.tryAcquire(3, TimeUnit.SECONDS);
  }

  /** Scoped calls and routines call this as their first step. */
  void noteWorkStart() {
    workStarts.release();
  }

  /** Scoped calls and routines call this as their last step. The close must wait for them. */
  void checkWorkEndsInTime() {
    findings.check(!isClosed, "left after the close: running work of " + name);
    if (isClosing) {
      findings.count(Occurrence.CLOSE_DURING_WORK);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
