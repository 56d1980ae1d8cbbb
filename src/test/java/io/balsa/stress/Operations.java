package io.balsa.stress;

import io.balsa.jdk.Election;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.FencedSemaphore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.RoutineGroup;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Watch;
import io.balsa.stress.Holders.Holder;
import io.balsa.stress.Worker.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The ways in which a worker uses a client. An instance performs one operation.
 *
 * <p>An operation releases whatever it has acquired, and never hides an interrupt from its {@link
 * Worker}.
 */
final class Operations {
  private static final String WATCHED_KEY = "watched";
  private static final int CLEAN_UP_MILLIS = 30;

  private final Client client;
  private final Holders holders;
  private final Findings findings;
  private final Resource lockResource;
  private final int workMillis;
  private final int pauseMillis;
  private final Duration wait; // For a run or an event, which may never come.
  private final Duration lockWait;
  private final Step chosen;

  /** Makes all random choices, so that their sequence does not depend on the outcomes. */
  Operations(Client client, Holders holders, Findings findings, Random random) {
    this.client = client;
    this.holders = holders;
    this.findings = findings;
    lockResource = random.nextBoolean() ? Resource.FIRST_LOCK : Resource.SECOND_LOCK;
    // Some work outlasts a handover, so that a second holder would overlap with it.
    workMillis = random.nextInt(random.nextInt(4) == 0 ? 40 : 3);
    pauseMillis = random.nextInt(50);
    // Most waits are short and time out. The long waits succeed even on a slow machine.
    boolean isPatient = random.nextInt(5) == 0;
    wait = Duration.ofMillis(isPatient ? 3_000 : random.nextInt(100));
    lockWait = isPatient ? Duration.ofSeconds(30) : wait;
    List<Step> all =
        List.of(
            this::lock,
            this::lockInterruptibly,
            this::tryLock,
            this::run,
            this::tryRun,
            this::callAsync,
            this::cancelLockAsync,
            this::acquirePermit,
            this::tryAcquirePermit,
            this::campaign,
            () -> runRoutine(Resource.ELECTION),
            () -> runRoutine(Resource.JOB),
            this::suspendGroup,
            this::watch,
            this::observe);
    chosen = all.get(random.nextInt(all.size()));
  }

  void performOne() throws InterruptedException {
    chosen.run();
  }

  private void lock() {
    FencedLock lock = fencedLock();
    lock.lock();
    workAndUnlock(lock, Occurrence.LOCK);
  }

  private void lockInterruptibly() throws InterruptedException {
    FencedLock lock = fencedLock();
    lock.lockInterruptibly();
    workAndUnlock(lock, Occurrence.LOCK_INTERRUPTIBLY);
  }

  private void tryLock() throws InterruptedException {
    FencedLock lock = fencedLock();
    if (lock.tryLock(lockWait)) {
      workAndUnlock(lock, Occurrence.TRY_LOCK);
    }
  }

  private void run() {
    fencedLock().run(hold -> workInScope(hold, Occurrence.LOCK_RUN));
  }

  private void tryRun() {
    fencedLock().tryRun(lockWait, hold -> workInScope(hold, Occurrence.LOCK_TRY_RUN));
  }

  private void callAsync() {
    Thread caller = Thread.currentThread();
    fencedLock()
        .callAsync(
            hold -> {
              findings.check(
                  !Thread.currentThread().equals(caller), "callAsync ran work on its caller");
              checkNoStrayInterrupt();
              workInScope(hold, Occurrence.LOCK_CALL_ASYNC);
              return CompletableFuture.completedFuture(null);
            })
        .toCompletableFuture()
        .join();
  }

  /** Races a cancellation with the grant. If Balsa leaks the lock, the other workers hang. */
  private void cancelLockAsync() {
    CompletableFuture<Hold> acquired = fencedLock().lockAsync().toCompletableFuture();
    Pauses.upTo(pauseMillis);
    if (acquired.cancel(false)) {
      findings.count(Occurrence.CANCELLED_WAIT);
    } else {
      workAndClose(lockResource, acquired.join(), Occurrence.LOCK);
    }
  }

  private void acquirePermit() throws InterruptedException {
    workAndClose(Resource.SEMAPHORE, semaphore().acquire(), Occurrence.PERMIT);
  }

  private void tryAcquirePermit() throws InterruptedException {
    Optional<Hold> permit = semaphore().tryAcquire(lockWait);
    permit.ifPresent(hold -> workAndClose(Resource.SEMAPHORE, hold, Occurrence.PERMIT));
  }

  private void campaign() throws InterruptedException {
    workAndClose(Resource.ELECTION, election().campaign("candidate"), Occurrence.CAMPAIGN);
  }

