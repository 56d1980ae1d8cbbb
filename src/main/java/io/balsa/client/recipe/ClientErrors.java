package io.balsa.client.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.data.Text;
import java.util.Set;

/** The errors that a client makes itself, and how it classifies those of the cluster. */
public final class ClientErrors {
  static final String LEASE_NOT_FOUND = "lease-not-found";
  static final String COMPACTED = "compacted";

  private static final String TOO_LARGE_KIND = "too-large";
  private static final String INVALID_KIND = "invalid";
  private static final String BAD_RESULT = "bad-result";
  private static final String FUTURE_REVISION = "future-revision";
  private static final Set<String> USED_UP =
      Set.of("answer-forgotten", "answer-lost", "idempotency-key-reused");
  private static final String RESTORED = "Was it restored?";

  private static final int INVALID = 400;
  private static final int UNAUTHENTICATED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int GONE = 410;
  private static final int PRECONDITION_FAILED = 412;
  private static final int LOCKED = 423;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private static final int BAD_GATEWAY = 502;
  private static final int TIMEOUT = 504;
  private static final int INSUFFICIENT_STORAGE = 507;

  private ClientErrors() {}

  static RefusedException closed() {
    return new RefusedException(CONFLICT, "client-closed", "the client is closed");
  }

  static RefusedException closed(String reason) {
    return new RefusedException(CONFLICT, "client-closed", "the client is closed: " + reason);
  }

  /** With a stack trace: it is a mistake of the caller, and often thrown. */
  static RefusedException invalid(String detail) {
    RefusedException invalid = new RefusedException(INVALID, INVALID_KIND, detail);
    invalid.setStackTrace(new Throwable().getStackTrace());
    return invalid;
  }

  public static RefusedException tooMany(String detail) {
    return new RefusedException(TOO_MANY_REQUESTS, "too-many-requests", detail);
  }

  static RefusedException compacted(long from, long compactRevision) {
    return new RefusedException(
        GONE,
        COMPACTED,
        Text.format(
            "the changes from revision %d on are gone, all up to %d are compacted: read the keys again",
            from, compactRevision));
  }

  /** Same kind as compacted: the changes since then are lost, but the keys can be read. */
  static RefusedException restored(long from, long revision) {
    return new RefusedException(
        GONE,
        COMPACTED,
        Text.format(
            "revision %d is in the future: the cluster is at %d. %s", from, revision, RESTORED));
  }

  static RefusedException streamClosed() {
    return new RefusedException(CONFLICT, "stream-closed", "the stream was closed");
  }

  static RefusedException sessionEnded(String session) {
    return new RefusedException(
        NOT_FOUND, LEASE_NOT_FOUND, "the session " + session + " has ended: create a new client");
  }

  static RefusedException queuedTooLong() {
    return new RefusedException(
        TIMEOUT, "timeout", "waited too long behind other commands to be sent");
  }

  /** Not a refusal: its caller would submit the command again. */
  static OutcomeUnknownException badResultOfCommand(String reason) {
    return new OutcomeUnknownException(
        BAD_GATEWAY,
        BAD_RESULT,
        "the command was applied, but its result does not decode: " + reason);
  }

  static RefusedException badResultOfQuery(String reason) {
    return new RefusedException(
        BAD_GATEWAY, BAD_RESULT, "the query's result does not decode: " + reason);
  }

  static RefusedException deregistered(String key) {
    return new RefusedException(CONFLICT, "deregistered", key + " is not registered any more");
  }

  static RefusedException replaced(String key) {
    return new RefusedException(
        CONFLICT,
        "replaced",
        key + " was registered again by another client: deregister this instance");
  }

  static RefusedException lockTimeout(long waitMillis) {
    return new RefusedException(
        LOCKED, "lock-timeout", "not acquired within " + waitMillis + " ms");
  }

  static RefusedException lockBusy() {
    return new RefusedException(LOCKED, "lock-timeout", "not acquired: another holder is ahead");
  }

  static RefusedException lockLost() {
    return new RefusedException(
        CONFLICT, "lock-lost", "lost while waiting: the lease or the key of this waiter is gone");
  }

  static OutcomeUnknownException notReleased(String key, long seconds) {
    return new OutcomeUnknownException(
        TIMEOUT,
        "timeout",
        Text.format("%s was not deleted within %d s: the client keeps trying", key, seconds));
  }

  static RefusedException leadershipLost(String key) {
    return new RefusedException(
        PRECONDITION_FAILED, "precondition-failed", "the leadership of " + key + " is lost");
  }

  static RefusedException counterOverflow(String key, long value, long delta) {
    return new RefusedException(
        CONFLICT,
        "counter-overflow",
        Text.format("%s is %d: adding %d does not fit 64 bits", key, value, delta));
  }

  static RefusedException notANumber(String key) {
    return new RefusedException(
        CONFLICT, "not-a-number", "the value of " + key + " is not a decimal number of 64 bits");
  }

  public static boolean isLeaseNotFound(Throwable failure) {
    return failure instanceof RefusedException refused && refused.kind().equals(LEASE_NOT_FOUND);
  }

  /** Whether nothing more will be applied under the idempotency key of the write that failed. */
  static boolean isUsedUp(Throwable failure) {
    return failure instanceof BalsaException known && USED_UP.contains(known.kind());
  }

  /** Whether a write was refused because newer ones of its session have overtaken it. */
  static boolean isForgotten(Throwable failure) {
    return failure instanceof RefusedException refused && refused.kind().equals("answer-forgotten");
  }

  /** Whether the cluster refuses so before it looks for an outcome that a session remembers. */
  static boolean precedesSession(Throwable failure) {
    return failure instanceof RefusedException refused
        && (isDenied(refused) || needsToken(refused) || refused.kind().equals("machine-not-found"));
  }

  static boolean isOverload(Throwable failure) {
    return failure instanceof RefusedException refused && refused.status() == TOO_MANY_REQUESTS;
  }

  /** Whether the store's quota, index or disk is full. */
  static boolean isFull(Throwable failure) {
    return failure instanceof RefusedException refused && refused.status() == INSUFFICIENT_STORAGE;
  }

  static boolean isDenied(Throwable failure) {
    return failure instanceof RefusedException refused && refused.status() == FORBIDDEN;
  }

  static boolean isCompacted(Throwable failure) {
    return failure instanceof RefusedException refused && refused.kind().equals(COMPACTED);
  }

  /** Whether the cluster was restored to a state before what this client has seen. */
  static boolean isRestored(Throwable failure) {
    return failure instanceof RefusedException refused
        && (refused.kind().equals(FUTURE_REVISION)
            || isCompacted(refused) && refused.getMessage().endsWith(RESTORED));
  }

  /**
   * Whether a page may be too large: the event bus and the HTTP link say so, and a member whose
   * heap is too small for the answer calls the request invalid.
   */
  static boolean isTooLarge(Throwable failure) {
    return failure instanceof RefusedException refused
        && (refused.kind().equals(TOO_LARGE_KIND) || refused.kind().equals(INVALID_KIND));
  }

  /** Whether the token is missing or expired, so that the request may succeed with another one. */
  static boolean needsToken(RefusedException refused) {
    return refused.status() == UNAUTHENTICATED;
  }

  /** Whether the failure is temporary, so that the same request may succeed later. */
  public static boolean isTemporary(Throwable failure) {
    return failure instanceof OutcomeUnknownException
        || failure instanceof BalsaException refused
            && (refused.status() == TOO_MANY_REQUESTS || refused.status() >= SERVER_ERROR);
  }
}
