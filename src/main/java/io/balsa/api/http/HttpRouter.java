package io.balsa.api.http;

import io.balsa.port.EventLoopState;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A vertx-web {@link Router} whose routes each serve an {@link Exchange}, behind the {@link
 * OriginPolicy}. Every failure is answered as a problem document and counted in the metrics.
 */
final class HttpRouter implements Handler<HttpServerRequest> {
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;

  private final EventLoopState loop;
  private final RequestMetrics metrics;
  private final OriginPolicy origins;
  private final Router router;
  private final Map<Route, List<HttpMethod>> allowed = new LinkedHashMap<>();

  HttpRouter(EventLoopState loop) {
    this.loop = loop;
    this.metrics = new RequestMetrics(loop.options().metrics());
    this.origins = new OriginPolicy(loop.options());
    this.router = Router.router(loop.vertx());
    router.route().handler(origins).failureHandler(this::failed);
    router.options().handler(this::unrouted);
    router.route().last().handler(this::unrouted);
    router.errorHandler(BAD_REQUEST, this::unrouted); // A bad escape in the path.
  }

  /** Routes GET and HEAD. */
  void get(Route route, Consumer<Exchange> action) {
    add(route, List.of(HttpMethod.GET, HttpMethod.HEAD), action);
  }

  void route(HttpMethod method, Route route, Consumer<Exchange> action) {
    add(route, List.of(method), action);
  }

  private void add(Route route, List<HttpMethod> methods, Consumer<Exchange> action) {
    allowed.computeIfAbsent(route, first -> new ArrayList<>()).addAll(methods);
    io.vertx.ext.web.Route added = route.addTo(router);
    methods.forEach(added::method);
    added.handler(
        context -> {
          Exchange exchange = exchange(context, route);
          exchange.run(
              () -> {
                exchange.begin();
                action.accept(exchange);
              });
        });
  }

  /** Answers 405 to all other methods on the paths that were routed since the last call. */
  void refuseOtherMethods() {
    allowed.forEach(
        (route, methods) ->
            route.addTo(router).handler(context -> exchange(context, route).refuseMethod(methods)));
    allowed.clear();
  }

  /** Offers each request that comes this far to another API, which says whether it serves it. */
  void delegate(Predicate<HttpServerRequest> api) {
    router
        .route()
        .handler(
            context -> {
              if (!api.test(context.request())) {
                context.next();
              }
            });
  }

  @Override
  public void handle(HttpServerRequest request) {
    HttpServerRequest meant;
    try {
      // The router parses the host before any handler runs, and throws on an escape in it.
      if (!OriginPolicy.isHostWellFormed(request)) {
        throw ProblemException.invalid("host: not well-formed");
      }
      meant = MethodOverride.apply(request);
    } catch (ProblemException refusal) {
      new Exchange(loop, metrics, request, Route.NONE, null).refuse(refusal.problem());
      return;
    }
    router.handle(meant);
  }

  private void unrouted(RoutingContext context) {
    Exchange exchange = exchange(context, Route.NONE);
    if (exchange.method() == HttpMethod.OPTIONS) { // A CORS preflight, or HAProxy's health check.
      exchange.reply(OK);
    } else {
      exchange.refuse(Problem.routeNotFound(String.valueOf(exchange.path())));
    }
  }

  private void failed(RoutingContext context) {
    if (context.statusCode() == BAD_REQUEST || context.statusCode() == NOT_FOUND) {
      rejected(context);
    } else if (context.failure() instanceof RuntimeException thrown) {
      exchange(context, Route.NONE).failWith(thrown);
    } else if (context.failure() instanceof Error error) {
      // The router has caught it, but Vert.x's exception handler must see an OutOfMemoryError.
      loop.vertx()
          .runOnContext(
              none -> {
                throw error;
              });
      if (!context.response().ended()) {
        context.request().connection().close();
      }
    }
  }

  /**
   * The router has rejected the request before its first route: for a missing or invalid host,
   * which this API does not need, or for a target that is no path, as in {@code OPTIONS *}.
   */
  private void rejected(RoutingContext context) {
    HttpServerRequest request = context.request();
    if (request.path() != null && request.path().startsWith("/")) {
      String target = request.path() + (request.query() == null ? "" : "?" + request.query());
      context.reroute(target.replace("#", "%23")); // It would be cut off as a fragment.
      return;
    }
    try {
      origins.check(request);
      unrouted(context);
    } catch (ProblemException refusal) {
      exchange(context, Route.NONE).refuse(refusal.problem());
    }
  }

  private Exchange exchange(RoutingContext context, Route route) {
    return new Exchange(loop, metrics, context.request(), route, context);
  }
}
