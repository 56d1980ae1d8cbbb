package io.balsa.mvcc.watch;

import io.balsa.data.Checks;
import io.balsa.data.Refusal;
import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.mvcc.watch.Watch.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The open watches of one member over its store. See the package for how to use it.
 *
 * <p>Each watch hears of every revision that changes its keys exactly once, in order. New revisions
 * are dispatched to the watches that are up to date. A watch that is behind, has no room for its
 * changes, or wants much of a large revision reads the history on its own until it has caught up, a
 * bounded piece at each poll. A {@link HistoryWalk} takes it past the changes of other keys.
 *
 * <p>A watch is named by its owner, which may be any object with equality, and a number that is
 * unique for the owner.
 */
public final class Watches {
  // Changes that one poll looks at for the watches that are up to date, and again for the others.
  private static final int POLL_STEPS = 16 * 1024;
  // How much a watch that is behind may take before it is the turn of the next one.
  private static final long TURN_BYTES = 128 * 1024;
  private static final int TURN_STEPS = 4096;
  // The heap of a watch without its keys, with its group and a caller's record of it.
  private static final long WATCH_BYTES = 560;
  // So many revisions may wait for dispatch: the next writes are replicated in the meantime.
  private static final int BACKLOG_REVISIONS_MAX = 16;

  /** An event for the client that has opened its watch. */
  public record Delivery(Object owner, WatchEvent event) {}

  /**
   * A watch whose client does not keep up.
   *
   * @param since the first revision that was not delivered whole, from which the client must resume
   *     if it is cut off
   */
  public record Stalled(Object owner, long watch, long since) {}

  private final WatchLimits limits;
  private final EventPool pool;
  private final Map<Object, Map<Long, Watch>> owners = new LinkedHashMap<>();
  private final Pacing pacing = new Pacing();
  private final WatchIndex index = new WatchIndex();
  private final Set<Watch> lagging = new LinkedHashSet<>();
  private final Set<Watch> shortOfValues = new LinkedHashSet<>(); // Lagging too; they come first.
  private final Set<Watch> stalled = new LinkedHashSet<>();
  private final TreeMap<Long, Integer> cursors = new TreeMap<>(); // How many, by revision.
  private Store store;
  private Dispatcher dispatcher;
  private int size;
  private long openBytes;
  private long compactRevisionSeen;
  private long nowNanos;
  private RevisionCursor.Corrupt corrupt; // The one found last; null for none.
  private boolean waiting; // For values that were missing at the last poll.
  private boolean isBehind;
  private List<Delivery> deliveries = new ArrayList<>(); // For the next poll to return.

  /** No watches yet, and no bound on their memory. */
  public Watches(Store store) {
    this(store, WatchLimits.NONE);
  }

  /** No watches yet. */
  public Watches(Store store, WatchLimits limits) {
    this.store = store;
    this.limits = limits;
    this.pool = new EventPool(limits.poolBytes(0));
    this.dispatcher = new Dispatcher(index, store.changesAfter(store.revision()));
  }

  /** Whether the memory for open watches has room for one of these keys. */
  public boolean hasRoomFor(WatchedKeys keys) {
    return openBytes + bytes(keys) <= limits.openBytesMax();
  }

  private static long bytes(WatchedKeys keys) {
    KeyRange range = keys.range();
    return WATCH_BYTES + range.key().length() + range.end().length() + keys.suffix().length();
  }

  /** The memory of open watches and of changes that their clients have not acknowledged. */
  public long usedBytes() {
    return openBytes + pool.usedBytes();
  }

  /** Opens a watch that gets every revision whole. */
  public boolean open(
      Object owner,
      long watch,
      KeyRange keys,
      long startRevision,
      boolean previous,
      long creditBytes) {
    return open(owner, watch, WatchedKeys.of(keys), startRevision, previous, creditBytes, null);
  }

