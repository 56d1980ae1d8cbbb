package io.balsa.bus;

import io.balsa.internals.Contexts;
import io.balsa.watchdog.OwnVertx;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the Vert.x event loops on which a member or client runs, away from the application's
 * code.
 *
 * <p>Balsa may share a Vert.x instance with the application. If the application blocked an event
 * loop that handles lease renewals, leases could expire. Renewals therefore avoid the two loops
 * that are most likely to run application code:
 *
 * <ul>
 *   <li>the loop on which the application created the member or client;
 *   <li>the loop on which Balsa runs callbacks that the application has registered outside any
 *       verticle.
 * </ul>
 *
 * <p>This class is thread-safe.
 */
public final class EventLoopPlacement {
  private final Vertx vertx;
  private final EventLoop own;
  private final EventLoop handlers;
  private final List<EventLoop> avoided;

  private EventLoopPlacement(
      Vertx vertx, EventLoop own, EventLoop handlers, List<EventLoop> avoided) {
    this.vertx = vertx;
    this.own = own;
    this.handlers = handlers;
    this.avoided = avoided;
  }

  /** Chooses the loops for a member or client that the calling code is creating. */
  public static EventLoopPlacement ofCaller(Vertx vertx) {
    if (!isShared(vertx)) {
      return onCallerLoop(vertx);
    }
    EventLoop creator = Contexts.eventLoop(vertx.getOrCreateContext());
    List<EventLoop> others = loopsOf(vertx);
    others.remove(creator);
    EventLoop own = takeNext(vertx, others);
    EventLoop handlers = others.isEmpty() ? creator : takeNext(vertx, others);
    return new EventLoopPlacement(vertx, own, handlers, List.of(creator, handlers));
  }

  /** Uses the caller's loop and avoids none, so that calls to the client need no thread switch. */
  public static EventLoopPlacement onCallerLoop(Vertx vertx) {
    EventLoop caller = Contexts.eventLoop(vertx.getOrCreateContext());
    return new EventLoopPlacement(vertx, caller, caller, List.of());
  }

  /** Whether the application may block one event loop of this Vert.x while another runs. */
  public static boolean isShared(Vertx vertx) {
    return !OwnVertx.owns(vertx) && loopsOf(vertx).size() > 1;
  }

  private static List<EventLoop> loopsOf(Vertx vertx) {
    List<EventLoop> loops = new ArrayList<>();
    for (EventExecutor loop : Contexts.eventLoops(vertx)) {
      loops.add((EventLoop) loop);
    }
    return loops;
  }

  /** Follows Vert.x's round robin, so that clients spread over the loops. */
  private static EventLoop takeNext(Vertx vertx, List<EventLoop> candidates) {
    int next = candidates.indexOf(Contexts.eventLoops(vertx).next());
    return candidates.remove(Math.max(0, next));
  }

  /** Creates a context for a client's state. The context outlives the calling verticle. */
  public Context newOwnContext() {
    return Contexts.create(vertx, own);
  }

  /** A new context for the application's handlers that belong to no verticle. */
  public Context newHandlerContext() {
    return Contexts.create(vertx, handlers);
  }

  /** Whether a verticle that serves lease renewals may run on this context. */
  public boolean allows(Context context) {
    return !context.isEventLoopContext() || !avoided.contains(Contexts.eventLoop(context));
  }
}
