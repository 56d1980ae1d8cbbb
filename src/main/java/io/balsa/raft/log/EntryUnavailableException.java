package io.balsa.raft.log;

/** Thrown when a requested index is compacted, or beyond the end of the log. */
public final class EntryUnavailableException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final boolean compacted;

  private EntryUnavailableException(String message, boolean compacted) {
    super(message);
    this.compacted = compacted;
  }

  /** Creates the exception for an index before the first available entry. */
  public static EntryUnavailableException compacted(long index, long firstIndex) {
    return new EntryUnavailableException(
        "log: entry is compacted: " + index + " < " + firstIndex, true);
  }

  /** Creates the exception for an index after the last entry. */
  public static EntryUnavailableException beyondLast(long index, long lastIndex) {
    return new EntryUnavailableException(
        "log: entry is beyond the last: " + index + " > " + lastIndex, false);
  }

  /** Returns whether the entry is compacted, rather than beyond the end of the log. */
  public boolean isCompacted() {
    return compacted;
  }
}
