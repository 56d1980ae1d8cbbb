package io.balsa.teststore;

import io.balsa.client.BalsaClient;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.local.LocalLink;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Connects instances to a member, moves their time, and injects their faults. Any thread may call
 * the public methods, also from the instances' own work. {@code io.balsa.jdk.TestStore} specifies
 * what they do. Their futures belong to no context.
 */
public final class ControlledStore {
  private static final Duration WAIT_LIMIT = Duration.ofSeconds(30);
  // Nanoseconds since the start must fit into a long.
  private static final Duration AGE_MAX = Duration.ofDays(250 * 365);

  private final LocalLink member;
  private final Activity activity;
  private final ManualClock time;
  private final Instant lastInstant;
  private final StoreLeases leases;
  private final List<Instance> instances = new CopyOnWriteArrayList<>();
  private boolean isInOutage;
  private boolean isMoving;
  private volatile Duration waitLimit = WAIT_LIMIT;
  private volatile boolean isClosed;
  private volatile boolean hasEnded;

  private ControlledStore(LocalLink member, Instant start, long ttlSecondsMin) {
    this.member = member;
    this.activity = new Activity(member.context());
    this.time = new ManualClock(start.toEpochMilli());
    this.lastInstant = start.plus(AGE_MAX);
    this.leases = new StoreLeases(member, activity, time, ttlSecondsMin);
  }

  /** Takes control through a temporary member's embedded client. The caller stops that member. */
  public static Future<ControlledStore> over(BalsaClient embedded, Instant start) {
    LocalLink member = (LocalLink) InternalClient.of(embedded).link();
    return member
        .send(LinkCalls.grantLease(1)) // The member raises this TTL to its minimum.
        .compose(
            shortest ->
                member
                    .send(LinkCalls.revokeLease(shortest.info().id()))
                    .otherwiseEmpty()
                    .map(_ -> new ControlledStore(member, start, shortest.info().ttlSeconds())));
  }

  /** Connects a new instance, which runs on the event loop of the given context. */
  public Instance connect(String name, Context beside) {
    Objects.requireNonNull(name, "name");
    if (isClosed) {
      throw closedError();
    }
    Instance instance = new Instance(this, name, beside);
    instances.add(instance);
    return instance;
  }

  private static IllegalStateException closedError() {
    return new IllegalStateException("the test store is closed");
  }

  public Clock clock() {
    return time.withZone(ZoneOffset.UTC);
  }

  public void setWaitLimit(Duration limit) {
    if (!limit.isPositive()) {
      throw new IllegalArgumentException("limit: found " + limit + ", expected more than 0");
    }
    waitLimit = limit;
  }

  Link member() {
    return member;
  }

  Activity activity() {
    return activity;
  }

  ManualClock time() {
    return time;
  }

  StoreLeases leases() {
    return leases;
  }

  boolean isInOutage() {
    return isInOutage;
  }

  /** Returns whether the store's context may have ended. Any thread. */
  boolean hasEnded() {
    return hasEnded;
  }

  // ---- Operations

  /**
   * Runs an operation on the store's context. If work calls it, the operation does not wait for
   * that work, and all others do, even if its instance stops running.
   */
  private Future<Void> operate(Function<List<Activity.Task>, Future<Void>> operation) {
    if (isClosed) {
      return Future.failedFuture(closedError());
    }
    List<Activity.Task> own = activity.tasksOn(Thread.currentThread());
    own.forEach(Activity.Task::outlastFaults);
    Promise<Void> done = Promise.promise();
    activity.post(
        () -> Future.succeededFuture().compose(_ -> operation.apply(own)).onComplete(done));
    return done.future();
  }

  private Future<Void> whenIdle(Predicate<Activity.Task> isIgnored) {
    return new IdleWait(activity, member, instances, isIgnored).start(waitLimit);
  }

  /** Restarts the waits, because they may wait for an instance that no longer runs. */
  void lookAgain() {
    activity.waits().forEach(IdleWait::look);
  }

  private Stream<Instance> running() {
    return instances.stream().filter(Instance::isRunning);
  }

  // ---- Time

  public Future<Void> awaitIdle() {
    return operate(own -> runUntil(time.millis(), /* isJump= */ false, own));
  }

  /**
   * Moves the time.
   *
   * @param target computes the new time from the present one
   * @param isJump whether to run the timers only once the new time is reached
   */
  public Future<Void> move(UnaryOperator<Instant> target, boolean isJump) {
    return operate(
        own -> {
          Instant end = target.apply(time.instant());
          if (end.isBefore(time.instant()) || end.isAfter(lastInstant)) {
            throw new IllegalArgumentException(
                "time: found " + end + ", expected " + time.instant() + " to " + lastInstant);
          }
          if (!own.isEmpty()) { // Work may move the time while the test waits for that work.
            return runUntil(end.toEpochMilli(), isJump, own);
          }
          if (isMoving) {
            throw new IllegalStateException(
                "the test store's time is moving already: wait for the earlier call's result");
          }
          isMoving = true;
          return runUntil(end.toEpochMilli(), isJump, own).andThen(_ -> isMoving = false);
        });
  }

