package io.balsa.engine.machine;

/** What a {@link MachineRun} needs from the driver that executes it. Called on the run's thread. */
public interface Host {
  /** The monitor that guards the store and the run. */
  Object lock();

  /** A monotonic clock. */
  long nanos();

  /**
   * Has the replica flushed until the run {@linkplain MachineRun#isLoading loads} no more. If it
   * returns earlier, the attempt is discarded, and the run can be taken again later.
   */
  void awaitValues(MachineRun run);
}
