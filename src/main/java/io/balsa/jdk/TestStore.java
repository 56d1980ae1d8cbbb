package io.balsa.jdk;

import io.balsa.teststore.ControlledStore;
import io.balsa.teststore.Instance;
import io.balsa.teststore.StoreTime;
import io.vertx.core.Future;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A store for tests, whose time and faults the test controls. It runs a {@linkplain
 * BalsaMember#startTemporary() temporary member}, and an ordinary client for each instance of the
 * application that the test {@linkplain #connect connects}.
 *
 * <pre>{@code
 * try (TestStore store = TestStore.start(Instant.parse("2027-01-01T00:00:00Z"))) {
 *   store.connect("a").job("report", LocalTime.of(3, 0)).schedule(run -> reports.add(run));
 *   store.advance(Duration.ofDays(7));
 *   assertEquals(7, reports.size());
 * }
 * }</pre>
 *
 * <h2>Time</h2>
 *
 * <p>The store's {@link #clock} stands still until the test moves it, and counts whole
 * milliseconds. It decides when jobs run, retry and time out, and when the leases end that nobody
 * renews, such as those of expiring keys and ShedLock. A running instance keeps its locks however
 * much time passes. When the time reaches a period, the instance that was connected first runs it.
 *
 * <p>Everything else runs in real time: the time limits of calls such as {@code tryLock}, the pause
 * before a leader's or partition's task that has ended by itself is repeated, the clock and timers
 * of state machines, and the leases of clients that connect to a port.
 *
 * <h2>Waiting</h2>
 *
 * <p>Each method that moves the time or injects a fault returns when the store is <em>idle</em>:
 *
 * <ul>
 *   <li>The runs of scheduled jobs that were due have ended, and are recorded.
 *   <li>Locks, leaderships and partitions have passed to their next holders. Their tasks have been
 *       started, and the tasks that were cancelled have ended.
 *   <li>The listeners of watches, mirrors and observers have received all changes. A handler on a
 *       virtual thread may still await.
 * </ul>
 *
 * <p>Work in a paused or crashed instance is not awaited. If the store does not become idle within
 * the {@linkplain #setWaitLimit limit}, the method throws an {@link IllegalStateException} that
 * names the work. An application that never stops making calls keeps the store from being idle.
 *
 * <p>A job's run or a leader's task may itself call these methods, to crash in the middle of a run,
 * or to take so long that it times out. Such a call does not wait for its own work.
 *
 * <p>This class is thread-safe. Its methods block, are not interruptible, and throw {@link
 * IllegalStateException} on an event loop or after {@link #close}. They also throw it if a fault
 * does not fit the present state, such as a resumption without a pause.
 */
public final class TestStore implements AutoCloseable {
  private final BalsaMember member;
  private final ControlledStore store;
  private final List<BalsaStore> instances = new ArrayList<>(); // Guarded by this.
  private boolean isClosed; // Guarded by this.

  private TestStore(BalsaMember member, ControlledStore store) {
    this.member = member;
    this.store = store;
  }

  /**
   * Starts an empty store, which opens no port.
   *
   * @param now the time that the store's clock shows at first
   * @throws IllegalStateException if the member cannot start
   */
  public static TestStore start(Instant now) {
    return start(now, new MemberSettings());
  }

  /**
   * Like {@link #start(Instant)}, with machines or other settings, as for {@link
   * BalsaMember#startTemporary(MemberSettings)}.
   */
  public static TestStore start(Instant now, MemberSettings settings) {
    Objects.requireNonNull(now, "now");
    BalsaMember member = BalsaMember.startTemporary(settings);
    try {
      return new TestStore(
          member, member.loop().read(() -> ControlledStore.over(member.client(), now)).get());
    } catch (RuntimeException e) {
      member.close();
      throw e;
    }
  }

  /**
   * Connects a new instance of the application, with leases of its own. Closing the result is a
   * graceful shutdown of that instance. To restart an instance, connect another with the same name.
   *
   * @param name identifies the instance as a lock's holder, in a job's record, and in failures
   */
  public synchronized BalsaStore connect(String name) {
    EventLoops.refuseToBlock();
    Loop loop = Loop.ofClient();
    try {
      BalsaStore connected = new Connected(loop, store.connect(name, loop.context()));
      instances.add(connected);
      return connected;
    } catch (RuntimeException e) {
      Call.join(loop.close(BalsaStore.CLOSE_REASON, Future::succeededFuture));
      throw e;
    }
  }

  /** An instance's store, which also tells ShedLock's provider the time. */
  private static final class Connected extends BalsaStore implements StoreTime {
    private final Instance instance;

    Connected(Loop loop, Instance instance) {
      super(loop, instance.client(), () -> loop.closeAfterWork(instance.client()::close));
      this.instance = instance;
      loop.serve(instance.client());
      loop.setHooks(instance);
      loop.addCloseHook(instance::forgetWork);
    }

    @Override
    public long nanos() {
      return instance.nanos();
    }
  }

  /** Returns the ports that the settings have asked for. No fault affects their clients. */
  public List<Integer> clientPorts() {
    return member.clientPorts();
  }

  /** Returns the store's clock in UTC, for application code that reads the time. */
  public Clock clock() {
    return store.clock();
  }

  /**
   * Sets how long each wait for an idle store may take in real time; 30 s by default. Advancing the
   * time waits anew after each timer.
   *
   * @throws IllegalArgumentException if the limit is not positive
   */
  public void setWaitLimit(Duration limit) {
    store.setWaitLimit(limit);
  }

  // ---- Time

  /** Waits until the store is idle, as after {@link Job#runNow}. The time does not move. */
  public void awaitIdle() {
    await(store::awaitIdle);
  }

  /**
   * Lets the instances live through the given time, so that each period of a job runs at its
   * scheduled time, and each retry after its backoff.
   *
   * @throws IllegalArgumentException if the duration is negative
   */
  public void advance(Duration duration) {
    await(() -> store.move(now -> now.plus(duration), /* isJump= */ false));
  }

  /**
   * Works like {@link #advance}, up to the given time.
   *
   * @throws IllegalArgumentException if that time has passed
   */
  public void advanceTo(Instant time) {
    await(() -> store.move(_ -> time, /* isJump= */ false));
  }

  /**
   * Skips the given time, as if no instance had run meanwhile. A job then runs its current period,
   * and has missed the earlier ones. The instances keep their locks.
   *
   * @throws IllegalArgumentException if the duration is negative
   */
  public void jump(Duration duration) {
    await(() -> store.move(now -> now.plus(duration), /* isJump= */ true));
  }

  /**
   * Works like {@link #jump}, up to the given time.
   *
   * @throws IllegalArgumentException if that time has passed
   */
  public void jumpTo(Instant time) {
    await(() -> store.move(_ -> time, /* isJump= */ true));
  }

  // ---- Faults

  /**
   * Crashes a running or paused instance, which releases nothing and records nothing. Its locks,
   * leaderships, partitions, registrations and leases end as if their TTLs had passed, but the
   * clock does not move. Its expiring keys and ShedLock's locks stay until their time is over.
   *
   * <p>Threads cannot be killed, so the instance's work is cancelled and interrupted, and its calls
   * fail as {@code client-closed}.
   *
   * @throws IllegalArgumentException if the argument is not a result of {@link #connect}
   */
  public void crash(BalsaStore instance) {
    await(() -> store.crash(instance.client()));
  }

  /**
   * Pauses a running instance, as a long garbage collection does. It loses what it would lose in a
   * {@link #crash}, but is not told until {@link #resume}: {@code isHeld()} stays true, and no work
   * is cancelled. Its jobs do not run.
   *
   * <p>The application's own threads go on, so they can make the late write that fencing must
   * reject. Their calls to Balsa wait for the resumption, and fail after the request timeout.
   *
   * @throws IllegalArgumentException if the argument is not a result of {@link #connect}
   */
  public void pause(BalsaStore instance) {
    await(() -> store.pause(instance.client()));
  }

  /**
   * Resumes a paused instance. Its holders learn of their loss as {@code lease-lost}, its routines
   * compete again, and its registrations come back.
   *
   * @throws IllegalArgumentException if the argument is not a result of {@link #connect}
   */
  public void resume(BalsaStore instance) {
    await(() -> store.resume(instance.client()));
  }

  /**
   * Takes the store's quorum away. Each request that needs a quorum is refused as {@code
   * no-leader}, without the wait for the request timeout that a real member adds. Unlike a real
   * outage, this one leaves no outcome unknown, except that of an unlock, which keeps trying until
   * its timeout.
   *
   * <p>Holders lose their locks once the test has moved the time by nine tenths of the TTL. No
   * lease ends in the store before the outage does, not even that of a crashed instance.
   */
  public void beginOutage() {
    await(() -> store.setOutage(true));
  }

  /**
   * Ends the outage, and waits until the instances have recovered from it. As on a real cluster, no
   * expiring key or ShedLock lock ends in the next 10 s, or within its TTL if that is shorter.
   */
  public void endOutage() {
    await(() -> store.setOutage(false));
  }

  /** The operation begins on this thread, because it must know whether work has called it. */
  private void await(Supplier<Future<Void>> operation) {
    EventLoops.refuseToBlock();
    Future<Void> done = operation.get();
    if (done.failed()) {
      throw Call.unchecked(done.cause(), new Throwable());
    }
    member.loop().read(() -> done).endless().getUninterruptibly();
  }

  /**
   * Crashes the instances that are still open, waits until their work has ended, stops the member
   * and deletes its data. This method is idempotent, and works during any fault.
   *
   * @throws IllegalStateException if work has not ended within the wait limit. The store is closed
   *     all the same
   */
  @Override
  public void close() {
    EventLoops.refuseToBlock();
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    try (member) {
      try {
        await(store::close);
      } finally {
        connected().forEach(BalsaStore::close);
      }
    }
  }

  private synchronized List<BalsaStore> connected() {
    return List.copyOf(instances);
  }
}
