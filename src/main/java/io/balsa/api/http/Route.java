package io.balsa.api.http;

import io.balsa.protocol.BatchJson;
import io.balsa.protocol.RequestKind;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The resources, by the template of their path. */
enum Route {
  KEY(RequestKind.GET),
  KEYS(RequestKind.RANGE),
  TXN(RequestKind.TXN),
  ADD(RequestKind.ADD),
  BATCH(BatchJson.PATH),
  WATCH("/v1/watch"),
  COMPACT(RequestKind.COMPACT),
  LEASES(RequestKind.LEASES),
  LEASE(RequestKind.LEASE_GET),
  LEASE_KEEPALIVE(RequestKind.LEASE_KEEP_ALIVE),
  LOCK_WAIT(RequestKind.LOCK_WAIT),
  LOCK_OLDEST(RequestKind.LOCK_OLDEST),
  LOCKS("/v1/locks"),
  PARTITIONS("/v1/partitions"),
  JOBS("/v1/jobs"),
  JOB_RUN("/v1/jobs/run"),
  JOB_PAUSE("/v1/jobs/pause"),
  JOB_RESUME("/v1/jobs/resume"),
  WHO_AM_I(RequestKind.WHO_AM_I),
  COMMANDS(RequestKind.COMMAND),
  QUERIES(RequestKind.QUERY),
  MACHINES(RequestKind.MACHINES),
  MACHINE(RequestKind.MACHINE_REMOVE),
  PARKED(RequestKind.TIMER_DROP),
  PARKED_RETRY(RequestKind.TIMER_RETRY),
  MEMBERS(RequestKind.MEMBERS),
  MEMBER(RequestKind.MEMBER_REMOVE),
  MEMBER_PROMOTE(RequestKind.MEMBER_PROMOTE),
  MEMBER_DEMOTE(RequestKind.MEMBER_DEMOTE),
  LEADER(RequestKind.MOVE_LEADER),
  LOGGERS("/v1/loggers"),
  LOGGER("/v1/loggers/{id}"),
  STATUS(RequestKind.STATUS),
  HISTORY("/v1/history"),
  LIVEZ("/livez"),
  LIVEZ_CHECK("/livez/{id}"),
  READYZ("/readyz"),
  READYZ_CHECK("/readyz/{id}"),
  HEALTH("/health"),
  METRICS("/metrics"),
  VERSION("/version"),
  PAGE("/"),
  PAGE_FILE("/page/{id}"),
  /** Any other path. */
  NONE("none");

  private static final Map<RequestKind, Route> CARRIED =
      Map.of(
          RequestKind.GET, KEY,
          RequestKind.PUT, KEY,
          RequestKind.DELETE, KEY,
          RequestKind.DELETE_PREFIX, KEYS,
          RequestKind.TXN, TXN,
          RequestKind.ADD, ADD,
          RequestKind.COMMAND, COMMANDS,
          RequestKind.QUERY, QUERIES);

  private final String template;
  private final Set<String> methodsWritingKeys;

  Route(RequestKind kind) {
    this(kind.path());
  }

  Route(String template) {
    this.template = template;
    this.methodsWritingKeys =
        Stream.of(RequestKind.values())
            .filter(kind -> kind.path().equals(template) && kind.writesKeys())
            .map(RequestKind::method)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Where a call in a batch would go if it came alone. */
  static Route ofCarried(RequestKind kind) {
    return CARRIED.get(kind);
  }

  /** As people and metrics see it. */
  String template() {
    return template;
  }

  /** Whether requests count against the limit: those by which operators look in do not. */
  boolean isAdmitted() {
    return switch (this) {
      case KEY, KEYS, TXN, ADD, COMPACT, LEASES, LEASE, LEASE_KEEPALIVE, WHO_AM_I -> true;
      case BATCH, LOCK_WAIT, MEMBERS, MEMBER, MEMBER_PROMOTE, MEMBER_DEMOTE, LEADER -> true;
      case COMMANDS, QUERIES, MACHINES, MACHINE, PARKED, PARKED_RETRY -> true;
      case LOCK_OLDEST, LOCKS, PARTITIONS, JOBS, JOB_RUN, JOB_PAUSE, JOB_RESUME -> true;
      case LIVEZ, LIVEZ_CHECK, READYZ, READYZ_CHECK, HEALTH -> false;
      case WATCH, LOGGERS, LOGGER, STATUS, HISTORY, METRICS, VERSION -> false;
      case PAGE, PAGE_FILE, NONE -> false;
    };
  }

  /** Whether {@code method} may write keys: only there has an idempotency key an effect. */
  boolean writesKeys(HttpMethod method) {
    return methodsWritingKeys.contains(method.name());
  }

  /** Adds a route for this path, and for any method. */
  io.vertx.ext.web.Route addTo(Router router) {
    return switch (this) {
      // A key is any bytes. A wildcard or a group would be decoded as text, and "/*" would also
      // match the path of KEYS.
      case KEY ->
          router.routeWithRegex("(?s)" + template.replace("{key}", ".*")).useNormalizedPath(false);
      case KEYS -> router.route(template).useNormalizedPath(false);
      // Likewise a name, which may be ".." or come as UTF-8 without escapes.
      case COMMANDS, QUERIES, MACHINE, PARKED, PARKED_RETRY ->
          router.routeWithRegex(template.replace("{machine}", "[^/]+")).useNormalizedPath(false);
      default -> router.route(template.replace("{id}", ":id"));
    };
  }
}
