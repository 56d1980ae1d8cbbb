package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.Scope;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Expiring;
import io.balsa.client.core.Scheduler;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.client.spi.InternalClient;
import io.balsa.sim.flaws.ClientFlaw;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Checks that graceful shutdowns preserve mutual exclusion. Simulated instances lead an election,
 * run a job and take a lock, and are closed or undeployed at random moments.
 *
 * <p>Their tasks are slow to stop, and some never stop. Two tasks of the same name must not
 * overlap, unless one has lost its lease to a fault or has exceeded the shutdown's time limit.
 */
final class Rollouts {
  private static final String LOCK = "import";
  private static final String ELECTION = "importer";
  private static final String JOB = "report";
  static final List<String> QUEUES =
      List.of(RecipeKeys.lock(LOCK), RecipeKeys.election(ELECTION), RecipeKeys.job(JOB) + "lock/");

  private static final int INSTANCES = 2;
  private static final long LIMIT_MILLIS = 30_000;
  private static final long TTL_MILLIS = ClientProcess.TTL_SECONDS * 1_000;

  private final ClientWorld world;
  private final Random random;
  private final Simulation cluster;
  private final LockOptions options = new LockOptions().setTtlSeconds(ClientProcess.TTL_SECONDS);
  private final List<Work> running = new ArrayList<>();
  private boolean isOver;
  private int instances;
  int stuckOneIn = 12; // One in this many cancelled tasks never stops.
  long untilNanos; // Rollouts continue until this time, even if the faults end sooner.
  int awaited; // Tasks that ended during their shutdown.
  int overdue; // Tasks that a successor overlapped after the time limit.

  private record Work(String name, Deployment deployment, Expiring hold) {}

  Rollouts(ClientWorld world, Simulation cluster, long seed) {
    this.world = world;
    this.cluster = cluster;
    this.random = new Random(seed);
  }

  void begin() {
    for (int i = 0; i < INSTANCES; i++) {
      new Instance().deploy();
    }
  }

  /** Stops starting new instances. */
  void end() {
    isOver = true;
  }

  boolean haveAllClosed() {
    return instances == 0;
  }

  private long nowMillis() {
    return world.timeline.now() / Timeline.MILLIS;
  }

  /** Returns the minimum time that has passed when a client's timer of this length fires. */
  private static double atLeast(long millis) {
    return millis / (1 + ClientScheduler.DRIFT_MAX) - 2;
  }

  private final class Instance {
    final String name = "r" + random.nextInt(1_000_000);
    final ClientScheduler scheduler = new ClientScheduler(world.timeline, random.nextLong());
    final BalsaClient client;
    boolean isClosing;

    Instance() {
      ClientLink link = new ClientLink(world.timeline, scheduler, name, random.nextLong());
      link.connectTo(cluster);
      client = InternalClient.over(scheduler, link);
      instances++;
      // This lock shares its lease with the verticles' locks.
      client
          .lock(name, options)
          .compose(BalsaLock::ended)
          .onFailure(
              lost -> world.require(isClosing || !world.isCalm(), "%s has lost: %s", name, lost));
    }

    void deploy() {
      Deployment deployment = new Deployment(this);
      scheduler.after(
          random.nextInt(6_000),
          () -> {
            if (isOver || random.nextBoolean()) {
              close(deployment);
            } else {
              // Simulated verticles have no deployment ID, so the old job must free its name first.
              deployment
                  .stop(TTL_MILLIS, deployment.verticle::undeploy)
                  .onComplete(none -> scheduler.later(this::deploy));
            }
          });
    }

    private void close(Deployment deployment) {
      isClosing = true;
      if (!isOver) {
        new Instance().deploy();
      }
      // The last renewal may be a third of the TTL old, or more under faults.
      deployment.stop(TTL_MILLIS / 2, client::close).onComplete(none -> instances--);
    }
  }

