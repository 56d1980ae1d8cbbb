package io.balsa.raft;

import io.balsa.raft.log.MemoryStorage;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A storage that can move its older entries to a disk, and loads them when the test says so. */
public final class LateStorage extends MemoryStorage {
  /** The loads under way: for each member, the first index. */
  public final TreeMap<Long, Long> loads = new TreeMap<>();

  /** Whether the newest snapshot is not to be had. */
  public boolean withholdsSnapshot;

  private final List<Entry> disk = new ArrayList<>(); // Ends just before the first index.

  /** Moves the entries up to {@code index} to the disk. */
  public void evict(long index) {
    if (index >= firstIndex()) {
      disk.addAll(entries(firstIndex(), index + 1, Long.MAX_VALUE));
      super.compact(index);
    }
  }

  @Override
  public boolean compact(long index) {
    disk.clear();
    return super.compact(index);
  }

  @Override
  public void applySnapshot(Snapshot newer) {
    disk.clear();
    super.applySnapshot(newer);
  }

  @Override
  public Optional<Snapshot> snapshot() {
    return withholdsSnapshot ? Optional.empty() : super.snapshot();
  }

  @Override
  public boolean load(long member, long index) {
    if (index < firstIndex() - disk.size()) {
      return false;
    }
    loads.putIfAbsent(member, index);
    return true;
  }

  /**
   * Ends the load for a member with at most {@code count} entries, or with none if they are gone.
   */
  public boolean finishLoad(RawNode node, long member, int count) {
    Long index = loads.remove(member);
    int from = index == null ? -1 : (int) (index - firstIndex() + disk.size());
    if (from >= 0) {
      node.entriesLoaded(member, disk.subList(from, Math.min(disk.size(), from + count)));
    }
    return from >= 0;
  }
}
