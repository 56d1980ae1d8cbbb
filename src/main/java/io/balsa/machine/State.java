package io.balsa.machine;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;

/**
 * What a command may read and change. It sees its own writes; others see them when it has returned.
 *
 * <p>A command is refused if it writes more than 512 keys or 1 MiB. A timer counts as two keys.
 */
public interface State extends View {
  /**
   * Writes a key.
   *
   * @throws IllegalArgumentException if the value is null, or the codec could not read it back
   */
  void put(String key, Object value);

  /** Deletes a key if it exists. */
  void delete(String key);

  /**
   * The time of this command in milliseconds: the leader's clock, but never earlier than the time
   * of a previous command.
   */
  Instant now();

  /** Random numbers that the test kit can repeat. They are not suitable for secrets. */
  Random random();

  /**
   * Sets a timer, and replaces any timer of the same name. When the leader's clock has passed
   * {@link #now} plus the delay, the machine applies the command once, also after an election, a
   * restart or a restore. The result is discarded. If the command is refused, the timer is parked
   * until an operator retries or drops it.
   *
   * @param name follows the rule for keys
   * @param delay from zero to 100 years
   * @param command one of this machine's commands
   */
  void schedule(String name, Duration delay, Object command);

  /** Cancels a timer if it has not fired, or is parked. */
  void cancel(String name);

  /** The name of the timer that sent this command; empty if a client sent it. */
  default Optional<String> timer() {
    return Optional.empty();
  }
}
