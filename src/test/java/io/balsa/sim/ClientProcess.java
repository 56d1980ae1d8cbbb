package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.Routine;
import io.balsa.client.Scope;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Simulates an application that uses the production client's locks, leader elections, counters and
 * mirrors in a loop.
 */
final class ClientProcess {
  private static final String LOCK = "job";
  private static final String ELECTION = "scheduler";
  private static final String READ = "read lock";
  private static final String SEMAPHORE = "exports";
  private static final String JOB = "billing";
  private static final long PERIOD_MILLIS = 2_000;
  private static final int PERMITS = 2;
  static final List<String> QUEUES =
      List.of(
          RecipeKeys.lock(LOCK),
          RecipeKeys.election(ELECTION),
          RecipeKeys.semaphore(SEMAPHORE),
          RecipeKeys.job(JOB) + "lock/");
  static final String COUNTER = "sum";
  static final String MIRRORED = "balsa/settings/";
  static final long TTL_SECONDS = 5;

  private static final long SESSION_SECONDS = 4;

  final String name;
  final ClientScheduler scheduler;
  final ClientHolds.Holder holder;
  final ClientLink link;
  final Map<String, String> mirror = new TreeMap<>();

  private final ClientWorld world;
  private final InternalClient client;
  private final Random random;
  private final LockOptions options = new LockOptions().setTtlSeconds(TTL_SECONDS);
  private final Set<String> served = new HashSet<>(); // The kinds of calls that have succeeded.
  private final List<Routine> routines = new ArrayList<>();
  private BalsaClient session; // Null for none.
  private long newestLeader; // The token that the observer has seen last.

  ClientProcess(ClientWorld world, String name, long seed) {
    this.world = world;
    this.name = name;
    this.random = new Random(seed);
    this.scheduler = new ClientScheduler(world.timeline, random.nextLong());
    this.holder = new ClientHolds.Holder(name, scheduler);
    this.link = new ClientLink(world.timeline, scheduler, name, random.nextLong());
    this.client = InternalClient.over(scheduler, world.flaw.plant(link));
    options.setHolder(name);
  }

  void begin() {
    anchor();
    repeat(this::lock);
    repeat(this::lock);
    if (world.hasScopes()) {
      beginScopes();
    } else {
      repeat(this::lead);
    }
    repeat(this::add);
    repeat(this::add);
    repeat(this::write);
    for (int i = 0; world.hasSharedLocks() && i < 2; i++) {
      repeat(
          () ->
              share(
                  READ,
                  LOCK,
                  Integer.MAX_VALUE,
                  stop -> client.lockRequest(LOCK, true, options).hold(stop)));
      repeat(
          () ->
              share(
                  SEMAPHORE,
                  SEMAPHORE,
                  PERMITS,
                  stop -> client.permitRequest(SEMAPHORE, PERMITS, options).hold(stop)));
    }
    client
        .mirror(WatchOptions.ofPrefix(MIRRORED))
        .endHandler(none -> world.require(false, "the mirror of %s has ended", name))
        .exceptionHandler(failure -> world.require(false, "the mirror of %s: %s", name, failure))
        .handler(event -> event.changes().forEach(this::apply));
    client
        .leaders(ELECTION)
        .exceptionHandler(failure -> world.require(false, "the observer of %s: %s", name, failure))
        .handler(this::observe);
  }

  /** Leads, and runs a job in both ways, with a wall clock that is off by up to two periods. */
  private void beginScopes() {
    scheduler.offsetWall(random.nextLong(2 * PERIOD_MILLIS));
    Job job =
        client.job(JOB, new JobOptions().setPeriodMillis(PERIOD_MILLIS).setTtlSeconds(TTL_SECONDS));
    routines.add(job.schedule(this::bill));
    routines.add(
        client
            .election(ELECTION)
            .whileLeading(Buffer.buffer(name), options, scope -> work(ELECTION, scope)));
    repeat(() -> job.runIfDue(this::bill));
    repeat(
        () ->
            client.withLock(
                LOCK, options, held -> work(LOCK, held.key(), held.fencingToken(), held.ended())));
  }

