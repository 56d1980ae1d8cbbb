package io.balsa;

import io.balsa.bus.StopSteps;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.balsa.internals.CloseHooks;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the members of one Vert.x instance when that instance closes, so that they outlive the
 * application's verticles. Vert.x undeploys its verticles only after its close hooks have
 * completed, so this hook undeploys the application's verticles itself. The order is:
 *
 * <ol>
 *   <li>Each member announces its stop, cancels the background work of its clients, such as jobs,
 *       and waits for that work. The verticles still have the resources that the work uses.
 *   <li>The application's verticles are undeployed, while the members serve their open requests.
 *   <li>The members stop when the verticles have stopped, or after 30 s.
 * </ol>
 *
 * <p>All members of a Vert.x instance share one hook, so that no verticle is undeployed before the
 * background work of every member has ended. This class is thread-safe.
 */
final class VertxCloseHook implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(VertxCloseHook.class);

  /** How long the members keep serving for verticles that are being undeployed. */
  private static final long UNDEPLOY_MILLIS_MAX = 30_000;

  // Has an entry for each Vert.x instance with a running member. Also guards the field "members".
  private static final Map<CloseHooks, VertxCloseHook> HOOKS = new HashMap<>();

  private final Vertx vertx;
  private final List<StartedMember> members = new ArrayList<>();

  private VertxCloseHook(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Lets the member stop with Vert.x. Returns false if Vert.x has already begun to close. */
  static boolean add(Vertx vertx, StartedMember member) {
    synchronized (HOOKS) {
      CloseHooks closing = CloseHooks.of(vertx);
      VertxCloseHook hook = HOOKS.getOrDefault(closing, new VertxCloseHook(vertx));
      if (!closing.add(hook)) {
        return false;
      }
      HOOKS.put(closing, hook);
      hook.members.add(member);
      return true;
    }
  }

  /** Forgets a member that has stopped. Repeating the call has no effect. */
  static void remove(Vertx vertx, StartedMember member) {
    synchronized (HOOKS) {
      CloseHooks closing = CloseHooks.of(vertx);
      VertxCloseHook hook = HOOKS.get(closing);
      if (hook != null && hook.members.remove(member) && hook.members.isEmpty()) {
        HOOKS.remove(closing);
        closing.remove(hook);
      }
    }
  }

  /** Returns whether Vert.x has begun to close, so that this hook stops its members. */
  static boolean isClosing(Vertx vertx) {
    return CloseHooks.of(vertx).haveStarted();
  }

  @Override
  public void close(Completable<Void> done) {
    List<StartedMember> running;
    synchronized (HOOKS) {
      running = List.copyOf(members);
    }
    ApplicationVerticles application = new ApplicationVerticles(vertx);
    if (application.isEmpty()) { // Needs no event loop, which a failed member may have lost.
      stop(running).onComplete(done);
      return;
    }
    // The caller's context may belong to a verticle, and would then end before the last step.
    Scheduler scheduler = VertxScheduler.create(vertx);
    forAll(running, "end the background work", StartedMember::endBackgroundWork)
        .onComplete(
            ended -> scheduler.later(() -> undeployAndStop(application, running, scheduler, done)));
  }

  private static void undeployAndStop(
      ApplicationVerticles application,
      List<StartedMember> running,
      Scheduler scheduler,
      Completable<Void> done) {
    Future<Void> undeployed = StopSteps.attempt("undeploy the verticles", application::undeploy);
    Promise<Void> mayStop = Promise.promise();
    Scheduler.Pending limit =
        scheduler.after(
            UNDEPLOY_MILLIS_MAX,
            () -> {
              LOG.warn(
                  "verticles have not stopped within {} ms, so the member stops before them verticles={}",
                  UNDEPLOY_MILLIS_MAX,
                  application.stopping());
              mayStop.tryComplete();
            });
    undeployed.onComplete(none -> mayStop.tryComplete());
    mayStop
        .future()
        .andThen(none -> limit.cancel())
        .compose(none -> stop(running))
        // Vert.x would not wait for these verticles any more, and would cut off a slow flush.
        .eventually(() -> undeployed)
        .onComplete(done);
  }

  private static Future<Void> stop(List<StartedMember> members) {
    return forAll(members, "stop the member", StartedMember::stopWithVertx);
  }

  private static Future<Void> forAll(
      List<StartedMember> members, String name, Function<StartedMember, Future<Void>> step) {
    return Future.join(
            members.stream()
                .map(member -> StopSteps.attempt(name, () -> step.apply(member)))
                .toList())
        .mapEmpty();
  }
}
