package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Compares the order of the source's queues with their order in the destination.
 *
 * <p>A queue is the leased keys that have one prefix up to their last slash, ordered by create
 * revision. Locks and elections are such queues, and the oldest key is the holder. Keys that the
 * source created in one transaction have no order among themselves.
 */
final class Queues {
  private static final long VALUE_BYTES_MAX = 16 << 20;
  private static final long MISSING = Long.MAX_VALUE;

  /**
   * A key of a queue in the source.
   *
   * @param hasValue false if the value was dropped to save memory, and must be read again
   * @param copyRevision the key's create revision in the destination
   */
  record Entry(KeyValue pair, boolean hasValue, long copyRevision) {
    boolean isMissing() {
      return copyRevision == MISSING;
    }
  }

  private final Map<ByteString, List<Entry>> queues = new LinkedHashMap<>();
  private long valueBytes;

  static boolean isQueued(KeyValue pair) {
    return pair.getLease() != 0 && !prefix(pair.getKey()).isEmpty();
  }

  /** The key up to and including its last slash; empty if the key has no slash. */
  static ByteString prefix(ByteString key) {
    int end = key.size();
    while (end > 0 && key.byteAt(end - 1) != '/') {
      end--;
    }
    return key.substring(0, end);
  }

  /**
   * Records a queued key of the source.
   *
   * @param copy the same key in the destination, or null if the destination lacks it
   */
  void add(KeyValue pair, KeyValue copy) {
    boolean hasValue = valueBytes + pair.getValue().size() <= VALUE_BYTES_MAX;
    KeyValue kept = hasValue ? pair : pair.toBuilder().clearValue().build();
    valueBytes += kept.getValue().size();
    queues
        .computeIfAbsent(prefix(pair.getKey()), prefix -> new ArrayList<>())
        .add(new Entry(kept, hasValue, copy == null ? MISSING : copy.getCreateRevision()));
  }

  /** The queued keys of the source. Their values may be missing. */
  List<KeyValue> pairs() {
    return queues.values().stream().flatMap(List::stream).map(Entry::pair).toList();
  }

  /** The leases of the keys that the destination lacks. */
  List<Long> leasesOfMissingKeys() {
    return queues.values().stream()
        .flatMap(List::stream)
        .filter(Entry::isMissing)
        .map(entry -> entry.pair().getLease())
        .toList();
  }

  /** The keys that the destination has, but not behind all the keys that precede them. */
  List<ByteString> misplaced() {
    List<ByteString> misplaced = new ArrayList<>();
    for (List<Entry> queue : queues.values()) {
      long newest = 0;
      for (List<Entry> place : places(queue, lease -> false)) {
        for (Entry entry : place) {
          if (entry.copyRevision() <= newest) {
            misplaced.add(entry.pair().getKey());
          }
        }
        newest = Math.max(newest, last(place).copyRevision());
      }
    }
    return misplaced;
  }

  /**
   * Plans the repair, in rounds that must be written in order. A round has the keys for the next
   * place of each queue. A key can only join at the end of its queue, so all keys behind a missing
   * or misplaced key are created again. A queue's oldest key is never created again.
   *
   * @param isLive tests the lease of a missing key, which is left out if its lease has ended
   */
  List<List<Entry>> repair(LongPredicate isLive) {
    List<List<Entry>> rounds = new ArrayList<>();
    for (List<Entry> queue : queues.values()) {
      int round = 0;
      long newest = 0;
      for (List<Entry> place : places(queue, isLive)) {
        long ahead = newest;
        List<Entry> wrong =
            place.stream()
                .filter(each -> each.isMissing() || each.copyRevision() <= ahead)
                .toList();
        if (wrong.isEmpty()) {
          newest = last(place).copyRevision();
          continue;
        }
        newest = Long.MAX_VALUE; // The repaired keys will be newer than all existing keys.
        if (round == rounds.size()) {
          rounds.add(new ArrayList<>());
        }
        rounds.get(round++).addAll(wrong);
      }
    }
    return rounds;
  }

  /** Groups a queue's keys by their create revision in the source, oldest first. */
  private static List<List<Entry>> places(List<Entry> queue, LongPredicate includesMissing) {
    queue.sort(
        Comparator.<Entry>comparingLong(entry -> entry.pair().getCreateRevision())
            .thenComparingLong(Entry::copyRevision));
    List<List<Entry>> places = new ArrayList<>();
    long revision = 0;
    for (Entry entry : queue) {
      if (entry.isMissing() && !includesMissing.test(entry.pair().getLease())) {
        continue;
      }
      if (entry.pair().getCreateRevision() != revision) {
        revision = entry.pair().getCreateRevision();
        places.add(new ArrayList<>());
      }
      last(places).add(entry);
    }
    return places;
  }

  private static <T> T last(List<T> list) {
    return list.get(list.size() - 1);
  }
}
