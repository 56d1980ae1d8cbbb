package io.balsa.raft.message;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.List;

/**
 * One entry of the replicated log.
 *
 * @param term the term of the leader that appended it; 0 in a proposal
 * @param index its position in the log, counted from 1; 0 in a proposal
 * @param type how to interpret the data
 * @param data the application's command, an encoded {@link ConfChange}, or empty
 */
public record Entry(long term, long index, EntryType type, Bytes data) {
  /** The bytes that {@link #encodedBytes} counts for an entry in addition to its data. */
  public static final int OVERHEAD_BYTES = 24;

  /** Creates an entry to propose. The leader assigns its term and index. */
  public static Entry proposal(EntryType type, Bytes data) {
    return new Entry(0, 0, type, data);
  }

  /** Returns this entry's term and index. */
  public EntryId id() {
    return new EntryId(term, index);
  }

  /** Returns the term, index and type, with the data's size or the decoded configuration change. */
  @Override
  public String toString() {
    String place = index == 0 ? "proposed" : id().toString();
    return place
        + " "
        + type
        + (type == EntryType.NORMAL ? " " + bytes(data) : " (" + change() + ")");
  }

  /** Summarizes consecutive entries for logs: their range, total size and configuration changes. */
  public static String describe(List<Entry> entries) {
    if (entries.size() < 2) {
      return entries.isEmpty() ? "no entries" : entries.get(0).toString();
    }
    StringBuilder text = new StringBuilder().append(entries.size()).append(" entries");
    Entry last = entries.get(entries.size() - 1);
    if (last.index() != 0) {
      text.append(' ').append(entries.get(0).id()).append(" to ").append(last.id());
    }
    text.append(' ').append(Entries.dataBytes(entries)).append(" bytes");
    entries.stream()
        .filter(entry -> entry.type() != EntryType.NORMAL)
        .forEach(entry -> text.append(" with ").append(entry));
    return text.toString();
  }

  private static String bytes(Bytes data) {
    return data.length() + " bytes";
  }

  private String change() {
    try {
      return ConfChange.decode(data).toString();
    } catch (MalformedException e) {
      return "malformed, " + bytes(data);
    }
  }

  /**
   * Returns the data's length plus {@link #OVERHEAD_BYTES}: the size that the core's limits count.
   */
  public long encodedBytes() {
    return OVERHEAD_BYTES + (long) data.length();
  }
}
