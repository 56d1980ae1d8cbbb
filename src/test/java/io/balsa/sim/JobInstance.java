package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.spi.InternalClient;
import io.balsa.sim.flaws.JobFlaw;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Simulates an application process whose verticle runs each job through {@code schedule}, {@code
 * runIfDue}, or both.
 */
final class JobInstance {
  private static final int TRIGGER_MILLIS_MAX = 1_500;
  // The last runner's head start, the pause after a cancellation, and the drift of a long timer.
  private static final long IDLE_MILLIS_MAX = 3_000;

  /** An interval in which a client began no run of a job, although it was free to. */
  record Idleness(
      JobPlan job,
      JobInstance instance,
      boolean isRoutine,
      long wallMillis,
      JobWorld.Moment from,
      JobWorld.Moment to) {}

  final String name;
  final Random random;
  final ClientScheduler scheduler;
  final ClientLink link;
  final Troubles troubles;
  private final JobWorld world;
  private final BalsaClient client;
  private final List<Caller> callers = new ArrayList<>();
  private SimVerticle verticle;
  private boolean isGone; // It has crashed, or its client is being closed.

  JobInstance(JobWorld world, String name, long seed) {
    this.world = world;
    this.name = name;
    this.random = new Random(seed);
    this.troubles = world.troubles.ofClient();
    this.scheduler = new ClientScheduler(world.timeline, random.nextLong());
    this.link = new ClientLink(world.timeline, scheduler, name, random.nextLong());
    this.client = InternalClient.over(scheduler, world.flaw.plant(link));
  }

  void deploy() {
    if (!isGone) {
      verticle = new SimVerticle(scheduler);
      world.jobs.forEach(job -> callers.add(verticle.call(() -> new Caller(job, verticle))));
      world.changing.deploy(client, verticle);
    }
  }

  // ---- Shutdowns and crashes

  /** Undeploys the verticle, and then deploys another. */
  void redeploy() {
    scheduler.later(
        () -> {
          if (!callers.isEmpty()) {
            stopCallers();
            verticle.undeploy().onComplete(none -> scheduler.later(this::deploy));
          }
        });
  }

  void close() {
    scheduler.later(
        () -> {
          isGone = true;
          stopCallers();
          client.close();
        });
  }

  private void stopCallers() {
    callers.forEach(Caller::stop);
    callers.clear();
  }

  /** Crashes the process. Requests that it has already sent may still arrive. */
  void crash() {
    isGone = true;
    troubles.add(0);
    scheduler.pauseWith(() -> ClientScheduler.FOR_EVER);
    link.cut();
  }

  /** Runs one job for one deployment of the verticle. */
  private final class Caller {
    private final JobPlan plan;
    private final SimVerticle context;
    private final Job job;
    private final List<JobWork> works = new ArrayList<>();
    private boolean isStopped;
    private int routineRuns;
    private long backoffEndNanos;

    Caller(JobPlan plan, SimVerticle context) {
      this.plan = plan;
      this.context = context;
      JobOptions options = plan.options();
      if (world.flaw == JobFlaw.STARTS_TOO_LATE) {
        options.setStartWithinMillis(0);
      }
      this.job = client.job(plan.name(), options);
      int way = random.nextInt(4);
      if (way != 0) {
        job.schedule(run -> work(run).andThen(ended -> backOff(run)));
        observeRoutine();
      }
      if (way <= 1) {
        trigger();
      }
    }

    private Future<Void> work(JobRun run) {
      JobWork work = new JobWork(world, JobInstance.this, context, plan, run);
      works.add(work);
      world.works.add(work);
      if (isStopped) {
        work.shutDown();
      }
      return work.perform(run);
    }

    /** After a run, a routine may rest for a time that doubles, but not beyond the period. */
    private void backOff(JobRun run) {
      long remaining = plan.next(run.periodStartMillis()) - scheduler.wallMillis();
      long millis = Math.min(remaining, 1_000L << Math.min(5, routineRuns++));
      backoffEndNanos = world.timeline.now() + millis * Timeline.MILLIS;
    }

    private void observeRoutine() {
      JobWorld.Moment from = world.now();
      long wallMillis = scheduler.wallMillis();
      context.after(
          IDLE_MILLIS_MAX,
          () -> {
            if (!isStopped) {
              if (from.nanos() > backoffEndNanos) {
                reportIdleness(true, wallMillis, from);
              }
              observeRoutine();
            }
          });
    }

    private void trigger() {
      if (isStopped) {
        return;
      }
      JobWorld.Moment from = world.now();
      long wallMillis = scheduler.wallMillis();
      job.runIfDue(this::work)
          .onComplete(
              hasRun -> {
                if (hasRun.succeeded() && !hasRun.result() && !isStopped) {
                  reportIdleness(false, wallMillis, from);
                }
                context.after(random.nextInt(TRIGGER_MILLIS_MAX), this::trigger);
              });
    }

    private void reportIdleness(boolean isRoutine, long wallMillis, JobWorld.Moment from) {
      world.idlenesses.add(
          new Idleness(plan, JobInstance.this, isRoutine, wallMillis, from, world.now()));
    }

    void stop() {
      isStopped = true;
      works.forEach(JobWork::shutDown);
    }
  }
}
