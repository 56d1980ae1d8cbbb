package io.balsa.engine.machine;

/**
 * Gives a {@link MachineRun} a lock, a clock, and a way to wait for values from disk. A run is one
 * execution of an application's state machine, for example of one command.
 *
 * <p>The part of Balsa that starts the run implements this interface. All methods are called on the
 * run's thread.
 */
public interface Host {
  /** Returns the monitor that guards the store and the run. */
  Object lock();

  /** Returns the time of a monotonic clock. */
  long nanos();

  /**
   * Keeps the replica flushing until the run is no longer {@linkplain MachineRun#isLoading loading}
   * values. If this method returns earlier, the attempt is discarded, and the run can be taken
   * again later.
   */
  void awaitValues(MachineRun run);
}
