package io.balsa.engine.life;

/**
 * Connects a member's {@link LifeCycle} to the process in which it runs.
 *
 * <p>The life cycle does no IO itself. It uses this interface to set timers, to queue or serve
 * client calls, and to notify the code that started the member. Both the real process and the
 * simulator implement it.
 */
public interface Host {
  /** Reads the monotonic clock. */
  long nanos();

  /** Schedules an action, and returns a task that cancels it. */
  Runnable after(long millis, Runnable action);

  /** Creates a run that holds no resources yet. The previous run has already been released. */
  Run newRun();

  // ---- Clients

  /** Queues calls from now on. A call that reaches its deadline is refused with this reason. */
  void queueCalls(String reason);

  /** Passes the queued calls, and all later calls, to the engine. */
  void serveCalls();

  /** Ends the calls and watches that a failed engine has left open. */
  void failOpenCalls(String reason);

  /** Refuses all calls, because no engine will run again. */
  void refuseCalls();

  // ---- Notifications for the member's owner

  /** Completes the start, because the member is serving or has waited for its peers for a while. */
  void started();

  /**
   * Reports that the other members no longer need this member.
   *
   * @param isOverdue true if the wait for the other members timed out instead
   */
  void handedOver(boolean isOverdue);

  /** Reports that the member is about to stop and restart immediately. */
  void restarts(String reason);

  /** Reports that the member has stopped after an error, and will restart after this delay. */
  void restartsAfterError(long millis, Throwable error);

  /** Reports that the member was removed from its cluster, and is stopping. */
  void removed();

  /** Reports that the member has failed for good. {@link #ended} is called too. */
  void failed(Throwable cause);

  /** Reports that the last run is over, and that no other run will begin. */
  void ended();
}
