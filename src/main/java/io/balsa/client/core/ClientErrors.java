package io.balsa.client.core;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.data.Text;

/**
 * Creates all exceptions that the client and the APIs built on it report, and classifies failures,
 * for example as temporary or permanent.
 *
 * <p>A {@link RefusedException} means that the request had no effect. An {@link
 * OutcomeUnknownException} means that it may have been applied.
 */
public final class ClientErrors {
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
  private static final int UNAVAILABLE = 503;
  private static final int TIMEOUT = 504;
  private static final int INSUFFICIENT_STORAGE = 507;

  private ClientErrors() {}

  // ---- Errors with a given status and kind

  /**
   * Creates the exception for a request that had no effect.
   *
   * @param code the error code from an application's state machine; null for none
   */
  public static RefusedException refused(int status, String kind, String detail, String code) {
    return new RefusedException(status, kind, detail, code);
  }

  public static RefusedException refused(int status, String kind, String detail) {
    return refused(status, kind, detail, null);
  }

  public static OutcomeUnknownException unknown(int status, String kind, String detail) {
    return new OutcomeUnknownException(status, kind, detail);
  }

  /** Copies a failure with a different message. */
  public static BalsaException copy(BalsaException failure, String detail) {
    return failure instanceof RefusedException refused
        ? refused(failure.status(), failure.kind(), detail, refused.code().orElse(null))
        : unknown(failure.status(), failure.kind(), detail);
  }

  /**
   * Converts the failure of a preparatory request. An unknown outcome becomes a refusal, because
   * the caller's own request was never sent.
   */
  public static Throwable beforeSending(Throwable failure, String prefix) {
    return failure instanceof OutcomeUnknownException unknown
        ? refused(unknown.status(), unknown.kind(), prefix + unknown.getMessage())
        : failure;
  }

  // ---- Errors that the client detects itself

  public static RefusedException timeout(String detail) {
    return refused(TIMEOUT, ErrorKinds.TIMEOUT, detail);
  }

  public static OutcomeUnknownException unanswered(String detail) {
    return unknown(TIMEOUT, ErrorKinds.TIMEOUT, detail);
  }

  public static RefusedException unavailable(String detail) {
    return refused(UNAVAILABLE, ErrorKinds.UNAVAILABLE, detail);
  }

  public static OutcomeUnknownException leaseLost(String lease, long millis) {
    return unknown(
        TIMEOUT,
        ErrorKinds.LEASE_LOST,
        Text.format("lease %s: no renewal succeeded for %d ms: it may expire", lease, millis));
  }

  public static RefusedException keyLost(String key) {
    return refused(CONFLICT, ErrorKinds.LOCK_LOST, "the holder's key " + key + " was deleted");
  }

  public static RefusedException lockLostByRestore(String before, String now) {
    return refused(
        CONFLICT,
        ErrorKinds.LOCK_LOST,
        Text.format("the cluster was restored: its ID was %s, and is %s", before, now));
  }

  public static RefusedException closed() {
    return refused(CONFLICT, ErrorKinds.CLIENT_CLOSED, "the client is closed");
  }

  public static RefusedException closed(String reason) {
    return refused(CONFLICT, ErrorKinds.CLIENT_CLOSED, "the client is closed: " + reason);
  }

  /** Refuses a scoped call, such as {@code withLock}, from a verticle that is being undeployed. */
  public static RefusedException undeployed() {
    return refused(CONFLICT, ErrorKinds.CLIENT_CLOSED, "the calling verticle is undeployed");
  }

  /** Returns the reason for cancelling the current run of a routine that was closed. */
  public static RefusedException routineClosed() {
    return refused(CONFLICT, ErrorKinds.CLIENT_CLOSED, "the routine is closed");
  }

  /**
   * Reports an invalid argument. The exception has a stack trace, because it points to a mistake by
   * the caller and is often thrown directly.
   */
  public static RefusedException invalid(String detail) {
    RefusedException invalid = refused(INVALID, ErrorKinds.INVALID, detail);
    invalid.setStackTrace(new Throwable().getStackTrace());
    return invalid;
  }

