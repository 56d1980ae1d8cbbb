package io.balsa.client.scope;

import java.util.function.LongUnaryOperator;

/**
 * Signals that the application's work under a lock has failed or was cancelled. The wrapper lets
 * callers tell this apart from a failure of the cluster, which is logged and retried differently.
 */
final class WorkFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isCancellation;
  private final transient LongUnaryOperator retryTime;

  private WorkFailure(
      Throwable thrown, String detail, boolean isCancellation, LongUnaryOperator retryTime) {
    super(detail, thrown, false, false);
    this.isCancellation = isCancellation;
    this.retryTime = retryTime;
  }

  static WorkFailure failed(Throwable thrown) {
    return failed(thrown, "", LongUnaryOperator.identity());
  }

  /**
   * Creates the failure of a job's run.
   *
   * @param detail text for the log, such as {@code attempt=2}; it becomes the message
   * @param retryTime computes the result of {@link #retryMillis}
   */
  static WorkFailure failed(Throwable thrown, String detail, LongUnaryOperator retryTime) {
    return new WorkFailure(thrown, detail, false, retryTime);
  }

  /**
   * Creates the failure of work that was cancelled.
   *
   * @param thrown the work's exception; null if the work returned normally, or has not ended
   */
  static WorkFailure cancelled(Throwable thrown) {
    return new WorkFailure(thrown, "", true, LongUnaryOperator.identity());
  }

  /** Returns the wall-clock time of the next attempt, given the end of the backoff. */
  long retryMillis(long backoffEndMillis) {
    return retryTime.applyAsLong(backoffEndMillis);
  }

  boolean isCancellation() {
    return isCancellation;
  }
}
