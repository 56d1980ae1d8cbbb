package io.balsa.stress;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.Hold;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Watch;
import io.balsa.kit.Await;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A store that many workers share, and that is closed while they use it. */
final class Client {
  /** No lease expires during a run, so a leaked lock makes its waiters hang. */
  static final Duration TTL = Duration.ofHours(1);

  private final String name;
  private final Findings findings;
  private final BalsaStore store;
  private final Subscription openSubscription;
  private final Hold openHold;
  private final Semaphore workStarts = new Semaphore(0);
  private volatile boolean isClosing;
  private volatile boolean isClosed;

  /** Connects, and opens a subscription and a lock that only the store's close will end. */
  Client(String name, String url, Findings findings) {
    this.name = name;
    this.findings = findings;
    store = BalsaStore.connect(new ClientSettings().endpoints(url).requestTimeout(Await.LIMIT));
    openSubscription = store.watch(Watch.key(name), event -> {});
    // With a TTL of its own, this lock does not share the lease of the workers' locks.
    openHold = store.lock(name, TTL.multipliedBy(2)).lockAsync().toCompletableFuture().join();
    var _ = openHold.lost().thenRun(openHold::close);
  }

  BalsaStore store() {
    return store;
  }

  /** Returns whether the close has begun. It stays true afterwards. */
  boolean isClosing() {
    return isClosing;
  }

  void close() {
    isClosing = true;
    store.close();
    isClosed = true;
    findings.check(!openHold.isHeld(), "left after the close: a lock of " + name);
    openSubscription.ended().toCompletableFuture().join();
    findings.count(Occurrence.CLIENT_CLOSED);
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
