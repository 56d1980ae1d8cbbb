package io.balsa.client.scope;

import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VerticleInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how many of a client's scheduled jobs may start or run at the same time, and detects jobs
 * that are scheduled under the same name. A client and its sessions share one instance. Unless
 * stated otherwise, it must be used only on the client's scheduler.
 */
public final class ScheduledJobs {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledJobs.class);
  private static final int STARTING_MAX = 32;

  private final Scheduler scheduler;
  private final Permits starts;
  private final Permits runs;
  private final Map<String, List<Scheduled>> byName = new HashMap<>();

  private record Scheduled(RoutineLoop routine, VerticleInstance owner) {}

  public ScheduledJobs(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.starts = new Permits(scheduler, STARTING_MAX);
    this.runs = new Permits(scheduler, Integer.MAX_VALUE);
  }

  /**
   * Returns the permits for starting. A job holds one while it reads its keys, takes its lock and
   * records its start, so the cluster's latency sets the pace at which runs begin.
   */
  Permits starts() {
    return starts;
  }

  /**
   * Returns the permits for running. A job holds one from before it takes its lock until it has
   * released the lock.
   */
  Permits runs() {
    return runs;
  }

  /**
   * Implements {@link io.balsa.client.BalsaClient#limitConcurrentJobRuns}. May be called from any
   * thread.
   */
  public void limitRuns(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException(
          "concurrent job runs: found " + limit + ", expected 1 or more");
    }
    scheduler.run(() -> runs.setLimit(limit));
  }

  public boolean has(String name) {
    return byName.containsKey(name);
  }

  /**
   * Warns if different owners use a name, except for the instances of a verticle, which do the same
   * work.
   */
  void register(String name, RoutineLoop routine, VerticleInstance owner) {
    List<Scheduled> routines = byName.computeIfAbsent(name, first -> new ArrayList<>(1));
    if (routines.stream()
        .anyMatch(other -> !other.routine().isEnding() && !owner.isSiblingOf(other.owner()))) {
      LOG.warn(
          "this client already schedules a job with this name, and only one of them runs in each period; give different work different names job={}",
          name);
    }
    Scheduled scheduled = new Scheduled(routine, owner);
    routines.add(scheduled);
    routine
        .ended()
        .onComplete(
            none -> {
              routines.remove(scheduled);
              if (routines.isEmpty()) {
                byName.remove(name);
              }
            });
  }
}
