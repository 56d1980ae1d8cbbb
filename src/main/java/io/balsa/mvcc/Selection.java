package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.mvcc.command.ItemBytes;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op.Range;
import io.balsa.mvcc.command.Op.SortOrder;
import io.balsa.mvcc.command.Op.SortTarget;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.command.View;
import java.util.List;
import java.util.Optional;

/**
 * The items that one range answers with. They are first measured in the index, then read with their
 * values, both in steps. A range in the order of keys needs no memory for that, however long it is.
 */
final class Selection {
  private final Store store;
  private final Range range;
  private final View view;
  private final ItemBytes itemBytes;
  private long limit; // Lowered to the items so far when the page is full.
  // As in etcd: without a direction or a filter, the first keys are taken before they are sorted.
  private long candidatesMax;
  private final Ranking ranking; // Null in the order of keys, up or down.

  private KeyWalk walk;
  private ValueQueue queue; // The next items to be read.
  private boolean isKept = true; // Whether the queue gets all of them while they are measured.
  private long candidates;
  private long lowestCreateRevision = Long.MAX_VALUE; // Of the ranked candidates.
  private long count = -1; // Until it is measured.

  private long pageBytesLeft;
  private long items;
  private long memoryBytes; // Of the items with their values.
  private long bytes; // By itemBytes.
  private long longestBytes;
  private long unread;
  private long readBytes; // Of the items that were read into one piece.

  /**
   * Begins one.
   *
   * @param present at which a range without a revision is read
   * @param itemBytes null if the items are not sent in parts
   * @param pageBytes see {@link Answer.Limits}
   */
  Selection(Store store, Range range, View present, ItemBytes itemBytes, long pageBytes) {
    this.pageBytesLeft = pageBytes;
    this.store = store;
    this.range = range;
    this.view = range.revision() <= 0 ? present : View.after(range.revision());
    this.itemBytes = itemBytes;
    this.limit =
        range.limit() <= 0 ? Long.MAX_VALUE - 1 : Math.min(range.limit(), Long.MAX_VALUE - 1);
    boolean isByKey = range.target() == SortTarget.KEY;
    boolean isCutFirst = isByKey || (range.order() == SortOrder.NONE && !range.isFiltered());
    this.candidatesMax = range.countOnly() ? 0 : isCutFirst ? limit + 1 : Long.MAX_VALUE;
    this.ranking = isByKey ? null : new Ranking(store.items(), range, limit);
    this.walk = newWalk();
    this.queue = new ValueQueue(store.items());
  }

  private KeyWalk newWalk() {
    return new KeyWalk(store, range.keys(), view, ranking == null && !range.isInKeyOrder());
  }

  /**
   * Does a part of the measuring; returns whether it is complete.
   *
   * @param roomBytes the call ends soon after {@link #memoryBytes} has exceeded this
   */
  boolean measure(Effort effort, long roomBytes) {
    if (ranking != null && !ranking.rank(effort)) {
      return false;
    }
    if (candidates < candidatesMax && !walk.isAtEnd()) {
      walk.visit(effort, measuring(roomBytes));
    } else if (range.isCounted()) {
      walk.pass(effort);
    }
    boolean isWalked = walk.isAtEnd() || (!range.isCounted() && candidates >= candidatesMax);
    if (!isWalked || (ranking != null && !ranking.drain(effort, this::selectFirst))) {
      return false;
    }
    count = range.isCounted() ? walk.count() : 0;
    unread = items;
    walk = isKept ? null : newWalk();
    return true;
  }

  private KeyTree.Visitor measuring(long roomBytes) {
    boolean wantsOldest = range.isOldest();
    return new KeyTree.Visitor() {
      @Override
      public boolean visit(Version version) {
        return consider(version) && memoryBytes <= roomBytes;
      }

      @Override
      public boolean takesPacked(Leaf leaf, int slot) {
        return wantsOldest && leaf.createRevision(slot) >= lowestCreateRevision;
      }
    };
  }