  /**
   * Opens a watch.
   *
   * @param startRevision the first revision wanted; 0 for those after the store's present one
   * @param previous whether each change carries the item before
   * @param creditBytes how much may be delivered before {@link #credit} gives more; the last
   *     delivery may exceed it
   * @param parts measures a large revision, which then comes in parts; null takes every revision
   *     whole, which is bounded only for a single key
   * @return false if the owner has a watch of that number: nothing is changed
   */
  public boolean open(
      Object owner,
      long watch,
      WatchedKeys keys,
      long startRevision,
      boolean previous,
      long creditBytes,
      ChangeBytes parts) {
    Checks.argument(startRevision >= 0, "start revision must be 0 or more: %d", startRevision);
    Map<Long, Watch> watches = owners.computeIfAbsent(owner, any -> new LinkedHashMap<>());
    if (watches.containsKey(watch)) {
      return false;
    }
    if (size == 0) {
      skipToPresent();
    }
    long next = startRevision == 0 ? store.revision() + 1 : startRevision;
    Watch opened = new Watch(owner, watch, keys, previous, parts);
    opened.credit = creditBytes;
    opened.next = next;
    watches.put(watch, opened);
    index.add(opened);
    if (next < store.compactRevision()) {
      lag(opened); // Though the dispatcher may still have it: compacted is compacted.
    } else {
      settle(opened);
    }
    count(opened, 1);
    return true;
  }

  /**
   * The client has taken {@code bytes}: they are free, and the watch may deliver as many more. An
   * unknown watch, which may have ended, is ignored. Also takes the answer to a {@link
   * WatchEvent.Probe}.
   */
  public void credit(Object owner, long watch, long bytes) {
    if (watch == WatchEvent.Probe.WATCH) {
      pacing.answered(owner);
      return;
    }
    Watch found = find(owner, watch);
    if (found == null) {
      return;
    }
    found.credit += Math.min(bytes, Long.MAX_VALUE - Math.max(0, found.credit));
    pool.acknowledged(found, bytes);
    found.waitsSinceNanos = nowNanos;
    if (found.state == State.STALLED && found.credit > 0) {
      stalled.remove(found);
      settle(found);
    }
  }

  /** Closes a watch; whether it was open. */
  public boolean close(Object owner, long watch) {
    Watch found = find(owner, watch);
    if (found != null) {
      remove(found);
    }
    return found != null;
  }

  /** Closes all watches of the owner; how many there were. */
  public int closeAll(Object owner) {
    pacing.forget(owner);
    Map<Long, Watch> watches = owners.get(owner);
    if (watches == null) {
      return 0;
    }
    List<Watch> all = List.copyOf(watches.values());
    all.forEach(this::remove);
    return all.size();
  }

  /** How many watches are open. */
  public int size() {
    return size;
  }

  /**
   * The revision up to which every change that the watch wants has been delivered: it is synced if
   * that is the store's. -1 if there is no such watch.
   */
  public long deliveredRevision(Object owner, long watch) {
    Watch found = find(owner, watch);
    return found == null ? -1 : deliveredRevision(found);
  }

  private long deliveredRevision(Watch watch) {
    long passed = Math.min(watch.next - 1, store.revision());
    return watch.state == State.LIVE ? Math.max(passed, dispatcher.completeRevision()) : passed;
  }

  /** Whether every change that the watch wants has been delivered. */
  public boolean isSynced(Object owner, long watch) {
    return deliveredRevision(owner, watch) == store.revision();
  }

  /** The watches that wait for their clients, those first that have waited longest. */
  public List<Stalled> stalled() {
    return stalled.stream().map(this::asStalled).toList();
  }

  private Stalled asStalled(Watch watch) {
    return new Stalled(watch.owner, watch.id, Math.max(watch.next, deliveredRevision(watch) + 1));
  }

  /** Sets the time from which waits count that begin now. */
  public void setTime(long nanos) {
    nowNanos = nanos;
    pacing.setTime(nanos);
  }

  /**
   * The watches that should be closed because their clients acknowledge nothing.
   *
   * @param stallNanos for how long that is borne if the watch has more to deliver, or if memory for
   *     changes is getting short
   * @param urgentNanos the same while other watches wait for that memory
   */
  public List<Stalled> overdue(long stallNanos, long urgentNanos) {
    long holdNanos = pool.hasQueue() ? urgentNanos : stallNanos;
    List<Stalled> overdue = new ArrayList<>();
    for (Watch watch : pool.hasQueue() || pool.isCrowded() ? all() : stalled) {
      long waited = nowNanos - watch.waitsSinceNanos;
      if (watch.unacknowledgedBytes > 0
          ? waited >= holdNanos
          : watch.state == State.STALLED && waited >= stallNanos) {
        overdue.add(asStalled(watch));
      }
    }
    return overdue;
  }

