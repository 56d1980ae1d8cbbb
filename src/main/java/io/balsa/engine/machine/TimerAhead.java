package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.MachineKeys;

/**
 * Records the start and end of a timer that was set while a state machine's time was ahead of the
 * leader's clock.
 *
 * <p>An application's state machine takes its time from the leader's clock, but that time never
 * goes back. After a leader with a fast clock, it may thus be 12:00 for the machine and 11:00 for
 * the new leader.
 *
 * <p>A five-minute timer then fires at 11:05 on the leader's clock. The command that it runs must
 * still see that five minutes have passed in the machine's time. This record therefore keeps 12:00
 * and 12:05.
 *
 * @param setMillis the machine's time when the timer was set
 * @param endMillis that time plus the timer's delay
 */
record TimerAhead(long setMillis, long endMillis) {
  /** Up to this clock skew between leaders, a timer is simply scheduled by the machine's time. */
  static final long SKEW_MILLIS_MAX = 1_000;

  /** Reads a timer's stored times. Returns null for an ordinary timer. */
  static TimerAhead read(Bytes due, MachineKeys keys, Attempt attempt) {
    Bytes key = keys.ahead(due);
    if (!attempt.contains(key)) {
      return null;
    }
    String text = attempt.get(key).toString();
    int space = text.indexOf(' ');
    return new TimerAhead(
        Long.parseLong(text.substring(0, space)), Long.parseLong(text.substring(space + 1)));
  }

  Bytes encode() {
    return Bytes.utf8(setMillis + " " + endMillis);
  }

  /**
   * Whether the timer is due only because the leader's clock has jumped forward to the machine's
   * time. Then the machine's time was right, and the clock that set the timer was behind.
   */
  boolean isPremature(long dueMillis, long clockMillis) {
    return dueMillis + SKEW_MILLIS_MAX < setMillis
        && setMillis <= clockMillis
        && clockMillis < endMillis;
  }

  /** Turns the timer into an ordinary timer that is due at {@code endMillis}. */
  void postpone(Bytes due, MachineKeys keys, Attempt attempt) {
    Bytes name = keys.timerOf(due);
    StagedWrites writes = attempt.writes();
    writes.put(keys.due(endMillis, name), attempt.get(due));
    writes.put(keys.timer(name), MachineState.text(endMillis));
    writes.delete(due);
    writes.delete(keys.ahead(due));
  }
}
