package io.balsa.client.spi;

import static java.util.function.Predicate.not;

import io.balsa.bus.StopSteps;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.balsa.internals.CloseHooks;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the members and clients that belong to one Vert.x instance when that instance closes, so
 * that they outlive the application's verticles. Vert.x undeploys its verticles only after its
 * close hooks have completed, so this hook undeploys the application's verticles itself. The order
 * is:
 *
 * <ol>
 *   <li>Each member announces its stop. Members and clients cancel their background work, such as
 *       jobs, and wait for that work. The verticles still have the resources that the work uses.
 *   <li>The application's verticles are undeployed. They can finish their open requests, and
 *       release their locks.
 *   <li>When the verticles have stopped, or after 30 s, the clients close, and then the members.
 * </ol>
 *
 * <p>A Vert.x instance has one hook, so that no verticle is undeployed before all background work
 * has ended. This class is thread-safe.
 */
public final class VertxCloseHook implements Closeable {
  /** A member, or a client that was created outside of verticles. */
  public interface Service {
    Future<Void> endBackgroundWork();

    Future<Void> stopWithVertx();
  }

  private static final Logger LOG = LoggerFactory.getLogger(VertxCloseHook.class);

  /** How long the services keep serving for verticles that are being undeployed. */
  private static final long UNDEPLOY_MILLIS_MAX = 30_000;

  // Has an entry for each Vert.x instance with a running service. Also guards the field "services".
  private static final Map<CloseHooks, VertxCloseHook> HOOKS = new HashMap<>();

  private final Vertx vertx;
  private final Set<Service> services = new LinkedHashSet<>();

  private VertxCloseHook(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Lets the service stop with Vert.x. Returns false if Vert.x has already begun to close. */
  public static boolean add(Vertx vertx, Service service) {
    synchronized (HOOKS) {
      CloseHooks closing = CloseHooks.of(vertx);
      VertxCloseHook hook = HOOKS.getOrDefault(closing, new VertxCloseHook(vertx));
      if (!closing.add(hook)) {
        return false;
      }
      HOOKS.put(closing, hook);
      hook.services.add(service);
      return true;
    }
  }

  /** Forgets a service that has stopped. Repeating the call has no effect. */
  public static void remove(Vertx vertx, Service service) {
    synchronized (HOOKS) {
      CloseHooks closing = CloseHooks.of(vertx);
      VertxCloseHook hook = HOOKS.get(closing);
      if (hook != null && hook.services.remove(service) && hook.services.isEmpty()) {
        HOOKS.remove(closing);
        closing.remove(hook);
      }
    }
  }

  /** Returns whether Vert.x has begun to close, so that this hook stops its services. */
  public static boolean isClosing(Vertx vertx) {
    return CloseHooks.of(vertx).haveStarted();
  }

  @Override
  public void close(Completable<Void> done) {
    List<Service> running;
    synchronized (HOOKS) {
      running = List.copyOf(services);
    }
    ApplicationVerticles application = new ApplicationVerticles(vertx);
    if (application.isEmpty()) { // Needs no event loop, which a failed member may have lost.
      stop(running).onComplete(done);
      return;
    }
    // The caller's context may belong to a verticle, and would then end before the last step.
    Scheduler scheduler = VertxScheduler.create(vertx);
    forAll(running, "end the background work", Service::endBackgroundWork)
        .onComplete(
            ended -> scheduler.later(() -> undeployAndStop(application, running, scheduler, done)));
  }

  private static void undeployAndStop(
      ApplicationVerticles application,
      List<Service> running,
      Scheduler scheduler,
      Completable<Void> done) {
    Future<Void> undeployed = StopSteps.attempt("undeploy the verticles", application::undeploy);
    Promise<Void> mayStop = Promise.promise();
    Scheduler.Pending limit =
        scheduler.after(
            UNDEPLOY_MILLIS_MAX,
            () -> {
              LOG.warn(
                  "verticles have not stopped within {} ms, so Balsa stops before them verticles={}",
                  UNDEPLOY_MILLIS_MAX,
                  application.stopping());
              mayStop.tryComplete();
            });
    undeployed.onComplete(none -> mayStop.tryComplete());
    mayStop
        .future()
        .andThen(none -> limit.cancel())
        // A client may need a member of this Vert.x to revoke its leases.
        .compose(none -> stop(running.stream().filter(Ownership.class::isInstance).toList()))
        .compose(none -> stop(running.stream().filter(not(Ownership.class::isInstance)).toList()))
        // Vert.x would not wait for these verticles any more, and would cut off a slow flush.
        .eventually(() -> undeployed)
        .onComplete(done);
  }

  private static Future<Void> stop(List<Service> services) {
    return forAll(services, "stop a member or client", Service::stopWithVertx);
  }

  private static Future<Void> forAll(
      List<Service> services, String name, Function<Service, Future<Void>> step) {
    return Future.join(
            services.stream()
                .map(service -> StopSteps.attempt(name, () -> step.apply(service)))
                .toList())
        .mapEmpty();
  }
}