  /** Whether a watch may become {@link #overdue}, or a pause may end, by time alone. */
  public boolean hasDeadline() {
    return !stalled.isEmpty() || pool.hasQueue() || pool.isCrowded() || pacing.isPaused();
  }

  /** Whether a {@link #poll} has something to look at. */
  public boolean hasWork() {
    return (dispatcher.hasWork() && !pacing.isPaused())
        || !lagging.isEmpty()
        || !shortOfValues.isEmpty()
        || !deliveries.isEmpty()
        || pool.canAdmit()
        || (isAnyBlocked() && compactRevisionSeen != store.compactRevision());
  }

  private boolean isAnyBlocked() {
    return !stalled.isEmpty() || pool.hasQueue();
  }

  /** The oldest revision whose values, previous ones too, may be read though it is compacted. */
  public long nextRevision() {
    long dispatched = dispatcher.completeRevision() + 1;
    return cursors.isEmpty() ? dispatched : Math.min(dispatched, cursors.firstKey());
  }

  /**
   * Whether the last poll has left a backlog of new revisions because the member cannot deliver
   * them as fast as they come. Watches that wait for their clients or read the history do not
   * count.
   */
  public boolean isBehind() {
    return isBehind;
  }

  /** Whether the last poll has found values missing. */
  public boolean isWaiting() {
    return waiting;
  }

  /**
   * What the watches have to deliver, of each watch in order; empty if there is nothing. The work
   * is bounded, and about {@code bytesMax} are delivered at most: there may be more, see {@link
   * #hasWork}.
   *
   * <p>Where values are missing, the watches that wait for them stay where they are: poll again
   * when the values are at hand, see {@link #isWaiting}.
   *
   * <p>Poll before applying a compaction if watches shall not miss the previous items of the
   * revisions that it compacts.
   */
  public List<Delivery> poll(long bytesMax) {
    waiting = false;
    isBehind = false;
    if (size == 0) {
      skipToPresent();
    } else {
      if (dispatcher.revision() < store.raisedRevision()) {
        // A watch that waits for a revision in the gap got it from another store, and must end.
        moveTo(store);
      }
      endCompacted();
      pool.admit(this::lag);
      // Neither those behind nor those up to date may starve the others.
      catchUp(bytesMax / 2);
      dispatch(bytesMax);
    }
    if (!hasBacklog()) {
      pacing.caughtUp();
    }
    if (deliveries.isEmpty()) {
      return List.of();
    }
    List<Delivery> polled = deliveries;
    deliveries = new ArrayList<>();
    return polled;
  }

  /**
   * Goes on over another store of the same cluster, such as one that was loaded from a snapshot.
   * Every watch resumes at its own place, if that is not compacted there.
   */
  public void moveTo(Store other) {
    lagging.clear();
    shortOfValues.clear();
    stalled.clear();
    long dispatched = dispatcher.completeRevision();
    store = other;
    corrupt = null;
    skipToPresent();
    for (Watch watch : all()) {
      if (watch.cursor != null && watch.cursor.isPartlyDelivered()) {
        end(watch, new WatchEvent.Slow(watch.id, watch.next));
        continue;
      }
      if (watch.state == State.LIVE) {
        watch.next = Math.max(watch.next, dispatched + 1);
      }
      pool.unreserve(watch);
      watch.found = null;
      keep(watch, null);
      settle(watch);
    }
  }

  // ---- The states of a watch

  /** With nobody to tell, there is nothing to dispatch, nor to keep from being freed. */
  private void skipToPresent() {
    dispatcher.abandon();
    dispatcher = new Dispatcher(index, store.changesAfter(store.revision()));
  }

