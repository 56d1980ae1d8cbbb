package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.LockOptions;
import io.balsa.client.PartitionScope;
import io.balsa.client.Routine;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.Bytes;
import io.balsa.engine.ClusterVersion;
import io.balsa.mvcc.command.KeyRange;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Simulates instances that share out partitions, and update one typed value, with the production
 * client. {@link ValueUpdaters} checks the updates.
 *
 * <p>First the instances join, stop, crash, pause and are cut off, and are rolled out with other
 * counts, while the members suffer faults. Every fourth seed has only graceful changes, and every
 * third restores a backup. Each start of work is checked against the work that still runs. Besides
 * the name whose count changes, there are up to four names with a few partitions each. Some
 * instances always fail, and some partitions are poisoned.
 *
 * <p>Then the faults end. All partitions must be worked again, in balanced shares. Single joins and
 * leaves follow, each of which may move only that instance's share. Last comes one lasting failure
 * of the work: a broken instance, poisoned partitions, or an outage of all instances' database.
 */
final class PartitionWorld {
  private static final long TTL_SECONDS = 5;
  private static final int INSTANCES_MAX = 5;
  private static final long FAULTS_NANOS = 30 * Timeline.SECONDS;
  // The longest backoff of failed work, a stubborn run, and the expiry of a lease.
  private static final long RECOVERY_MILLIS_MAX = 90_000;
  private static final long GRACEFUL_MILLIS_MAX = 2_000;
  // The longest backoff on a slow clock, and a move.
  private static final long RESUME_MILLIS_MAX = 33_000 + GRACEFUL_MILLIS_MAX;
  private static final String FEED = "feed";

  private record Slot(String name, int partition) {}

  private enum Disturbance {
    JOIN,
    CLOSE_ROUTINE,
    CLOSE_CLIENT,
    UNDEPLOY,
    BREAK_INSTANCE,
    POISON,
    ROLL_OUT,
    CRASH,
    PAUSE,
    CUT_OFF,
    BREAK_LOCK,
    STOP_CLUSTER
  }

  private static final List<Disturbance> GRACEFUL =
      List.copyOf(EnumSet.range(Disturbance.JOIN, Disturbance.ROLL_OUT));

  final Timeline timeline;
  private final long seed;
  private final Random random;
  private final Verdict verdict;
  private final ValueUpdaters updaters;
  private final boolean isGraceful;
  private final List<Instance> instances = new ArrayList<>(); // Those that want a share.
  private final List<ClientLink> links = new ArrayList<>();
  private final List<Run> running = new ArrayList<>();
  private final Map<Slot, Long> lastTokens = new HashMap<>();
  private final Map<Integer, Long> lastFeedTokens = new TreeMap<>(); // By count.
  private final Map<String, Integer> topics = new TreeMap<>(); // The other names' counts.
  private final Set<Slot> poisoned = new HashSet<>();
  private final List<Slot> cancelled = new ArrayList<>(); // One for each cancelled run.
  private Simulation cluster;
  private ClientOperator operator;
  private int newestCount;
  private boolean isDisturbed = true;
  private long runs;

  PartitionWorld(long seed) {
    this.seed = seed;
    this.random = new Random(seed * 0x9e3779b97f4a7c15L);
    this.isGraceful = seed % 4 == 0;
    List<Fault> faults =
        Simulation.ofNoClients(seed, Origin.fresh(), null).plan().stream()
            .filter(fault -> random.nextInt(4) < seed % 4)
            .toList();
    Origin origin = Origin.fresh(ClientOperator.QUOTA_BYTES, ClusterVersion.LATEST);
    use(Simulation.ofNoClients(seed, origin, faults));
    this.timeline = cluster.timeline;
    this.verdict = new Verdict(timeline);
    this.updaters = new ValueUpdaters(verdict);
    this.newestCount = drawCount();
    for (int i = random.nextInt(5); i > 0; i--) {
      topics.put("topic-" + i, 1 + random.nextInt(3));
    }
  }

