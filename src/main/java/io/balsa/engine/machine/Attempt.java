package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One attempt at a command or query: reads the store beneath the attempt's own writes, and counts
 * both against the {@link MachineLimits}.
 *
 * <p>To end the attempt early it throws an error through the application's code. That code may
 * catch it, so the reason is kept here, and overrides whatever the code returns.
 */
final class Attempt {
  private static final class Abandoned extends Error {
    private static final long serialVersionUID = 1L;

    Abandoned() {
      super("this attempt is abandoned; a machine must not catch errors", null, false, false);
    }
  }

  private final PinnedReader reader;
  private final Object lock;
  private final BooleanSupplier isClosed; // Under the lock.
  private final Thread thread = Thread.currentThread();
  private final StagedWrites writes;
  private int lookups;
  private int keys;
  private long bytes;
  private boolean isOver;
  private boolean needsValues;
  private String excess; // The limit that was exceeded, or null.
  private Throwable failure; // Of the store, or null.

  Attempt(PinnedReader reader, Object lock, BooleanSupplier isClosed, StagedWrites writes) {
    this.reader = reader;
    this.lock = lock;
    this.isClosed = isClosed;
    this.writes = writes;
  }

  boolean needsValues() {
    return needsValues;
  }

  String excess() {
    return excess;
  }

  Throwable failure() {
    return failure;
  }

  StagedWrites writes() {
    return writes;
  }

  /** The application's code has returned. */
  void end() {
    isOver = true;
  }

  /** Null if the key does not exist. */
  Bytes get(Bytes key) {
    return scan(KeyRange.of(key), 1).get(key);
  }

  /** The first keys of a range, with their values. */
  SortedMap<Bytes, Bytes> scan(KeyRange range, int limit) {
    checkOpen();
    within(++lookups, MachineLimits.LOOKUPS, "lookups");
    SortedMap<Bytes, Optional<Bytes>> staged = writes.within(range);
    // One key beyond the limit shows that it is exceeded.
    int wanted = Math.min(limit, MachineLimits.READ_KEYS - keys + 1);

    TreeMap<Bytes, Integer> lengths = new TreeMap<>();
    for (PinnedReader.Found found : search(range, wanted + staged.size())) {
      lengths.put(found.key(), found.valueLength());
    }
    staged.forEach(
        (key, value) -> lengths.compute(key, (same, old) -> value.map(Bytes::length).orElse(null)));
    while (lengths.size() > wanted) {
      lengths.pollLastEntry();
    }
    keys += lengths.size();
    lengths.forEach((key, length) -> bytes += key.length() + length);
    within(keys, MachineLimits.READ_KEYS, "keys read");
    within(bytes, MachineLimits.READ_BYTES, "bytes read");
    return values(lengths.keySet(), staged);
  }

  private List<PinnedReader.Found> search(KeyRange range, int limit) {
    PinnedReader.Search search = reader.search(range, limit);
    while (!locked(() -> search.step(Effort.step()))) {
      Thread.yield(); // To a replica that waits for the lock.
    }
    return search.found();
  }

  private SortedMap<Bytes, Bytes> values(Set<Bytes> found, Map<Bytes, Optional<Bytes>> staged) {
    SortedMap<Bytes, Bytes> values = new TreeMap<>();
    for (Bytes key : found) {
      if (staged.containsKey(key)) {
        values.put(key, staged.get(key).orElseThrow());
      } else if (needsValues) {
        locked(
            () -> {
              reader.want(key);
              return null;
            });
      } else {
        Bytes value = locked(() -> reader.value(key));
        needsValues = value == null;
        values.put(key, value);
      }
    }
    checkOpen();
    return values;
  }

  /** A failure in the store is this member's, so it must not become a refusal. */
  private <T> T locked(Supplier<T> read) {
    synchronized (lock) {
      if (!isClosed.getAsBoolean()) {
        try {
          return read.get();
        } catch (RuntimeException | Error e) {
          failure = e;
        }
      }
    }
    throw new Abandoned();
  }

  void put(Bytes key, Bytes value) {
    checkOpen();
    writes.put(key, value);
    checkWrites();
  }

  void delete(Bytes key) {
    checkOpen();
    writes.delete(key);
    checkWrites();
  }

  private void checkWrites() {
    within(writes.keys(), MachineLimits.WRITTEN_KEYS, "keys written");
    within(writes.bytes(), MachineLimits.WRITTEN_BYTES, "bytes written");
  }

  void within(long count, long limit, String what) {
    if (count > limit) {
      excess = excess == null ? Text.format("more than %d %s", limit, what) : excess;
      throw new Abandoned();
    }
  }

  void checkOpen() {
    if (isOver || Thread.currentThread() != thread) {
      throw new IllegalStateException(
          "a machine's state is valid only during the call that received it, on that thread");
    }
    if (needsValues || excess != null || failure != null) {
      throw new Abandoned();
    }
  }
}
