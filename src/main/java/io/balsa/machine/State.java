package io.balsa.machine;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;

/**
 * Read and write access to a machine's keys and timers during one command. The command reads its
 * own writes; others see them atomically once they are committed.
 *
 * <p>A command is refused if it writes more than 512 keys or 1 MiB. A timer counts as two keys.
 */
public interface State extends View {
  /**
   * Writes a key. If this command has read the key, the {@linkplain Codec#json JSON codec} keeps
   * the record components that only newer code knows. Otherwise, the value replaces the old one
   * whole.
   *
   * @throws IllegalArgumentException if the value is null, or the codec could not read it back
   */
  void put(String key, Object value);

  /** Deletes a key if it exists. */
  void delete(String key);

  /**
   * Returns the time of this command, with millisecond precision: the leader's clock, but never
   * earlier than the time of a previous command. A leader whose clock is ahead therefore advances
   * it permanently. The time then stands still until the leader's clock has caught up, except that
   * a {@linkplain #schedule timer}'s command always finds that its delay has passed.
   */
  Instant now();

  /**
   * Returns a random generator that the test kit can reproduce. It is not cryptographically secure.
   */
  Random random();

  /**
   * Sets a timer, and replaces any timer of the same name. When the delay has passed on the
   * leader's clock, the machine applies the command once, also after an election, a restart or a
   * restore. The timer fires within about one heartbeat interval of that time, and the result is
   * discarded.
   *
   * <p>In the timer's command, {@link #now} is at least that of this command plus the delay. If
   * {@code now} is ahead of the leader's clock, that delays the timer by one second at most.
   *
   * <p>If the command is refused, the timer is parked until an operator retries or drops it, or the
   * machine cancels or replaces it. A timer whose command would exceed the quota stays due instead.
   *
   * <p>A timer that is set while the leader's clock is behind, for example by a minute, can fire up
   * to a minute early. After a clock that was ahead has been corrected, a repeating timer that
   * calls {@link #now} keeps the machine's time ahead, because each firing advances that time by at
   * least the delay. To let the clock catch up, stop such a timer for as long as the clock was
   * ahead.
   *
   * @param name follows the rule for keys
   * @param delay from zero to 100 years
   * @param command one of this machine's commands
   * @throws IllegalArgumentException if the name or the delay is invalid, or the command is null,
   *     of another type, or could not be read back by the codec
   */
  void schedule(String name, Duration delay, Object command);

  /** Cancels a pending or parked timer. Does nothing if there is none with this name. */
  void cancel(String name);

  /** Returns the name of the timer that sent this command; empty if a client sent it. */
  default Optional<String> timer() {
    return Optional.empty();
  }
}