  private void use(Simulation next) {
    cluster = next;
    operator = new ClientOperator(cluster, random.nextLong());
    cluster.add(operator);
    links.forEach(link -> link.connectTo(cluster));
  }

  private int drawCount() {
    return 1 + random.nextInt(12);
  }

  private Map<String, Integer> counts(int feedCount) {
    Map<String, Integer> counts = new TreeMap<>(topics);
    counts.put(FEED, feedCount);
    return counts;
  }

  /** Returns how often work has begun. */
  long runs() {
    return runs;
  }

  /** Returns how many updates have succeeded. */
  int updates() {
    return updaters.successes();
  }

  void run() {
    timeline.after(2 * Timeline.SECONDS, () -> IntStream.range(0, 3).forEach(i -> join()));
    timeline.after(4 * Timeline.SECONDS, this::disturb);
    cluster.runFaults();
    awaitMembers();
    timeline.runUntil(timeline.now() + FAULTS_NANOS);
    if (seed % 3 == 0 && !isGraceful) {
      restore();
    }
    isDisturbed = false;
    mend();
    while (instances.stream().anyMatch(instance -> instance.count != newestCount)) {
      rollOutOne();
    }
    awaitLastingRest();
    for (int i = 0; i < 6; i++) {
      changeOneInstance();
    }
    switch (random.nextInt(3)) {
      case 0 -> outlastBrokenInstance();
      case 1 -> outlastPoison();
      default -> outlastOutage();
    }
    int updates = updates();
    await(
        RECOVERY_MILLIS_MAX,
        "every instance updates and observes the value",
        () -> instances.stream().allMatch(each -> updaters.hasPassed(each.name, updates)));
  }

  private void awaitMembers() {
    long index = cluster.oracle.lastIndex();
    await(RECOVERY_MILLIS_MAX, "the members settle", () -> cluster.unsettled(index).isEmpty());
  }

  private void await(long millisMax, String what, BooleanSupplier condition) {
    long deadline = timeline.now() + millisMax * Timeline.MILLIS;
    while (!condition.getAsBoolean()) {
      Violation.unless(
          timeline.now() < deadline, "not within %d ms: %s: %s", millisMax, what, running);
      timeline.runUntil(timeline.now() + 50 * Timeline.MILLIS);
    }
  }

  private void restore() {
    updaters.stopAll();
    List<Bytes> backups = new ArrayList<>();
    operator.backUp(backups::add);
    await(2 * RECOVERY_MILLIS_MAX, "a backup", () -> !backups.isEmpty());
    timeline.runUntil(timeline.now() + random.nextInt(10_000) * Timeline.MILLIS);
    cluster.running().forEach(SimMember::removed);
    use(Simulation.ofNoClients(seed, cluster.origin.restoredFrom(backups.get(0)), List.of()));
    cluster.startMembers();
    awaitMembers();
  }

  // ---- At rest

  private List<Run> liveRuns(String name) {
    return running.stream()
        .filter(run -> run.slot.name().equals(name) && instances.contains(run.instance))
        .toList();
  }

  private boolean isAtRest() {
    return counts(newestCount).entrySet().stream()
        .allMatch(name -> isAtRest(liveRuns(name.getKey()), name.getValue()));
  }

  private boolean isAtRest(List<Run> live, int count) {
    IntSummaryStatistics shares =
        instances.stream()
            .mapToInt(each -> (int) live.stream().filter(run -> run.instance == each).count())
            .summaryStatistics();
    return live.size() == count
        && live.stream().allMatch(run -> run.hasLock() && !run.isCancelled)
        && shares.getMax() - shares.getMin() <= 1;
  }

  /** Waits until the pauses, the failures and the leases of the last faults have ended too. */
  private void awaitLastingRest() {
    timeline.runUntil(timeline.now() + 45 * Timeline.SECONDS);
    await(RECOVERY_MILLIS_MAX, "all partitions are worked in balanced shares", this::isAtRest);
  }

