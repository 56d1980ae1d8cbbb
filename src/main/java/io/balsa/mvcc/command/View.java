package io.balsa.mvcc.command;

/**
 * A point in the history of a store, which may lie between two changes of one revision.
 *
 * @param revision the first one that is not seen whole
 * @param change changes of that revision are seen if their position is below this
 */
public record View(long revision, long change) {
  /** Sees every change, also those of a write that is being applied. */
  public static final View NEWEST = new View(Long.MAX_VALUE, 0);

  /** The store as it was when {@code revision} was its newest. */
  public static View after(long revision) {
    return new View(revision + 1, 0);
  }

  /** Whether the change at this position of this revision is seen. */
  public boolean sees(long modRevision, long position) {
    return modRevision < revision || (modRevision == revision && position < change);
  }
}