  private final class Deployment {
    final Instance instance;
    final SimVerticle verticle;
    long stoppedMillis = -1;
    long graceMillis; // How long an overdue task keeps its lock.

    Deployment(Instance instance) {
      this.instance = instance;
      this.verticle = new SimVerticle(instance.scheduler);
      BalsaClient client = instance.client;
      JobOptions job =
          new JobOptions().setPeriodMillis(3_000).setTtlSeconds(ClientProcess.TTL_SECONDS);
      verticle.call(() -> client.job(JOB, job).schedule(run -> work(JOB, run)));
      verticle.call(
          () ->
              client
                  .election(ELECTION)
                  .whileLeading(Buffer.buffer(instance.name), options, led -> work(ELECTION, led)));
      lockAgain();
    }

    private void lockAgain() {
      if (stoppedMillis < 0) {
        verticle
            .call(
                () ->
                    instance.client.withLock(
                        LOCK,
                        options,
                        held -> work(LOCK, (Expiring) held, held.ended(), held.key())))
            .onComplete(none -> verticle.after(random.nextInt(500), this::lockAgain));
      }
    }

    private Future<Void> work(String name, Scope scope) {
      return work(name, (Expiring) scope, scope.cancelled(), scope.held().key().toString());
    }

    private Future<Void> work(String name, Expiring hold, Future<Void> cancelled, String key) {
      Work work = new Work(name, this, hold);
      running.stream().filter(other -> other.name().equals(name)).forEach(this::judgeOverlap);
      running.add(work);
      Promise<Void> done = Promise.promise();
      Runnable end =
          () -> {
            if (running.remove(work)) {
              awaited += stoppedMillis < 0 ? 0 : 1;
              done.complete();
            }
          };
      Scheduler.Pending ordinary = verticle.after(random.nextInt(8_000), end);
      cancelled.onComplete(
          none -> {
            if (stoppedMillis >= 0 && running.contains(work)) {
              ordinary.cancel();
              stopSlowly(key, end);
            }
          });
      return done.future();
    }

    private void stopSlowly(String key, Runnable end) {
      if (world.flaw == ClientFlaw.RELEASES_AT_CANCELLATION) {
        instance.client.delete(key);
      }
      if (random.nextInt(stuckOneIn) != 0) {
        verticle.after(
            random.nextInt(3_000),
            () ->
                instance
                    .client
                    .get(key)
                    .onFailure(this::judgeCleanUp)
                    .onComplete(none -> end.run()));
      }
    }

    private void judgeCleanUp(Throwable failure) {
      world.require(
          !ClientErrors.is(failure, ErrorKinds.CLIENT_CLOSED),
          "the client of %s was closed under its work",
          instance.name);
    }

    private void judgeOverlap(Work earlier) {
      Deployment other = earlier.deployment();
      if (other.stoppedMillis >= 0
          && nowMillis() - other.stoppedMillis >= atLeast(LIMIT_MILLIS + other.graceMillis)) {
        overdue++;
        return;
      }
      world.require(
          !world.isCalm() && earlier.hold().remainingMillis() <= 0,
          "%s has two holders: %s begins while %s is at work",
          earlier.name(),
          instance.name,
          other.instance.name);
    }

    Future<Void> stop(long holdMillis, Supplier<Future<Void>> shutdown) {
      stoppedMillis = nowMillis();
      graceMillis = holdMillis;
      return shutdown.get().andThen(none -> judgeStop());
    }

    private void judgeStop() {
      long millis = nowMillis() - stoppedMillis;
      world.require(
          millis >= atLeast(LIMIT_MILLIS)
              || running.stream().noneMatch(work -> work.deployment().equals(this)),
          "%s has stopped after %d ms, before its work",
          instance.name,
          millis);
      world.require(
          millis * (1 - ClientScheduler.DRIFT_MAX) <= LIMIT_MILLIS + 2 * ClientLink.TIMEOUT_MILLIS,
          "the shutdown of %s took %d ms",
          instance.name,
          millis);
    }
  }
}
