package io.balsa.data;

/**
 * Finds the root cause of an exception. The search depth is limited, because causes may form a
 * cycle.
 */
public final class Causes {
  private static final int DEPTH_MAX = 20;

  private Causes() {}

  /** Returns the innermost cause, or the exception itself if it has no cause. */
  public static Throwable root(Throwable failure) {
    Throwable root = failure;
    for (int i = 0; i < DEPTH_MAX && root.getCause() != null; i++) {
      root = root.getCause();
    }
    return root;
  }
}