  private void changeOneInstance() {
    List<Run> before = List.copyOf(running);
    long runsBefore = runs;
    boolean joins =
        instances.size() == 1 || (instances.size() < INSTANCES_MAX && random.nextBoolean());
    boolean crashes = !joins && random.nextInt(3) == 0;
    Instance changed = joins ? join() : anyInstance();
    if (!joins) {
      leave(changed, crashes ? Disturbance.CRASH : Disturbance.CLOSE_ROUTINE);
    }
    long millis = GRACEFUL_MILLIS_MAX + (crashes ? 2_000 * TTL_SECONDS : 0);
    timeline.runUntil(timeline.now() + millis * Timeline.MILLIS);

    Violation.unless(isAtRest(), "unworked or unbalanced after %d ms: %s", millis, running);
    long share = (joins ? running : before).stream().filter(run -> run.instance == changed).count();
    long moved = running.stream().filter(run -> !before.contains(run)).count();
    // After a leave, an instance that has withdrawn may return, and take over the share once more.
    Violation.unless(
        moved == share && runs - runsBefore <= (joins ? share : 2 * share),
        "%d partitions have moved in %d steps for a share of %d: %s, then %s",
        moved,
        runs - runsBefore,
        share,
        before,
        running);
  }

  // ---- Work that keeps failing

  private void pass(long millis) {
    timeline.runUntil(timeline.now() + millis * Timeline.MILLIS);
  }

  private void breakInstance(Instance instance) {
    instance.isBroken = true;
    failDoomedRuns();
  }

  private void poison(Slot slot) {
    poisoned.add(slot);
    failDoomedRuns();
  }

  private void failDoomedRuns() {
    running.stream().filter(Run::isDoomed).forEach(run -> run.failAfter(random.nextInt(100)));
  }

  private void mend() {
    instances.forEach(instance -> instance.isBroken = false);
    poisoned.clear();
  }

  private boolean isWorked(String name) {
    return liveRuns(name).stream().filter(run -> !run.isDoomed()).count()
        == counts(newestCount).get(name);
  }

  private void outlastBrokenInstance() {
    breakInstance(join());
    pass(45_000);
    Map<String, Integer> idleSeconds = new TreeMap<>();
    for (int second = 0; second < 90; second++) {
      pass(1_000);
      counts(newestCount).keySet().stream()
          .filter(name -> !isWorked(name))
          .forEach(name -> idleSeconds.merge(name, 1, Integer::sum));
    }
    Violation.unless(
        idleSeconds.values().stream().allMatch(seconds -> seconds < 36),
        "seconds of 90 with unworked partitions beside a broken instance: %s",
        idleSeconds);
    mend();
    await(RESUME_MILLIS_MAX, "the mended instance has its share", this::isAtRest);
  }

  /** Checks that each poisoned partition cancels each healthy one of its name at most once. */
  private void outlastPoison() {
    List<Run> before = List.copyOf(running);
    for (int i = random.nextInt(4); i >= 0; i--) {
      poison(before.get(random.nextInt(before.size())).slot);
    }
    List<Run> healthy = before.stream().filter(run -> !run.isDoomed()).toList();
    cancelled.clear();
    pass(120_000);
    for (Run run : healthy) {
      String name = run.slot.name();
      boolean movesAny =
          counts(newestCount).get(name) > instances.size()
              && instances.stream().anyMatch(each -> !worksAny(each, name, healthy));
      long allowed =
          movesAny ? poisoned.stream().filter(slot -> slot.name().equals(name)).count() : 0;
      int times = Collections.frequency(cancelled, run.slot);
      Violation.unless(
          times <= allowed, "the poison of %s has cancelled %s %d times", poisoned, run, times);
    }
    mend();
    await(RESUME_MILLIS_MAX, "the partitions are worked again", this::isAtRest);
  }

