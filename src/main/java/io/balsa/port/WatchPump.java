package io.balsa.port;

import io.balsa.mvcc.command.WatchEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Predicate;

/**
 * The queue between the replica and one client stream, for all watches of that stream. Confined to
 * the stream's event loop.
 *
 * <ul>
 *   <li><b>Backpressure.</b> Events wait as the store's own values, which watches share, and are
 *       encoded when the stream has room. The replica gets their credit back once they are {@link
 *       #acknowledge acknowledged}. So at most one window waits for each watch.
 *   <li><b>Order.</b> Events and replies are written in order of arrival. A watch's first event
 *       takes the position at which the watch was opened. The parts of a large revision are written
 *       with nothing between them.
 *   <li><b>End.</b> The replica no longer counts the changes of a watch that it has ended, so those
 *       that cannot be written at once are dropped. When the client reads again, the watch is
 *       reopened at the first dropped revision and comes to the same end, unless that end sends the
 *       client to another member. For a watch that was cut off as slow, see {@link
 *       PumpedWatch#reopensAfterCutOff}.
 * </ul>
 */
public final class WatchPump {
  /** The client's stream. */
  public interface Outlet {
    /**
     * Whether an event or a reply may be written now. If not, the stream calls {@link #write} when
     * it has room again.
     *
     * @param bytes the approximate length of the changes; 0 for anything else
     */
    boolean hasRoomFor(long bytes);

    /** Something was queued: calls {@link #write}, at once or at the end of this turn. */
    void wake();
  }

  /** An event of a watch, or a reply. With neither, it holds the position of a first event. */
  static final class Item {
    private final PumpedWatch watch; // Null for a reply that follows no watch.
    private WatchEvent event;
    private Runnable reply;

    private Item(PumpedWatch watch) {
      this.watch = watch;
    }
  }

  /** A large revision of which the first {@code changes} are written. */
  private record Partial(PumpedWatch watch, long revision, long messageBytes, int changes) {}

  private final Outlet outlet;

  private final Deque<Item> queue = new ArrayDeque<>(2);
  private final Deque<PumpedWatch> credited = new ArrayDeque<>(1); // They have credit to return.
  private Partial partial; // Null between revisions.
  private int watches;
  private int replies;
  private boolean isWriting;
  private boolean hasEndedWatches; // Whose events may still be queued.

  /** A pump without watches. */
  public WatchPump(Outlet outlet) {
    this.outlet = outlet;
  }

  /** Opens a watch at the replica. The caller must {@link #close} it, also after its last event. */
  public void open(PumpedWatch watch) {
    watches++;
    watch.first = new Item(watch);
    watch.progress = watch.first;
    queue.add(watch.first);
    open(watch, watch.startRevision);
  }

  private void open(PumpedWatch watch, long revision) {
    watch.last = null;
    watch.creditBytes = 0;
    watch.handle = watch.open(revision, event -> receive(watch, event));
  }

  /** Closes a watch, once. Nothing more is written for it. */
  public void close(PumpedWatch watch) {
    watch.isClosed = true;
    watch.handle.close();
    hasEndedWatches = true;
    if (isWithinRevision(watch)) {
      partial = null;
    }
    if (--watches == 0) { // The stream may be over, and never write again.
      queue.removeIf(WatchPump::drop);
    }
  }

  /** Queues a step that writes a reply of the API's own. */
  public void reply(Runnable reply) {
    Item item = new Item(null);
    queue.add(item);
    reply(item, reply);
  }

  /** The same in place of the first event, if unwritten, of a watch that is closed next. */
  public void replaceFirstEvent(PumpedWatch watch, Runnable reply) {
    if (watch.first != null) {
      reply(watch.first, reply);
    }
  }

  private void reply(Item item, Runnable reply) {
    item.reply = reply;
    replies++;
    outlet.wake();
  }

  /** How many replies are queued. The API must bound them. */
  public int replies() {
    return replies;
  }

  /** Whether all is written. */
  public boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Whether some parts of a large revision are written for the watch, and others are not. */
  public boolean isWithinRevision(PumpedWatch watch) {
    return partial != null && partial.watch == watch;
  }

  /**
   * Written changes of so many {@link WatchEvent.Changes#bytes} have left the member, or count
   * against another limit. Within {@link #write}, credit is returned once for each watch, at the
   * end.
   */
  public void acknowledge(PumpedWatch watch, long bytes) {
    if (watch.creditBytes == 0 && bytes > 0) {
      credited.add(watch);
    }
    watch.creditBytes += bytes;
    watch.unacknowledgedBytes -= bytes;
    if (!isWriting) {
      returnCredit();
    }
  }

  /**
   * Takes the next event from the queue if it is a whole revision of the watch, and wanted; else
   * returns null. With it {@link PumpedWatch#write} can put several revisions into one message.
   */
  public WatchEvent.Changed pollIf(PumpedWatch watch, Predicate<WatchEvent.Changed> isWanted) {
    Item item = queue.peek();
    if (item != null
        && item.watch == watch
        && item.event instanceof WatchEvent.Changed changed
        && isWanted.test(changed)) {
      queue.remove();
      watch.unacknowledgedBytes += changed.bytes();
      return changed;
    }
    return null;
  }

