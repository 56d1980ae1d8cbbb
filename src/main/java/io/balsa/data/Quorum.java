package io.balsa.data;

/** Defines the majority of a cluster's voters, such as two of three, or three of four. */
public final class Quorum {
  /** Instances that start together find each other within this time, so it merits no warning. */
  public static final long USUAL_START_MILLIS = 30_000;

  private Quorum() {}

  /** Returns the smallest number of voters that is a majority. */
  public static int sizeOf(int voters) {
    return voters / 2 + 1;
  }

  /** Returns whether {@code count} of the voters are a majority. */
  public static boolean isReached(long count, int voters) {
    return count >= sizeOf(voters);
  }
}
