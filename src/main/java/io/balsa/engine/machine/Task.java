package io.balsa.engine.machine;

import io.balsa.data.Bytes;

/**
 * Describes one unit of work for an application's state machine: a query, a command, a due timer,
 * or the handling of a failed timer. A {@link MachineRun} executes it.
 */
public sealed interface Task {
  /** A client's query. */
  record Query(Bytes input) implements Task {}

  /**
   * A client's command.
   *
   * @param millis the wall-clock time
   * @param seed the seed of the command's random numbers
   */
  record Command(Bytes input, long millis, long seed) implements Task {}

  /**
   * Deletes a timer and applies its command.
   *
   * @param due the key that holds the command
   * @param isOfNewerCode whether newer code may have set the timer. Its command is then decoded as
   *     strictly as a client's command, so that no unknown record component is dropped
   */
  record Timer(Bytes due, long millis, long seed, boolean isOfNewerCode) implements Task {}

  /** Sets a failed timer aside, without running application code. */
  record Park(Bytes due, String reason) implements Task {}

  /**
   * Retries or drops a parked timer, without running application code.
   *
   * @param isRetried whether the timer becomes due again at {@code millis}
   */
  record Unpark(Bytes timer, boolean isRetried, long millis) implements Task {}
}