  public static RefusedException noJob(String name) {
    return refused(NOT_FOUND, ErrorKinds.KEY_NOT_FOUND, "the cluster has no job '" + name + "'");
  }

  public static RefusedException tooMany(String detail) {
    return refused(TOO_MANY_REQUESTS, ErrorKinds.TOO_MANY_REQUESTS, detail);
  }

  public static RefusedException compacted(long from, long compactRevision) {
    return refused(
        GONE,
        ErrorKinds.COMPACTED,
        Text.format(
            "the changes from revision %d on are gone, all up to %d are compacted: read the keys again",
            from, compactRevision));
  }

  /**
   * Reports a revision that the cluster has not reached. The kind is that of {@link #compacted},
   * because in both cases the changes are lost but the keys can be read again.
   */
  public static RefusedException restored(long from, long revision) {
    return refused(
        GONE,
        ErrorKinds.COMPACTED,
        Text.format(
            "revision %d is in the future: the cluster is at %d. Was it restored?",
            from, revision));
  }

  public static RefusedException streamClosed() {
    return refused(CONFLICT, ErrorKinds.STREAM_CLOSED, "the stream was closed");
  }

  /** Refuses a second reader of a stream, such as the new subscription of RxJava's retry. */
  public static RefusedException streamUsed() {
    return refused(
        CONFLICT,
        ErrorKinds.STREAM_CLOSED,
        "the stream was already used, and can be read only once: open a new stream for each"
            + " subscription, for example with rxScan, rxMirror, rxWatchEvents or Flowable.defer");
  }

  /** Ends a scoped call whose caller has given up before the work began. */
  public static RefusedException withdrawn() {
    return refused(CONFLICT, ErrorKinds.INTERRUPTED, "the caller has cancelled the call");
  }

  /** Fails a request for a lock after its caller has stopped waiting, as at a timeout. */
  public static RefusedException waitGivenUp(String remedy) {
    return refused(
        CONFLICT,
        ErrorKinds.INTERRUPTED,
        "the request was withdrawn, because its caller stopped waiting for it; to poll for a lock"
            + " or to limit that wait, "
            + remedy);
  }

  /** Ends a wait that may be part of a deadlock between transactions. */
  public static RefusedException lockTimeoutInTransaction(String name, long waitMillis) {
    return refused(
        LOCKED,
        ErrorKinds.LOCK_TIMEOUT,
        "'"
            + name
            + "' was not acquired within "
            + waitMillis
            + " ms inside a Spring transaction. Transactions keep their locks until they end, so"
            + " this may be a deadlock: wait for callAsync or lockAsync only after the transaction,"
            + " start background work with callAsync rather than lockAsync, and take all locks"
            + " before its first write and in the same order. The waiters may also have taken"
            + " all database connections from the holder: then always take the lock before the"
            + " transaction begins. Otherwise, set your own limit with tryRun or tryLock");
  }

  /** Ends a wait that has kept the other tasks of a verticle from releasing their locks. */
  public static RefusedException lockTimeoutInVerticle(String name, long waitMillis) {
    return refused(
        LOCKED,
        ErrorKinds.LOCK_TIMEOUT,
        Text.format(
            "'%s' was not acquired within %d ms by a call that blocks a virtual-thread verticle."
                + " That verticle has another lock or request, and cannot release it, so this"
                + " may be a deadlock: use withLock of the Vert.x API",
            name, waitMillis));
  }

  /** Ends a wait for a lock that only another thread's transaction has kept all that time. */
  public static RefusedException lockKeptByTransaction(
      String name, long waitMillis, String thread) {
    return refused(
        LOCKED,
        ErrorKinds.LOCK_TIMEOUT,
        Text.format(
            "'%s' was not acquired within %d ms, because the Spring transaction of thread '%s'"
                + " keeps it until that transaction ends. If the transaction waits for this call,"
                + " this is a deadlock: take the lock outside the transaction. Otherwise, set your"
                + " own limit with tryRun or tryLock",
            name, waitMillis, thread));
  }

