package io.balsa.client.spi;

import io.balsa.bus.EventLoopPlacement;
import io.balsa.bus.StopSteps;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.Link;
import io.balsa.client.link.bus.EventBusLink;
import io.balsa.internals.CloseHooks;
import io.balsa.internals.Contexts;
import io.balsa.watchdog.ErrorTrap;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.EventBus;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Closes a client with its owner: the verticle that created it, or else its Vert.x.
 *
 * <p>Vert.x closes everything that a verticle has opened at the same time, but a client needs its
 * connections to revoke its leases. So the link's resources belong to this object, which closes
 * them last.
 */
final class Ownership implements Closeable, VertxCloseHook.Service {
  /** How long the owner's end waits for revocations. Leases that are left expire. */
  private static final long CLOSE_MILLIS_MAX = 2_000;

  // The event-bus clients of all Vert.x instances, until they are closed.
  private static final Set<Ownership> ON_EVENT_BUS = ConcurrentHashMap.newKeySet();

  private final CloseHooks owner;
  private final CloseHooks resources = CloseHooks.create();
  private final Context home;
  private final ErrorTrap trap;
  // Weak: a client that was dropped without leases and watches is garbage, as Vert.x's own are.
  private volatile WeakReference<StandardClient> client;

  private Ownership(Vertx vertx) {
    this.owner = CloseHooks.ofCaller(vertx);
    this.home = resources.newContext(vertx);
    this.trap = new ErrorTrap(vertx, this::abort);
    trap.guardShared(home);
  }

  /** Creates a client that the caller owns. Any thread. */
  static StandardClient create(Vertx vertx, Supplier<Link> opener) {
    EventLoopPlacement eventLoopPlacement = EventLoopPlacement.ofCaller(vertx);
    Ownership ownership = new Ownership(vertx);
    try {
      Link link = Contexts.createOn(ownership.home, opener);
      Context own = eventLoopPlacement.newOwnContext();
      ownership.trap.guardShared(own);
      StandardClient client =
          StandardClient.create(
              new VertxScheduler(own, eventLoopPlacement.newHandlerContext()),
              link,
              () -> link.close().eventually(ownership::release));
      ownership.client = new WeakReference<>(client);
      ownership.trap.openWithLoops();
      if (link instanceof EventBusLink) {
        ON_EVENT_BUS.add(ownership);
      }
      if (!(ownership.belongsToVertx()
          ? VertxCloseHook.add(vertx, ownership)
          : ownership.owner.add(ownership))) {
        ownership.trap.close();
        ON_EVENT_BUS.remove(ownership);
        if (VertxScheduler.current(vertx).belongsToVerticle()) { // It was undeployed.
          client.close();
        }
      }
      return client;
    } catch (RuntimeException e) { // Wrong options, or the owner has ended.
      ownership.release();
      throw e;
    }
  }

  /** Returns the ownerships of the open event-bus clients of a Vert.x instance. */
  static List<Ownership> onEventBusOf(Vertx vertx) {
    return ON_EVENT_BUS.stream().filter(each -> each.eventBus().equals(vertx.eventBus())).toList();
  }

  private boolean belongsToVertx() {
    return owner.equals(CloseHooks.of(home.owner()));
  }

  private EventBus eventBus() {
    return home.owner().eventBus();
  }

  /** Returns the client, or null if it was garbage collected. */
  StandardClient client() {
    return client.get();
  }

  /** Completes when the client is closed if its owner is closing, and otherwise at once. */
  Future<Void> closedIfOwnerIsClosing() {
    return owner.haveStarted() ? resources.closed() : Future.succeededFuture();
  }

  private void abort(Throwable error) {
    StandardClient open = client.get();
    if (open != null) {
      open.abort("it had to stop: " + error);
    }
  }

  private Future<Void> release() {
    trap.close();
    ON_EVENT_BUS.remove(this);
    owner.remove(this);
    VertxCloseHook.remove(home.owner(), this);
    return resources.close();
  }

  @Override
  public void close(Completable<Void> done) {
    StandardClient open = client.get();
    home.runOnContext(
        none ->
            (open == null ? releaseInTime(this::release) : closeAfterWork(open)).onComplete(done));
  }

  @Override
  public Future<Void> endBackgroundWork() {
    StandardClient open = client.get();
    return open == null ? Future.succeededFuture() : open.endBackgroundWork();
  }

  @Override
  public Future<Void> stopWithVertx() {
    return Future.future(this::close);
  }

  private static Future<Void> closeAfterWork(StandardClient open) {
    return StopSteps.attempt("drain a client", open::drain)
        .compose(none -> inTime(open.close()))
        .andThen(StopSteps.logFailure("release a client's locks and leases; they will expire"))
        .recover(failure -> releaseInTime(open::release));
  }

  private static Future<Void> releaseInTime(Supplier<Future<Void>> release) {
    return StopSteps.attempt("close a client's connections", () -> inTime(release.get()));
  }

  private static Future<Void> inTime(Future<Void> closed) {
    return closed.timeout(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }
}