  private static boolean worksAny(Instance instance, String name, List<Run> runs) {
    return runs.stream().anyMatch(run -> run.instance == instance && run.slot.name().equals(name));
  }

  private void outlastOutage() {
    Map<String, Integer> counts = counts(newestCount);
    long runsBefore = runs;
    instances.forEach(this::breakInstance);
    for (int step = 0; step < 360; step++) {
      pass(250);
      counts.forEach(
          (name, count) -> {
            Bytes presences = Bytes.utf8("balsa/partitions/" + name + "/group/" + count + "/");
            Violation.unless(
                !cluster.oracle.current(KeyRange.prefix(presences)).isEmpty(),
                "the last instance has left %s",
                name);
          });
    }
    int partitions = counts.values().stream().mapToInt(Integer::intValue).sum();
    Violation.unless(
        runs - runsBefore < 135L * partitions, // About one a second for each partition.
        "%d attempts on %d partitions in 90 s",
        runs - runsBefore,
        partitions);
    mend();
    await(RESUME_MILLIS_MAX, "the work resumes", this::isAtRest);
  }

  // ---- Faults

  private Instance anyInstance() {
    return instances.get(random.nextInt(instances.size()));
  }

  private Instance join() {
    Instance instance = new Instance("p" + links.size(), newestCount);
    instances.add(instance);
    return instance;
  }

  private void leave(Instance instance, Disturbance how) {
    instances.remove(instance);
    instance.scheduler.later(() -> updaters.stop(instance.name));
    switch (how) {
      case CLOSE_ROUTINE ->
          instance.scheduler.later(() -> instance.routines.forEach(Routine::close));
      case CLOSE_CLIENT -> instance.scheduler.later(() -> instance.client.close());
      case UNDEPLOY -> instance.scheduler.later(() -> instance.verticle.undeploy());
      default -> {
        instance.scheduler.pauseWith(() -> ClientScheduler.FOR_EVER);
        instance.link.cut();
        running.removeIf(run -> run.instance == instance);
      }
    }
  }

  private void rollOutOne() {
    Instance oldest = instances.get(0);
    join();
    leave(oldest, Disturbance.CLOSE_CLIENT);
  }

  private void disturb() {
    if (!isDisturbed) {
      return;
    }
    List<Disturbance> kinds = isGraceful ? GRACEFUL : List.of(Disturbance.values());
    strike(kinds.get(random.nextInt(kinds.size())), anyInstance());
    timeline.after(random.nextInt(3_000) * Timeline.MILLIS, this::disturb);
  }

  private void strike(Disturbance kind, Instance victim) {
    long nanos = random.nextInt(3_000 * (int) TTL_SECONDS) * Timeline.MILLIS;
    switch (kind) {
      case JOIN -> {
        if (instances.size() < INSTANCES_MAX) {
          join();
        }
      }
      case CLOSE_ROUTINE, CLOSE_CLIENT, UNDEPLOY, CRASH -> {
        leave(victim, kind);
        if (instances.size() < 2) {
          join();
        }
      }
      case BREAK_INSTANCE -> breakInstance(victim);
      case POISON -> running.stream().findFirst().ifPresent(run -> poison(run.slot));
      case ROLL_OUT -> {
        newestCount = random.nextBoolean() ? drawCount() : newestCount;
        rollOutOne();
        rollOutOne();
      }
      case PAUSE -> victim.scheduler.pause(nanos);
      case CUT_OFF -> {
        victim.link.stallRequests(nanos);
        victim.link.stallAnswers(nanos);
      }
      case BREAK_LOCK ->
          running.stream().findFirst().ifPresent(run -> operator.delete(run.lockKey));
      case STOP_CLUSTER -> cluster.running().forEach(member -> member.pause(nanos));
    }
  }

  // ---- The application

