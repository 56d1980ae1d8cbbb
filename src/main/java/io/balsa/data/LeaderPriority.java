package io.balsa.data;

/** The range of a member's leader priority. Leadership moves to the voter with the highest. */
public final class LeaderPriority {
  /** The member leads only while no other voter can. */
  public static final int NEVER = 0;

  /** Also the priority of a member whose version has no such setting. */
  public static final int DEFAULT = 50;

  /** The highest priority. */
  public static final int MAX = 100;

  private LeaderPriority() {}
}
