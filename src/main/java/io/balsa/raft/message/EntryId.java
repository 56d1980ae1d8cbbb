package io.balsa.raft.message;

/**
 * Identifies a log entry by its term and index.
 *
 * @param term the term in which the entry was appended, 0 for the position before the first entry
 * @param index the position in the log, counted from 1
 */
public record EntryId(long term, long index) {
  /** The position before the first entry of an empty log. */
  public static final EntryId ZERO = new EntryId(0, 0);

  /** Returns {@code term/index}, such as {@code 2/5}. */
  @Override
  public String toString() {
    return term + "/" + index;
  }
}
