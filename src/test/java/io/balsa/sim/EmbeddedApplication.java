package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.Expiring;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.Bytes;
import io.balsa.history.Action;
import io.balsa.history.Result;
import io.vertx.core.Future;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Simulates an application that embeds a managed member and uses the production client. It pauses
 * and ends with its member's engine.
 *
 * <p>The application holds a private lock throughout. It competes with the other instances for a
 * second lock, for a job, and for a few keys that it also watches.
 */
final class EmbeddedApplication {
  private static final int KEYS = 2;
  private static final long PERIOD_MILLIS = 4_000;

  final SimEngine engine;

  private final ManagedWorld world;
  private final SimProcess process;
  private final Observations seen;
  private final Random random;
  private final ClientScheduler scheduler;
  private final ClientHolds.Holder holder;
  private final BalsaClient client;
  private final LockOptions options = new LockOptions().setTtlSeconds(ClientProcess.TTL_SECONDS);
  private final long[] modRevisions = new long[KEYS]; // As it has last read them.

  EmbeddedApplication(ManagedWorld world, SimProcess process, Observations seen) {
    this.world = world;
    this.process = process;
    this.engine = process.engine;
    this.seen = seen;
    this.random = new Random(world.random.nextLong());
    this.scheduler = new ClientScheduler(world.timeline, random.nextLong());
    this.holder = new ClientHolds.Holder(process.host.name, scheduler);
    this.client =
        InternalClient.over(
            scheduler,
            new EmbeddedLink(engine, scheduler, request -> world.planted.request(engine, request)));
    scheduler.pauseWith(() -> isAlive() ? process.pausedUntil() : ClientScheduler.FOR_EVER);
    options.setHolder(holder.name());
  }

  void begin() {
    Job job =
        client.job(
            seen.prefix + "job",
            new JobOptions().setPeriodMillis(PERIOD_MILLIS).setTtlSeconds(options.getTtlSeconds()));
    repeat(500, this::holdOwnLock);
    repeat(500, this::watch);
    repeat(2_000, this::access);
    repeat(8_000, this::lock);
    repeat(8_000, () -> runIfDue(job));
  }

  private boolean isAlive() {
    return engine.isRunning() && process.host.engine() == engine;
  }

  private void repeat(int gapMillisMax, Supplier<Future<?>> step) {
    scheduler.after(
        random.nextInt(gapMillisMax),
        () ->
            (world.writeGapMillis > 0 && !process.isStopping()
                    ? step.get()
                    : Future.succeededFuture())
                .onComplete(done -> repeat(gapMillisMax, step)));
  }

  // ---- Locks and the job

  private Future<?> holdOwnLock() {
    String name = seen.prefix + holder.name();
    return client
        .lock(name, options)
        .compose(
            held -> {
              granted(name, held);
              return held.ended().onFailure(this::lost);
            });
  }

  /** Handles the loss of the private lock, whose lease the application's other locks share. */
  private void lost(Throwable why) {
    world.count("lock lost");
    world.note(holder.name() + " has lost its locks");
    world.verdict.require(
        world.conditions.excusesLostLease(process),
        "%s has lost a lock without a fault: %s",
        holder.name(),
        why);
  }

  private Future<?> lock() {
    String name = seen.prefix + "shared";
    return client
        .lock(name, new LockOptions(options).setWaitMillis(3_000))
        .compose(held -> work(granted(name, held)).compose(none -> held.unlock()));
  }

  private ClientHolds.Hold granted(String name, BalsaLock held) {
    world.count("lock granted");
    return seen.holds.granted(name, 1, holder, held.key(), held.fencingToken(), held.ended());
  }

  private Future<Void> work(ClientHolds.Hold hold) {
    return scheduler
        .delay(1 + random.nextInt(random.nextInt(8) == 0 ? 8_000 : 800))
        .andThen(over -> seen.holds.released(hold));
  }

  private Future<?> runIfDue(Job job) {
    long[] period = new long[1];
    return job.runIfDue(
            run -> {
              period[0] = run.periodStartMillis();
              return run(run);
            })
        .onSuccess(
            hasRun -> {
              if (hasRun) {
                world.count("job done");
                seen.jobDone(period[0]);
              }
            });
  }

  private Future<Void> run(JobRun run) {
    if (((Expiring) run).remainingMillis() <= 0) { // The process has paused since the grant.
      return Future.failedFuture("expired");
    }
    seen.jobBegins(holder.name(), run.periodStartMillis());
    Future<Void> told = run.cancelled().compose(none -> Future.failedFuture("cancelled"));
    String key = run.held().key().toString();
    return work(seen.holds.granted("job", 1, holder, key, run.fencingToken(), told));
  }

  // ---- Keys

  private Future<?> access() {
    int number = random.nextInt(KEYS);
    String key = seen.prefix + number;
    String value = Long.toHexString(random.nextLong());
    return switch (random.nextInt(6)) {
      case 0 -> put(key, value, new Action.Put(Bytes.utf8(value)), new PutOptions());
      case 1 ->
          put(
              key,
              value,
              new Action.PutIf(modRevisions[number], Bytes.utf8(value)),
              new PutOptions().setIfModRevision(modRevisions[number]));
      case 2 ->
          seen.record(
              key,
              new Action.Delete(),
              client
                  .delete(key)
                  .map(done -> new Result.Deleted(done.deleted() > 0, done.revision())));
      default ->
          seen.record(key, new Action.Get(), client.get(key).map(item -> read(number, item)));
    };
  }

  private Future<?> put(String key, String value, Action action, PutOptions condition) {
    return seen.record(
        key,
        action,
        client.put(key, value, condition).map(done -> new Result.Applied(done.revision())));
  }

  private Result read(int number, KeyValue item) {
    modRevisions[number] = item == null ? 0 : item.modRevision();
    return item == null
        ? Result.Value.ABSENT
        : new Result.Value(Bytes.utf8(item.text()), item.modRevision());
  }

  /** Completes when the watch has failed, as after a compaction. */
  private Future<?> watch() {
    WatchOptions keys = WatchOptions.ofPrefix(seen.prefix);
    return client
        .watch(keys)
        .compose(
            stream ->
                Future.future(
                    failed -> {
                      Observations.Watched watched = seen.watches(engine, stream);
                      stream.exceptionHandler(failed::tryFail);
                      stream.handler(
                          event -> {
                            world.count("watch event");
                            watched.told(event);
                          });
                    }));
  }
}
