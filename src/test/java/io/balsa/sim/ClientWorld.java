package io.balsa.sim;

import io.balsa.client.JobRun;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Bytes;
import io.balsa.engine.ClusterVersion;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.sim.flaws.ClientFlaw;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs production clients against simulated members while both suffer faults. Clients pause, their
 * clocks drift, and their connections stall in one direction or both. An operator breaks locks and
 * fills the quota.
 *
 * <p>The seed selects the variant. In every fourth seed, broken locks are the only fault, so a
 * holder must notice its loss within a second. Every third seed ends with a restore, and every
 * fifth uses the cluster version of 0.10.0. Seeds that are 2 or 5 modulo 7 add readers and a
 * semaphore. Seeds that are 3, 5 or 6 modulo 7 add the scoped calls and {@link Rollouts}.
 */
final class ClientWorld {
  private static final int OLD_RELEASE = 6;
  private static final int RECOVERY_SECONDS_MAX = 30;
  private static final int SETTLE_SECONDS_MAX = 60;
  private static final int ROLLOUT_SECONDS_MAX = 30; // An undeployment may precede the last close.
  // An election, the next renewal, and the margin before the revocation.
  private static final long RESTORE_NOTICE_NANOS = 7 * Timeline.SECONDS;

  private enum Disturbance {
    BREAK_LOCK,
    PAUSE,
    STALL_ANSWERS,
    STALL_REQUESTS,
    CUT,
    DELAY_WRITE,
    FILL_QUOTA
  }

  final Timeline timeline;
  final ClientFlaw flaw;
  final ClientHolds holds;
  final ClientCounts counts = new ClientCounts(this);
  final Set<Future<?>> pending = new HashSet<>();
  final Map<String, String> failures = new TreeMap<>(); // The last of each kind.
  final Rollouts rollouts;
  long jobRuns;
  private final Verdict verdict;
  private final long seed;
  private final Random random;
  private final boolean isCalm;
  private final List<ClientProcess> processes = new ArrayList<>();
  private final List<Disturbance> disturbances = new ArrayList<>();
  private final ClientOperator operator;
  private Simulation cluster;
  private boolean isDisturbed = true;
  private boolean isWorking = true;
  private Bytes backup; // Null until it is taken.

  ClientWorld(long seed, ClientFlaw flaw) {
    this.seed = seed;
    this.flaw = flaw;
    this.random = new Random(seed * 0x9e3779b97f4a7c15L);
    this.isCalm = seed % 4 == 0;
    // No margin covers a member whose clock is much too fast.
    List<Fault> plan =
        Simulation.ofNoClients(seed, Origin.fresh(), null).plan().stream()
            .filter(fault -> fault.kind() != Fault.Kind.CLOCK_RATE)
            .filter(fault -> random.nextInt(4) < seed % 4)
            .toList();
    int release = seed % 5 == 0 ? OLD_RELEASE : ClusterVersion.LATEST;
    this.cluster =
        Simulation.ofNoClients(seed, Origin.fresh(ClientOperator.QUOTA_BYTES, release), plan);
    this.timeline = cluster.timeline;
    this.verdict = new Verdict(timeline);
    this.holds = new ClientHolds(timeline, verdict);
    for (int i = 0; i < 4; i++) {
      processes.add(new ClientProcess(this, "p" + i, random.nextLong()));
    }
    processes.forEach(process -> process.link.connectTo(cluster));
    // Each run uses few kinds of faults, because a lost lease would remove the keys that another
    // fault has orphaned.
    disturbances.add(isCalm ? Disturbance.BREAK_LOCK : Disturbance.DELAY_WRITE);
    Stream.of(Disturbance.values())
        .filter(
            kind ->
                !isCalm
                    && (kind == Disturbance.FILL_QUOTA ? seed % 4 == 3 : random.nextInt(3) == 0))
        .forEach(disturbances::add);
    operator = new ClientOperator(cluster, random.nextLong());
    cluster.add(operator);
    rollouts = new Rollouts(this, cluster, ~seed);
  }

  void require(boolean holds, String format, Object... values) {
    verdict.require(holds, format, values);
  }

  /** Whether no fault can cost a lease. */
  boolean isCalm() {
    return isCalm;
  }

  boolean hasSharedLocks() {
    return seed % 7 == 2 || seed % 7 == 5;
  }

  boolean hasScopes() {
    return seed % 7 == 3 || seed % 7 >= 5;
  }

  /** Checks the start of a job run. While the run holds the lock, its period must be open. */
  void billing(ClientProcess process, JobRun run) {
    Map<String, String> job = stored("balsa/job/");
    String done = job.get("balsa/job/billing/done");
    require(
        done == null
            || !job.containsKey(run.held().key().toString())
            || Instant.parse(done).toEpochMilli() < run.periodStartMillis()
            || backup != null,
        "%s runs a job again that is done for %s",
        process.name,
        done);
    jobRuns++;
  }

  /** Whether clients begin further calls. */
  boolean isWorking() {
    return isWorking;
  }

  /** Whether more faults may come. */
  boolean isDisturbed() {
    return isDisturbed;
  }

