package io.balsa.api.http;

import io.balsa.data.Bytes;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.Problem;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Routes all paths but those of keys to the resource and method that answer them. */
final class HttpRouter implements Handler<HttpServerRequest> {
  private final EventLoopState loop;
  private final RequestMetrics metrics;
  private final Router router;

  private HttpRouter(EventLoopState loop, RequestMetrics metrics) {
    this.loop = loop;
    this.metrics = metrics;
    this.router = Router.router(loop.vertx());
    router.route().last().handler(this::notFound);
    for (int refusedByRouter : new int[] {400, 404, 405, 500}) {
      router.errorHandler(refusedByRouter, this::notFound); // Malformed paths.
    }
  }

  /** Routes metrics and health checks, and refuses everything else. */
  static HttpRouter ofMetrics(EventLoopState loop, RequestMetrics metrics) {
    HttpRouter router = new HttpRouter(loop, metrics);
    router.metrics(new StatusResource(loop));
    return router;
  }

  static HttpRouter ofAll(
      EventLoopState loop,
      RequestMetrics metrics,
      DocumentResource documents,
      WatchResource watches) {
    HttpRouter router = new HttpRouter(loop, metrics);
    router.data(documents, watches);
    router.members(new MemberResource(loop));
    LoggerResource loggers = new LoggerResource(loop);
    router.resource(Route.LOGGERS).get(loggers::list);
    router.resource(Route.LOGGER).get(loggers::get).put(loggers::put);
    StatusResource status = new StatusResource(loop);
    router.metrics(status);
    router.resource(Route.STATUS).get(status::status);
    router.resource(Route.VERSION).get(status::version);
    router.page();
    return router;
  }

  private void data(DocumentResource documents, WatchResource watches) {
    resource(Route.TXN).post(document(documents, RequestKind.TXN));
    resource(Route.WATCH).stream(watches::get);
    resource(Route.COMPACT).post(document(documents, RequestKind.COMPACT));
    resource(Route.LEASES)
        .get(document(documents, RequestKind.LEASES))
        .post(document(documents, RequestKind.LEASE_GRANT));
    resource(Route.LEASE)
        .get(lease(documents, RequestKind.LEASE_GET))
        .delete(lease(documents, RequestKind.LEASE_REVOKE));
    resource(Route.LEASE_KEEPALIVE).post(lease(documents, RequestKind.LEASE_KEEP_ALIVE));
    resource(Route.WHO_AM_I).get(document(documents, RequestKind.WHO_AM_I));
  }

  private void members(MemberResource members) {
    resource(Route.MEMBERS).get(members::list).post(members::add);
    resource(Route.MEMBER).delete(members::remove);
    resource(Route.MEMBER_PROMOTE).post(members::promote);
    resource(Route.LEADER).post(members::transferLeader);
  }

  private void metrics(StatusResource status) {
    resource(Route.LIVEZ).get(status::livez);
    resource(Route.LIVEZ_CHECK).get(exchange -> status.check(exchange, HealthCheck.LIVE));
    resource(Route.READYZ).get(status::readyz);
    resource(Route.READYZ_CHECK).get(exchange -> status.check(exchange, HealthCheck.READY));
    resource(Route.HEALTH).get(status::health);
    resource(Route.METRICS).get(status::metrics);
  }

  private void page() {
    PageResource page = new PageResource(loop.vertx(), loop.options().web());
    resource(Route.HISTORY)
        .get(new HistoryResource(loop.options().timeouts().requestMillis())::get);
    resource(Route.PAGE).get(page::index);
    resource(Route.PAGE_FILE).get(page::file);
  }

  private static Consumer<Exchange> document(DocumentResource documents, RequestKind kind) {
    return exchange -> documents.serve(exchange, kind);
  }

  /** An operation on the lease that the path names. */
  private static Consumer<Exchange> lease(DocumentResource documents, RequestKind kind) {
    return exchange ->
        documents.serve(
            exchange, kind, exchange.query().withPath("id", Bytes.utf8(exchange.pathId())));
  }

  @Override
  public void handle(HttpServerRequest request) {
    router.handle(request);
  }

  private Methods resource(Route route) {
    Methods methods = new Methods();
    router
        .route(route.routerPath())
        .handler(
            context -> {
              Exchange exchange = exchange(context, route);
              exchange.run(() -> methods.serve(exchange, route));
            });
    return methods;
  }

  private void notFound(RoutingContext context) {
    Exchange exchange = exchange(context, Route.NONE);
    exchange.refuse(Problem.routeNotFound(String.valueOf(context.request().path())));
  }

  private Exchange exchange(RoutingContext context, Route route) {
    RequestTarget target = RequestTarget.of(context.request());
    return new Exchange(
        loop, metrics, context.request(), route, target.query(), context.pathParam("id"));
  }

  /** The handler of each method of a resource. */
  private static final class Methods {
    private final Map<HttpMethod, Consumer<Exchange>> actions = new LinkedHashMap<>();

    Methods get(Consumer<Exchange> action) {
      actions.put(HttpMethod.GET, action);
      actions.put(HttpMethod.HEAD, action);
      return this;
    }

    /** GET without HEAD: a stream has no length. */
    Methods stream(Consumer<Exchange> action) {
      actions.put(HttpMethod.GET, action);
      return this;
    }

    Methods post(Consumer<Exchange> action) {
      actions.put(HttpMethod.POST, action);
      return this;
    }

    Methods put(Consumer<Exchange> action) {
      actions.put(HttpMethod.PUT, action);
      return this;
    }

    Methods delete(Consumer<Exchange> action) {
      actions.put(HttpMethod.DELETE, action);
      return this;
    }

    void serve(Exchange exchange, Route route) {
      Consumer<Exchange> action = actions.get(exchange.method());
      if (action == null) {
        throw exchange.notAllowed(actions.keySet());
      }
      exchange.begin();
      action.accept(exchange);
    }
  }
}
