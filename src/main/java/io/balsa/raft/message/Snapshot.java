package io.balsa.raft.message;

/**
 * The metadata of a snapshot. The core never sees the content, which is the application's state:
 * the application stores it, and sends it along with each {@link Message.InstallSnapshot}.
 *
 * @param last the last entry that the state includes
 * @param confState the configuration as of that entry
 */
public record Snapshot(EntryId last, ConfState confState) {
  /** No snapshot: index 0. */
  public static final Snapshot EMPTY = new Snapshot(EntryId.ZERO, ConfState.EMPTY);

  /** Returns whether there is no snapshot. */
  public boolean isEmpty() {
    return last.index() == 0;
  }

  @Override
  public String toString() {
    return isEmpty() ? "no snapshot" : "snapshot " + last + " of " + confState;
  }
}