  private Future<Void> bill(JobRun run) {
    world.billing(this, run);
    return work(JOB, run);
  }

  private Future<Void> work(String what, Scope scope) {
    Future<Void> told = scope.cancelled().compose(none -> Future.failedFuture("cancelled"));
    return work(what, scope.held().key().toString(), scope.fencingToken(), told);
  }

  private Future<Void> work(String what, String key, long token, Future<Void> ended) {
    boolean fails = world.isDisturbed() && random.nextInt(10) == 0;
    return hold(
        what,
        key,
        token,
        ended,
        () ->
            fails
                ? Future.failedFuture(ClientErrors.tooMany("planted"))
                : Future.succeededFuture());
  }

  void closeRoutines() {
    routines.forEach(routine -> timed("close", 30_000, routine.close()));
  }

  void forgetProgress() {
    served.clear();
  }

  /** Returns the kinds of calls that have not succeeded since {@link #forgetProgress}. */
  Stream<String> unserved() {
    return (world.hasSharedLocks()
            ? Stream.of(LOCK, ELECTION, COUNTER, READ, SEMAPHORE)
            : Stream.of(LOCK, ELECTION, COUNTER))
        .filter(kind -> !served.contains(kind))
        .map(kind -> name + " is not served: " + kind);
  }

  private void observe(KeyValue leader) {
    long token = leader.createRevision();
    // A restore brings an earlier leader back.
    world.require(
        token >= newestLeader || !world.isDisturbed(),
        "%s sees leader %d after %d",
        name,
        token,
        newestLeader);
    newestLeader = token;
  }

  /** Holds a private lock to keep the shared lease alive, so that orphaned keys do not expire. */
  private void anchor() {
    client
        .lock(name, options)
        .onSuccess(
            held ->
                world.holds.granted(name, 1, holder, held.key(), held.fencingToken(), held.ended()))
        .compose(BalsaLock::ended)
        .onComplete(lost -> scheduler.after(100, this::anchor));
  }

  private void repeat(Supplier<Future<?>> step) {
    scheduler.after(
        1 + random.nextInt(1_500),
        () ->
            (world.isWorking() ? step.get() : Future.succeededFuture())
                .onComplete(done -> repeat(step)));
  }

  private Future<Void> sleep(long millis) {
    Promise<Void> over = Promise.promise();
    scheduler.after(millis, over::complete);
    return over.future();
  }

  /** Waits for ever, for a time, or not at all. */
  private Future<?> lock() {
    int waitMillis = 1 + random.nextInt(3_000);
    Future<BalsaLock> acquired =
        switch (random.nextInt(4)) {
          case 0 -> timed("lock", Integer.MAX_VALUE, client.lock(LOCK, options));
          case 1 ->
              timed(
                  "tryLock",
                  0,
                  client.lockRequest(LOCK, false, options).hold(Future.succeededFuture()));
          case 2 ->
              timed(
                  "tryLock with a time",
                  waitMillis,
                  client.lockRequest(LOCK, false, options).hold(sleep(waitMillis)));
          default ->
              timed(
                  "lock with a time",
                  waitMillis,
                  client.lock(LOCK, new LockOptions(options).setWaitMillis(waitMillis)));
        };
    return acquired.compose(
        held ->
            world.hasScopes() && world.hasSharedLocks() && random.nextBoolean()
                ? downgrade(held)
                : hold(LOCK, held.key(), held.fencingToken(), held.ended(), held::unlock));
  }

  /** Releases the lock whether or not the downgrade has ended. */
  private Future<Void> downgrade(BalsaLock held) {
    ClientHolds.Hold hold =
        world.holds.granted(LOCK, 1, holder, held.key(), held.fencingToken(), held.ended());
    world.holds.downgraded(hold);
    timed("downgrade", 0, held.downgrade());
    return keep(hold, 400, held::unlock);
  }

