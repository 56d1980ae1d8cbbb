package io.balsa.sim;

import io.balsa.sim.JobHistory.Done;
import io.balsa.sim.JobHistory.Stored;
import io.balsa.sim.JobInstance.Idleness;
import io.balsa.sim.JobWork.Outcome;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that one simulated job ran when it should have, by comparing the committed history with
 * what the job's work observed.
 *
 * <p>The check shares no code with the client. From the job's stored record it reads only the start
 * of the calendar, the starts of runs, and the missed periods.
 */
final class JobOracle {
  /** A committed start of a run. {@code work} is null if the work never began. */
  private record Start(long revision, long period, JobWork work) {
    /**
     * Returns whether this start must count as an attempt. Other starts may have been withdrawn by
     * a shutdown, or by a client that could not begin.
     */
    boolean mustCount() {
      return work != null && !work.isShutDown;
    }

    /** A fault may keep a client from withdrawing its attempt. */
    boolean mayCount() {
      return work == null || !work.isShutDownFirst || !work.isUndisturbed();
    }
  }

  private final JobPlan job;
  private final JobHistory history;
  private final List<JobWork> works;
  private final List<Stored> records;
  private final Map<Long, Start> starts = new LinkedHashMap<>(); // By token, the oldest first.
  private final NavigableMap<Long, Done> done = new TreeMap<>(); // The first write of each period.
  private final NavigableMap<Long, Integer> missed = new TreeMap<>(); // How often each is counted.

  JobOracle(JobPlan job, JobHistory history, List<JobWork> allWorks) {
    this.job = job;
    this.history = history;
    this.works = allWorks.stream().filter(work -> work.job.equals(job)).toList();
    this.records = history.records(job);
    history.dones(job).forEach(write -> done.putIfAbsent(write.period(), write));
    long counted = 0;
    for (Stored stored : records) {
      if (stored.token() != 0) {
        starts.computeIfAbsent(stored.token(), token -> start(stored));
      }
      countMissed(stored, stored.missed() - counted);
      counted = stored.missed();
    }
  }

  private Start start(Stored stored) {
    return new Start(
        stored.revision(),
        stored.openPeriod(),
        works.stream().filter(work -> work.token == stored.token()).findFirst().orElse(null));
  }

  /**
   * Counts the missed periods that a write adds. They are consecutive, and the record names the
   * last.
   */
  private void countMissed(Stored stored, long added) {
    long period = stored.json().getLong("lastMissed", 0L);
    for (long i = 0; i < added; i++) {
      missed.merge(period, 1, Integer::sum);
      period = job.startOf(period - 1);
    }
  }

  int doneCount() {
    return done.size();
  }

  int missedCount() {
    return missed.size();
  }

  void judge(List<Idleness> idlenesses) {
    judgePeriods();
    judgeWrites();
    works.stream().filter(work -> history.hasMade(work.token)).forEach(this::judgeWork);
    starts.values().stream().filter(start -> start.work() != null).forEach(this::judgeStart);
    idlenesses.stream().filter(idle -> idle.job().equals(job)).forEach(this::judgeIdleness);
  }

  // ---- Periods

  private void judgePeriods() {
    for (long period : done.keySet()) {
      require(!missed.containsKey(period), "%s is both done and missed", time(period));
    }
    if (records.isEmpty()) {
      return;
    }
    long first = firstPeriod();
    long last = Math.max(lastOpened(Long.MAX_VALUE), done.isEmpty() ? 0 : done.lastKey());
    int expected = 0;
    for (long period = first; period < last; period = job.next(period)) {
      if (!done.containsKey(period)) {
        int times = missed.getOrDefault(period, 0);
        require(times > 0, "%s is neither done nor missed", time(period));
        require(times == 1, "%s is counted as missed %d times", time(period), times);
        expected++;
      }
    }
    long stored = records.get(records.size() - 1).missed();
    require(stored == expected, "the record has %d missed periods, not %d", stored, expected);
  }

  /** The latest period that a client has taken up by this revision; 0 for none. */
  private long lastOpened(long revision) {
    return records.stream()
        .filter(stored -> stored.revision() <= revision)
        .mapToLong(Stored::openPeriod)
        .reduce(0, Math::max);
  }

  /** A calendar begins after its registration, and fixed periods with the first that is opened. */
  private long firstPeriod() {
    return job.isCalendar()
        ? job.next(records.get(0).json().getLong("since"))
        : records.stream()
            .mapToLong(Stored::openPeriod)
            .filter(period -> period != 0)
            .findFirst()
            .orElse(0);
  }

