package io.balsa.engine.replica.snapshot;

import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.Relocation;
import io.balsa.mvcc.Store;
import io.balsa.storage.values.ValueRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Frees the disk space of values that cannot be read any more.
 *
 * <p>Now and then it walks along all values that can be reached ({@link Relocation}) and counts
 * what is alive in each segment. The next walk moves the values out of segments that are mostly
 * dead. Those in which a walk has found nothing are retired, and deleted later.
 *
 * <p>While clients write, it waits until much is dead, so that little is moved. It is
 * <b>thorough</b> when no value has come or gone for a while, or the disk is full: it begins at a
 * sixteenth of that, includes the segment that is being written, and moves more for the same gain.
 *
 * <p><b>When a retired segment may be deleted.</b> Whoever begins to read the state after the walk
 * finds no place in the segment. So it goes when everything is over that was begun before:
 *
 * <ul>
 *   <li>Snapshots on the disk. The member may start from any that is kept. The disk writer says
 *       which is the oldest after it has marked a newer one in the log. Once that one holds more of
 *       the log than was applied when the segment was retired, all of them were begun later. So
 *       they are if it holds just as much, and was taken again without the segment. It does not
 *       matter whether a snapshot was taken here or came from the leader: that one has segments of
 *       its own. When a member starts anew, all segments that its snapshot does not name are
 *       retired, and the same rule holds from then on.
 *   <li>Backups and hashes that are under way, and watches that are behind. Each is known by the
 *       revision at which it reads or was begun.
 * </ul>
 *
 * <p>While other members read snapshots that were opened before, the value keeper puts the deletion
 * off.
 */
final class ValueSweep {
  private static final int STEP_VERSIONS = 2_000;
  // Neither walking nor moving must be felt. A walk takes less than a tenth of the thread's time.
  // Moving may write as much as clients do, and this much more at each tick.
  private static final int TICK_VERSIONS = 20_000;
  private static final long TICK_BYTES = 4 << 20;
  private static final long STEP_BYTES = 256 << 10;
  private static final long ALLOWED_BYTES_MAX = 8 << 20;
  // Where clients overwrite much, the next compaction leaves little of what would be moved now.
  private static final long PATIENCE_NANOS = 10_000_000_000L;
  private static final long IDLE_NANOS = 10_000_000_000L;
  private static final int THOROUGH_DIVISOR = 16;
  // A segment is worth moving if one in so many of its bytes is dead.
  private static final int IDLE_DEAD_ONE_IN = 4;
  private static final int FULL_DEAD_ONE_IN = 8;

  /** A complete segment, and how much of it the last walk found alive. */
  private record Counted(long segment, long length, long alive) {
    long dead() {
      return length - alive;
    }
  }

  /**
   * Segments that were retired when this entry was the last one applied.
   *
   * @param movedBytes of their values, which take space twice until they are deleted
   */
  private record Retired(
      List<Long> segments, long bytes, long movedBytes, long applied, long revision) {}

  /** What a walk found in the segments that were complete at its start. */
  private static final class Census implements Relocation.Places {
    private final long[] segments;
    private final long[] lengths;
    private final long[] alive;
    private final boolean[] leaving;
    private boolean moves;
    private long movedBytes;
    private long aliveElsewhere;

    Census(SortedMap<Long, Long> complete, List<Long> sparse) {
      segments = complete.keySet().stream().mapToLong(Long::longValue).toArray();
      lengths = complete.values().stream().mapToLong(Long::longValue).toArray();
      alive = new long[segments.length];
      leaving = new boolean[segments.length];
      sparse.forEach(segment -> leaving[Arrays.binarySearch(segments, segment)] = true);
      moves = !sparse.isEmpty();
    }

    @Override
    public boolean mustLeave(long place) {
      int at = moves ? find(place) : -1;
      return at >= 0 && leaving[at];
    }

    @Override
    public void found(long place, int length) {
      int at = find(place);
      if (at >= 0) {
        alive[at] += ValueRecord.sizeOf(length);
      } else {
        aliveElsewhere += ValueRecord.sizeOf(length);
      }
    }

    private int find(long place) {
      return Arrays.binarySearch(segments, ValueRecord.segment(place));
    }

    long aliveBytes() {
      return Arrays.stream(alive).sum() + aliveElsewhere;
    }
  }

  private final StoredValues values;
  private Relocation walk; // Null while none is under way.
  private Census census;
  private boolean isPaused; // It has values to move and must not do it now.
  private long movedEver;
  private int allowedVersions = TICK_VERSIONS; // Until the next tick.

  // What may be moved now, and what clients had written when that was counted last.
  private long allowedBytes;
  private long clientBytesAllowedFor;

  // What the last walk has found.
  private long aliveBytes;
  private List<Counted> counted = List.of(); // The emptiest first.
  private boolean hasCountedAll; // Also what was in the segment being written.
  private List<Long> sparse = List.of(); // So little is alive in them that it is worth moving.
  private long sparseDeadBytes;
  private long sparseAliveBytes;
  private long patienceNanos; // Until sparse segments are a reason for another walk.

