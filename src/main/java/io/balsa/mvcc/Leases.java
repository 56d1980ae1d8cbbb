package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.lease.Lease;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which leases there are and which keys hang on them. */
final class Leases {
  private static final class Entry {
    private final long id;
    private final long ttlSeconds;
    private final long emptySeconds;
    private long renewals;
    private long remainingSeconds;
    private long owner;
    private long keyBytes;
    private final TreeSet<Bytes> keys = new TreeSet<>();

    Entry(Lease lease) {
      id = lease.id();
      ttlSeconds = lease.ttlSeconds();
      emptySeconds = lease.emptySeconds();
      renewals = lease.renewals();
      remainingSeconds = lease.remainingSeconds();
      owner = lease.owner();
    }

    Lease lease() {
      return new Lease(id, ttlSeconds, renewals, remainingSeconds, owner, emptySeconds);
    }

    boolean isDroppable() {
      return emptySeconds != 0 && keys.isEmpty();
    }
  }

  // Estimates for a heap below 32 GB; a lease with the clock that each member keeps for it.
  private static final long LEASE_BYTES = 320;
  private static final long DROP_TIMER_BYTES = 144; // A droppable lease has a second clock.
  private static final long KEY_PLACE_BYTES = 40; // Without the key, which counts once.
  private static final long LISTED_KEY_BYTES = 64; // In an answer, beside its own.

  private final Map<Long, Entry> entries = new TreeMap<>();
  private final Set<Long> emptied = new LinkedHashSet<>(); // See takeEmptied.
  private long droppableCount;
  private long attachedKeys;
  private long attachedKeyBytes; // Of the copies that the entries hold.
  // Counts all grants and renewals, and so makes every value of Lease.renewals unique.
  private long sequence;

  int size() {
    return entries.size();
  }

  long attachedKeys() {
    return attachedKeys;
  }

  /** The estimated heap, in bytes. */
  long bytes() {
    return entries.size() * LEASE_BYTES + attachedKeys * KEY_PLACE_BYTES;
  }

  /** The heap that it really takes: each attached key is a copy. */
  long heapBytes() {
    return bytes() + attachedKeyBytes + droppableCount * DROP_TIMER_BYTES;
  }

  long sequence() {
    return sequence;
  }

  void restoreSequence(long value) {
    sequence = value;
  }

  boolean contains(long id) {
    return entries.containsKey(id);
  }

  /** The lease, or null. */
  Lease get(long id) {
    Entry entry = entries.get(id);
    return entry == null ? null : entry.lease();
  }

  /** All leases in the order of their ids. */
  List<Lease> all() {
    List<Lease> all = new ArrayList<>(entries.size());
    for (Entry entry : entries.values()) {
      all.add(entry.lease());
    }
    return all;
  }

  /** The keys attached, in order; none if there is no such lease. */
  List<Bytes> keys(long id) {
    Entry entry = entries.get(id);
    return entry == null ? List.of() : List.copyOf(entry.keys);
  }

  /** The heap of a list of a lease's keys; 0 if there is no such lease. */
  long keyBytes(long id) {
    Entry entry = entries.get(id);
    return entry == null ? 0 : entry.keyBytes;
  }

  /** The lowest key attached to a lease that exists, or null. */
  Bytes firstKey(long id) {
    return keyFrom(id, Bytes.EMPTY);
  }

  /** Returns a lease's lowest key at or above {@code from}; null also if there is no such lease. */
  Bytes keyFrom(long id, Bytes from) {
    Entry entry = entries.get(id);
    return entry == null ? null : entry.keys.ceiling(from);
  }

  /** Whether this lease was marked at its grant, and has no keys. */
  boolean isDroppable(long id) {
    Entry entry = entries.get(id);
    return entry != null && entry.isDroppable();
  }

  /** Returns the droppable leases that have become so since the last call. */
  List<Lease> takeEmptied() {
    List<Lease> taken = emptied.stream().map(this::get).toList();
    emptied.clear();
    return taken;
  }

  Lease grant(long id, long ttlSeconds, long emptySeconds) {
    return restore(new Lease(id, ttlSeconds, ++sequence, ttlSeconds, 0, emptySeconds));
  }

  Lease restore(Lease lease) {
    Entry entry = new Entry(lease);
    entries.put(lease.id(), entry);
    addIfDroppable(entry);
    return lease;
  }

  Lease renew(long id) {
    Entry entry = entries.get(id);
    entry.renewals = ++sequence;
    entry.remainingSeconds = entry.ttlSeconds;
    return entry.lease();
  }

  void record(long id, long remainingSeconds) {
    entries.get(id).remainingSeconds = remainingSeconds;
  }

  void own(long id, long owner) {
    entries.get(id).owner = owner;
  }

  /** Its keys must be detached. */
  void end(long id) {
    removeIfDroppable(entries.remove(id));
  }

  /** A lease of 0, or one that has ended, is none. */
  void attach(long id, Bytes key) {
    Entry entry = id == 0 ? null : entries.get(id);
    if (entry == null) {
      return;
    }
    removeIfDroppable(entry);
    if (entry.keys.add(key)) {
      attachedKeys++;
      entry.keyBytes += LISTED_KEY_BYTES + key.length();
      attachedKeyBytes += Version.heapBytes(key.length());
    }
  }

  void detach(long id, Bytes key) {
    Entry entry = id == 0 ? null : entries.get(id);
    if (entry != null && entry.keys.remove(key)) {
      attachedKeys--;
      entry.keyBytes -= LISTED_KEY_BYTES + key.length();
      attachedKeyBytes -= Version.heapBytes(key.length());
      addIfDroppable(entry);
    }
  }

  private void addIfDroppable(Entry entry) {
    if (entry.isDroppable()) {
      droppableCount++;
      emptied.add(entry.id);
    }
  }

  private void removeIfDroppable(Entry entry) {
    if (entry.isDroppable()) {
      droppableCount--;
      emptied.remove(entry.id);
    }
  }
}