  /** A read lock or a permit: waits for ever, for a time, or not at all. */
  private Future<?> share(
      String kind, String queue, int limit, Function<Future<?>, Future<BalsaLock>> request) {
    int waitMillis = 1 + random.nextInt(3_000);
    Future<BalsaLock> acquired =
        switch (random.nextInt(3)) {
          case 0 -> timed(kind, Integer.MAX_VALUE, request.apply(Promise.promise().future()));
          case 1 -> timed(kind + " at once", 0, request.apply(Future.succeededFuture()));
          default -> timed(kind + " with a time", waitMillis, request.apply(sleep(waitMillis)));
        };
    return acquired.compose(
        held -> {
          served.add(kind);
          return keep(
              world.holds.granted(
                  queue, limit, holder, held.key(), held.fencingToken(), held.ended()),
              400,
              held::unlock);
        });
  }

  private Future<?> lead() {
    return timed(
            "campaign",
            Integer.MAX_VALUE,
            client.election(ELECTION).campaign(Buffer.buffer(name), options))
        .compose(led -> hold(ELECTION, led.key(), led.fencingToken(), led.ended(), led::resign));
  }

  private Future<Void> hold(
      String what, String key, long token, Future<Void> ended, Supplier<Future<Void>> release) {
    served.add(what);
    return keep(world.holds.granted(what, 1, holder, key, token, ended), 100, release);
  }

  private Future<Void> keep(ClientHolds.Hold hold, int millisMax, Supplier<Future<Void>> release) {
    boolean isLong = world.isDisturbed() && random.nextInt(8) == 0;
    return sleep(random.nextInt(isLong ? 12_000 : millisMax))
        .compose(
            none -> {
              world.holds.released(hold);
              return timed("release", 0, release.get());
            });
  }

  private Future<?> add() {
    if (random.nextInt(4) == 0) {
      return timed("plain increment", 0, world.counts.count(client.counter(COUNTER).increment()));
    }
    BalsaClient mine = session;
    if (mine == null) {
      return timed("exactlyOnce", 0, client.exactlyOnce(SESSION_SECONDS))
          .onSuccess(opened -> session = opened);
    }
    long beyondMillis = SESSION_SECONDS * 1_000 - ClientLink.TIMEOUT_MILLIS;
    return timed("increment", beyondMillis, world.counts.count(mine.counter(COUNTER).increment()))
        .onSuccess(sum -> served.add(COUNTER))
        .onFailure(
            failure -> {
              if (ClientErrors.isLeaseNotFound(failure)) {
                session = null;
              }
            });
  }

  private Future<?> write() {
    String key = MIRRORED + random.nextInt(5);
    return random.nextInt(3) == 0
        ? timed("delete", 0, client.delete(key))
        : timed("put", 0, client.put(key, name + random.nextLong()));
  }

  private void apply(Change change) {
    if (change.isDelete()) {
      mirror.remove(change.item().keyText());
    } else {
      mirror.put(change.item().keyText(), change.item().text());
    }
  }

  /** Checks that a call ends within the request timeout plus {@code moreMillis}. */
  private <T> Future<T> timed(String what, long moreMillis, Future<T> call) {
    long since = world.timeline.now() - scheduler.pausedNanos();
    double limit = (ClientLink.TIMEOUT_MILLIS + moreMillis + 10) / (1 - ClientScheduler.DRIFT_MAX);
    world.pending.add(call);
    return call.andThen(
        outcome -> {
          world.pending.remove(call);
          long millis = (world.timeline.now() - scheduler.pausedNanos() - since) / Timeline.MILLIS;
          world.timeline.note(millis);
          if (outcome.cause() instanceof BalsaException failure) {
            world.failures.put(
                failure.kind(),
                "%s at %d ms"
                    .formatted(failure.getMessage(), world.timeline.now() / Timeline.MILLIS));
          }
          world.require(millis <= limit, "%s of %s took %d ms", what, name, millis);
          world.require(
              outcome.succeeded()
                  || (outcome.cause() instanceof BalsaException failure
                      && !failure.kind().equals(ErrorKinds.CLIENT_CLOSED)),
              "%s of %s failed with %s",
              what,
              name,
              outcome.cause());
        });
  }
}
