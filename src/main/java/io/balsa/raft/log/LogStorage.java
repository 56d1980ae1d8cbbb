package io.balsa.raft.log;

import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * The core's read access to the durable log. It is called on the core's thread, and its content may
 * change only between calls of the core. No method may block on I/O, because the core reads it for
 * nearly every message.
 */
public interface LogStorage {
  /**
   * The state that a member starts from.
   *
   * @param hardState the last one stored, or {@link HardState#EMPTY}
   * @param confState the configuration as of the applied index at the start, usually the
   *     snapshot's, or {@link ConfState#EMPTY}
   */
  record InitialState(HardState hardState, ConfState confState) {}

  /** Returns the state to start from. Called once, when the node is created. */
  InitialState initialState();

  /**
   * Returns the entries from {@code low} inclusive to {@code high} exclusive. If their {@link
   * Entry#encodedBytes} exceed {@code bytesMax}, returns the longest prefix that fits, but at least
   * one entry. The list must not change afterwards.
   *
   * @throws EntryUnavailableException if {@code low} is less than firstIndex, or {@code high} is
   *     greater than lastIndex + 1
   */
  List<Entry> entries(long low, long high, long bytesMax);

  /**
   * Returns the term of the entry at {@code index}.
   *
   * @throws EntryUnavailableException unless firstIndex − 1 ≤ index ≤ lastIndex; the term just
   *     before the first entry is retained for the log matching check
   */
  long term(long index);

  /** Returns the index after the last compacted entry; 1 if nothing is compacted. */
  long firstIndex();

  /** Returns the index of the last entry, or firstIndex − 1 if there is none. */
  long lastIndex();

  /**
   * Returns the newest snapshot, for a member that needs compacted entries. It must cover all of
   * them. If this is empty, the core asks again later.
   */
  Optional<Snapshot> snapshot();

  /**
   * Requests entries from before {@link #firstIndex} for a lagging member, starting with the one at
   * {@code index}. A storage that still has them, on a disk for example, starts loading any number
   * of them; the application then passes them to {@link io.balsa.raft.RawNode#entriesLoaded}. Until
   * then the leader asks again whenever it would send to that member: a repeated call need not
   * start another load, and a failed load need not be reported.
   *
   * @return true if the entries are being loaded; false, the default, if the member needs a
   *     snapshot
   */
  default boolean load(long member, long index) {
    return false;
  }
}
