package io.balsa.engine.life;

/** The process round a {@link LifeCycle}: its clock, its clients and its owner. */
public interface Host {
  /** The monotonic clock. */
  long nanos();

  /** Runs an action later, and returns what cancels it. */
  Runnable after(long millis, Runnable action);

  /** A run that has taken nothing yet. The one before it has been released. */
  Run newRun();

  // ---- Clients

  /** Calls wait from now on, and are refused with this reason at their deadline. */
  void queueCalls(String reason);

  /** The engine gets the calls that wait, and all later ones. */
  void serveCalls();

  /** Ends the calls and watches that a failed engine has left open. */
  void failOpenCalls(String reason);

  /** No engine will run again. */
  void refuseCalls();

  // ---- The owner

  /** The start may return: the member serves, or has waited for others for a while. */
  void started();

  /**
   * The other members no longer need this one.
   *
   * @param isOverdue whether it has merely given up waiting for them
   */
  void handedOver(boolean isOverdue);

  /** The member stops, and runs again at once. */
  void restarts(String reason);

  /** The member has stopped, and runs again after this time. */
  void restartsAfterError(long millis, Throwable error);

  /** The member was removed from its cluster, and is stopping. */
  void removed();

  /** The member cannot go on. It has {@link #ended} too. */
  void failed(Throwable cause);

  /** No run is left, and none will begin. */
  void ended();
}
