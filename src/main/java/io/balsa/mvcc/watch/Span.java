package io.balsa.mvcc.watch;

import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.ChangeSearch.Found;

/** Where the changes of some keys are within one revision, and their size. Holds no change. */
final class Span {
  // The heap of a change and of its previous item, without keys and values.
  private static final long CHANGE_BYTES = 160;
  private static final long PREVIOUS_BYTES = 96;

  private long firstAddress;
  private long lastAddress;
  private int first;
  private int end;
  private int changes;
  private long bytes;
  private long previousBytes;

  /** Adds a change behind all that were added. */
  void add(ChangeReader reader, int position) {
    lastAddress = reader.address(position);
    if (changes++ == 0) {
      first = position;
      firstAddress = lastAddress;
    }
    end = position + 1;
    bytes += bytes(reader, position, false);
    previousBytes += previousBytes(reader, position);
  }

  /** What one change costs of a watch's credit. */
  static long bytes(ChangeReader reader, int position, boolean previous) {
    long bytes = CHANGE_BYTES + reader.key(position).length() + reader.valueBytes(position);
    return previous ? bytes + previousBytes(reader, position) : bytes;
  }

  private static long previousBytes(ChangeReader reader, int position) {
    int length = reader.previousBytes(position);
    return length < 0 ? 0 : PREVIOUS_BYTES + length;
  }

  /** What all its changes cost of a watch's credit. */
  long bytes(boolean previous) {
    return previous ? bytes + previousBytes : bytes;
  }

  /** Takes a reader of the revision to the first change; returns its position. */
  int rewind(ChangeReader reader) {
    reader.seek(first, firstAddress);
    return first;
  }

  /** Returns the addresses of the first and the last change. */
  Found in(long revision) {
    return new Found(revision, firstAddress, lastAddress);
  }

  /** The position behind the last change. */
  int end() {
    return end;
  }

  /** How many changes must be read to find its own: those of other keys may lie between. */
  int reach() {
    return end - first;
  }

  int changes() {
    return changes;
  }
}
