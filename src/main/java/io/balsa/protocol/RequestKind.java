package io.balsa.protocol;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of requests of {@code /v1} about keys, leases, locks, machines, the caller and the
 * members. {@link Requests} reads what each asks and {@link ReplyJson} writes what it answers, over
 * HTTP and the event bus alike. The event bus does not carry those about the membership or the
 * removal of a machine, because any code in a Vert.x can send on it.
 *
 * <p>Over HTTP the fields of a request stand in the path where it names them, in the body, or else
 * in the query.
 */
public enum RequestKind {
  PUT("put", "PUT", "/v1/kv/{key}", Body.VALUE),
  GET("get", "GET", "/v1/kv/{key}", Body.NONE),
  DELETE("delete", "DELETE", "/v1/kv/{key}", Body.NONE),
  DELETE_PREFIX("deletePrefix", "DELETE", "/v1/kv", Body.NONE),
  RANGE("range", "GET", "/v1/kv", Body.NONE),
  TXN("txn", "POST", "/v1/txn", Body.DOCUMENT),
  ADD("add", "POST", "/v1/add", Body.DOCUMENT),
  COMPACT("compact", "POST", "/v1/compact", Body.DOCUMENT),
  LEASES("leases", "GET", "/v1/leases", Body.NONE),
  LEASE_GRANT("leaseGrant", "POST", "/v1/leases", Body.DOCUMENT),
  LEASE_GET("leaseGet", "GET", "/v1/leases/{id}", Body.NONE),
  LEASE_KEEP_ALIVE("leaseKeepAlive", "POST", "/v1/leases/{id}/keepalive", Body.NONE),
  LEASE_REVOKE("leaseRevoke", "DELETE", "/v1/leases/{id}", Body.NONE),
  LOCK_WAIT("lockWait", "POST", "/v1/locks/wait", Body.DOCUMENT),
  LOCK_OLDEST("lockOldest", "GET", "/v1/locks/oldest", Body.NONE),
  WHO_AM_I("whoAmI", "GET", "/v1/whoami", Body.NONE),
  COMMAND("command", "POST", "/v1/machines/{machine}/commands", Body.ENCODED),
  QUERY("query", "POST", "/v1/machines/{machine}/queries", Body.ENCODED),
  MACHINES("machines", "GET", "/v1/machines", Body.NONE),
  TIMER_RETRY("timerRetry", "POST", "/v1/machines/{machine}/parked/retry", Body.NONE),
  TIMER_DROP("timerDrop", "DELETE", "/v1/machines/{machine}/parked", Body.NONE),
  MACHINE_REMOVE(null, "DELETE", "/v1/machines/{machine}", Body.NONE),
  MEMBERS(null, "GET", "/v1/members", Body.NONE),
  MEMBER_ADD(null, "POST", "/v1/members", Body.DOCUMENT),
  MEMBER_PROMOTE(null, "POST", "/v1/members/{id}/promote", Body.NONE),
  MEMBER_DEMOTE(null, "POST", "/v1/members/{id}/demote", Body.OPTIONS),
  MEMBER_REMOVE(null, "DELETE", "/v1/members/{id}", Body.NONE),
  MOVE_LEADER(null, "POST", "/v1/leader", Body.DOCUMENT),
  STATUS("status", "GET", "/v1/status", Body.NONE);

  /** What the body of a request holds over HTTP. */
  public enum Body {
    NONE,
    /** The field {@code value}, as it is. */
    VALUE,
    /** The field {@code command} or {@code query}, as it is. So is the result in the response. */
    ENCODED,
    /** All fields, as a JSON object. */
    DOCUMENT,
    /** The fields beside the {@code id} in the path, as a JSON object. It may be left out. */
    OPTIONS
  }

  /**
   * The header by which a POST stands for a PUT or DELETE. A proxy may send those again after an
   * error, because HTTP calls them idempotent (RFC 9110 §9.2.2).
   */
  public static final String METHOD_HEADER = "Balsa-Method";

  private static final Map<String, RequestKind> BY_BUS_NAME =
      onEventBus().collect(Collectors.toMap(RequestKind::busName, each -> each));

  private final String busName;
  private final String method;
  private final String path;
  private final Body body;

  RequestKind(String busName, String method, String path, Body body) {
    this.busName = busName;
    this.method = method;
    this.path = path;
    this.body = body;
  }

  /** The kinds that the event bus carries. */
  public static Stream<RequestKind> onEventBus() {
    return Stream.of(values()).filter(kind -> kind.busName != null);
  }

  /** The kind with this name on the event bus. */
  public static Optional<RequestKind> find(String busName) {
    return Optional.ofNullable(BY_BUS_NAME.get(busName));
  }

  /** The header {@code op} on the event bus; null if the event bus does not carry it. */
  public String busName() {
    return busName;
  }

  /** The HTTP method. */
  public String method() {
    return method;
  }

  /** The HTTP path, with the fields {@code {key}}, {@code {id}} and {@code {machine}}. */
  public String path() {
    return path;
  }

  public Body body() {
    return body;
  }

  /** Whether it may write keys, so that an idempotency key has an effect. */
  public boolean writesKeys() {
    return this == PUT
        || this == DELETE
        || this == DELETE_PREFIX
        || this == TXN
        || this == ADD
        || this == COMMAND;
  }
}