  private void judgeWrites() {
    long before = 0;
    for (Done write : history.dones(job)) {
      require(write.period() >= before, "done goes back to %s", time(write.period()));
      require(
          works.stream().anyMatch(work -> hasEarned(work, write)),
          "%s is done at revision %d, but no run has completed under the lock: %s",
          time(write.period()),
          write.revision(),
          works.stream().filter(work -> work.period == write.period()).toList());
      before = write.period();
    }
  }

  private boolean hasEarned(JobWork work, Done write) {
    return work.period == write.period()
        && work.outcome == Outcome.COMPLETED
        && work.end.revision() < write.revision()
        && history.exists(work.lockKey, write.revision());
  }

  // ---- Runs

  private void judgeWork(JobWork work) {
    Start start = starts.get(work.token);
    require(
        start != null && start.work().equals(work) && start.period() == work.period,
        "%s has no start of its own in the record",
        work);
    require(
        work.period == job.startOf(work.period) && work.period <= work.wallMillis,
        "%s is for no period that has begun",
        work);
    if (work.isUndisturbed()) {
      require(
          work.period >= job.startOf(work.wallMillis - 1_000),
          "%s is for a period that has ended",
          work);
      require(
          job.allowsStart(work.period, work.wallMillis - 1_000), "%s starts after its limit", work);
      require(
          work.outcome != Outcome.COMPLETED || done.containsKey(work.period),
          "%s does not count as done",
          work);
      require(!work.isToldEarly(), "%s was cancelled for no reason", work);
      require(!work.isToldLate(), "%s was not cancelled at its timeout", work);
    }
  }

  /** A run that has lost its lock may begin at any time, so its committed start is what counts. */
  private void judgeStart(Start start) {
    JobWork work = start.work();
    Long lastDone = history.doneAt(job, start.revision());
    require(lastDone == null || lastDone < work.period, "%s repeats what is done", work);
    require(
        Objects.equals(work.lastDone, lastDone),
        "%s is told that %s was done last, not %s",
        work,
        work.lastDone,
        lastDone);
    long least = startsBefore(start.revision(), work.period).filter(Start::mustCount).count();
    long most = startsBefore(start.revision(), work.period).filter(this::mayCount).count();
    require(job.allowsMoreThan(least), "%s exceeds the limit, after %d others", work, least);
    require(
        work.attempt > least && work.attempt <= most + 1,
        "%s follows %d to %d attempts that count",
        work,
        least,
        most);
  }

  /** A backup that was taken during a run lacks its withdrawal. */
  private boolean mayCount(Start start) {
    boolean isLastInBackup =
        !history.hasMade(start.revision())
            && records.stream()
                .filter(stored -> stored.revision() > start.revision())
                .allMatch(stored -> history.hasMade(stored.revision()));
    return isLastInBackup || start.mayCount();
  }

  private Stream<Start> startsBefore(long revision, long period) {
    return starts.values().stream()
        .filter(start -> start.revision() < revision && start.period() == period);
  }

  // ---- Runs that did not happen

  private void judgeIdleness(Idleness idle) {
    long revision = idle.from().revision();
    if (history.hasMade(revision)
        && idle.instance().troubles.areNoneBetween(idle.from().nanos(), idle.to().nanos())
        && history.isAtRest(job, revision, idle.to().revision())) {
      require(
          !isDue(idle),
          "%s is due, and %s of %s leaves it from %d to %d ms",
          time(job.startOf(idle.wallMillis())),
          idle.isRoutine() ? "the routine" : "runIfDue",
          idle.instance().name,
          idle.from().nanos() / Timeline.MILLIS,
          idle.to().nanos() / Timeline.MILLIS);
    }
  }

  private boolean isDue(Idleness idle) {
    long revision = idle.from().revision();
    long period = job.startOf(idle.wallMillis());
    Long lastDone = history.doneAt(job, revision);
    // A client whose clock is ahead may have left this period behind.
    boolean isOvertaken = lastOpened(revision) > period;
    long attempts = startsBefore(revision + 1, period).filter(this::mayCount).count();
    // The instance's clock may run fast.
    long endMillis =
        idle.wallMillis() + (idle.to().nanos() - idle.from().nanos()) / Timeline.MILLIS + 100;
    boolean mayBackOff = idle.isRoutine() && job.maxAttempts() > 0 && attempts > 0;
    return (!job.isCalendar() || (!records.isEmpty() && period >= firstPeriod()))
        && (lastDone == null || lastDone < period)
        && !isOvertaken
        && job.allowsStart(period, endMillis)
        && job.allowsMoreThan(attempts)
        && !mayBackOff;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void require(boolean holds, String format, Object... values) {
    if (!holds) {
      throw new Violation(format.formatted(values) + "; " + job);
    }
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis);
  }
}
