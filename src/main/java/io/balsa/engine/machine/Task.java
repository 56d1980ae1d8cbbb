package io.balsa.engine.machine;

import io.balsa.data.Bytes;

/** What a {@link MachineRun} does. */
public sealed interface Task {
  /** A client's query. */
  record Query(Bytes input) implements Task {}

  /**
   * A client's command.
   *
   * @param millis the time of day
   * @param seed of its random numbers
   */
  record Command(Bytes input, long millis, long seed) implements Task {}

  /**
   * Deletes a timer and applies its command.
   *
   * @param due the key that holds the command
   * @param isOfNewerCode whether newer code may have set it. Its command is then decoded like a
   *     client's, so that no component is dropped
   */
  record Timer(Bytes due, long millis, long seed, boolean isOfNewerCode) implements Task {}

  /** Sets a failed timer aside. Runs no code of the application. */
  record Park(Bytes due, String reason) implements Task {}

  /**
   * Deletes a parked timer. Runs no code of the application.
   *
   * @param isRetried whether it becomes due at {@code millis}
   */
  record Unpark(Bytes timer, boolean isRetried, long millis) implements Task {}
}
