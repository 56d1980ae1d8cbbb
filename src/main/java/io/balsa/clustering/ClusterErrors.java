package io.balsa.clustering;

import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.data.Text;
import io.balsa.net.ForeignText;

/** The errors that the manager makes itself, and how it classifies those of the client. */
final class ClusterErrors {
  private static final int INVALID = 400;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int LOCKED = 423;

  private ClusterErrors() {}

  static RefusedException addressTooLong(String address) {
    return ClientErrors.invalid(
        Text.format(
            "address: found %d characters, expected at most %d",
            address.length(), ConsumerGroups.ADDRESS_CHARACTERS_MAX));
  }

  static RefusedException classNotAllowed(String name) {
    return ClientErrors.refused(
        INVALID,
        ErrorKinds.CLASS_NOT_ALLOWED,
        "class "
            + ForeignText.of(name)
            + " is not allowed in maps: add it with BalsaClusterOptions.allowClasses");
  }

  static RefusedException badValue(String reason) {
    return ClientErrors.refused(
        CONFLICT,
        ErrorKinds.BAD_VALUE,
        "a key or value of a map does not decode: " + ForeignText.of(reason));
  }

  static RefusedException unknownNode(String id) {
    return ClientErrors.refused(
        NOT_FOUND, ErrorKinds.NODE_NOT_FOUND, "node " + id + " is not in the cluster");
  }

  /** Begins with the words of Vert.x's other managers, which applications look for. */
  static RefusedException lockTimeout(String name, long millis) {
    return ClientErrors.refused(
        LOCKED,
        ErrorKinds.LOCK_TIMEOUT,
        "Timed out waiting to get lock " + name + " after " + millis + " ms");
  }

  /** For a request that only prepared the caller's, which was never sent. */
  static Throwable asRefused(Throwable failure) {
    return ClientErrors.beforeSending(failure, "");
  }

  static RefusedException left() {
    return ClientErrors.refused(
        CONFLICT, ErrorKinds.CLIENT_CLOSED, "this node has left the cluster");
  }

  static RefusedException memberEnded(String reason) {
    return ClientErrors.refused(
        CONFLICT, ErrorKinds.CLIENT_CLOSED, "the node's member has ended: " + reason);
  }

  static OutcomeUnknownException leftMeanwhile() {
    return ClientErrors.unknown(
        CONFLICT, ErrorKinds.CLIENT_CLOSED, "this node left the cluster during the call");
  }

  /** Whether a request may succeed later, if need be on another lease. */
  static boolean isTemporary(Throwable failure) {
    return ClientErrors.isTemporary(failure) || ClientErrors.isLeaseNotFound(failure);
  }
}
