package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.MachineKeys;

/**
 * The machine's times for a timer that was set while they were ahead of the leader's clock. Such a
 * timer is due after its delay by the leader's clock, and its command must still find that the
 * delay has passed.
 *
 * @param setMillis the machine's time when the timer was set
 * @param endMillis that time plus the delay
 */
record TimerAhead(long setMillis, long endMillis) {
  /** Up to this skew between leaders, a timer waits for the machine's time. */
  static final long SKEW_MILLIS_MAX = 1_000;

  /** Null for an ordinary timer. */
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

  /** Makes it an ordinary timer that is due at its end. */
  void postpone(Bytes due, MachineKeys keys, Attempt attempt) {
    Bytes name = keys.timerOf(due);
    StagedWrites writes = attempt.writes();
    writes.put(keys.due(endMillis, name), attempt.get(due));
    writes.put(keys.timer(name), MachineState.text(endMillis));
    writes.delete(due);
    writes.delete(keys.ahead(due));
  }
}