  private Watch find(Object owner, long watch) {
    Map<Long, Watch> watches = owners.get(owner);
    return watches == null ? null : watches.get(watch);
  }

  private List<Watch> all() {
    List<Watch> all = new ArrayList<>(size);
    owners.values().forEach(watches -> all.addAll(watches.values()));
    return all;
  }

  private void count(Watch watch, int sign) {
    size += sign;
    openBytes += sign * bytes(watch.keys);
    pool.resize(limits.poolBytes(openBytes));
  }

  private void remove(Watch watch) {
    Map<Long, Watch> watches = owners.get(watch.owner);
    watches.remove(watch.id);
    if (watches.isEmpty()) {
      owners.remove(watch.owner);
    }
    index.remove(watch);
    lagging.remove(watch);
    shortOfValues.remove(watch);
    stalled.remove(watch);
    pool.unreserve(watch);
    pool.acknowledged(watch, watch.unacknowledgedBytes);
    keep(watch, null);
    count(watch, -1);
  }

  private void end(Watch watch, WatchEvent last) {
    remove(watch);
    deliveries.add(new Delivery(watch.owner, last));
  }

  private void fail(Watch watch, CorruptValueException failure) {
    end(watch, new WatchEvent.Ended(watch.id, failure.getMessage(), Refusal.VALUE_CORRUPT));
  }

  private void settle(Watch watch) {
    if (watch.next > dispatcher.revision()) {
      pool.unreserve(watch);
      watch.state = State.LIVE;
    } else {
      lag(watch);
    }
  }

  private void lag(Watch watch) {
    watch.state = State.LAGGING;
    lagging.add(watch);
  }

  /** Gives the watch a cursor to keep between polls, or none. */
  private void keep(Watch watch, RevisionCursor cursor) {
    if (watch.cursor != null) {
      cursors.compute(watch.cursor.revision(), (revision, count) -> count == 1 ? null : count - 1);
    }
    watch.cursor = cursor;
    if (cursor != null) {
      cursors.merge(cursor.revision(), 1, Integer::sum);
    }
  }

  /** Reserves room for a delivery of this revision; if there is none, the watch waits for it. */
  private boolean makeRoom(Watch watch, long revision, long bytes) {
    boolean hasRoom = reserve(watch, bytes);
    if (!hasRoom) {
      awaitRoom(watch, revision, bytes);
    }
    return hasRoom;
  }

  private boolean reserve(Watch watch, long bytes) {
    return watch.credit > 0 && pool.reserve(watch, bytes);
  }

  private void awaitRoom(Watch watch, long revision, long bytes) {
    if (watch.state == State.LIVE) {
      watch.waitsSinceNanos = nowNanos;
    }
    watch.next = revision;
    if (watch.credit > 0 && watch.unacknowledgedBytes == 0) {
      watch.state = State.QUEUED;
      pool.enqueue(watch, bytes);
    } else {
      watch.state = State.STALLED;
      stalled.add(watch);
    }
  }

  private void deliver(Watch watch, WatchEvent.Changes changes) {
    if (watch.unacknowledgedBytes == 0) {
      watch.waitsSinceNanos = nowNanos;
    }
    watch.credit -= changes.bytes();
    pool.delivered(watch, changes.bytes());
    deliveries.add(new Delivery(watch.owner, changes));
  }

  /** Those that are behind and could read on find out by themselves. */
  private void endCompacted() {
    if (compactRevisionSeen == store.compactRevision()) {
      return;
    }
    compactRevisionSeen = store.compactRevision();
    for (Watch watch : pool.hasQueue() ? all() : List.copyOf(stalled)) {
      if (watch.state != State.LIVE && watch.next < compactRevisionSeen) {
        endCompacted(watch);
      }
    }
  }

  private void endCompacted(Watch watch) {
    end(watch, new WatchEvent.Compacted(watch.id, store.compactRevision()));
  }

  // ---- Watches that are behind

