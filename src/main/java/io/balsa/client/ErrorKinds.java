package io.balsa.client;

/**
 * Lists the error codes that {@link BalsaException#kind()} returns, so that programs can react to
 * specific failures. To learn whether a failed call may have had an effect, check the exception's
 * class rather than its kind. Later releases may add kinds.
 */
public final class ErrorKinds {
  // ---- Refusals by a member

  /** The request is malformed, or an argument is out of range. */
  public static final String INVALID = "invalid";

  /** A transaction writes a key twice. */
  public static final String DUPLICATE_KEY = "duplicate-key";

  /** The revision does not exist yet. */
  public static final String FUTURE_REVISION = "future-revision";

  /** The request requires authentication. */
  public static final String NO_CREDENTIALS = "no-credentials";

  /** The token is unknown or has expired. */
  public static final String TOKEN_INVALID = "token-invalid";

  /** Users or roles have changed since the token was issued. */
  public static final String TOKEN_STALE = "token-stale";

  /** The user lacks a permission. */
  public static final String PERMISSION_DENIED = "permission-denied";

  /** A browser sent a cross-origin request from an origin that is not allowed. */
  public static final String FOREIGN_ORIGIN = "foreign-origin";

  /** The request's host name is not allowed. */
  public static final String FOREIGN_HOST = "foreign-host";

  /** The key does not exist. */
  public static final String KEY_NOT_FOUND = "key-not-found";

  /** The lease or session has ended. */
  public static final String LEASE_NOT_FOUND = "lease-not-found";

  /** No member has that name or ID. */
  public static final String MEMBER_NOT_FOUND = "member-not-found";

  /** No machine has that name. */
  public static final String MACHINE_NOT_FOUND = "machine-not-found";

  /** The member does not have the HTTP route. */
  public static final String ROUTE_NOT_FOUND = "route-not-found";

  /** The route does not support the HTTP method. */
  public static final String METHOD_NOT_ALLOWED = "method-not-allowed";

  /** The member did not receive the request in time. */
  public static final String REQUEST_TIMEOUT = "request-timeout";

  /** The lease ID is already in use. */
  public static final String LEASE_EXISTS = "lease-exists";

  /** Another member has the name or a peer URL. */
  public static final String MEMBER_EXISTS = "member-exists";

  /** The change conflicts with the cluster's current state. */
  public static final String CONFLICT = "conflict";

  /** The write was applied before, or may have been, and its result is no longer stored. */
  public static final String ANSWER_FORGOTTEN = "answer-forgotten";

  /** The write was applied, but its result is unavailable. */
  public static final String ANSWER_LOST = "answer-lost";

  /** The revision was compacted, or belongs to the history before a restore. */
  public static final String COMPACTED = "compacted";

  /** A condition does not hold. */
  public static final String PRECONDITION_FAILED = "precondition-failed";

  /** The request or the page is too large. */
  public static final String TOO_LARGE = "too-large";

  /** The request line is too long. */
  public static final String URI_TOO_LONG = "uri-too-long";

  /** The headers are too long. */
  public static final String HEADERS_TOO_LARGE = "headers-too-large";

  /** The idempotency key was already used for another kind of write. */
  public static final String IDEMPOTENCY_KEY_REUSED = "idempotency-key-reused";

  /** The machine threw an exception. */
  public static final String COMMAND_REFUSED = "command-refused";

  /** The machine read, wrote or returned too much. */
  public static final String COMMAND_LIMIT = "command-limit";

  /** The value of a counter's or latch's key is not a 64-bit decimal integer. */
  public static final String NOT_A_NUMBER = "not-a-number";

  /** The sum does not fit in 64 bits. */
  public static final String COUNTER_OVERFLOW = "counter-overflow";

  /** The member or the client is overloaded. */
  public static final String TOO_MANY_REQUESTS = "too-many-requests";

  /** An internal error occurred in the member or the client. */
  public static final String INTERNAL = "internal";

  /** The member has no leader. */
  public static final String NO_LEADER = "no-leader";

  /** The member is stopping. */
  public static final String STOPPING = "stopping";

  /** The member's state differs from the majority's. */
  public static final String DIVERGED = "diverged";

  /** A value is corrupt on the member's disk. */
  public static final String VALUE_CORRUPT = "value-corrupt";

  /** The machine is not active yet, or the leader or queried member lacks its active version. */
  public static final String MACHINE_INACTIVE = "machine-inactive";

  /** No member serves the stream or the lock. */
  public static final String UNAVAILABLE = "unavailable";

  /** The deadline has passed. */
  public static final String TIMEOUT = "timeout";

  /** The quota is exhausted. */
  public static final String SPACE_EXCEEDED = "space-exceeded";

  /** The disk is full. */
  public static final String DISK_FULL = "disk-full";

  // ---- Errors raised by the client

  /** No connection to a member could be opened. */
  public static final String UNREACHABLE = "unreachable";

  /** The connection broke after the request was sent. */
  public static final String CONNECTION_LOST = "connection-lost";

  /** No member listens on the event bus. */
  public static final String NO_MEMBER = "no-member";

  /** The event bus did not accept the request. */
  public static final String NOT_SENT = "not-sent";

  /** Administration is not available over the event bus. */
  public static final String NOT_ON_EVENT_BUS = "not-on-event-bus";

  /** The response is not a valid Balsa response. */
  public static final String BAD_ANSWER = "bad-answer";

  /** The endpoint is not a Balsa member. */
  public static final String FOREIGN_SERVER = "foreign-server";

  /** The client's endpoints belong to different live clusters. */
  public static final String CLUSTER_MISMATCH = "cluster-mismatch";

  /** The cluster rejected the user name or password. */
  public static final String LOGIN_REFUSED = "login-refused";

  /** The client is closed. */
  public static final String CLIENT_CLOSED = "client-closed";

  /** The stream is closed. */
  public static final String STREAM_CLOSED = "stream-closed";

  /** The calling thread was interrupted. */
  public static final String INTERRUPTED = "interrupted";

  /** No renewal succeeded in time, so the lease may have expired. */
  public static final String LEASE_LOST = "lease-lost";

  /** The lock was not acquired within the wait time. */
  public static final String LOCK_TIMEOUT = "lock-timeout";

  /** The holder's or waiter's key is gone, or the cluster was restored. */
  public static final String LOCK_LOST = "lock-lost";

  /** A machine's result cannot be decoded. */
  public static final String BAD_RESULT = "bad-result";

  /** The instance is no longer registered. */
  public static final String DEREGISTERED = "deregistered";

  /** Another client has registered the instance. */
  public static final String REPLACED = "replaced";

  /** A shared map does not allow the class. */
  public static final String CLASS_NOT_ALLOWED = "class-not-allowed";

  /** A typed value, or a key or value of a shared map, cannot be decoded or safely replaced. */
  public static final String BAD_VALUE = "bad-value";

  /** The node is not in the Vert.x cluster. */
  public static final String NODE_NOT_FOUND = "node-not-found";

  private ErrorKinds() {}
}