  private final class Instance {
    final String name;
    final int count;
    final ClientScheduler scheduler = new ClientScheduler(timeline, random.nextLong());
    final SimVerticle verticle = new SimVerticle(scheduler);
    final ClientLink link;
    final BalsaClient client;
    List<Routine> routines;
    boolean isBroken; // Whether all its work fails.

    Instance(String name, int count) {
      this.name = name;
      this.count = count;
      this.link = new ClientLink(timeline, scheduler, name, random.nextLong());
      this.client = InternalClient.over(scheduler, link);
      link.connectTo(cluster);
      links.add(link);
      scheduler.later(() -> routines = verticle.call(this::start));
      scheduler.later(() -> updaters.start(name, client, scheduler));
    }

    private List<Routine> start() {
      LockOptions options = new LockOptions().setTtlSeconds(TTL_SECONDS);
      return counts(count).entrySet().stream()
          .map(
              each ->
                  client
                      .partitions(each.getKey(), each.getValue())
                      .whileOwning(options, scope -> new Run(this, each.getKey(), scope).begin()))
          .toList();
    }
  }

  /** One run of the work, which takes a while to stop. Amid faults, it may fail or stop late. */
  private final class Run {
    final Instance instance;
    final PartitionScope scope;
    final Slot slot;
    final String lockKey;
    final Promise<Void> ended = Promise.promise();
    boolean isCancelled;

    Run(Instance instance, String name, PartitionScope scope) {
      this.instance = instance;
      this.scope = scope;
      this.slot = new Slot(name, scope.partition());
      this.lockKey = scope.held().key().toString();
    }

    boolean hasLock() {
      return cluster.oracle.itemAt(Bytes.utf8(lockKey), cluster.oracle.revision()) != null;
    }

    boolean isDoomed() {
      return instance.isBroken || poisoned.contains(slot);
    }

    void failAfter(long millis) {
      instance.scheduler.after(millis, () -> end(new IllegalStateException("failed")));
    }

    Future<Void> begin() {
      if (hasLock()) { // After a pause, only the fencing token protects.
        checkSoleOwner();
      }
      runs++;
      running.add(this);
      scope.cancelled().onComplete(none -> stop());
      if (isDoomed()) {
        failAfter(random.nextInt(100));
      } else if (isDisturbed && random.nextInt(10) == 0) {
        failAfter(random.nextInt(2_000));
      }
      return ended.future();
    }

    private void checkSoleOwner() {
      boolean isFeed = slot.name().equals(FEED);
      for (Run other : running) {
        boolean competes =
            other.slot.equals(slot)
                || (isFeed
                    && other.slot.name().equals(FEED)
                    && other.instance.count != instance.count);
        verdict.require(
            !competes || !(isGraceful || other.hasLock()), "%s begins beside %s", this, other);
      }
      Long last = lastTokens.put(slot, scope.fencingToken());
      verdict.require(
          last == null || last < scope.fencingToken(), "%s follows token %d", this, last);
      if (isFeed) {
        lastFeedTokens.forEach(
            (count, token) ->
                verdict.require(
                    count == instance.count || token < scope.fencingToken(),
                    "%s follows token %d of the count %d",
                    this,
                    token,
                    count));
        lastFeedTokens.merge(instance.count, scope.fencingToken(), Math::max);
      }
    }

    private void stop() {
      isCancelled = true;
      if (!ended.future().isComplete()) {
        cancelled.add(slot);
      }
      int millisMax = isDisturbed && random.nextInt(10) == 0 ? 10_000 : 300;
      instance.scheduler.after(random.nextInt(millisMax), () -> end(null));
    }

    private void end(Throwable failure) {
      if (running.remove(this)) {
        ended.complete(null, failure);
      }
    }

    @Override
    public String toString() {
      return "%s on %s %d of %d with token %d"
          .formatted(
              instance.name,
              slot.name(),
              slot.partition(),
              counts(instance.count).get(slot.name()),
              scope.fencingToken());
    }
  }
}
