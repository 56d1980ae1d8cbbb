package io.balsa.client.scope;

import java.util.function.LongUnaryOperator;

/** The application's work has not run to its end, as opposed to a failure of the cluster. */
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
   * Of a job.
   *
   * @param detail for the log, such as {@code attempt=2}; it becomes the message
   * @param retryTime as {@link #retryMillis}
   */
  static WorkFailure failed(Throwable thrown, String detail, LongUnaryOperator retryTime) {
    return new WorkFailure(thrown, detail, false, retryTime);
  }

  /**
   * Work that has stopped because it was cancelled.
   *
   * @param thrown null if it has returned, or has not ended at all
   */
  static WorkFailure cancelled(Throwable thrown) {
    return new WorkFailure(thrown, "", true, LongUnaryOperator.identity());
  }

  /** The time of day of the next attempt, given the end of the backoff. */
  long retryMillis(long backoffEndMillis) {
    return retryTime.applyAsLong(backoffEndMillis);
  }

  boolean isCancellation() {
    return isCancellation;
  }
}