  private void runRoutine(Resource resource) throws InterruptedException {
    try (WatchedRoutine routine = new WatchedRoutine(resource, client, holders, findings)) {
      routine.awaitRun(wait);
    }
  }

  private void suspendGroup() throws InterruptedException {
    RoutineGroup group = new RoutineGroup();
    try (WatchedRoutine task = new WatchedRoutine(Resource.ELECTION, client, holders, findings);
        WatchedRoutine job = new WatchedRoutine(Resource.JOB, client, holders, findings)) {
      List<WatchedRoutine> both = List.of(task, job);
      both.forEach(watched -> group.add(watched.routine()));
      boolean hasStarted = job.awaitRun(wait) || task.awaitRun(Duration.ZERO);
      group.suspend();
      both.forEach(WatchedRoutine::expectStopped);
      if (hasStarted) {
        findings.count(Occurrence.GROUP_SUSPENDED_DURING_RUN);
      }
      Pauses.upTo(pauseMillis);
      both.forEach(WatchedRoutine::allowRuns);
      group.resume();
      job.awaitRun(Duration.ofMillis(pauseMillis));
    }
  }

  private void watch() throws InterruptedException {
    Listener listener = new Listener(Occurrence.WATCH_EVENT);
    Subscription subscription =
        client.store().watch(Watch.key(WATCHED_KEY), event -> listener.onEvent());
    listener.listenAndClose(subscription, () -> client.store().put(WATCHED_KEY, "changed"));
  }

  private void observe() throws InterruptedException {
    Listener listener = new Listener(Occurrence.OBSERVED_LEADER);
    listener.listenAndClose(election().observe(leader -> listener.onEvent()), () -> {});
  }

  /** Checks that a subscription ends when it is closed, and delivers nothing after its end. */
  private final class Listener {
    private final Occurrence occurrence;
    private final CountDownLatch firstEvent = new CountDownLatch(1);
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    Listener(Occurrence occurrence) {
      this.occurrence = occurrence;
    }

    void onEvent() {
      findings.count(occurrence);
      checkNoStrayInterrupt();
      firstEvent.countDown();
      Pauses.upTo(workMillis);
      findings.check(!hasEnded.get(), "left after the close: a call of a listener");
    }

    void listenAndClose(Subscription subscription, Step causeEvent) throws InterruptedException {
      try {
        causeEvent.run();
        var _ = firstEvent.await(wait.toMillis(), TimeUnit.MILLISECONDS);
      } finally {
        subscription.close();
        Throwable failure =
            subscription.ended().handle((none, cause) -> cause).toCompletableFuture().join();
        if (failure != null) {
          findings.fail("a subscription did not end normally: " + occurrence, failure);
        }
        hasEnded.set(true);
      }
    }
  }

  private void workAndUnlock(FencedLock lock, Occurrence occurrence) {
    try {
      work(lockResource, lock.fencingToken(), occurrence);
    } finally {
      lock.unlock();
    }
  }

  private void workAndClose(Resource resource, Hold hold, Occurrence occurrence) {
    try (hold) {
      work(resource, hold.fencingToken(), occurrence);
    }
  }

  private void work(Resource resource, long fencingToken, Occurrence occurrence) {
    findings.count(occurrence);
    // Permits are held longer, or the semaphore would rarely be exhausted.
    int millis = resource.permits() > 1 ? pauseMillis : workMillis;
    holders.during(new Holder(resource, fencingToken, client, false), () -> Pauses.upTo(millis));
  }

  /** Takes longer during a close, so that a lock that is released too early causes an overlap. */
  private void workInScope(Hold hold, Occurrence occurrence) {
    findings.count(occurrence);
    holders.during(
        new Holder(lockResource, hold.fencingToken(), client, true),
        () -> {
          Pauses.upTo(workMillis);
          if (client.isClosing()) {
            Pauses.upTo(CLEAN_UP_MILLIS);
          }
        });
  }

  /** The test never interrupts the threads on which Balsa runs callbacks. */
  private void checkNoStrayInterrupt() {
    findings.check(!Thread.currentThread().isInterrupted(), "a stray interrupt reached a callback");
  }

  private FencedLock fencedLock() {
    return client.store().lock(lockResource.name(), Client.TTL);
  }

  private FencedSemaphore semaphore() {
    Resource resource = Resource.SEMAPHORE;
    return client.store().semaphore(resource.name(), resource.permits(), Client.TTL);
  }

  private Election election() {
    return client.store().election(Resource.ELECTION.name(), Client.TTL);
  }
}
