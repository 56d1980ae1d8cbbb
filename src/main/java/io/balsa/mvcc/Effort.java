package io.balsa.mvcc;

/**
 * The work that one step may still do, so that long work yields its thread. One unit is one key, or
 * {@value #UNIT_BYTES} bytes of keys or values: about a microsecond. Results never depend on it.
 */
public final class Effort {
  private static final int UNIT_BYTES = 512;
  private static final int STEP_UNITS = 4096;

  private long units;

  /** So many units. A step does at least one, if it has any. */
  public Effort(long units) {
    this.units = units;
  }

  /** A few milliseconds, or 2 MiB. */
  public static Effort step() {
    return new Effort(STEP_UNITS);
  }

  /** Whether the step must end. */
  public boolean isSpent() {
    return units <= 0;
  }

  /** One key was handled, with so many bytes. */
  public void spend(long bytes) {
    units -= 1 + bytes / UNIT_BYTES;
  }
}