  // As it was when the last walk began; at the start what needs none, because it is retired.
  private long clientBytesBefore;
  private long reachableBytesBefore;

  // As of the last tick.
  private boolean isDiskFull;

  private long uncountedBytes; // Dead, and not known to a walk; only where it is thorough.
  private long tickClientBytes;
  private long tickReachableBytes;
  private long idleNanos;
  private long tickNanos;
  private long unreviewedNanos;
  private long freeBytes;
  private boolean hasTicked; // Since the last step.
  private boolean hasEverTicked;

  private final Deque<Retired> retired = new ArrayDeque<>();
  private long oldestSnapshot; // The index of the oldest one that is kept; 0 while it is not known.

  /** Segments in which the initial state has no values are dead. */
  ValueSweep(StoredValues values, StateMachine state) {
    this.values = values;
    this.clientBytesAllowedFor = clientBytes();
    retired(values.retiredSegments(), 0, state);
    this.clientBytesBefore = retired.stream().mapToLong(Retired::bytes).sum();
  }

  private void retired(SortedMap<Long, Long> segments, long movedBytes, StateMachine state) {
    if (!segments.isEmpty()) {
      long bytes = StoredValues.bytes(segments);
      long revision = state.store().revision();
      retired.add(
          new Retired(
              List.copyOf(segments.keySet()),
              bytes,
              movedBytes,
              state.applied().index(),
              revision));
    }
  }

  /**
   * A snapshot of the leader has replaced the state.
   *
   * @param segments of the old state, retired with it
   */
  void replaced(SortedMap<Long, Long> segments, StateMachine old) {
    retired(segments, 0, old);
    counted = List.of();
    sparse = List.of();
    sparseDeadBytes = 0;
  }

  /** All bytes that clients ever added, without moved values. */
  private long clientBytes() {
    return values.bytesEver() - movedEver;
  }

  /** What the values that can be reached take on the disk. */
  private static long reachableBytes(Store store) {
    return store.valueBytes() + store.values() * ValueRecord.sizeOf(0);
  }

  /** Time passes, with a disk in this condition. */
  void tick(boolean isFull, long diskFreeBytes, long nowNanos) {
    long elapsedNanos = hasEverTicked ? nowNanos - tickNanos : 0;
    hasEverTicked = true;
    tickNanos = nowNanos;
    unreviewedNanos += elapsedNanos;
    isDiskFull = isFull;
    freeBytes = diskFreeBytes;
    hasTicked = true;
    allowedVersions = TICK_VERSIONS;
    allow(TICK_BYTES);
    patienceNanos = Math.max(0, patienceNanos - elapsedNanos);
  }

  private void allow(long bytes) {
    allowedBytes = Math.min(allowedBytes + bytes, ALLOWED_BYTES_MAX);
  }

  // ---- Walking

  /**
   * Begins a walk if much may be dead, or does a step of the one that is under way.
   *
   * @param isSnapshotUnderWay whether one is written: it has begun with the names of all segments
   *     that its values lie in, so none is moved
   * @return whether a walk was under way; the next tick lets it go on
   */
  boolean step(StateMachine state, boolean isSnapshotUnderWay) {
    allow(clientBytes() - clientBytesAllowedFor);
    clientBytesAllowedFor = clientBytes();
    if (hasTicked) {
      hasTicked = false;
      review(state.store());
    }
    if (walk == null && isMuch(deadBytes(state.store()))) {
      begin(state.store());
    }
    isPaused =
        walk != null
            && census.moves
            && (isSnapshotUnderWay || allowedBytes <= 0 || values.isBehind());
    boolean isWalking = walk != null;
    if (hasWork()) {
      long before = values.bytesEver();
      boolean hasMore = walk.step(STEP_VERSIONS, STEP_BYTES);
      allowedVersions -= STEP_VERSIONS;
      long moved = values.bytesEver() - before;
      movedEver += moved;
      census.movedBytes += moved;
      allowedBytes -= moved;
      if (!hasMore) {
        end(state);
      }
    }
    return isWalking;
  }

  /** Whether the next step can do something without new input. */
  boolean hasWork() {
    return walk != null
        && !isPaused
        && allowedVersions > 0
        && !(walk.isWaiting() && values.isFetching());
  }

  /** Gives up the walk, because a snapshot is installed or the member stops. */
  void abandon() {
    walk = null;
    census = null;
  }

  private void review(Store store) {
    boolean isIdle =
        tickClientBytes == clientBytes() && tickReachableBytes == reachableBytes(store);
    idleNanos = isIdle ? idleNanos + unreviewedNanos : 0;
    unreviewedNanos = 0;
    tickClientBytes = clientBytes();
    tickReachableBytes = reachableBytes(store);
    uncountedBytes =
        isThorough() && !hasCountedAll
            ? StoredValues.bytes(values.segments()) - tickReachableBytes
            : 0;
    if (walk == null) {
      chooseSparse(store);
    } else if (sparseAliveBytes - census.movedBytes > movableBytes(store)) {
      census.moves =
          false; // Clients have taken the room. Values that find none stop the snapshots.
    }
  }