  private boolean consider(Version version) {
    if (!passes(version)) {
      return true;
    }
    candidates++;
    if (ranking != null) {
      lowestCreateRevision = Math.min(lowestCreateRevision, version.createRevision);
      return ranking.add(version) && candidates < candidatesMax;
    }
    pageBytesLeft -= version.key.length() + valueLength(version);
    if (pageBytesLeft < 0 && items > 0) {
      limit = items;
      candidatesMax = candidates;
    }
    if (candidates <= limit) {
      select(version);
      if (isKept) {
        queue.add(version);
      }
    }
    return candidates < candidatesMax;
  }

  private void selectFirst(Version version) {
    select(version);
    queue.addFirst(version);
  }

  private void select(Version version) {
    items++;
    memoryBytes += ValueQueue.heapBytes(version) + valueLength(version);
    if (itemBytes != null) {
      long length = itemBytes.of(Items.itemWithoutValue(version), valueLength(version));
      bytes += length;
      longestBytes = Math.max(longestBytes, length);
    }
  }

  private int valueLength(Version version) {
    return range.keysOnly() ? 0 : version.length;
  }

  private boolean passes(Version version) {
    return isWithin(range.minModRevision(), version.modRevision, range.maxModRevision())
        && isWithin(range.minCreateRevision(), version.createRevision, range.maxCreateRevision());
  }

  private static boolean isWithin(long min, long value, long max) {
    return (min == 0 || value >= min) && (max == 0 || value <= max);
  }

  /** The items will be sent in parts: those in the order of keys are looked up again then. */
  void keepNothing() {
    if (ranking == null && isKept) {
      isKept = false;
      queue = new ValueQueue(store.items());
      walk = count < 0 ? walk : newWalk();
    }
  }

  /**
   * Adds the next items to {@code part} until the effort is spent or a value is missing.
   *
   * @param bytesMax of these items by {@link ItemBytes}, or one that is longer
   */
  void read(Effort effort, List<KeyValue> part, long bytesMax) {
    boolean isWhole = bytesMax == Long.MAX_VALUE;
    long left = bytesMax;
    while (unread > 0 && !effort.isSpent()) {
      if (queue.isEmpty()) {
        Checks.invariant(!walk.isAtEnd(), "range: items are gone, unread and all", unread, items);
        walk.visit(effort, version -> !passes(version) || queue.add(version));
        continue;
      }
      Version version = queue.first();
      if (!isWhole) {
        left -= itemBytes.of(Items.itemWithoutValue(version), valueLength(version));
        if (left < 0 && !part.isEmpty()) {
          return;
        }
      }
      Optional<Bytes> value =
          range.keysOnly() ? Optional.of(Bytes.EMPTY) : queue.firstValue(any -> true);
      if (value.isEmpty()) {
        return;
      }
      part.add(Items.item(version, value.get()));
      queue.removeFirst();
      effort.spend(valueLength(version));
      unread--;
      readBytes += isWhole ? ValueQueue.heapBytes(version) + valueLength(version) : 0;
    }
  }

  /** Holds nothing until the next part is asked for, unless it is sorted. */
  void pause() {
    if (!isKept && !queue.isEmpty()) {
      walk.goOnAt(queue.first().key);
      queue = new ValueQueue(store.items());
    }
  }

  boolean isRead() {
    return unread == 0;
  }

  boolean isWaiting() {
    return queue.isWaiting() || (ranking != null && ranking.isWaiting());
  }

  /** What the items measured so far take in the heap once they are read. */
  long memoryBytes() {
    return memoryBytes;
  }

  /** What it holds now. */
  long heapBytes() {
    return readBytes + queue.heapBytes() + (ranking == null ? 0 : ranking.heapBytes());
  }

  /** The most that sorting has held, which does not depend on the steps. */
  long sortBytes() {
    return ranking == null ? 0 : ranking.peakBytes();
  }

  /** Once it is measured. */
  Result.Section section() {
    return new Result.Section(items, bytes, longestBytes);
  }

  /** The result of a leaf with these items; once it is measured. */
  OpResult fill(OpResult leaf, List<KeyValue> read) {
    return leaf instanceof OpResult.Ranged
        ? new OpResult.Ranged(read, count, candidates > limit)
        : leaf.withItems(read);
  }
}
