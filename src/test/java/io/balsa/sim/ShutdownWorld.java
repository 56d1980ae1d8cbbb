package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.sim.ShutdownHistory.Lock;
import io.balsa.sim.flaws.ShutdownFlaw;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs applications that stop their work in every way, and checks when each wait returns and each
 * lock is released.
 *
 * <p>The cluster is healthy and the clocks are exact, so the {@link ShutdownJudge} can check every
 * time from both sides. {@link Rollouts} checks mutual exclusion during shutdowns under faults.
 */
final class ShutdownWorld {
  private static final int APPLICATIONS = 8;
  private static final long POLL_MILLIS = 50;
  private static final long SCRIPT_MILLIS_MAX = 900_000;
  private static final long SETTLE_MILLIS = 32_000; // This outlasts every wait and every lease.

  final ClientCluster cluster;
  final ShutdownFlaw flaw;
  private final Random random;
  private final List<ShutdownApplication> applications = new ArrayList<>();
  private final List<Lock> held = new ArrayList<>();

  ShutdownWorld(long seed, ShutdownFlaw flaw) {
    this.cluster = new ClientCluster(seed);
    this.flaw = flaw;
    this.random = new Random(seed * 0x9e3779b97f4a7c15L);
    pollLocks();
  }

  ShutdownApplication addApplication() {
    ShutdownApplication application =
        new ShutdownApplication(
            this, "app" + applications.size(), /* isInTransaction= */ applications.size() % 2 == 1);
    applications.add(application);
    return application;
  }

  /** Plays a random script in each of several applications, and checks their histories. */
  void run() {
    List<Future<Void>> scripts = new ArrayList<>();
    for (int i = 0; i < APPLICATIONS; i++) {
      scripts.add(new ShutdownScript(addApplication(), cluster, random.nextLong()).play());
    }
    Future<?> played = Future.all(scripts);
    while (!played.isComplete()) {
      Violation.unless(cluster.millis() < SCRIPT_MILLIS_MAX, "a wait never returns");
      cluster.advance(1_000);
    }
    cluster.await(played);
    check();
  }

  /** Lets the remaining locks expire, and checks all histories. All clients must be closed. */
  void check() {
    cluster.advance(SETTLE_MILLIS);
    applications.forEach(application -> new ShutdownJudge(application.history).check());
  }

  List<ShutdownHistory> histories() {
    return applications.stream().map(application -> application.history).toList();
  }

  /** Returns the record of an acquired lock, and notes in it when the key leaves the store. */
  Lock observe(String key) {
    Lock lock = new Lock(key);
    held.add(lock);
    return lock;
  }

  /** Reads the committed state directly, so the result does not depend on any client. */
  private void pollLocks() {
    Set<String> stored =
        cluster.cluster.oracle.current(KeyRange.prefix(Bytes.utf8("balsa/"))).stream()
            .map(item -> item.key().asUtf8().orElseThrow())
            .collect(Collectors.toSet());
    List<Lock> released = held.stream().filter(lock -> !stored.contains(lock.key)).toList();
    released.forEach(lock -> lock.releasedMillis = cluster.millis());
    held.removeAll(released);
    cluster.cluster.timeline.after(POLL_MILLIS * Timeline.MILLIS, this::pollLocks);
  }
}
