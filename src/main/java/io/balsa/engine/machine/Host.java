package io.balsa.engine.machine;

/**
 * Provides what an application's state machine needs while its code executes: a lock, a clock, and
 * a way to wait for values from disk.
 *
 * <p>One such execution is a {@link MachineRun}. The code that executes the run implements this
 * interface. All methods are called on the run's thread.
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