  private void catchUp(long bytesMax) {
    // Fetched values are kept only briefly. So a watch stays in front until it has got on:
    // otherwise several could lose their values to each other for ever.
    PollEffort fetched = new PollEffort(POLL_STEPS / 2, bytesMax / 2 + 1);
    for (Watch watch : shortOfValues.isEmpty() ? List.<Watch>of() : List.copyOf(shortOfValues)) {
      if (!fetched.isLeft()) {
        break;
      }
      RevisionCursor cursor = watch.cursor;
      int position = cursor.position();
      takeTurn(watch, fetched);
      if (watch.cursor != cursor || cursor.position() != position || !cursor.isWaiting()) {
        shortOfValues.remove(watch);
        if (watch.cursor != null && watch.cursor.isWaiting()) {
          shortOfValues.add(watch);
        }
      }
    }
    PollEffort effort = new PollEffort(POLL_STEPS / 2, bytesMax / 2 + 1);
    while (!lagging.isEmpty() && effort.isLeft()) {
      Watch watch = lagging.iterator().next();
      List<Watch> peers = watch.group.near(watch, lagging);
      // The peer that is furthest behind gets an extra turn, so that it catches up with the others.
      Watch last = Collections.min(peers, Comparator.comparingLong(peer -> peer.next));
      long next = watch.next;
      if (last.next < next) {
        lead(last, peers, effort);
      }
      if (watch.next == next && lagging.contains(watch)) {
        lead(watch, peers, effort);
      }
    }
  }

  /** Gives a watch a turn, and its peers the revisions that it has read for them. */
  private void lead(Watch leader, List<Watch> peers, PollEffort poll) {
    long from = leader.next;
    int before = deliveries.size();
    lagging.remove(leader);
    takeTurn(leader, poll);
    // At the compact revision, whether previous items are known depends on the watch.
    if (peers.size() == 1 || from <= store.compactRevision()) {
      return;
    }
    List<WatchEvent.Changed> read = new ArrayList<>();
    for (Delivery delivery : deliveries.subList(before, deliveries.size())) {
      if (!(delivery.event() instanceof WatchEvent.Changed changed)
          || limits.needsParts(changed.changes().size(), changed.bytes())) {
        return;
      }
      read.add(changed);
    }
    for (Watch peer : peers) {
      if (peer.next >= from
          && peer.next < leader.next
          && peer.cursor == null
          && lagging.remove(peer)) {
        poll.spend(read.size(), 0);
        follow(peer, read, leader.next);
      }
    }
  }

  /** Delivers what another watch of the same keys has read, which is all below {@code end}. */
  private void follow(Watch watch, List<WatchEvent.Changed> read, long end) {
    watch.found = null;
    for (WatchEvent.Changed each : read) {
      if (each.revision() >= watch.next) {
        if (!makeRoom(watch, each.revision(), each.bytes())) {
          return;
        }
        deliver(
            watch, new WatchEvent.Changed(watch.id, each.revision(), each.changes(), each.bytes()));
      }
    }
    watch.next = end;
    settle(watch);
  }

  private void takeTurn(Watch watch, PollEffort poll) {
    poll.spend(1, 0);
    if (watch.next < store.compactRevision()) {
      endCompacted(watch);
    } else if (watch.cursor == null
        && watch.found == null
        && store.newestRevision(watch.keys.range()) < watch.next) {
      watch.next = Math.max(watch.next, dispatcher.revision() + 1); // Nothing to find on the way.
      settle(watch);
    } else {
      HistoryWalk walk = new HistoryWalk(store, watch, dispatcher.revision(), poll);
      readOn(watch, walk, poll.part(TURN_STEPS, TURN_BYTES));
    }
  }

  private void readOn(Watch watch, HistoryWalk walk, PollEffort turn) {
    RevisionCursor cursor = watch.cursor;
    keep(watch, null);
    ChangeReader reader = cursor == null ? store.changesAfter(watch.next - 1) : cursor.reader();
    try {
      while (turn.isLeft() && (cursor != null || walk.advance(reader))) {
        if (cursor == null) {
          cursor = new RevisionCursor(watch, reader, walk.found(), limits);
        }
        if (!cursor.measure(turn, corrupt)) {
          break;
        }
        if (!deliverAll(watch, cursor, turn)) {
          break;
        }
        cursor = null;
        watch.next = reader.revision() + 1;
      }
    } catch (CorruptValueException e) {
      corrupt = cursor.corrupt();
      fail(watch, e);
      return;
    }
    if (cursor == null) {
      watch.next = Math.max(watch.next, reader.revision() + 1); // Revision 1 has no changes.
      settle(watch);
    } else {
      pause(watch, cursor, walk, turn);
    }
  }

