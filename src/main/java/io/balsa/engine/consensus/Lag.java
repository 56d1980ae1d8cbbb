package io.balsa.engine.consensus;

/**
 * Judges whether one index keeps up with another that grows. The lag is measured in time: under
 * load the two are never equal, and a number of entries says little.
 */
final class Lag {
  private final int ticksMax;
  private long goal; // The newest index when the goal before was reached.
  private long ticks; // Since then.
  private boolean keepsUp;

  Lag(int ticksMax) {
    this.ticksMax = ticksMax;
    this.ticks = ticksMax;
  }

  /** To be called at each tick: whether {@code reached} is at most {@code ticksMax} behind. */
  boolean keepsUp(long reached, long newest) {
    ticks++;
    if (reached >= goal) {
      keepsUp = ticks <= ticksMax || reached >= newest;
      goal = newest;
      ticks = 0;
    } else if (ticks > ticksMax) {
      keepsUp = false;
    }
    return keepsUp;
  }
}