  private Future<Void> runUntil(long endMillis, boolean isJump, List<Activity.Task> own) {
    Promise<Void> reached = Promise.promise();
    runUntil(endMillis, isJump, own, reached);
    return reached.future();
  }

  /** Composed futures would overflow the stack after a long row of steps. */
  private void runUntil(
      long endMillis, boolean isJump, List<Activity.Task> own, Promise<Void> reached) {
    whenIdle(own::contains)
        .onComplete(
            _ -> {
              if (step(endMillis, isJump)) {
                runUntil(endMillis, isJump, own, reached);
              } else {
                reached.complete();
              }
            },
            reached::fail);
  }

  /**
   * Makes the next thing happen in an idle store, and returns false if nothing is left. Timers run
   * one at a time, and of two that are due together, that of the older instance runs first.
   */
  private boolean step(long endMillis, boolean isJump) {
    Optional<Timers> first =
        running().map(Instance::calendar).min(Comparator.comparingLong(Timers::nextMillis));
    long timerMillis = first.map(Timers::nextMillis).orElse(Long.MAX_VALUE);
    long events = activity.events();
    if (time.millis() < Math.min(timerMillis, endMillis)) {
      long nextMillis = Math.min(timerMillis, leases.expiries().nextMillis());
      // Nothing can succeed in an outage, so its retries are not replayed.
      moveClock(isJump || isInOutage ? endMillis : Math.min(nextMillis, endMillis));
    }
    return events != activity.events()
        || first.map(Timers::runNext).orElse(false)
        || time.millis() < endMillis;
  }

  private void moveClock(long millis) {
    long passedMillis = Math.max(0, millis - time.millis());
    time.moveTo(time.millis() + passedMillis);
    if (isInOutage) {
      running().forEach(instance -> instance.ageLeases(passedMillis));
    }
    expireLeases();
  }

  private void expireLeases() {
    if (!isInOutage) {
      leases.expiries().runAllDue();
    }
  }

  // ---- Faults

  public Future<Void> crash(BalsaClient client) {
    return inject(
        () -> {
          Instance instance = find(client, Instance.State.RUNNING, Instance.State.PAUSED);
          return instance
              .crash(instance + " of the test store has crashed")
              .andThen(_ -> leases.endAllOf(instance));
        });
  }

  public Future<Void> pause(BalsaClient client) {
    return change(() -> find(client, Instance.State.RUNNING).pause());
  }

  public Future<Void> resume(BalsaClient client) {
    return change(() -> find(client, Instance.State.PAUSED).resume());
  }

  /** Begins or ends an outage. */
  public Future<Void> setOutage(boolean begins) {
    return change(
        () -> {
          if (isInOutage == begins) {
            throw new IllegalStateException(
                begins ? "the test store has an outage already" : "the test store has no outage");
          }
          isInOutage = begins;
          if (begins) {
            instances.forEach(instance -> instance.link().loseQuorum());
          } else {
            leases.grantGrace();
          }
        });
  }

  private Instance find(BalsaClient client, Instance.State... expected) {
    Instance instance =
        instances.stream()
            .filter(each -> each.client().equals(client))
            .findAny()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "instance: expected a result of this test store's method connect"));
    if (!List.of(expected).contains(instance.state())) {
      String states = "found " + instance.state() + ", expected one of " + List.of(expected);
      throw new IllegalStateException(instance + ": " + states.toLowerCase(Locale.ROOT));
    }
    return instance;
  }

  private Future<Void> change(Runnable change) {
    return inject(
        () -> {
          change.run();
          return Future.succeededFuture();
        });
  }

  /**
   * Injects a fault after the instances have come to rest, and waits for its consequences. Neither
   * the fault nor the end of its leases waits for work, which may be waiting for them.
   */
  private Future<Void> inject(Supplier<Future<Void>> fault) {
    return operate(
        own ->
            whenIdle(Activity.Task::isWork)
                .compose(_ -> activity.track("a fault", () -> applied(fault)))
                .compose(_ -> runUntil(time.millis(), /* isJump= */ false, own)));
  }

  private Future<Void> applied(Supplier<Future<Void>> fault) {
    return fault
        .get()
        .timeout(TimeUnit.NANOSECONDS.convert(waitLimit), TimeUnit.NANOSECONDS)
        .andThen(
            _ -> {
              expireLeases();
              lookAgain();
            });
  }

  // ---- Closing

  /** Crashes the instances that are still open, and waits for the work of all crashed ones. */
  public Future<Void> close() {
    Future<Void> closed =
        operate(
            own ->
                Future.join(instances.stream().map(this::stop).toList())
                    .transform(_ -> whenIdle(own::contains))
                    .andThen(_ -> hasEnded = true));
    isClosed = true;
    return closed;
  }

  private Future<Void> stop(Instance instance) {
    if (instance.state() == Instance.State.CLOSED) {
      return Future.succeededFuture();
    }
    Future<Void> aborted =
        instance.isGone() ? Future.succeededFuture() : instance.crash("the test store is closed");
    return aborted
        .timeout(TimeUnit.NANOSECONDS.convert(waitLimit), TimeUnit.NANOSECONDS)
        .andThen(_ -> activity.tasksOf(instance).forEach(Activity.Task::outlastFaults));
  }
}
