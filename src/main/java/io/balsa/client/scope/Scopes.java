package io.balsa.client.scope;

import io.balsa.client.BalsaLock;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.core.CallCancellation;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.job.JobKeys;
import io.balsa.client.lock.HeldLock;
import io.balsa.client.lock.Locks;
import io.balsa.client.partition.PartitionKeys;
import io.balsa.client.watch.Watches;
import io.balsa.mvcc.command.Command.LeaseGrant;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements the client operations that acquire a lock, run the application's work and then release
 * the lock: {@code withLock}, {@code whileLeading}, {@code whileOwning} and periodic jobs. Each
 * call is registered with {@link ScopedCalls}, so that a shutdown can wait for its work.
 *
 * <p>Methods may be called from any thread, unless stated otherwise.
 */
public final class Scopes {
  /** How long a call may still wait for its lock once its verticle is stopping. */
  private static final long LAST_WAIT_MILLIS = 5_000;

  private final Watches watches;
  private final ClientContext clientContext;
  private final Locks locks;
  private final ScopedCalls calls;
  private final ScheduledJobs scheduled;
  private final ControlWatches controls;
  private final LeakDetector leaks;
  private final Set<RoutineLoop> routines = new LinkedHashSet<>(); // Confined to the scheduler.

  public Scopes(Watches watches, Locks locks, ScopedCalls calls, ScheduledJobs scheduled) {
    this.watches = watches;
    this.clientContext = watches.channel().context();
    this.locks = locks;
    this.calls = calls;
    this.scheduled = scheduled;
    this.controls = new ControlWatches(watches);
    this.leaks = new LeakDetector(clientContext);
  }

  /** Implements {@link io.balsa.client.BalsaClient#withLock}. */
  public <T> Future<T> withLock(
      HoldRequest request, long ttlSeconds, Function<BalsaLock, Future<T>> work) {
    Objects.requireNonNull(work, "work");
    Scheduler caller = clientContext.scheduler().ofCaller();
    return once(
        request.logName(),
        caller,
        ttlSeconds,
        call -> {
          if (caller.belongsToVerticle()) {
            call.leaveToVerticle();
          }
          return request
              .send()
              .apply(call.cancelled())
              .compose(
                  lock -> runUnder(new HeldScope(clientContext, call, lock), caller, work),
                  failure -> Future.failedFuture(call.explain(failure)));
        });
  }

  private <T> Future<T> runUnder(
      HeldScope scope, Scheduler caller, Function<BalsaLock, Future<T>> work) {
    BalsaLock lock =
        new LockHandle(clientContext, scope.acquisition(), ClientErrors::cancelledWork);
    return scope.run(caller, () -> work.apply(lock)).transform(done -> scope.release(done));
  }

  /** Implements {@link HoldRequest#hold}. The function only picks the type of the result. */
  <T> Future<T> hold(HoldRequest request, Future<?> stop, Function<LockHandle, T> asResult) {
    Throwable site = Holder.site();
    return acquire(
        request,
        HoldState.BARE,
        stop,
        held -> {
          LockHandle handle = new LockHandle(clientContext, held, why -> why);
          held.holder().guard(handle, request.name(), site);
          return asResult.apply(handle);
        });
  }

  /**
   * Implements {@link HoldRequest#acquire}.
   *
   * @param toHandle is called on the scheduler when the lock is held
   */
  <T> Future<T> acquire(
      HoldRequest request, HoldState initial, Future<?> stop, Function<Acquisition, T> toHandle) {
    // A stop method may need a lock to clean up, but never a leadership.
    CallingVerticle verticle =
        request.kind() == HoldRequest.Kind.ELECTION
            ? CallingVerticle.current()
            : CallingVerticle.currentUnlessInStop();
    Scheduler caller = clientContext.scheduler().ofCaller();
    return clientContext.call(
        () -> {
          Acquisition call = calls.begin(request.logName(), initial);
          Scheduler.Pending hook =
              verticle.onStopping(clientContext.scheduler(), () -> endWait(request, call, caller));
          Promise<Void> over = Promise.promise();
          stop.onComplete((none, _) -> over.tryComplete());
          call.cancelled().onComplete((none, _) -> over.tryComplete());
          return (call.cancellation() == null
                  ? request.send().apply(over.future())
                  : Future.<HeldLock>failedFuture(call.cancellation()))
              .transform(
                  granted -> {
                    hook.cancel();
                    if (granted.succeeded()) {
                      return deliver(call, granted.result(), toHandle);
                    }
                    call.end();
                    return Future.failedFuture(call.explain(granted.cause()));
                  });
        });
  }

  private <T> Future<T> deliver(
      Acquisition call, HeldLock lock, Function<Acquisition, T> toHandle) {
    call.grant(lock);
    leaks.add(call);
    lock.keyEnded()
        .onComplete(
            (none, _) -> {
              leaks.remove(call);
              call.idle().onComplete(idle -> call.end());
            });
    if (call.receive()) {
      return Future.succeededFuture(toHandle.apply(call));
    }
    Throwable why = call.cancellation() != null ? call.cancellation() : ClientErrors.lockLost();
    return call.release().transform(released -> Future.failedFuture(why));
  }

