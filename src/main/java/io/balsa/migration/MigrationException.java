package io.balsa.migration;

import io.vertx.grpc.common.GrpcStatus;

/** A migration failed; the message is one line for people. */
public final class MigrationException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;

  MigrationException(String line) {
    this(-1, line);
  }

  MigrationException(int status, String line) {
    super(line);
    this.status = status;
  }

  /** Whether the call may succeed with a new token. */
  boolean isOfToken() {
    return is(GrpcStatus.UNAUTHENTICATED.code)
        || getMessage().endsWith(": revision of auth store is old")
        || getMessage().endsWith(": user name is empty");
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

  /** Whether a transaction has more bytes or operations than the store accepts. */
  boolean isTooLarge() {
    return getMessage().endsWith(": request is too large")
        || getMessage().endsWith(": too many operations in txn request")
        || getMessage().contains("received message larger than max");
  }

  /** Whether the same work may succeed later, without anybody's help. */
  boolean isTemporary() {
    return isOfMember()
        || isOfToken()
        || getMessage().endsWith(": too many requests")
        || getMessage().endsWith(": required revision has been compacted");
  }

  /** Whether the store answered with this gRPC status. */
  boolean is(int code) {
    return status == code;
  }
}