  /** Delivers what is left of a measured revision; false if the watch cannot go on now. */
  private boolean deliverAll(Watch watch, RevisionCursor cursor, PollEffort turn) {
    while (!cursor.isDone()) {
      if (!cursor.plan(turn)
          || !makeRoom(watch, cursor.revision(), cursor.plannedBytes())
          || !cursor.load(turn)) {
        return false;
      }
      deliver(watch, cursor.take());
    }
    return true;
  }

  /** Ends the turn of a watch within a revision. */
  private void pause(Watch watch, RevisionCursor cursor, HistoryWalk walk, PollEffort turn) {
    watch.next = cursor.revision();
    if (watch.state == State.LAGGING || cursor.reader().size() > 1) {
      keep(watch, cursor);
    }
    if (cursor.isWaiting()) {
      waiting = true;
      shortOfValues.add(watch);
      ChangeReader ahead = cursor.reader().copy(); // What it needs next is fetched with it.
      while (turn.isLeft() && walk.advance(ahead)) {
        RevisionCursor.prefetch(watch, ahead, walk.found(), turn);
      }
    } else if (watch.state == State.LAGGING) {
      lagging.add(watch);
    }
  }

  // ---- Watches that are up to date

  private void dispatch(long bytesMax) {
    PollEffort effort = new PollEffort(POLL_STEPS, bytesMax);
    boolean lacksValues =
        !pacing.isPaused()
            && !dispatcher.dispatch(effort, group -> serve(group, effort))
            && !pacing.isPaused();
    waiting |= lacksValues;
    isBehind = !lacksValues && hasBacklog();
  }

  private boolean hasBacklog() {
    return store.revision() - dispatcher.completeRevision() > BACKLOG_REVISIONS_MAX;
  }

  /**
   * Gives the watches of a group the dispatched revision; false if some wait for values or for the
   * end of a pause.
   */
  private boolean serve(WatchGroup group, PollEffort effort) {
    boolean plain = serve(group, false, effort);
    return serve(group, true, effort) && plain;
  }

  /** Serves those with, or those without previous items. They share one list of changes. */
  private boolean serve(WatchGroup group, boolean previous, PollEffort effort) {
    long revision = dispatcher.revision();
    Span found = group.found;
    long bytes = found.bytes(previous);
    boolean isLarge = found.reach() > TURN_STEPS || limits.needsParts(found.changes(), bytes);
    List<Change> changes = null;
    CorruptValueException failure = null;
    for (Watch watch = group.first; watch != null; watch = watch.behind) {
      if (watch.state != State.LIVE || watch.next > revision || watch.previous != previous) {
        continue;
      }
      effort.spend(1, 0);
      if (isLarge) {
        watch.next = revision;
        watch.waitsSinceNanos = nowNanos;
        keep(watch, new RevisionCursor(watch, dispatcher.fork(), found.in(revision), limits));
        lag(watch);
        continue;
      }
      if (!reserve(watch, bytes)) {
        if (pacing.shouldPause(watch, pool.usedBytes())) {
          pacing.pause(owners.keySet(), this::probe);
          return false;
        }
        awaitRoom(watch, revision, bytes);
        watch.found = found.in(revision);
        continue;
      }
      try {
        changes =
            changes == null && failure == null ? dispatcher.load(group, previous, effort) : changes;
      } catch (CorruptValueException e) {
        failure = e;
      }
      if (failure != null) {
        fail(watch, failure);
      } else if (changes == null) {
        return false;
      } else {
        watch.next = revision + 1;
        deliver(watch, new WatchEvent.Changed(watch.id, revision, changes, bytes));
        pacing.dispatched(watch, bytes);
      }
    }
    return true;
  }

  private void probe(Object owner) {
    deliveries.add(new Delivery(owner, new WatchEvent.Probe()));
  }
}
