package io.balsa.raft;

import io.balsa.raft.message.Entries;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of work for the application. The {@linkplain io.balsa.raft package description} gives the
 * order in which to do it. The snapshot, entries and hard state must be stored all or nothing.
 * Immutable.
 *
 * @param softState the new role and leader, or null if both are unchanged
 * @param hardState the state to store, or {@link HardState#EMPTY} if it is unchanged
 * @param readStates confirmed reads, each to be served once its index is applied
 * @param entries entries to store; the first replaces any stored entry at its index and all after
 *     it
 * @param snapshot a leader's snapshot, which replaces the log and the application's state, or
 *     {@link Snapshot#EMPTY}
 * @param committedEntries entries to apply, in order; skip {@code NORMAL} entries without data
 * @param messages messages to send, each to {@link Message#to}
 * @param mustSync whether there are entries, or the term or vote changed. A new commit index alone
 *     needs no sync. A snapshot must be made durable even if this is false.
 */
public record Ready(
    SoftState softState,
    HardState hardState,
    List<ReadState> readStates,
    List<Entry> entries,
    Snapshot snapshot,
    List<Entry> committedEntries,
    List<Message> messages,
    boolean mustSync) {
  /** Copies the lists. */
  public Ready {
    readStates = List.copyOf(readStates);
    entries = Entries.copyOf(entries);
    committedEntries = Entries.copyOf(committedEntries);
    messages = List.copyOf(messages);
  }

  /** Describes the parts that are not empty, for logs. */
  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    if (softState != null) {
      parts.add(softState.toString());
    }
    if (!hardState.isEmpty()) {
      parts.add(hardState.toString());
    }
    if (!entries.isEmpty()) {
      parts.add("store " + Entry.describe(entries));
    }
    if (!snapshot.isEmpty()) {
      parts.add("store " + snapshot);
    }
    if (mustSync) {
      parts.add("sync");
    }
    if (!messages.isEmpty()) {
      parts.add("send " + messages);
    }
    if (!committedEntries.isEmpty()) {
      parts.add("apply " + Entry.describe(committedEntries));
    }
    if (!readStates.isEmpty()) {
      parts.add("serve " + readStates);
    }
    return "ready: " + (parts.isEmpty() ? "nothing" : String.join("; ", parts));
  }
}
