package io.balsa.migration;

import io.balsa.data.Refusal;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Arrays;

/** A migration failed; the message is one line for people. */
public final class MigrationException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;
  // etcd's protocol gives many errors one status, and defines a fixed text for each of them. Its
  // own
  // clients tell the errors apart by that text. Null for a failure without such a text.
  private final String etcdError;

  MigrationException(String line) {
    this(-1, line);
  }

  MigrationException(int status, String line) {
    this(status, null, line);
  }

  /**
   * @param etcdError the status message exactly as the store has sent it
   */
  MigrationException(int status, String etcdError, String line) {
    super(line);
    this.status = status;
    this.etcdError = etcdError;
  }

  /** Whether the call may succeed with a new token. */
  boolean isOfToken() {
    return is(GrpcStatus.UNAUTHENTICATED.code) || is(Refusal.TOKEN_STALE, Refusal.NO_CREDENTIALS);
  }

  /** Whether the member or the way to it has failed, so that another member may succeed. */
  boolean isOfMember() {
    return is(GrpcStatus.UNAVAILABLE.code)
        || is(GrpcStatus.DEADLINE_EXCEEDED.code)
        || is(GrpcStatus.CANCELLED.code)
        || is(GrpcStatus.UNKNOWN.code); // What etcd says while it stops.
  }

  /** Whether a key was written with a lease that the store does not have. */
  boolean isOfLease() {
    return is(GrpcStatus.NOT_FOUND.code);
  }

  /** Whether a message has more bytes or operations than its receiver accepts. */
  boolean isTooLarge() {
    if (is(GrpcStatus.RESOURCE_EXHAUSTED.code)) { // The status of gRPC's own limit.
      return !is(Refusal.TOO_MANY_REQUESTS, Refusal.SPACE_EXCEEDED);
    }
    return is(Refusal.TOO_MANY_OPERATIONS) || "etcdserver: request is too large".equals(etcdError);
  }

  /** Whether the same work may succeed later, without anybody's help. */
  boolean isTemporary() {
    return isOfMember() || isOfToken() || is(Refusal.TOO_MANY_REQUESTS, Refusal.COMPACTED);
  }

  /** Whether the store answered with this gRPC status. */
  boolean is(int code) {
    return status == code;
  }

  /** Whether the store answered with one of these errors of etcd's protocol. */
  boolean is(Refusal... errors) {
    return Arrays.stream(errors)
        .anyMatch(error -> ("etcdserver: " + error.etcdText()).equals(etcdError));
  }
}
