package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.ClusterVersion;
import io.balsa.sim.flaws.JobFlaw;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Simulates instances that run jobs on the production client under faults. {@link JobOracle} checks
 * the result. The jobs have fixed periods or calendars, with and without limits, and the wall
 * clocks are up to 59 s apart.
 *
 * <p>The members suffer faults for half a minute. During that time and for 50 s more, instances
 * crash, pause, stall, and are closed or undeployed. Locks are broken, and the cluster or all
 * instances go down for several periods. A {@link ChangingJob} suffers the same faults, and has its
 * own check.
 *
 * <p>Every fourth seed has only crashes, rollouts and outages of the instances. Every fifth uses
 * the cluster version of 0.10.0. Every third restores a backup midway. A restore forgets which
 * periods were done or missed since the backup, so the histories before and after it are checked
 * separately. Two seeds in seven limit how late a run may start.
 */
final class JobWorld {
  private static final int INSTANCES = 3;
  private static final int OLD_RELEASE = 6;
  private static final List<Integer> SKEWS_MILLIS = List.of(1, 500, 3_000, 8_000, 20_000, 59_000);
  private static final long HALF_NANOS = 25 * Timeline.SECONDS;
  private static final int SETTLE_SECONDS_MAX = 60;
  // The operator's requests to a frozen member take up its few slots for backups, until they
  // expire.
  private static final int BACKUP_SECONDS_MAX = 3 * SETTLE_SECONDS_MAX;
  // The skew, the longest backoff, and the streak with room for one false start.
  private static final int RECOVERY_SECONDS_MAX = 180;
  private static final int STREAK = 3;

  /** A time, and the last committed revision then. */
  record Moment(long nanos, long revision) {}

  private enum Disturbance {
    CRASH,
    CLOSE,
    UNDEPLOY,
    STOP_INSTANCES,
    PAUSE,
    STALL_ANSWERS,
    STALL_REQUESTS,
    DELAY_WRITE,
    BREAK_LOCK,
    FILL_QUOTA,
    STOP_CLUSTER
  }

  final Timeline timeline;
  final JobFlaw flaw;
  final Troubles troubles;
  final List<JobPlan> jobs;
  final ChangingJob changing;
  final List<JobWork> works = new ArrayList<>();
  final List<JobInstance.Idleness> idlenesses = new ArrayList<>();
  private final long seed;
  private final Random random;
  private final int skewMillis;
  private final List<Disturbance> disturbances = new ArrayList<>();
  private final List<JobInstance> instances = new ArrayList<>(); // Neither crashed nor closed.
  private final List<ClientLink> links = new ArrayList<>();
  private Simulation cluster;
  private ClientOperator operator;
  private JobHistory history;
  private boolean isDisturbed = true;
  private Bytes backup; // Null until it is taken.

  JobWorld(long seed, JobFlaw flaw) {
    this.seed = seed;
    this.flaw = flaw;
    this.random = new Random(seed * 0x9e3779b97f4a7c15L);
    List<Fault> plan =
        Simulation.ofNoClients(seed, Origin.fresh(), null).plan().stream()
            .filter(fault -> random.nextInt(4) < seed % 4)
            .toList();
    int release = seed % 5 == 0 ? OLD_RELEASE : ClusterVersion.LATEST;
    use(Simulation.ofNoClients(seed, Origin.fresh(ClientOperator.QUOTA_BYTES, release), plan));
    this.timeline = cluster.timeline;
    this.troubles = new Troubles(timeline);
    this.jobs =
        IntStream.range(0, 4)
            .mapToObj(i -> JobPlan.draw(random, i % 2 == 1, i >= 2))
            .map(job -> seed % 7 < 2 ? job.withStartLimit() : job)
            .toList();
    this.changing = new ChangingJob(this, seed);
    this.skewMillis = SKEWS_MILLIS.get(random.nextInt(SKEWS_MILLIS.size()));
    for (Disturbance kind : Disturbance.values()) {
      if (kind.compareTo(Disturbance.PAUSE) < 0 || (seed % 4 != 0 && random.nextBoolean())) {
        // Outages are long, and would leave no time for anything else.
        boolean isOutage = kind == Disturbance.STOP_INSTANCES || kind == Disturbance.STOP_CLUSTER;
        disturbances.addAll(isOutage ? List.of(kind) : List.of(kind, kind, kind, kind));
      }
    }
  }

  private void use(Simulation next) {
    cluster = next;
    history = new JobHistory(cluster.oracle, history);
    operator = new ClientOperator(cluster, random.nextLong());
    cluster.add(operator);
    links.forEach(link -> link.connectTo(cluster));
  }

  JobHistory history() {
    return history;
  }

  Moment now() {
    return new Moment(timeline.now(), history.revision());
  }

  /** Whether more faults may come. */
  boolean isDisturbed() {
    return isDisturbed;
  }

  /** Returns a checker for each job in the current history. */
  List<JobOracle> judges() {
    return jobs.stream().map(job -> new JobOracle(job, history, works)).toList();
  }