  /**
   * Makes one scoped call on the scheduler. The outcome is reported before the call ends, so that
   * it precedes the end of a shutdown.
   */
  <T> Future<T> once(
      String name, Scheduler caller, long ttlSeconds, Function<Acquisition, Future<T>> steps) {
    Future<Void> withdrawn = CallCancellation.current();
    CallingVerticle verticle = CallingVerticle.currentUnlessInStop();
    return clientContext.call(
        () -> {
          Acquisition call = calls.begin(name, caller, ttlSeconds);
          call.withdrawOn(withdrawn);
          Promise<T> outcome = Promise.promise();
          (call.cancellation() != null
                  ? Future.<T>failedFuture(call.cancellation())
                  : steps.apply(call))
              .onComplete(
                  done -> {
                    outcome.handle(done);
                    call.end();
                  });
          Scheduler.Pending hook =
              verticle.onStopping(clientContext.scheduler(), () -> makeWayForStop(call));
          call.ended().onComplete(none -> hook.cancel());
          return outcome.future();
        });
  }

  /**
   * Keeps a call from delaying the {@code stop} method of its verticle for long. Background work is
   * cancelled at once. Any other call may serve an open request, so it is cancelled only if it does
   * not get its lock soon, or if it keeps blocking the verticle's thread.
   */
  private void makeWayForStop(Acquisition call) {
    if (call.isBackgroundWork()) {
      call.cancel(ClientErrors.undeployed());
    } else {
      limitWait(call);
      cancelIf(call, Shutdown.WORK_MILLIS, call.holder()::occupiesThread);
    }
  }

  /**
   * Keeps a stopping verticle from getting a bare lock that it will never release. A lock may serve
   * an open request until the verticle has stopped, but a candidacy serves none.
   */
  private void endWait(HoldRequest request, Acquisition call, Scheduler caller) {
    Runnable withdraw = () -> call.withdraw(ClientErrors.undeployed());
    if (request.kind() == HoldRequest.Kind.ELECTION) {
      withdraw.run();
      return;
    }
    limitWait(call);
    caller.onEnd(() -> Future.succeededFuture().andThen(none -> withdraw.run()));
  }

  private void limitWait(Acquisition call) {
    cancelIf(call, LAST_WAIT_MILLIS, () -> !call.state().isAtWork());
  }

  private void cancelIf(Acquisition call, long millis, BooleanSupplier isInTheWay) {
    calls
        .shutdown()
        .completesWithin(millis, call.ended())
        .onSuccess(
            hasEnded -> {
              if (!hasEnded && isInTheWay.getAsBoolean()) {
                call.cancel(ClientErrors.undeployed());
              }
            });
  }

  /** Returns the election whose candidates' keys have the given prefix. */
  public QueueElection election(String name, String prefix) {
    return new QueueElection(this, clientContext, locks, name, prefix);
  }

  /** Returns the partitions whose keys have the given prefix. */
  public QueuePartitions partitions(String name, String prefix, int count) {
    return new QueuePartitions(this, watches, locks, name, new PartitionKeys(prefix), count);
  }

  /** Reserves a routine's name for the caller; see {@link NamedRoutines#claim}. */
  Runnable claim(String prefix, Object group, String refusal) {
    return calls.routines().claim(this, prefix, group, refusal);
  }

  NamedRoutines namedRoutines() {
    return calls.routines();
  }

  /** Implements {@link io.balsa.client.BalsaClient#job}. */
  public PeriodicJob job(String name, JobOptions options) {
    JobKeys keys = new JobKeys(watches.channel(), name);
    return new PeriodicJob(
        this,
        new JobRunner.Parts(watches, locks, keys, ttl(options.getTtlSeconds()), scheduled),
        controls,
        options);
  }

  /**
   * Returns lock options with the given TTL. The TTL is validated here, because a routine would
   * retry an invalid request forever.
   */
  static LockOptions ttl(long seconds) {
    if (seconds < 1 || seconds > LeaseGrant.TTL_SECONDS_MAX) {
      throw ClientErrors.invalid(
          "ttlSeconds: found " + seconds + ", expected 1 to " + LeaseGrant.TTL_SECONDS_MAX);
    }
    return new LockOptions().setTtlSeconds(seconds);
  }

  /**
   * Starts a {@link RoutineLoop}, which stops at the latest when the caller's verticle begins to
   * stop.
   *
   * @param beforeStart is called on the scheduler before the first round
   */
  RoutineLoop repeat(
      String name,
      Scheduler caller,
      long ttlSeconds,
      Consumer<RoutineLoop> beforeStart,
      Function<Acquisition, Future<Long>> round) {
    if (calls.isClosing()) {
      throw clientContext.closedError();
    }
    Scheduler scheduler = clientContext.scheduler();
    RoutineLoop routineLoop = loop(name, caller, ttlSeconds, round);
    Scheduler.Pending hook =
        caller.onEnd(
            () -> {
              scheduler.run(routineLoop::stop);
              return Future.succeededFuture(); // A running round has its own hook.
            });
    CallingVerticle verticle = CallingVerticle.current();
    scheduler.run(
        () -> {
          routines.add(routineLoop);
          Scheduler.Pending earlyHook = verticle.onStopping(scheduler, routineLoop::stop);
          routineLoop
              .ended()
              .onComplete(
                  none -> {
                    hook.cancel();
                    earlyHook.cancel();
                    routines.remove(routineLoop);
                  });
          beforeStart.accept(routineLoop);
          routineLoop.start();
        });
    return routineLoop;
  }

  /** Creates a loop, which the caller must start and stop. */
  RoutineLoop loop(
      String name, Scheduler caller, long ttlSeconds, Function<Acquisition, Future<Long>> round) {
    return new RoutineLoop(
        clientContext,
        calls.shutdown(),
        name,
        () -> calls.isClosing() || caller.hasEnded(),
        () -> calls.begin(name, caller, ttlSeconds),
        round);
  }

  /** Stops all routines, because the client is closed. Must be called on the client's scheduler. */
  public void end() {
    List.copyOf(routines).forEach(RoutineLoop::stop);
    leaks.stopIfIdle();
  }
}