  void run() {
    processes.forEach(process -> process.scheduler.after(2_000, process::begin));
    timeline.after(4 * Timeline.SECONDS, this::disturb);
    if (hasScopes()) {
      timeline.after(2 * Timeline.SECONDS, rollouts::begin);
    }
    cluster.runFaults();
    isDisturbed = false;
    awaitSettled();
    if (timeline.now() < rollouts.untilNanos) {
      timeline.runUntil(rollouts.untilNanos);
    }
    rollouts.end();
    runUntil(
        SETTLE_SECONDS_MAX + ROLLOUT_SECONDS_MAX,
        () -> rollouts.haveAllClosed() ? List.of() : List.of("a shutdown never ends"));
    // Wait out the longest stall, which may also have delayed a write that fills the quota.
    timeline.runUntil(timeline.now() + ClientLink.STALL_MILLIS_MAX * Timeline.MILLIS);
    operator.free();
    if (seed % 3 == 0) {
      restore();
    }
    processes.forEach(ClientProcess::forgetProgress);
    runUntil(RECOVERY_SECONDS_MAX, this::unserved);
    isWorking = false;
    processes.forEach(ClientProcess::closeRoutines);
    runUntil(SETTLE_SECONDS_MAX, this::leftovers);
    counts.judge(counter());
  }

  private void awaitSettled() {
    long index = cluster.oracle.lastIndex();
    runUntil(SETTLE_SECONDS_MAX, () -> cluster.unsettled(index));
  }

  /** Runs until there are no complaints. */
  private void runUntil(int secondsMax, Supplier<List<String>> complaints) {
    for (int second = 0; second < secondsMax && !complaints.get().isEmpty(); second++) {
      timeline.runUntil(timeline.now() + Timeline.SECONDS);
    }
    Violation.unless(
        complaints.get().isEmpty(),
        "after %d s: %s; the last failures: %s",
        secondsMax,
        complaints.get(),
        failures.values());
  }

  private void disturb() {
    if (!isDisturbed) {
      return;
    }
    List<ClientHolds.Hold> held = holds.believed();
    ClientHolds.Hold hold = held.isEmpty() ? null : held.get(random.nextInt(held.size()));
    ClientProcess victim =
        hold == null || random.nextBoolean()
            ? processes.get(random.nextInt(processes.size()))
            : processes.stream()
                .filter(each -> each.holder.equals(hold.holder))
                .findAny()
                .orElseThrow();
    long nanos = random.nextInt(ClientLink.STALL_MILLIS_MAX) * Timeline.MILLIS;
    switch (disturbances.get(random.nextInt(disturbances.size()))) {
      case BREAK_LOCK -> breakLock(hold);
      case PAUSE -> victim.scheduler.pause(nanos);
      case STALL_ANSWERS -> victim.link.stallAnswers(nanos);
      case STALL_REQUESTS -> victim.link.stallRequests(nanos);
      case CUT -> victim.link.cut();
      case DELAY_WRITE -> victim.link.delayNextWrite(nanos);
      case FILL_QUOTA -> operator.fill(nanos / 2);
    }
    timeline.after(random.nextInt(1_500) * Timeline.MILLIS, this::disturb);
  }

  private void breakLock(ClientHolds.Hold hold) {
    if (hold != null) {
      operator.breakLock(
          holds, hold, () -> requireTold(isCalm ? List.of(hold) : List.of(), Timeline.SECONDS));
    }
  }

  private void requireTold(List<ClientHolds.Hold> lost, long withinNanos) {
    for (ClientHolds.Hold hold : lost) {
      timeline.after(
          withinNanos,
          () ->
              require(
                  !hold.isBelieved(),
                  "%s does not know that %s is gone",
                  hold.holder.name(),
                  hold.key()));
    }
  }

  /** Replaces the cluster by one from a recent backup, while the clients run on. */
  private void restore() {
    timeline.runUntil(timeline.now() + Timeline.SECONDS);
    operator.backUp(file -> backup = file);
    runUntil(SETTLE_SECONDS_MAX, () -> backup == null ? List.of("no backup") : List.of());
    timeline.runUntil(timeline.now() + random.nextInt(3_000) * Timeline.MILLIS);
    cluster.running().forEach(SimMember::removed);
    cluster = Simulation.ofNoClients(seed, cluster.origin.restoredFrom(backup), List.of());
    holds.restored();
    counts.restored(counter());
    requireTold(holds.believed(), RESTORE_NOTICE_NANOS);
    processes.forEach(process -> process.link.connectTo(cluster));
    cluster.startMembers();
    timeline.runUntil(timeline.now() + RESTORE_NOTICE_NANOS);
  }

  private long counter() {
    String key = RecipeKeys.counter(ClientProcess.COUNTER);
    return Long.parseLong(stored(key).getOrDefault(key, "0"));
  }

  private Map<String, String> stored(String prefix) {
    Map<String, String> items = new TreeMap<>();
    cluster
        .oracle
        .current(KeyRange.prefix(Bytes.utf8(prefix)))
        .forEach(
            item ->
                items.put(item.key().asUtf8().orElseThrow(), item.value().asUtf8().orElseThrow()));
    return items;
  }

  private List<String> unserved() {
    return processes.stream().flatMap(ClientProcess::unserved).toList();
  }

  private List<String> leftovers() {
    List<String> found = new ArrayList<>();
    if (!pending.isEmpty()) {
      found.add(pending.size() + " calls never end");
    }
    for (String queue :
        Stream.concat(ClientProcess.QUEUES.stream(), Rollouts.QUEUES.stream()).toList()) {
      stored(queue).forEach((key, owner) -> found.add("orphaned key " + key + " of " + owner));
    }
    Map<String, String> mirrored = stored(ClientProcess.MIRRORED);
    for (ClientProcess process : processes) {
      if (!process.mirror.equals(mirrored)) {
        found.add(
            "the mirror of %s has %s, not %s".formatted(process.name, process.mirror, mirrored));
      }
    }
    return found;
  }
}
