package io.balsa.data;

/** The limits for a store whose revision jumps ahead, as it does in a restore or an import. */
public final class Revisions {
  /**
   * How far a store goes on above the store that it replaces, at least. The margin must exceed the
   * revisions that the replaced store has given out since its backup, or a client that resumes a
   * watch could meet another change under a number that it knows. It is the number that etcd
   * recommends for {@code --bump-revision}.
   */
  public static final long MARGIN = 1_000_000_000;

  /**
   * The highest revision to jump to. It leaves as many revisions again below 2^53, where JSON
   * numbers stop being exact.
   */
  public static final long JUMP_MAX = 1L << 52;

  private Revisions() {}
}
