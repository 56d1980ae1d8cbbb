package io.balsa.sim;

import static io.balsa.sim.ShutdownHistory.NEVER;

import io.balsa.client.BalsaClient;
import io.balsa.sim.ShutdownApplication.Kind;
import io.balsa.sim.ShutdownApplication.Spec;
import io.balsa.sim.ShutdownApplication.Started;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/**
 * Drives a {@link ShutdownApplication} through random steps, and then closes its client. The steps
 * start tasks, close and suspend routines, undeploy verticles, close a session and announce the
 * stop. Some steps wait for the previous step to return, and others overlap with it.
 */
final class ShutdownScript {
  private static final int STEPS_MAX = 14;

  private final ShutdownApplication application;
  private final ClientCluster cluster;
  private final Random random;
  private final BalsaClient session;
  private final List<SimVerticle> verticles = new ArrayList<>();
  private final List<Spec> suspended = new ArrayList<>();
  private boolean isSessionOpen = true;

  ShutdownScript(ShutdownApplication application, ClientCluster cluster, long seed) {
    this.application = application;
    this.cluster = cluster;
    this.random = new Random(seed);
    this.session = cluster.await(application.client.exactlyOnce(ShutdownApplication.TTL_SECONDS));
    for (int i = 0; i < 3; i++) {
      verticles.add(cluster.verticle());
    }
  }

  /** Returns a future that completes when the client has closed. */
  Future<Void> play() {
    for (int i = random.nextInt(6); i >= 0; i--) {
      startTask();
    }
    Future<Void> steps = cluster.delay(2_000);
    int count = 1 + random.nextInt(STEPS_MAX);
    int announcement = random.nextInt(2 * count); // Half of the scripts announce their stop.
    for (int i = 0; i < count; i++) {
      boolean announces = i == announcement;
      steps = steps.compose(none -> announces ? announceStop() : step()).compose(none -> pause());
    }
    return steps.compose(none -> closeClient());
  }

  private Future<Void> announceStop() {
    application.announceStop();
    return random.nextInt(3) == 0 ? cluster.delay(60_000) : Future.succeededFuture();
  }

  private Future<Void> step() {
    Future<Void> returned =
        switch (random.nextInt(10)) {
          case 0, 1 -> startTask();
          case 2, 3, 4 -> withAnyRoutine(application::closeRoutine);
          case 5 -> withAnyRoutine(this::suspend);
          case 6 -> suspended.isEmpty() ? withAnyRoutine(this::suspend) : resume();
          case 7, 8 -> redeploy();
          default -> closeSession();
        };
    return random.nextBoolean() ? returned : Future.succeededFuture();
  }

  private Future<Void> pause() {
    return cluster.delay(1 + random.nextInt(random.nextInt(3) == 0 ? 15_000 : 1_000));
  }

  private Future<Void> startTask() {
    application.start(
        new Spec(
            application.name + "-task" + application.started.size(),
            pick(List.of(Kind.values())),
            isSessionOpen && random.nextInt(4) == 0 ? session : application.client,
            pick(verticles),
            random.nextInt(4) == 0 ? 3_000 + random.nextInt(20_000) : NEVER,
            stopMillis()));
    return Future.succeededFuture();
  }

  /** Returns a duration on either side of the reserve, the deadline, or the deadline plus a TTL. */
  private long stopMillis() {
    return switch (random.nextInt(8)) {
      case 0, 1 -> 1 + random.nextInt(1_500);
      case 2, 3 -> 2_000 + random.nextInt(10_000);
      case 4, 5 -> 15_000 + random.nextInt(15_000);
      case 6 -> 30_000 + random.nextInt(15_000);
      default -> NEVER;
    };
  }

  /** The routine may have been stopped before, so that two calls wait for the same work. */
  private Future<Void> withAnyRoutine(Function<Started, Future<Void>> stop) {
    List<Started> routines =
        application.started.stream().filter(each -> each.routine() != null).toList();
    return routines.isEmpty() ? Future.succeededFuture() : stop.apply(pick(routines));
  }

  private Future<Void> suspend(Started routine) {
    if (routine.task().cancelledMillis == NEVER) {
      suspended.add(routine.spec());
    }
    return application.suspend(routine);
  }

  private Future<Void> resume() {
    Spec spec = suspended.remove(0);
    if (!spec.verticle().hasEnded() && (isSessionOpen || !spec.client().equals(session))) {
      application.start(spec);
    }
    return Future.succeededFuture();
  }

  private Future<Void> redeploy() {
    return application.undeploy(
        verticles.set(random.nextInt(verticles.size()), cluster.verticle()));
  }

  private Future<Void> closeSession() {
    isSessionOpen = false;
    return application.closeSession(session);
  }

  /** Closes the client, and stops another part of the application meanwhile or soon after. */
  private Future<Void> closeClient() {
    application.holderStopMillis = stopMillis();
    Future<Void> closed = application.closeClient();
    return pause()
        .compose(
            none -> random.nextBoolean() ? redeploy() : withAnyRoutine(application::closeRoutine))
        .compose(none -> closed);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
