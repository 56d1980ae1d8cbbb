package io.balsa.teststore;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.examples.Tally;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.Item;
import io.balsa.jdk.Job;
import io.balsa.jdk.JobRun;
import io.balsa.jdk.Lease;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.TestStore;
import io.balsa.jdk.Work;
import io.balsa.shedlock.BalsaLockProvider;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Except where a task's own thread is the subject, each assertion follows its step at once. */
class TestStoreTest {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration MILLI = Duration.ofMillis(1);

  @AutoClose private final TestStore store = TestStore.start(START);
  private final BalsaStore a = store.connect("a");
  private final BalsaStore b = store.connect("b");
  private final List<String> seen = new CopyOnWriteArrayList<>();

  private static Job nightly(BalsaStore instance) {
    return instance.job("nightly", LocalTime.of(3, 0));
  }

  private Work<JobRun, RuntimeException> noting(String instance) {
    return run -> seen.add(instance + " " + store.clock().instant() + " #" + run.attempt());
  }

  private static Hold hold(BalsaStore instance, String lock) {
    return instance.lock(lock).lockAsync().toCompletableFuture().join();
  }

  private static Optional<SimpleLock> shedLock(BalsaLockProvider provider) {
    return provider.lock(
        new LockConfiguration(Instant.now(), "task", Duration.ofHours(1), Duration.ofMinutes(5)));
  }

