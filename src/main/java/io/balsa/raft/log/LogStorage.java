package io.balsa.raft.log;

import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * The durable part of the log, for reading. Called on the core's thread; it may change only between
 * calls of the core. Nothing here may wait for a disk: the core reads it for every message.
 */
public interface LogStorage {
  /** What a member starts from. */
  record InitialState(HardState hardState, ConfState confState) {}

  /** What was stored last, and the configuration of the snapshot. */
  InitialState initialState();

  /**
   * The entries from {@code low} inclusive to {@code high} exclusive, or the first of them whose
   * encoded sizes stay within {@code bytesMax} together, but at least one.
   *
   * @throws EntryUnavailableException unless firstIndex ≤ low ≤ high ≤ lastIndex + 1
   */
  List<Entry> entries(long low, long high, long bytesMax);

  /**
   * The term of the entry at {@code index}.
   *
   * @throws EntryUnavailableException unless firstIndex − 1 ≤ index ≤ lastIndex; the term just
   *     before the first entry stays known for the check of the previous entry
   */
  long term(long index);

  /** The index of the first entry that is not compacted, or would be there. */
  long firstIndex();

  /** The index of the last entry, firstIndex − 1 if there is none. */
  long lastIndex();

  /** The newest snapshot to send, empty while there is none to be had: the core asks again. */
  Optional<Snapshot> snapshot();

  /**
   * Asks for entries from before {@link #firstIndex} for a lagging member, starting with the one at
   * {@code index}. A storage that still has them, on a disk for example, starts to load as many as
   * it likes; the application then gives them to {@link io.balsa.raft.RawNode#entriesLoaded}. Until
   * then the leader asks again whenever it would send to that member: a repeated call need not
   * start another load, and a failed load need not be reported.
   *
   * @return false if the member must get a snapshot
   */
  default boolean load(long member, long index) {
    return false;
  }
}
