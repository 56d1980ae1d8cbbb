package io.balsa.client.scope;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Defines the order of a graceful shutdown, and how long it waits for the application's work.
 *
 * <ol>
 *   <li>The client cancels the work that runs under its locks, such as jobs, and waits for that
 *       work to end. Meanwhile, if the cluster manages its own membership, the member announces its
 *       stop and hands its voter role to another member.
 *   <li>The client closes. It releases its locks and leases, unless some work is still running.
 *   <li>The member finishes its requests, takes a backup if one is due, and closes its files.
 * </ol>
 *
 * <p>One shutdown may wait for work several times, for example when an application closes its jobs
 * one by one. All these waits share one budget of 30 s, which runs down only while a caller is
 * waiting.
 *
 * <p>A client and its sessions share one instance, whose state is confined to their scheduler.
 */
public final class Shutdown {
  /** How long a shutdown waits for cancelled work in total. */
  public static final long WORK_MILLIS = 30_000;

  /** How long a member waits for its own client to close. Without a quorum, closing can stall. */
  public static final long RELEASE_MILLIS = 1_000;

  // Extra time shared by all work that is cancelled only after the budget is used up, because such
  // work may well stop at once.
  private static final long RESERVE_MILLIS = 1_000;
  // A close that follows another this soon is taken to be part of the same shutdown.
  private static final long LINGER_MILLIS = 5_000;

  private final Scheduler scheduler;
  private final Set<Object> initiators = new HashSet<>(); // Empty outside a shutdown.
  private Budget budget = new Budget();

  Shutdown(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  // ---- The order

  /**
   * Stops an embedded member and its client. Each argument performs one step. May be called from
   * any thread.
   */
  public static Future<Void> stopMember(
      Supplier<Future<Void>> announceStop,
      Supplier<Future<Void>> drainClient,
      Supplier<Future<Void>> closeClient,
      Supplier<Future<Void>> stopMember) {
    return Future.succeededFuture()
        // Hand over the voter role at once, because the process may be killed while it waits for
        // the work.
        .compose(none -> Future.all(announceStop.get(), drainClient.get()))
        .compose(none -> closeClient.get())
        .compose(none -> stopMember.get());
  }

  /** Stops a server, which has no client of its own. May be called from any thread. */
  public static Future<Void> stopServer(
      Supplier<Future<Void>> announceStop, Supplier<Future<Void>> stopMember) {
    return stopMember(announceStop, Future::succeededFuture, Future::succeededFuture, stopMember);
  }

  // ---- The deadline

  /**
   * Begins a shutdown, or joins the shutdown in progress. A shutdown lasts until all initiators
   * have left. May be called from any thread.
   *
   * <p>An application may begin before it closes the store. For example, Spring announces the stop
   * and cancels the routines (scheduled jobs and leader tasks) before its web server drains. It
   * later closes each routine and the store.
   */
  public void begin(Object initiator) {
    scheduler.run(() -> initiators.add(initiator));
  }

  /**
   * Leaves the shutdown, because the initiator continues to run after all. May be called from any
   * thread.
   */
  public void withdraw(Object initiator) {
    scheduler.run(
        () -> {
          if (initiators.remove(initiator) && initiators.isEmpty()) {
            budget = new Budget();
          }
        });
  }

  /**
   * Leaves the shutdown after a short delay, during which the next part of the application may join
   * it. May be called from any thread.
   */
  public void finish(Object initiator) {
    scheduler.run(() -> scheduler.after(LINGER_MILLIS, () -> withdraw(initiator)));
  }

  /**
   * Ends a shutdown that was only inferred from a close that timed out. An application that starts
   * new work, for example by redeploying a verticle, is not shutting down. May be called from any
   * thread.
   */
  void applicationStartsWork() {
    scheduler.run(() -> withdraw(budget));
  }

  /**
   * Waits for cancelled work, and returns whether the work has ended in time.
   *
   * <p>A running application may close any number of routines, sessions or verticles. Outside a
   * shutdown, each such close therefore has 30 s of its own.
   *
   * @param isJustCancelled whether the work has had no time to stop yet
   */
  Future<Boolean> awaitWork(Future<?> work, boolean isJustCancelled) {
    if (work.isComplete()) {
      return Future.succeededFuture(true);
    }
    Budget used = initiators.isEmpty() ? new Budget() : budget;
    return used.await(work, isJustCancelled)
        .andThen(
            hasEnded -> {
              if (!hasEnded.result() && initiators.isEmpty()) {
                // The application may be closing its routines one by one, and then its client.
                budget = used;
                begin(used);
                finish(used);
              }
            });
  }

  /** Returns on the scheduler whether the future has completed within the given time. */
  Future<Boolean> completesWithin(long millis, Future<?> future) {
    Promise<Boolean> isInTime = Promise.promise();
    Scheduler.Pending limit = scheduler.after(millis, () -> isInTime.tryComplete(false));
    future.onComplete(
        none -> {
          if (!isInTime.future().isComplete()) { // Otherwise the scheduler may have stopped.
            scheduler.run(() -> isInTime.tryComplete(true));
          }
        });
    return isInTime.future().andThen(none -> limit.cancel());
  }

  /** Counts the time during which at least one caller waits. */
  private final class Budget {
    private int waiters;
    private long usedNanos;
    private long updatedNanos;

    Future<Boolean> await(Future<?> work, boolean isJustCancelled) {
      update();
      long millis = WORK_MILLIS - TimeUnit.NANOSECONDS.toMillis(usedNanos);
      if (isJustCancelled && millis < RESERVE_MILLIS) {
        millis += RESERVE_MILLIS;
      }
      if (millis <= 0) {
        return Future.succeededFuture(false);
      }
      waiters++;
      return completesWithin(millis, work)
          .andThen(
              none -> {
                update();
                waiters--;
              });
    }

    private void update() {
      long now = scheduler.nanos();
      if (waiters > 0) {
        usedNanos += now - updatedNanos;
      }
      updatedNanos = now;
    }
  }
}