  public static RefusedException sessionEnded(String session) {
    return refused(
        NOT_FOUND,
        ErrorKinds.LEASE_NOT_FOUND,
        "the session " + session + " has ended: create a new client");
  }

  public static RefusedException queuedTooLong() {
    return timeout("waited too long behind other calls to be sent");
  }

  /**
   * Reports an undecodable result as an unknown outcome. After a refusal, the caller would submit
   * the applied command again.
   */
  public static OutcomeUnknownException badResultOfCommand(String reason) {
    return unknown(
        BAD_GATEWAY,
        ErrorKinds.BAD_RESULT,
        "the command was applied, but its result does not decode: " + reason);
  }

  public static RefusedException badResultOfQuery(String reason) {
    return refused(
        BAD_GATEWAY, ErrorKinds.BAD_RESULT, "the query's result does not decode: " + reason);
  }

  public static RefusedException deregistered(String key) {
    return refused(CONFLICT, ErrorKinds.DEREGISTERED, key + " is not registered any more");
  }

  public static RefusedException replaced(String key) {
    return refused(
        CONFLICT,
        ErrorKinds.REPLACED,
        key + " was registered again by another client: deregister this instance");
  }

  public static RefusedException lockTimeout(long waitMillis) {
    return lockTimeout("not acquired within " + waitMillis + " ms");
  }

  public static RefusedException lockTimeout(String detail) {
    return refused(LOCKED, ErrorKinds.LOCK_TIMEOUT, detail);
  }

  public static RefusedException lockBusy() {
    return refused(LOCKED, ErrorKinds.LOCK_TIMEOUT, "not acquired: another holder is ahead");
  }

  /** Extends a permission error with the key prefix that a lock needs, and keeps other errors. */
  public static Throwable explainDenial(Throwable failure, String prefix) {
    return isDenied(failure) ? deniedOn(failure, prefix) : failure;
  }

  /** Extends a permission error with the key prefix that a lock needs access to. */
  public static BalsaException deniedOn(Throwable denial, String prefix) {
    String advice = ": the user must be allowed to read and write the prefix ";
    String message = denial.getMessage();
    // Replace earlier advice: the prefix of a job's lock covers only some of the job's keys.
    int earlier = message.indexOf(advice);
    return copy(
        (BalsaException) denial,
        (earlier < 0 ? message : message.substring(0, earlier)) + advice + prefix);
  }

  /**
   * Reports a lock that was lost during the work. It is not a refusal, because the work has run.
   */
  public static OutcomeUnknownException lostDuringWork(BalsaException loss) {
    return unknown(
        loss.status(),
        loss.kind(),
        "the lock was lost while the work ran, so another holder may have run too: "
            + loss.getMessage());
  }

  /** Reports work that noticed its cancellation, and so may have run only in part. */
  public static OutcomeUnknownException cancelledWork(BalsaException why) {
    return unknown(
        why.status(),
        why.kind(),
        "the work was cancelled, and may be incomplete: " + why.getMessage());
  }

  /** Reports a job that has run, but whose period could not be recorded as done. */
  public static OutcomeUnknownException notRecorded(String job, BalsaException why) {
    return unknown(
        why.status(),
        why.kind(),
        "job "
            + job
            + " has run, but is not recorded as done and may run again: "
            + why.getMessage());
  }

  public static RefusedException lockLost() {
    return refused(
        CONFLICT,
        ErrorKinds.LOCK_LOST,
        "the lock request was lost while waiting: its lease has ended or its key was deleted");
  }

  public static OutcomeUnknownException notReleased(String key, long millis) {
    return unknown(
        TIMEOUT,
        ErrorKinds.TIMEOUT,
        Text.format("%s was not deleted within %d ms: the client keeps trying", key, millis));
  }

  public static RefusedException leadershipLost(String key) {
    return refused(
        PRECONDITION_FAILED,
        ErrorKinds.PRECONDITION_FAILED,
        "the leadership of " + key + " is lost");
  }