  private void receive(PumpedWatch watch, WatchEvent event) {
    Item item = watch.progress;
    if (item != null && item.event == null) {
      item.event = event;
    } else if (item != null && event instanceof WatchEvent.Progress progress) {
      // One for each watch: those of quiet watches would pile up behind a busy one.
      item.event = watch.isUpToDate(progress) ? progress : item.event;
    } else {
      item = new Item(watch);
      item.event = event;
      queue.add(item);
    }
    watch.progress = event instanceof WatchEvent.Progress ? item : null;
    if (event.isLast()) {
      watch.last = item;
      watch.reopens = event instanceof WatchEvent.Slow && watch.reopensAfterCutOff();
      hasEndedWatches = true;
    }
    outlet.wake();
  }

  /** Writes as much as the stream has room for, and returns credit to the replica. */
  public void write() {
    isWriting = true;
    writeWhileRoom();
    if (hasEndedWatches) {
      hasEndedWatches = false;
      queue.removeIf(WatchPump::drop);
      writeWhileRoom(); // A last event may be in front now.
    }
    isWriting = false;
    returnCredit();
  }

  private void returnCredit() {
    for (PumpedWatch watch = credited.poll(); watch != null; watch = credited.poll()) {
      long bytes = watch.creditBytes;
      watch.creditBytes = 0;
      if (bytes > 0) {
        watch.handle.credit(bytes);
      }
    }
  }

  /** Whether an item must go because its watch has ended. */
  private static boolean drop(Item item) {
    PumpedWatch watch = item.watch;
    if (item.reply != null || watch.isClosed) {
      return item.reply == null;
    }
    if (watch.last == null || item == watch.last || item == watch.first) {
      return false;
    }
    if (item.event instanceof WatchEvent.Changes changes && !watch.last.event.isRetriable()) {
      long revision = changes.revision();
      if (watch.last.event instanceof WatchEvent.Slow slow) {
        revision = Math.min(revision, slow.resumeFrom());
      } else {
        watch.reopens = true;
      }
      watch.last.event = new WatchEvent.Slow(changes.watch(), revision);
    }
    return true;
  }

  private void writeWhileRoom() {
    for (Item item = poll(); item != null; item = poll()) {
      if (item.reply != null) {
        replies--;
        item.reply.run();
      } else {
        write(item.watch, item);
      }
    }
  }

  /** Takes the next item if it can be written now; else returns null. */
  private Item poll() {
    for (Iterator<Item> items = queue.iterator(); items.hasNext(); ) {
      Item item = items.next();
      if (item.reply == null && item.watch.isClosed) {
        items.remove();
      } else if (partial == null || item.watch == partial.watch) {
        if (!isWritable(item)) {
          return null;
        }
        items.remove();
        return item;
      }
    }
    return null;
  }

  private boolean isWritable(Item item) {
    if (item.reply != null) {
      return outlet.hasRoomFor(0);
    }
    if (item == item.watch.last && item.watch.reopens) { // The old credit must be settled first.
      return item.watch.unacknowledgedBytes == 0 && outlet.hasRoomFor(0);
    }
    long bytes = item.event instanceof WatchEvent.Changes changes ? changes.bytes() : 0;
    // A last event is short, and frees more than it takes.
    return item.event != null && (item.event.isLast() || outlet.hasRoomFor(bytes));
  }

  private void write(PumpedWatch watch, Item item) {
    watch.first = null;
    watch.progress = watch.progress == item ? null : watch.progress;
    if (item == watch.last && watch.reopens) {
      open(watch, ((WatchEvent.Slow) item.event).resumeFrom());
    } else if (item.event instanceof WatchEvent.Changes changes) {
      watch.unacknowledgedBytes += changes.bytes();
      writeChanges(watch, changes);
    } else if (partial == null || item.event.isLast()) {
      watch.write(item.event);
    }
  }

  private void writeChanges(PumpedWatch watch, WatchEvent.Changes changes) {
    if (partial != null && !continuesPartial(changes)) {
      watch.write(new WatchEvent.Ended(changes.watch(), "interrupted within a revision"));
    } else if (changes instanceof WatchEvent.Part part) {
      int written = partial == null ? 0 : partial.changes;
      if (part.end() <= written) { // A reopened watch begins its revision anew.
        acknowledge(watch, part.bytes());
      } else {
        partial =
            part.completes()
                ? null
                : new Partial(watch, part.revision(), part.messageBytes(), part.end());
        watch.write(part.from(written));
      }
    } else {
      watch.write(changes);
    }
  }

  /** After a compaction, a reopened watch may lack previous values that its first parts had. */
  private boolean continuesPartial(WatchEvent.Changes changes) {
    return changes instanceof WatchEvent.Part part
        && part.revision() == partial.revision
        && part.messageBytes() == partial.messageBytes;
  }
}
