package io.balsa.client.scope;

import io.balsa.client.Election;
import io.balsa.client.KeyValue;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.Routine;
import io.balsa.client.Scope;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.WithdrawableFuture;
import io.balsa.client.lock.Locks;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Objects;
import java.util.function.Function;

/**
 * Implements {@link Election} on top of a distributed lock. Candidates queue for the lock, and its
 * holder is the leader. The leader publishes its value in its lock key, where observers read it.
 */
public record QueueElection(
    Scopes scopes, ClientContext clientContext, Locks locks, String name, String prefix)
    implements Election {

  @Override
  public Future<Leadership> campaign(Buffer value, LockOptions options) {
    HoldRequest request = candidacy(value, options);
    return WithdrawableFuture.<Leadership>of(
        stop -> scopes.hold(request, stop, handle -> handle), Leadership::resign);
  }

  /** Returns the request behind {@link #campaign}. */
  public HoldRequest candidacy(Buffer value, LockOptions options) {
    LockOptions copy = new LockOptions(options);
    return new HoldRequest(
        scopes, HoldRequest.Kind.ELECTION, name, stop -> locks.campaign(prefix, value, copy, stop));
  }

  @Override
  public <T> Routine whileLeading(
      Buffer value, LockOptions options, Function<Scope, Future<T>> work) {
    return lead(value, options, Objects.requireNonNull(work, "work"));
  }

  /** Works like {@link #whileLeading}, for an adapter that reports the work's events. */
  public <T> ClientRoutine lead(
      Buffer value, LockOptions options, Function<? super HeldScope, Future<T>> work) {
    Buffer candidate = value.copy();
    LockOptions ttl = Scopes.ttl(options.getTtlSeconds());
    Scheduler caller = clientContext.schedulerOfCaller();
    return scopes.repeat(
        "election=" + name,
        caller,
        ttl.getTtlSeconds(),
        routineLoop -> {},
        call ->
            locks
                .campaign(prefix, candidate, ttl, call.cancelled())
                .map(won -> new HeldScope(clientContext, call, won))
                .compose(scope -> runAndResign(scope, caller, work)));
  }

  private static <T> Future<Long> runAndResign(
      HeldScope scope, Scheduler caller, Function<? super HeldScope, Future<T>> work) {
    return scope
        .runInRoutine(caller, () -> work.apply(scope))
        .map(RoutineLoop.PAUSE_MILLIS)
        .eventually(() -> scope.release());
  }

  @Override
  public Future<KeyValue> leader() {
    return locks.leader(prefix);
  }

  @Override
  public ReadStream<KeyValue> observe() {
    return locks.observe(prefix);
  }
}