  void run() {
    timeline.after(2 * Timeline.SECONDS, this::replenish);
    timeline.after(4 * Timeline.SECONDS, this::disturb);
    judgeRepeatedly();
    if (cluster.plan().isEmpty()) {
      troubles.add(0); // The first election.
      runMemberFaults();
    } else {
      troubles.during(this::runMemberFaults);
    }
    timeline.runUntil(timeline.now() + HALF_NANOS);
    if (seed % 3 == 0) {
      restore();
    }
    timeline.runUntil(timeline.now() + HALF_NANOS);
    isDisturbed = false;
    long revision = history.revision();
    boolean hasRecovered =
        runUntil(
            RECOVERY_SECONDS_MAX,
            () ->
                jobs.stream().allMatch(job -> hasStreak(job, revision))
                    && hasStreak(changing.base, revision));
    judge();
    Violation.unless(
        hasRecovered,
        "%d s after the last fault, no %d periods in a row are done: %s",
        RECOVERY_SECONDS_MAX,
        STREAK,
        jobs);
  }

  private void runMemberFaults() {
    cluster.runFaults();
    awaitSettled();
  }

  private void judgeRepeatedly() {
    judge();
    timeline.after(10 * Timeline.SECONDS, this::judgeRepeatedly);
  }

  private void judge() {
    judges().forEach(judge -> judge.judge(idlenesses));
    changing.check(history);
  }

  private boolean hasStreak(JobPlan job, long afterRevision) {
    List<Long> periods =
        history.dones(job).stream()
            .filter(write -> write.revision() > afterRevision)
            .map(write -> job.startOf(write.period()))
            .distinct()
            .toList();
    int size = periods.size();
    return size >= STREAK
        && IntStream.range(size - STREAK + 1, size)
            .allMatch(i -> periods.get(i) == job.next(periods.get(i - 1)));
  }

  /** Returns whether the condition has come to hold. */
  private boolean runUntil(int secondsMax, BooleanSupplier condition) {
    for (int second = 0; second < secondsMax; second++) {
      timeline.runUntil(timeline.now() + Timeline.SECONDS);
      if (condition.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  private void awaitSettled() {
    long index = cluster.oracle.lastIndex();
    Violation.unless(
        runUntil(SETTLE_SECONDS_MAX, () -> cluster.unsettled(index).isEmpty()),
        "the cluster does not settle: %s",
        cluster);
  }

  /** Replaces the cluster by one from a backup that is a few periods old. */
  private void restore() {
    operator.backUp(file -> backup = file);
    Violation.unless(runUntil(BACKUP_SECONDS_MAX, () -> backup != null), "no backup");
    timeline.runUntil(timeline.now() + random.nextInt(15_000) * Timeline.MILLIS);
    troubles.during(this::replaceCluster);
  }

  private void replaceCluster() {
    judge();
    cluster.running().forEach(SimMember::removed);
    use(Simulation.ofNoClients(seed, cluster.origin.restoredFrom(backup), List.of()));
    cluster.startMembers();
    operator.free();
    awaitSettled();
  }

  // ---- Faults

  private void replenish() {
    while (instances.size() < INSTANCES) {
      JobInstance instance = new JobInstance(this, "j" + links.size(), random.nextLong());
      instance.scheduler.offsetWall(random.nextInt(skewMillis));
      instance.link.connectTo(cluster);
      instance.scheduler.later(instance::deploy);
      links.add(instance.link);
      instances.add(instance);
    }
  }

  private void disturb() {
    if (!isDisturbed) {
      return;
    }
    if (!instances.isEmpty()) {
      strike(disturbances.get(random.nextInt(disturbances.size())));
    }
    timeline.after(random.nextInt(5_000) * Timeline.MILLIS, this::disturb);
  }

  /** Most faults hit an instance in mid-run. */
  private void strike(Disturbance kind) {
    List<JobWork> running =
        works.stream()
            .filter(work -> work.end == null && instances.contains(work.instance))
            .toList();
    JobWork work =
        running.isEmpty() || random.nextInt(4) == 0
            ? null
            : running.get(random.nextInt(running.size()));
    JobInstance victim =
        work == null ? instances.get(random.nextInt(instances.size())) : work.instance;
    long nanos = random.nextInt(ClientLink.STALL_MILLIS_MAX) * Timeline.MILLIS;
    long outageNanos = 8 * Timeline.SECONDS + 2 * nanos;
    switch (kind) {
      case CRASH, CLOSE -> {
        end(victim, kind == Disturbance.CRASH);
        replenish();
      }
      case UNDEPLOY -> victim.redeploy();
      case STOP_INSTANCES -> {
        List.copyOf(instances).forEach(instance -> end(instance, random.nextBoolean()));
        timeline.after(outageNanos, this::replenish);
      }
      case PAUSE -> victim.scheduler.pause(victim.troubles.add(2 * nanos));
      case STALL_ANSWERS -> victim.link.stallAnswers(victim.troubles.add(nanos));
      case STALL_REQUESTS -> victim.link.stallRequests(victim.troubles.add(nanos));
      case DELAY_WRITE -> victim.link.delayNextPlainWrite(() -> victim.troubles.add(nanos));
      case BREAK_LOCK -> {
        if (work != null) {
          victim.troubles.add(0);
          operator.delete(work.lockKey);
        }
      }
      case FILL_QUOTA -> operator.fill(troubles.add(nanos));
      case STOP_CLUSTER -> {
        troubles.add(outageNanos);
        cluster.running().forEach(member -> member.pause(outageNanos));
      }
    }
  }

  private void end(JobInstance instance, boolean crashes) {
    instances.remove(instance);
    if (crashes) {
      instance.crash();
    } else {
      instance.close();
    }
  }
}
