package io.balsa.client.scope;

import io.balsa.client.BalsaLock;
import io.balsa.client.Election;
import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.Routine;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.lock.Locks;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** The scoped calls of one client. Any thread. */
public final class Scopes {
  private final Channel channel;
  private final ClientContext clientContext;
  private final Locks locks;
  private final Set<Rounds> routines = new LinkedHashSet<>(); // On the scheduler.

  public Scopes(Channel channel, Locks locks) {
    this.channel = channel;
    this.clientContext = channel.context();
    this.locks = locks;
  }

  /**
   * As {@link io.balsa.client.BalsaClient#withLock}.
   *
   * @param acquire is called on the client's scheduler
   */
  public <T> Future<T> withLock(
      Supplier<Future<BalsaLock>> acquire, Function<BalsaLock, Future<T>> work) {
    Objects.requireNonNull(work, "work");
    Scheduler caller = clientContext.scheduler().ofCaller();
    return clientContext.call(
        () ->
            acquire
                .get()
                .compose(
                    lock -> {
                      HeldScope scope = HeldScope.of(clientContext, lock);
                      return scope
                          .call(caller, () -> work.apply(lock))
                          .transform(done -> scope.release(done));
                    }));
  }

  /** The election whose candidates' keys have this prefix. */
  public Election election(String name, String prefix) {
    return new QueueElection(this, clientContext, locks, name, prefix);
  }

  /** The job whose keys have this prefix. */
  public Job job(String name, String prefix, JobOptions options) {
    Periods periods = Periods.of(options.getPeriodMillis(), options.getZone());
    return new PeriodicJob(
        this, channel, locks, name, prefix, periods, ttl(options.getTtlSeconds()));
  }

  /** A routine would repeat an invalid request for ever. */
  static LockOptions ttl(long seconds) {
    if (seconds < 1) {
      throw ClientErrors.invalid("ttlSeconds: found " + seconds + ", expected 1 or more");
    }
    return new LockOptions().setTtlSeconds(seconds);
  }

  /** Starts {@link Rounds} that end with the caller's verticle at the latest. */
  Routine repeat(String name, Scheduler caller, Function<Future<?>, Future<Long>> round) {
    if (clientContext.isClosed()) {
      throw clientContext.closedError();
    }
    Scheduler scheduler = clientContext.scheduler();
    Rounds rounds = new Rounds(clientContext, name, round);
    Scheduler.Pending hook = caller.onEnd(() -> scheduler.run(rounds::stop));
    scheduler.run(
        () -> {
          routines.add(rounds);
          rounds
              .ended()
              .onComplete(
                  none -> {
                    hook.cancel();
                    routines.remove(rounds);
                  });
          rounds.start();
        });
    return rounds;
  }

  /** Stops all routines, because the client is closed. On the scheduler. */
  public void end() {
    List.copyOf(routines).forEach(Rounds::stop);
  }
}
