package io.balsa.client.scope;

import io.balsa.client.core.Scheduler;
import io.balsa.client.partition.PartitionRanges;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the partitions that an instance should work and does not, and warns if that lasts. Each
 * partition is in one instance's share, so exactly one instance reports it. A partition counts as
 * worked while its work runs, and during the pause after a normal return.
 *
 * <p>This class is confined to the client's scheduler, except for {@link #name}, {@link #count} and
 * {@link #ownedCount}.
 */
final class UnworkedPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(UnworkedPartitions.class);
  private static final long WARNING_MILLIS = 30_000;
  // The pause after a normal return, and some time to get the lock again.
  private static final long PAUSE_MILLIS_MAX = RoutineLoop.PAUSE_MILLIS + 4_000;

  private final Scheduler scheduler;
  private final String name;
  private final BitSet worked = new BitSet();
  private final Map<Integer, Scheduler.Pending> pauses = new HashMap<>(); // By partition.
  private BitSet share; // Null while it is unknown.
  private BitSet suspects = new BitSet(); // Unworked ever since the timer was set.
  private final BitSet reported = new BitSet();
  private Scheduler.Pending timer; // Null unless it is set.
  private boolean isClosed;
  private volatile OptionalInt count = OptionalInt.empty();
  private volatile int ownedCount;

  UnworkedPartitions(Scheduler scheduler, String name) {
    this.scheduler = scheduler;
    this.name = name;
  }

  String name() {
    return name;
  }

  /** Returns how many partitions are unworked, or empty while the share is unknown. */
  OptionalInt count() {
    return count;
  }

  /** Returns how many partitions the instance works, in its share or not. */
  int ownedCount() {
    return ownedCount;
  }

  /** Notes which partitions the instance should work. */
  void expect(BitSet partitions) {
    share = partitions;
    update();
  }

  /** Notes that the instance has lost its presence, and so does not know who works what. */
  void loseTrack() {
    expect(null);
  }

  void began(int partition) {
    setWorked(partition, true);
  }

  /** Notes that the work has returned normally, and so should soon begin again. */
  void returned(int partition) {
    pauses.put(partition, scheduler.after(PAUSE_MILLIS_MAX, () -> ended(partition)));
  }

  void ended(int partition) {
    setWorked(partition, false);
  }

  private void setWorked(int partition, boolean isWorked) {
    Scheduler.Pending pause = pauses.remove(partition);
    if (pause != null) {
      pause.cancel();
    }
    worked.set(partition, isWorked);
    ownedCount = worked.cardinality();
    update();
  }

  void close() {
    isClosed = true;
    update();
  }

  private void update() {
    BitSet unworked = share == null || isClosed ? new BitSet() : (BitSet) share.clone();
    unworked.andNot(worked);
    count = share == null ? OptionalInt.empty() : OptionalInt.of(unworked.cardinality());
    suspects.and(unworked);
    reported.and(unworked);
    if (timer != null && suspects.isEmpty()) {
      timer.cancel();
      timer = null;
    }
    unworked.andNot(reported);
    if (timer == null && !unworked.isEmpty()) {
      suspects = unworked;
      timer = scheduler.after(WARNING_MILLIS, this::warn);
    }
  }

  private void warn() {
    LOG.warn(
        "nobody has worked some partitions for {} s; balsa partition list shows who holds them partitions={} unworked={}",
        WARNING_MILLIS / 1_000,
        name,
        PartitionRanges.format(suspects));
    reported.or(suspects);
    suspects.clear();
    update();
  }
}
