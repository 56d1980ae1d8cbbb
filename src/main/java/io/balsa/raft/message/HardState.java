package io.balsa.raft.message;

/**
 * The state that a member must store with its log, before it sends messages that depend on it (Raft
 * paper, figure 2).
 *
 * @param term the current term
 * @param vote the member voted for in {@code term}, or 0
 * @param commit the highest index known to be committed; a change of this alone needs no sync
 */
public record HardState(long term, long vote, long commit) {
  /** The initial state: no term, vote or commit index. */
  public static final HardState EMPTY = new HardState(0, 0, 0);

  @Override
  public String toString() {
    return "term " + term + ", vote " + Message.name(vote) + ", commit " + commit;
  }

  /**
   * Returns whether all components are 0. In a Ready this means that the hard state is unchanged.
   */
  public boolean isEmpty() {
    return term == 0 && vote == 0 && commit == 0;
  }
}
