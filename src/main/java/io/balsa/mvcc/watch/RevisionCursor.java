package io.balsa.mvcc.watch;

import io.balsa.data.Bytes;
import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.ChangeSearch.Found;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads one revision for one watch, in steps that may be interrupted anywhere. First {@link
 * #measure} finds the watch's changes, without their values. Then, for the whole or for each part:
 * {@link #plan}, {@link #load} and {@link #take}.
 */
final class RevisionCursor {
  /** A change whose value was corrupt when it was read last. */
  record Corrupt(long revision, long address) {}

  private final Watch watch;
  private final ChangeReader reader;
  private final long revision;
  private final WatchLimits limits;
  private final Span all = new Span();
  private final Found found;
  private int position; // Counts from the first change that was found, if one was.
  private long messageBytes;
  private boolean isMeasured;
  private int takenChanges;
  private Span next; // What is delivered next; null before the plan has begun.
  private List<Change> loaded; // Of that; null until it is planned.
  private boolean isWaiting;

  /**
   * @param reader is at the revision, and stays there until the cursor is done
   * @param found where the watch's changes are; null if they may be anywhere
   */
  RevisionCursor(Watch watch, ChangeReader reader, Found found, WatchLimits limits) {
    this.watch = watch;
    this.reader = reader;
    this.revision = reader.revision();
    this.limits = limits;
    this.found = found;
    this.isMeasured = reader.size() == 0;
    rewind(reader, found);
  }

  private static void rewind(ChangeReader reader, Found found) {
    if (found != null) {
      reader.seek(0, found.firstAddress());
    }
  }

  /** Returns whether no change after this position can be one of the watch's. */
  private static boolean isLast(ChangeReader reader, int position, Found found) {
    return found == null
        ? position == reader.size() - 1
        : reader.address(position) == found.lastAddress();
  }

  long revision() {
    return revision;
  }

  int position() {
    return position;
  }

  ChangeReader reader() {
    return reader;
  }

  /** The change that is looked at, as one whose value is corrupt. */
  Corrupt corrupt() {
    return new Corrupt(revision, reader.address(position));
  }

  /**
   * Goes on measuring; whether that is done.
   *
   * @param suspect is read at once, so that a client which resumes after it failed in the middle of
   *     the revision learns the reason before the first part; null for none
   * @throws CorruptValueException if the watch needs that value and it is still corrupt
   */
  boolean measure(PollEffort effort, Corrupt suspect) {
    isWaiting = false;
    if (isMeasured) {
      return true;
    }
    for (; !isMeasured && effort.isLeft(); position++) {
      if (isWanted(position, effort)) {
        if (suspect != null
            && suspect.equals(corrupt())
            && reader.load(position, watch.previous).isEmpty()) {
          isWaiting = true;
          return false;
        }
        all.add(reader, position);
        messageBytes += watch.parts == null || reader.size() == 1 ? 0 : messageBytes(position);
      }
      isMeasured = isLast(reader, position, found);
    }
    if (isMeasured && all.changes() > 0) {
      position = all.rewind(reader);
    }
    return isMeasured;
  }

  private long messageBytes(int at) {
    int previousBytes = watch.previous ? Math.max(0, reader.previousBytes(at)) : 0;
    return watch.parts.of(
        reader.withoutValues(at, watch.previous), reader.valueBytes(at), previousBytes);
  }

  private boolean isWanted(int at, PollEffort effort) {
    Bytes key = reader.key(at);
    effort.lookedAt(key);
    return watch.keys.contains(key);
  }

  /** After measuring: whether nothing is left to deliver. */
  boolean isDone() {
    return isMeasured && takenChanges == all.changes();
  }

  /** Whether the client has some parts of the revision and lacks others. */
  boolean isPartlyDelivered() {
    return takenChanges > 0 && !isDone();
  }

  private long bytes() {
    return all.bytes(watch.previous);
  }

  private boolean isInParts() {
    return watch.parts != null && limits.needsParts(all.changes(), bytes());
  }

  /** Goes on finding the changes of the next delivery; whether that is done. */
  boolean plan(PollEffort effort) {
    if (loaded != null) {
      return true;
    }
    if (isInParts()) {
      next = next == null ? new Span() : next;
      for (; position < all.end() && plannedBytes() < limits.partBytes(); position++) {
        if (!effort.isLeft()) {
          return false;
        }
        if (isWanted(position, effort)) {
          next.add(reader, position);
        }
      }
    } else {
      next = all;
    }
    position = next.rewind(reader);
    loaded = new ArrayList<>();
    return true;
  }

  /** The size of the next delivery. */
  long plannedBytes() {
    return next.bytes(watch.previous);
  }

  /**
   * Goes on loading the next delivery; whether that is done. If not, see {@link #isWaiting}.
   *
   * @throws CorruptValueException if a value cannot be had
   */
  boolean load(PollEffort effort) {
    for (; position < next.end(); position++) {
      if (!effort.isLeft()) {
        return false;
      }
      if (isWanted(position, effort)) {
        Optional<Change> change = reader.load(position, watch.previous);
        if (change.isEmpty()) {
          isWaiting = true;
          long address = reader.address(position);
          prefetch(watch, reader, position, all.in(revision), effort);
          reader.seek(position, address);
          return false;
        }
        loaded.add(change.get());
        effort.spend(0, Span.bytes(reader, position, watch.previous));
      }
    }
    return true;
  }

  /**
   * Requests the values that a watch needs of a reader's revision, which must have changes.
   *
   * @param found where the watch's changes are; null if they may be anywhere
   */
  static void prefetch(Watch watch, ChangeReader reader, Found found, PollEffort effort) {
    rewind(reader, found);
    prefetch(watch, reader, 0, found, effort);
  }

  private static void prefetch(
      Watch watch, ChangeReader reader, int from, Found found, PollEffort effort) {
    boolean isAtEnd = false;
    for (int at = from; !isAtEnd && effort.isLeft(); at++) {
      isAtEnd = isLast(reader, at, found);
      effort.lookedAt(reader.key(at));
      if (watch.keys.contains(reader.key(at))) {
        effort.spend(0, Span.bytes(reader, at, watch.previous));
        try {
          reader.load(at, watch.previous);
        } catch (CorruptValueException e) {
          // The watch ends when it comes to this change, not before.
        }
      }
    }
  }

  /** Whether the last step has stopped at a value that is being fetched. */
  boolean isWaiting() {
    return isWaiting;
  }

  /** What was loaded. */
  WatchEvent.Changes take() {
    long bytes = plannedBytes();
    WatchEvent.Changes taken =
        isInParts()
            ? new WatchEvent.Part(
                watch.id, revision, loaded, bytes, takenChanges, all.changes(), messageBytes)
            : new WatchEvent.Changed(watch.id, revision, loaded, bytes);
    takenChanges += loaded.size();
    next = null;
    loaded = null;
    return taken;
  }
}