  /** What moved values may take of the disk: the snapshots and the log need room too. */
  private long movableBytes(Store store) {
    return (freeBytes - store.indexBytes()) / 2;
  }

  private boolean isThorough() {
    return isDiskFull || idleNanos >= IDLE_NANOS;
  }

  /** Chooses the segments that the next walk empties, as many as the disk has room for. */
  private void chooseSparse(Store store) {
    long room = movableBytes(store);
    for (Retired each : retired) {
      room -= each.movedBytes();
    }
    sparse = new ArrayList<>();
    sparseDeadBytes = 0;
    sparseAliveBytes = 0;
    for (Counted each : counted) {
      if (isSparse(each) && each.alive() <= room) {
        room -= each.alive();
        sparse.add(each.segment());
        sparseDeadBytes += each.dead();
        sparseAliveBytes += each.alive();
      }
    }
  }

  private boolean isSparse(Counted segment) {
    if (isDiskFull) {
      return segment.dead() >= segment.length() / FULL_DEAD_ONE_IN;
    }
    return segment.alive() < values.options().segmentBytes() / 2
        || (isThorough() && segment.dead() >= segment.length() / IDLE_DEAD_ONE_IN);
  }

  /** What is dead and worth a walk: what the last one has left to move, and what died since. */
  private long deadBytes(Store store) {
    long left = patienceNanos == 0 || isThorough() ? sparseDeadBytes : 0;
    return Math.max(uncountedBytes, left + diedBytes(store));
  }

  private long diedBytes(Store store) {
    return clientBytes() - clientBytesBefore + reachableBytesBefore - reachableBytes(store);
  }

  private boolean isMuch(long deadBytes) {
    long least = values.options().deadBytesMin();
    return deadBytes
        >= (isThorough() ? Math.max(1, least / THOROUGH_DIVISOR) : Math.max(least, aliveBytes / 4));
  }

  private void begin(Store store) {
    if (isThorough() && (!hasCountedAll || diedBytes(store) > 0)) {
      values.completeSegment();
    }
    hasCountedAll = isThorough();
    uncountedBytes = 0;
    census = new Census(values.completeSegments(), sparse);
    walk = new Relocation(store, census);
    clientBytesBefore = clientBytes();
    reachableBytesBefore = reachableBytes(store);
  }

  private void end(StateMachine state) {
    SortedMap<Long, Long> dead = new TreeMap<>();
    counted = new ArrayList<>();
    for (int i = 0; i < census.segments.length; i++) {
      if (census.alive[i] == 0) {
        dead.put(census.segments[i], census.lengths[i]);
      } else {
        counted.add(new Counted(census.segments[i], census.lengths[i], census.alive[i]));
      }
    }
    counted.sort(Comparator.comparingDouble(each -> (double) each.alive() / each.length()));
    aliveBytes = census.aliveBytes();
    patienceNanos = PATIENCE_NANOS;
    values.retire(dead.keySet());
    retired(dead, census.movedBytes, state);
    walk = null;
    census = null;
    chooseSparse(state.store());
  }

  // ---- Deleting

  /** The disk has no snapshots before this index. */
  void keptSnapshots(long oldest) {
    oldestSnapshot = oldest;
  }

  /**
   * Whether a snapshot should be taken so that segments can be deleted.
   *
   * @param applied the index that it would have
   */
  boolean wantsSnapshot(long applied) {
    long waitingBytes = 0;
    for (Retired each : retired) {
      if (each.applied() >= oldestSnapshot && each.applied() <= applied) {
        waitingBytes += each.bytes();
      }
    }
    return isMuch(waitingBytes);
  }

  /**
   * Deletes the retired segments that nothing names any more.
   *
   * @param revisionNeeded whoever is still reading has begun at this revision or later, or reads
   *     only from there on
   * @param newest as {@link Snapshots#newestAlone}
   */
  void delete(long revisionNeeded, Snapshots.Taken newest) {
    while (!retired.isEmpty()
        && !isInSnapshot(retired.element(), newest)
        && retired.element().revision() < revisionNeeded) {
      values.delete(retired.remove().segments());
    }
  }

  /** Whether a snapshot on the disk may name one of the segments. */
  private boolean isInSnapshot(Retired some, Snapshots.Taken newest) {
    boolean isOnlyNewestKept = oldestSnapshot > 0 && newest.index() == oldestSnapshot;
    return some.applied() >= oldestSnapshot
        && !(isOnlyNewestKept && !newest.namesAny(some.segments()));
  }

  /** Whether segments wait to be deleted. */
  boolean hasRetired() {
    return !retired.isEmpty();
  }
}
