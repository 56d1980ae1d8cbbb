package io.balsa.client.scope;

/** The application's work has not run to its end, as opposed to a failure of the cluster. */
final class WorkFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isCancellation;

  private WorkFailure(Throwable thrown, String detail, boolean isCancellation) {
    super(detail, thrown, false, false);
    this.isCancellation = isCancellation;
  }

  static WorkFailure failed(Throwable thrown) {
    return failed(thrown, "");
  }

  /** The detail is for the log, such as {@code attempt=2}, and becomes the message. */
  static WorkFailure failed(Throwable thrown, String detail) {
    return new WorkFailure(thrown, detail, false);
  }

  /**
   * Work that has stopped because it was cancelled.
   *
   * @param thrown null if it has returned, or has not ended at all
   */
  static WorkFailure cancelled(Throwable thrown) {
    return new WorkFailure(thrown, "", true);
  }

  boolean isCancellation() {
    return isCancellation;
  }
}