  private static void assertRefused(String kind, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RefusedException.class, refused -> assertThat(refused.kind()).isEqualTo(kind));
  }

  private void lead(BalsaStore instance, String name) {
    instance
        .election("leader")
        .whileLeading(
            name,
            scope -> {
              scope.awaitCancellation();
              seen.add(name + " stopped");
            });
    store.awaitIdle();
  }

  private String leader() {
    return store.connect("observer").election("leader").leader().map(Item::text).orElse("none");
  }

  // ---- Time

  @Test
  void aJobRunsExactlyAtItsTimeOnTheOldestInstance() {
    nightly(b).schedule(noting("b"));
    nightly(a).schedule(noting("a"));

    store.advance(Duration.ofHours(3).minus(MILLI));
    assertThat(seen).isEmpty();
    store.advance(MILLI);
    assertThat(seen).containsExactly("a 2027-01-01T03:00:00Z #1");
    store.advanceTo(Instant.parse("2027-01-02T12:00:00Z"));

    assertThat(seen).endsWith("a 2027-01-02T03:00:00Z #1").hasSize(2);
    assertThat(nightly(b).info().lastSuccess().orElseThrow().instance()).isEqualTo("a");
    assertThat(store.clock().instant()).isEqualTo("2027-01-02T12:00:00Z");
  }

  @Test
  void aJumpMissesPeriodsAndTakesNoLock() {
    Hold hold = hold(a, "kept");
    nightly(a).schedule(noting("a"));
    store.advance(DAY);

    store.jumpTo(Instant.parse("2027-01-04T05:00:00Z"));

    assertThat(seen).containsExactly("a 2027-01-01T03:00:00Z #1", "a 2027-01-04T05:00:00Z #1");
    assertThat(nightly(b).info().missed()).isEqualTo(2);
    assertThat(hold.isHeld()).isTrue();
    assertThat(b.lock("kept").tryLock()).isFalse();
  }

  @Test
  void aFailedRunIsRetriedAfterItsBackoff() {
    nightly(a)
        .maxAttempts(3)
        .schedule(
            run -> {
              seen.add("#" + run.attempt());
              throw new IOException("expected");
            });

    store.advance(Duration.ofHours(3));
    assertThat(seen).containsExactly("#1");
    store.advance(Duration.ofHours(1));
    assertThat(seen).containsExactly("#1", "#2", "#3");
  }

  @Test
  void aRunThatMovesTheTimeTimesOut() {
    nightly(a)
        .timeout(Duration.ofHours(2))
        .maxAttempts(1)
        .schedule(
            run -> {
              store.advance(Duration.ofHours(2).minus(MILLI));
              seen.add("cancelled " + run.isCancelled());
              store.advance(MILLI);
              seen.add("cancelled " + run.isCancelled());
            });

    store.advance(Duration.ofHours(3));

    assertThat(seen).containsExactly("cancelled false", "cancelled true");
    assertThat(nightly(b).info().lastFailure().orElseThrow().duration()).hasHours(2);
    assertThat(store.clock().instant()).isEqualTo("2027-01-01T05:00:00Z");
  }

  @Test
  void anOperatorsCommandNeedsNoTime() {
    nightly(a).schedule(noting("a"));
    store.awaitIdle();

    nightly(b).runNow();
    store.awaitIdle();

    assertThat(seen).containsExactly("a 2027-01-01T00:00:00Z #1");
  }

  @Test
  void aKeyExpiresOnTimeAndAMirrorKnowsIt() {
    Mirror mirror = b.mirror("sessions/");
    a.put("sessions/1", "v", Duration.ofHours(1));
    a.put("sessions/2", "v", a.lease(Duration.ofSeconds(5)));

    store.advance(Duration.ofHours(1).minus(MILLI));
    assertThat(mirror.items()).hasSize(2);
    store.advance(MILLI);

    assertThat(mirror.items()).extracting(Item::key).containsExactly("sessions/2");
  }

  record Quota(int perMinute) {}

  @Test
  void anObserverOfManyValuesHasSeenAllChangesWhenTheStoreIsIdle() {
    BalsaStore owner = store.connect("owner");
    IntStream.range(0, 1_000)
        .mapToObj(i -> owner.putAsync("tenants/" + i, "{}").toCompletableFuture())
        .toList()
        .forEach(put -> put.join());
    List<String> changed = new CopyOnWriteArrayList<>();
    owner.values("tenants/", Quota.class, new Quota(1)).observe(each -> changed.add(each.name()));

    owner.deletePrefix("tenants/");
    store.awaitIdle();

    assertThat(changed).hasSize(2_000);
  }

  /** A value above 0 takes until the latch opens. */
  record Slow(int number) {
    static final CountDownLatch MAY_END = new CountDownLatch(1);

    Slow {
      try {
        assertThat(number == 0 || MAY_END.await(30, TimeUnit.SECONDS)).isTrue();
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  @Test
  void theStoreIsNotIdleWhileAnObserverDecodesAValue() {
    b.values("slow/", Slow.class, new Slow(0)).observe(each -> seen.add(each.name()));
    store.setWaitLimit(Duration.ofMillis(200));

    a.put("slow/x", "{\"number\":1}");

    assertThatThrownBy(store::awaitIdle).hasMessageContaining("a typed value's constructor");
    Slow.MAY_END.countDown();
    store.setWaitLimit(Duration.ofSeconds(30));
    store.awaitIdle();
    assertThat(seen).containsExactly("x");
  }

  @Test
  void aLeaseShowsTheTtlThatARealMemberGrants() {
    assertThat(a.lease(Duration.ofSeconds(1)).ttl()).hasSeconds(2);
    assertThat(a.lease(Duration.ofSeconds(60)).ttl()).hasSeconds(60);
  }

  @Test
  void shedLockCountsBothOfItsDurationsInTheStoresTime() {
    BalsaLockProvider first = new BalsaLockProvider(a);
    BalsaLockProvider second = new BalsaLockProvider(b);
    SimpleLock lock = shedLock(first).orElseThrow();
    store.advance(Duration.ofMinutes(4));
    lock.unlock();

    store.advance(Duration.ofMinutes(1).minus(MILLI));
    assertThat(shedLock(second)).isEmpty();
    store.advance(MILLI);
    assertThat(shedLock(second)).isPresent();

    store.crash(b);
    store.advance(Duration.ofHours(1).minus(MILLI));
    assertThat(shedLock(first)).isEmpty();
    store.advance(MILLI);
    assertThat(shedLock(first)).isPresent();
  }

  @Test
  void workThatHangsIsNamedAndTheStoreGoesOn() {
    CountDownLatch gate = new CountDownLatch(1);
    CountDownLatch begun = new CountDownLatch(1);
    a.job("stuck", DAY)
        .schedule(
            _ -> {
              begun.countDown();
              gate.await();
            });
    until(() -> begun.getCount() == 0);
    store.setWaitLimit(Duration.ofMillis(100));

    assertThatIllegalStateException()
        .isThrownBy(() -> store.advance(DAY))
        .withMessageContaining("job=stuck in instance 'a'");

    assertThat(store.clock().instant()).isEqualTo(START);
    store.setWaitLimit(Duration.ofMinutes(1));
    gate.countDown();
    store.awaitIdle();
    assertThat(b.job("stuck", DAY).info().lastSuccess()).isPresent();
  }

  // ---- Crashes

  @Test
  void aCrashPassesOnEverythingThatWasHeld() {
    Hold lock = hold(a, "lock");
    assertThat(a.semaphore("permits", 1).tryAcquire()).isPresent();
    a.put("present/a", "v", a.lease(Duration.ofSeconds(30)));
    a.put("expiring", "v", DAY);
    lead(a, "a");
    lead(b, "b");
    CompletableFuture<Hold> next = b.lock("lock").lockAsync().toCompletableFuture();
    Mirror present = b.mirror("present/");

    store.crash(a);

    assertThat(leader()).isEqualTo("b");
    assertThat(present.items()).isEmpty();
    assertThat(b.semaphore("permits", 1).tryAcquire()).isPresent();
    assertThat(next).succeedsWithin(Duration.ofMinutes(1));
    assertThat(b.get("expiring")).isPresent();
    assertThat(lock.isHeld()).isFalse();
    assertRefused(ErrorKinds.CLIENT_CLOSED, () -> a.put("k", "v"));
    assertThat(store.clock().instant()).isEqualTo(START);
  }

  @Test
  void partitionsMoveAtAJoinAndAtACrash() {
    a.partitions("feed", 40).whileOwning(scope -> scope.awaitCancellation());
    store.awaitIdle();
    assertThat(a.ownedPartitions()).containsEntry("feed", 40);

    b.partitions("feed", 40).whileOwning(scope -> scope.awaitCancellation());
    store.awaitIdle();
    assertThat(a.ownedPartitions()).containsEntry("feed", 20);
    assertThat(b.ownedPartitions()).containsEntry("feed", 20);

    store.crash(a);
    assertThat(b.ownedPartitions()).containsEntry("feed", 40);
  }

  @Test
  void aRunThatCrashesItsInstanceIsRepeatedByAnother() {
    nightly(a).schedule(_ -> store.crash(a));
    nightly(b).schedule(noting("b"));

    store.advance(Duration.ofDays(2));

    assertThat(seen).containsExactly("b 2027-01-01T03:00:00Z #2", "b 2027-01-02T03:00:00Z #1");
  }

  @Test
  void aCrashFreesALockForWhichARunWaits() {
    hold(a, "needed");
    b.job("waiting", DAY).schedule(_ -> b.lock("needed").run(_ -> seen.add("ran")));

    store.crash(a);

    assertThat(seen).containsExactly("ran");
  }

  @Test
  void aWaitForALatchLeavesTheStoreIdleUntilTheLatchOpens() {
    a.latch("gate").trySet(1);
    CompletableFuture<Void> opened = b.latch("gate").awaitAsync().toCompletableFuture();

    store.advance(DAY);
    assertThat(opened).isNotDone();
    a.latch("gate").countDown();

    assertThat(opened).succeedsWithin(Duration.ofMinutes(1));
  }

  // ---- Pauses

  @Test
  void aPausedHolderLearnsOfItsLossOnlyWhenItResumes() {
    Hold stale = hold(a, "lock");
    lead(a, "a");
    lead(b, "b");

    store.pause(a);
    Hold next = hold(b, "lock");
    store.advance(DAY);
    assertThat(leader()).isEqualTo("b");
    assertThat(stale.isHeld()).isTrue();
    assertThat(seen).isEmpty();

    store.resume(a);
    assertThat(stale.isHeld()).isFalse();
    assertThat(stale.lost().toCompletableFuture().join())
        .extracting(BalsaException::kind)
        .isEqualTo(ErrorKinds.LEASE_LOST);
    assertThat(seen).containsExactly("a stopped");
    assertThat(next.isHeld()).isTrue();

    store.crash(b);
    assertThat(leader()).isEqualTo("a");
  }

  @Test
  void aRunThatPausesItsInstanceIsAwaitedAndHasTheOlderToken() {
    List<Long> tokens = new CopyOnWriteArrayList<>();
    nightly(a)
        .schedule(
            run -> {
              store.pause(a);
              tokens.add(run.fencingToken());
              seen.add("cancelled " + run.isCancelled());
              store.resume(a);
              seen.add("cancelled " + run.isCancelled());
            });
    nightly(b).schedule(run -> tokens.add(run.fencingToken()));

    store.advance(DAY);

    assertThat(seen).containsExactly("cancelled false", "cancelled true");
    assertThat(tokens).hasSize(2);
    assertThat(tokens.getLast()).isLessThan(tokens.getFirst());
  }

  @Test
  void aPausedInstanceSendsAndRunsNothingUntilItResumes() {
    nightly(a).schedule(noting("a"));
    store.pause(a);
    a.putAsync("late", "v");

    store.advance(Duration.ofDays(2));
    assertThat(seen).isEmpty();
    assertThat(b.get("late")).isEmpty();

    store.resume(a);
    assertThat(seen).containsExactly("a 2027-01-03T00:00:00Z #1");
    assertThat(b.get("late")).isPresent();
  }

  @Test
  @Tag("extended")
  void aCallOfAPausedInstanceTimesOutAndIsNeverSent() {
    try (TestStore quick =
        TestStore.start(START, new MemberSettings().set("request-timeout", "1s"))) {
      BalsaStore paused = quick.connect("paused");
      quick.pause(paused);

      assertRefused(ErrorKinds.TIMEOUT, () -> paused.put("k", "v"));

      quick.resume(paused);
      assertThat(paused.get("k")).isEmpty();
    }
  }

  // ---- Outages

  @Test
  void aShortOutageRefusesCallsAndCostsNoLock() {
    Hold hold = hold(a, "lock");
    Mirror mirror = b.mirror("");

    for (int outage = 0; outage < 3; outage++) {
      store.beginOutage();
      assertRefused(ErrorKinds.NO_LEADER, () -> a.put("k", "v"));
      assertRefused(ErrorKinds.NO_LEADER, () -> b.get("k"));
      assertThat(mirror.isCurrent()).isFalse();
      store.advance(Duration.ofSeconds(5));
      store.endOutage();

      assertThat(hold.isHeld()).isTrue();
      assertThat(mirror.isCurrent()).isTrue();
    }
    assertThat(b.lock("lock").tryLock()).isFalse();
  }

  @Test
  void aLongOutageStopsTheLeaderAndMissesPeriods() {
    lead(a, "a");
    nightly(a).schedule(noting("a"));
    b.put("expiring", "v", Duration.ofHours(1));
    Lease lease = b.lease(Duration.ofHours(1));
    b.put("leased", "v", lease);
    lease.expireAfter(lease.ttl());

    store.beginOutage();
    store.advance(Duration.ofSeconds(9).minus(MILLI));
    assertThat(seen).isEmpty();
    store.advance(MILLI);
    assertThat(seen).containsExactly("a stopped");
    store.advanceTo(Instant.parse("2027-01-03T12:00:00Z"));
    store.endOutage();

    assertThat(seen).containsExactly("a stopped", "a 2027-01-03T12:00:00Z #1");
    assertThat(leader()).isEqualTo("a");
    assertThat(b.get("expiring")).isEmpty();
    store.advance(Duration.ofSeconds(10).minus(MILLI));
    assertThat(b.get("leased")).as("in the grace period").isPresent();
    store.advance(MILLI);
    assertThat(b.get("leased")).isEmpty();
  }

  @Test
  void aCrashInAnOutageFreesItsLocksAfterwards() {
    lead(a, "a");
    lead(b, "b");
    store.beginOutage();
    store.crash(a);

    store.endOutage();

    assertThat(leader()).isEqualTo("b");
  }

  // ---- The rest

  @Test
  @Tag("extended")
  void runsMachinesAndOpensAPortOnlyIfAsked() {
    assertThat(store.clientPorts()).isEmpty();
    MemberSettings settings =
        new MemberSettings().addMachine(new Tally()).listenClientUrls("http://127.0.0.1:0");
    try (TestStore open = TestStore.start(START, settings);
        BalsaStore remote = BalsaStore.connect("127.0.0.1:" + open.clientPorts().getFirst())) {
      BalsaStore instance = open.connect("a");
      instance.machine(Tally.TYPE).submit(2L);
      open.advance(DAY);
      instance.machine(Tally.TYPE).submit(3L);

      assertThat(remote.machine(Tally.TYPE).query(0L)).isEqualTo(5);
    }
  }

  @Test
  void refusesWhatDoesNotFitAndChangesNothing() {
    assertThatIllegalArgumentException().isThrownBy(() -> store.advance(MILLI.negated()));
    assertThatIllegalArgumentException().isThrownBy(() -> store.jumpTo(Instant.MAX));
    assertThatIllegalArgumentException().isThrownBy(() -> store.setWaitLimit(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> store.crash(a.exactlyOnce(DAY)));
    assertThatIllegalStateException()
        .isThrownBy(() -> store.resume(a))
        .withMessageContaining("instance 'a': found running");
    assertThatIllegalStateException().isThrownBy(store::endOutage);
    b.close();
    assertThatIllegalStateException().isThrownBy(() -> store.pause(b));

    a.put("k", "v");
    assertThat(store.clock().instant()).isEqualTo(START);
    store.close();
    assertThatIllegalStateException().isThrownBy(() -> store.advance(DAY));
    assertThatIllegalStateException().isThrownBy(() -> store.connect("c"));
  }

  @Test
  void aCloseDuringEveryFaultLeavesNoThreadOrFile() {
    store.close();
    Set<Thread> threads = Thread.getAllStackTraces().keySet();
    Set<String> files = temporaryFiles();
    AtomicBoolean hasEnded = new AtomicBoolean();
    TestStore faulty = TestStore.start(START);
    BalsaStore crashed = faulty.connect("crashed");
    BalsaStore paused = faulty.connect("paused");
    hold(faulty.connect("running"), "lock");
    crashed.election("first").whileLeading("v", scope -> scope.awaitCancellation());
    paused
        .election("second")
        .whileLeading(
            "v",
            scope -> {
              scope.awaitCancellation();
              hasEnded.set(true);
            });
    faulty.crash(crashed);
    faulty.pause(paused);
    faulty.beginOutage();
    assertThat(temporaryFiles()).isNotEqualTo(files);

    faulty.close();

    assertThat(hasEnded).isTrue();
    assertThat(temporaryFiles()).isSubsetOf(files);
    until(
        "the store's threads have ended",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("(balsa|vert).*"))
                .allMatch(threads::contains));
  }

  private static Set<String> temporaryFiles() {
    return Set.of(new File(System.getProperty("java.io.tmpdir")).list());
  }
}
