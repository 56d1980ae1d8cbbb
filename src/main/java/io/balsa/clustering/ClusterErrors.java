package io.balsa.clustering;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.recipe.ClientErrors;
import io.balsa.data.Text;
import io.balsa.net.ForeignText;

/** The errors that the manager makes itself, and how it classifies those of the client. */
final class ClusterErrors {
  private static final int INVALID = 400;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int LOCKED = 423;
  private static final int UNAVAILABLE = 503;
  private static final int TIMEOUT = 504;

  private ClusterErrors() {}

  static RefusedException invalid(String detail) {
    return new RefusedException(INVALID, "invalid", detail);
  }

  static RefusedException addressTooLong(String address) {
    return invalid(
        Text.format(
            "address: found %d characters, expected at most %d",
            address.length(), ConsumerGroups.ADDRESS_CHARACTERS_MAX));
  }

  static RefusedException classNotAllowed(String name) {
    return new RefusedException(
        INVALID,
        "class-not-allowed",
        "class "
            + ForeignText.of(name)
            + " is not allowed in maps: add it with BalsaClusterOptions.allowClasses");
  }

  static RefusedException badValue(String reason) {
    return new RefusedException(
        CONFLICT,
        "bad-value",
        "a key or value of a map does not decode: " + ForeignText.of(reason));
  }

  static RefusedException unknownNode(String id) {
    return new RefusedException(
        NOT_FOUND, "node-not-found", "node " + id + " is not in the cluster");
  }

  /** Begins with the words of Vert.x's other managers, which applications look for. */
  static RefusedException lockTimeout(String name, long millis) {
    return new RefusedException(
        LOCKED,
        "lock-timeout",
        "Timed out waiting to get lock " + name + " after " + millis + " ms");
  }

  static RefusedException unavailable(String detail) {
    return new RefusedException(UNAVAILABLE, "unavailable", detail);
  }

  static RefusedException timeout(String detail) {
    return new RefusedException(TIMEOUT, "timeout", detail);
  }

  static OutcomeUnknownException unanswered(String detail) {
    return new OutcomeUnknownException(TIMEOUT, "timeout", detail);
  }

  /** For a request that only prepared the caller's, which was never sent. */
  static Throwable asRefused(Throwable failure) {
    return failure instanceof OutcomeUnknownException unknown
        ? new RefusedException(unknown.status(), unknown.kind(), unknown.getMessage())
        : failure;
  }

  static RefusedException left() {
    return new RefusedException(CONFLICT, "client-closed", "this node has left the cluster");
  }

  static OutcomeUnknownException leftMeanwhile() {
    return new OutcomeUnknownException(
        CONFLICT, "client-closed", "this node left the cluster during the call");
  }

  static boolean is(Throwable failure, String kind) {
    return failure instanceof RefusedException refused && refused.kind().equals(kind);
  }

  /** Whether a request may succeed later, if need be on another lease. */
  static boolean isTemporary(Throwable failure) {
    return ClientErrors.isTemporary(failure) || ClientErrors.isLeaseNotFound(failure);
  }
}