  public static RefusedException counterOverflow(String key, long value, long delta) {
    return refused(
        CONFLICT,
        ErrorKinds.COUNTER_OVERFLOW,
        Text.format("%s is %d: adding %d does not fit 64 bits", key, value, delta));
  }

  public static RefusedException notANumber(String key) {
    return refused(
        CONFLICT,
        ErrorKinds.NOT_A_NUMBER,
        "the value of " + key + " is not a decimal number of 64 bits");
  }

  // ---- Classification

  /** Whether the failure is a refusal of the given kind. */
  public static boolean is(Throwable failure, String kind) {
    return failure instanceof RefusedException refused && refused.kind().equals(kind);
  }

  /** Whether an error of this kind says that a write's result will never be known. */
  public static boolean isResultGone(String kind) {
    return kind.equals(ErrorKinds.ANSWER_FORGOTTEN) || kind.equals(ErrorKinds.ANSWER_LOST);
  }

  public static boolean isLeaseNotFound(Throwable failure) {
    return is(failure, ErrorKinds.LEASE_NOT_FOUND);
  }

  /** Whether nothing more will be applied under the idempotency key of the write that failed. */
  public static boolean isIdempotencyKeySpent(Throwable failure) {
    return failure instanceof BalsaException known
        && (isResultGone(known.kind()) || known.kind().equals(ErrorKinds.IDEMPOTENCY_KEY_REUSED));
  }

  /** Whether a write's result is gone because newer writes of its session have overtaken it. */
  public static boolean isForgotten(Throwable failure) {
    return failure instanceof BalsaException known
        && known.kind().equals(ErrorKinds.ANSWER_FORGOTTEN);
  }

  /**
   * Whether the cluster raises this refusal before it looks up the session's stored result. Such a
   * refusal does not tell whether an earlier attempt was applied.
   */
  public static boolean precedesSession(Throwable failure) {
    return failure instanceof RefusedException refused
        && (isDenied(refused)
            || needsToken(refused)
            || is(refused, ErrorKinds.MACHINE_NOT_FOUND)
            || is(refused, ErrorKinds.ROUTE_NOT_FOUND)
            || is(refused, ErrorKinds.CONFLICT));
  }

  public static boolean isOverload(Throwable failure) {
    return failure instanceof RefusedException refused && refused.status() == TOO_MANY_REQUESTS;
  }

  /** Whether the store's quota, index or disk is full. */
  public static boolean isFull(Throwable failure) {
    return failure instanceof RefusedException refused && refused.status() == INSUFFICIENT_STORAGE;
  }

  public static boolean isDenied(Throwable failure) {
    return failure instanceof RefusedException refused && refused.status() == FORBIDDEN;
  }

  public static boolean isCompacted(Throwable failure) {
    return failure instanceof RefusedException refused
        && refused.kind().equals(ErrorKinds.COMPACTED);
  }

  /**
   * Whether a read may have failed because its page was too large. The event bus and HTTP links
   * report that directly. A member whose heap is too small for the response reports an invalid
   * request instead.
   */
  public static boolean isTooLarge(Throwable failure) {
    return failure instanceof RefusedException refused
        && (refused.kind().equals(ErrorKinds.TOO_LARGE)
            || refused.kind().equals(ErrorKinds.INVALID));
  }

  /** Whether the token is missing or expired, so that the request may succeed with another one. */
  public static boolean needsToken(RefusedException refused) {
    return refused.status() == UNAUTHENTICATED;
  }

  /**
   * Whether the client's own loops should keep trying. Beyond {@link BalsaException#isTemporary},
   * they outlast failures that an operator or a new login mends, such as a full disk.
   */
  public static boolean isTemporary(Throwable failure) {
    return failure instanceof OutcomeUnknownException unknown
        ? !isResultGone(unknown.kind())
        : failure instanceof BalsaException refused
            && (refused.isTemporary()
                || refused.status() >= SERVER_ERROR
                || is(refused, ErrorKinds.TOKEN_STALE));
  }

  /** Refuses a request that the current state does not allow. */
  public static RefusedException conflict(String detail) {
    return refused(409, ErrorKinds.CONFLICT, detail);
  }
}
