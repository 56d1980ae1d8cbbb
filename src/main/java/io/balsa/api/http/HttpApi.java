package io.balsa.api.http;

import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;
import static io.vertx.core.http.HttpMethod.PUT;

import io.balsa.port.EventLoopState;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The HTTP API on one event loop: which resource serves which path and method. */
public final class HttpApi implements Handler<HttpServerRequest> {
  private final HttpRouter router;
  private final DocumentResource documents;

  /**
   * Must be called on the context that it will serve. Blocks while it loads classes.
   *
   * @param gateway serves the request if its path is one of etcd's JSON gateway, and says so
   */
  public HttpApi(EventLoopState loop, Predicate<HttpServerRequest> gateway) {
    this.router = new HttpRouter(loop);
    this.documents = new DocumentResource(loop.options());
    // Keys come first: they are the hot path, and the later routes match a normalised path, in
    // which the key "../txn" would be /v1/txn.
    routeKeys(new KeyResource(loop, documents));
    router.refuseOtherMethods();
    router.delegate(gateway);
    routeData();
    routeMachines(new MachineResource(documents));
    routeMembers();
    StatusResource status = new StatusResource(loop);
    routeMonitoring(router, status);
    routeOperations(loop, status);
    router.refuseOtherMethods();
  }

  /** Serves metrics and health checks on the calling context, and refuses everything else. */
  public static Handler<HttpServerRequest> monitoring(EventLoopState loop) {
    HttpRouter router = new HttpRouter(loop);
    routeMonitoring(router, new StatusResource(loop));
    router.refuseOtherMethods();
    return router;
  }

  private void routeKeys(KeyResource key) {
    router.get(Route.KEY, key::get);
    router.route(PUT, Route.KEY, key::put);
    router.route(DELETE, Route.KEY, key::delete);
    router.get(Route.KEYS, document(RequestKind.RANGE));
    router.route(DELETE, Route.KEYS, document(RequestKind.DELETE_PREFIX));
  }

  private void routeData() {
    router.route(POST, Route.TXN, document(RequestKind.TXN));
    router.route(POST, Route.ADD, document(RequestKind.ADD));
    router.route(POST, Route.BATCH, exchange -> Batch.serve(exchange, documents));
    router.route(GET, Route.WATCH, SseWatch::serve); // No HEAD: a stream has no length.
    router.route(POST, Route.COMPACT, document(RequestKind.COMPACT));
    router.get(Route.LEASES, document(RequestKind.LEASES));
    router.route(POST, Route.LEASES, document(RequestKind.LEASE_GRANT));
    router.get(Route.LEASE, document(RequestKind.LEASE_GET));
    router.route(DELETE, Route.LEASE, document(RequestKind.LEASE_REVOKE));
    router.route(POST, Route.LEASE_KEEPALIVE, document(RequestKind.LEASE_KEEP_ALIVE));
    router.route(POST, Route.LOCK_WAIT, document(RequestKind.LOCK_WAIT));
    router.get(Route.LOCK_OLDEST, document(RequestKind.LOCK_OLDEST));
    router.get(Route.LOCKS, LocksResource::serve);
    router.get(Route.PARTITIONS, PartitionsResource::serve);
    router.get(Route.JOBS, JobsResource::serve);
    router.route(POST, Route.JOB_RUN, JobActionResource::run);
    router.route(POST, Route.JOB_PAUSE, JobActionResource::pause);
    router.route(POST, Route.JOB_RESUME, JobActionResource::resume);
    router.get(Route.WHO_AM_I, document(RequestKind.WHO_AM_I));
  }

  private void routeMachines(MachineResource machine) {
    router.route(POST, Route.COMMANDS, exchange -> machine.call(exchange, RequestKind.COMMAND));
    router.route(POST, Route.QUERIES, exchange -> machine.call(exchange, RequestKind.QUERY));
    router.get(Route.MACHINES, document(RequestKind.MACHINES));
    router.route(DELETE, Route.MACHINE, machine.document(RequestKind.MACHINE_REMOVE));
    router.route(DELETE, Route.PARKED, machine.document(RequestKind.TIMER_DROP));
    router.route(POST, Route.PARKED_RETRY, machine.document(RequestKind.TIMER_RETRY));
  }

  private void routeMembers() {
    router.get(Route.MEMBERS, document(RequestKind.MEMBERS));
    router.route(POST, Route.MEMBERS, document(RequestKind.MEMBER_ADD));
    router.route(DELETE, Route.MEMBER, document(RequestKind.MEMBER_REMOVE));
    router.route(POST, Route.MEMBER_PROMOTE, document(RequestKind.MEMBER_PROMOTE));
    router.route(POST, Route.MEMBER_DEMOTE, document(RequestKind.MEMBER_DEMOTE));
    router.route(POST, Route.LEADER, document(RequestKind.MOVE_LEADER));
  }

  private static void routeMonitoring(HttpRouter router, StatusResource status) {
    router.get(Route.LIVEZ, status::livez);
    router.get(Route.LIVEZ_CHECK, exchange -> status.check(exchange, HealthCheck.LIVE));
    router.get(Route.READYZ, status::readyz);
    router.get(Route.READYZ_CHECK, exchange -> status.check(exchange, HealthCheck.READY));
    router.get(Route.HEALTH, status::health);
    router.get(Route.METRICS, status::metrics);
  }

  private void routeOperations(EventLoopState loop, StatusResource status) {
    router.get(Route.STATUS, status::status);
    router.get(Route.VERSION, status::version);
    router.get(Route.HISTORY, new HistoryResource(loop.options().timeouts().requestMillis())::get);
    LoggerResource loggers = new LoggerResource(loop);
    router.get(Route.LOGGERS, loggers::list);
    router.get(Route.LOGGER, loggers::get);
    router.route(PUT, Route.LOGGER, loggers::put);
    PageResource page = new PageResource(loop.options().web());
    router.get(Route.PAGE, page::index);
    router.get(Route.PAGE_FILE, page::file);
  }

  private Consumer<Exchange> document(RequestKind kind) {
    return exchange -> documents.serve(exchange, kind);
  }

  @Override
  public void handle(HttpServerRequest request) {
    router.handle(request);
  }
}
