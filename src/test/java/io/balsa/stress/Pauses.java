package io.balsa.stress;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Lets time pass, to imitate work and to space out faults. No check depends on these pauses. */
final class Pauses {
  private Pauses() {}

  /** Pauses for at most this time. An interrupt ends the pause, and its status is kept. */
  static void upTo(int millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }
}
