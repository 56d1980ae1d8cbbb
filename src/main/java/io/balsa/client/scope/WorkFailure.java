package io.balsa.client.scope;

/** The application's work has not run to its end, as opposed to a failure of the cluster. */
final class WorkFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isCancellation;
  private final long retryByMillis;

  private WorkFailure(Throwable thrown, String detail, boolean isCancellation, long retryByMillis) {
    super(detail, thrown, false, false);
    this.isCancellation = isCancellation;
    this.retryByMillis = retryByMillis;
  }

  static WorkFailure failed(Throwable thrown) {
    return failed(thrown, "", Long.MAX_VALUE);
  }

  /**
   * Of a job.
   *
   * @param detail for the log, such as {@code attempt=2}; it becomes the message
   * @param retryByMillis the time of day that no backoff may outlast
   */
  static WorkFailure failed(Throwable thrown, String detail, long retryByMillis) {
    return new WorkFailure(thrown, detail, false, retryByMillis);
  }

  /**
   * Work that has stopped because it was cancelled.
   *
   * @param thrown null if it has returned, or has not ended at all
   */
  static WorkFailure cancelled(Throwable thrown) {
    return new WorkFailure(thrown, "", true, Long.MAX_VALUE);
  }

  long retryByMillis() {
    return retryByMillis;
  }

  boolean isCancellation() {
    return isCancellation;
  }
}
