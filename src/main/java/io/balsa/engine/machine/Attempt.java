package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * One attempt at a command or query: reads the store beneath the overlay and the attempt's own
 * writes, and counts reads and writes against the {@link MachineLimits}.
 *
 * <p>To end the attempt early it throws an error through the application's code. That code may
 * catch it, so the reason is kept here, and overrides whatever the code returns.
 */
final class Attempt {
  private static final int STACK_PROBE_FRAMES = 64;

  private static final class Abandoned extends Error {
    private static final long serialVersionUID = 1L;

    Abandoned() {
      super("this attempt is abandoned; a machine must not catch errors", null, false, false);
    }
  }

  private final MachineRun run;
  private final PinnedReader reader;
  private final Overlay overlay;
  private final Host host;
  private final Thread thread = Thread.currentThread();
  private final StagedWrites writes = new StagedWrites();
  private int lookups;
  private int keys;
  private long bytes;
  private boolean isOver;
  private boolean needsValues;
  private String excess; // The limit that was exceeded, or null.
  private RuntimeException failure; // Of the store, or null.
  private RuntimeException codecFailure; // The last one, or null.
  private String codecSubject;

  Attempt(MachineRun run, PinnedReader reader, Overlay overlay, Host host) {
    this.run = run;
    this.reader = reader;
    this.overlay = overlay;
    this.host = host;
  }

  /** Whether the host has stopped waiting for the disk. */
  boolean needsValues() {
    return needsValues;
  }

  String excess() {
    return excess;
  }

  RuntimeException failure() {
    return failure;
  }

  StagedWrites writes() {
    return writes;
  }

  /** The application's code has returned. */
  void end() {
    isOver = true;
  }

  /** Notes an exception of the codec, which is a bug unless the code catches it. */
  RuntimeException codecFailed(String subject, RuntimeException thrown) {
    codecSubject = subject;
    codecFailure = thrown;
    return thrown;
  }

  /** What could not be encoded or decoded, if that is why the code has thrown this; else null. */
  String codecSubject(Throwable thrown) {
    return codecFailure != null && (thrown == codecFailure || thrown.getCause() == codecFailure)
        ? codecSubject
        : null;
  }

  /** Null if the key does not exist. */
  Bytes get(Bytes key) {
    checkOpen();
    within(++lookups, MachineLimits.LOOKUPS, "lookups");
    Bytes value;
    if (writes.touches(key)) {
      value = writes.value(key);
    } else {
      value = overlay.touches(key) ? overlay.value(key) : stored(key);
    }
    if (value != null) {
      count(1, (long) key.length() + value.length());
    }
    return value;
  }

  /** Needs no value, and counts against no limit. */
  boolean contains(Bytes key) {
    checkOpen();
    if (writes.touches(key)) {
      return writes.value(key) != null;
    }
    return overlay.touches(key) ? overlay.value(key) != null : locked(() -> reader.contains(key));
  }

  /** The first keys of a range that has an end, with their values. */
  SortedMap<Bytes, Bytes> scan(KeyRange range, int limit) {
    checkOpen();
    within(++lookups, MachineLimits.LOOKUPS, "lookups");
    // One key beyond the limit shows that it is exceeded.
    int wanted = Math.min(limit, MachineLimits.READ_KEYS - keys + 1);
    SortedMap<Bytes, Optional<Bytes>> own = writes.within(range);
    SortedMap<Bytes, Optional<Bytes>> staged = overlay.first(range, wanted + own.size());
    staged.putAll(own);

    TreeMap<Bytes, Integer> lengths = new TreeMap<>();
    for (PinnedReader.Found found : search(range, wanted + staged.size())) {
      lengths.put(found.key(), found.valueLength());
    }
    staged.forEach(
        (key, value) -> lengths.compute(key, (same, old) -> value.map(Bytes::length).orElse(null)));
    while (lengths.size() > wanted) {
      lengths.pollLastEntry();
    }
    long found = 0;
    for (Map.Entry<Bytes, Integer> each : lengths.entrySet()) {
      found += (long) each.getKey().length() + each.getValue();
    }
    count(lengths.size(), found);
    return values(lengths.navigableKeySet(), staged);
  }

  private void count(int moreKeys, long moreBytes) {
    keys += moreKeys;
    bytes += moreBytes;
    within(keys, MachineLimits.READ_KEYS, "keys read");
    within(bytes, MachineLimits.READ_BYTES, "bytes read");
  }

  private List<PinnedReader.Found> search(KeyRange range, int limit) {
    PinnedReader.Search search = reader.search(range, limit);
    while (!locked(() -> search.step(Effort.step()))) {
      Thread.yield(); // To a replica that waits for the lock.
    }
    return search.found();
  }

  private SortedMap<Bytes, Bytes> values(
      NavigableSet<Bytes> found, Map<Bytes, Optional<Bytes>> staged) {
    SortedMap<Bytes, Bytes> values = new TreeMap<>();
    for (Bytes key : found) {
      Bytes value =
          staged.containsKey(key) ? staged.get(key).orElseThrow() : locked(() -> reader.value(key));
      if (value == null) { // One wait for all that follow.
        load(found.tailSet(key).stream().filter(next -> !staged.containsKey(next)).toList());
        value = locked(() -> reader.value(key));
      }
      values.put(key, value);
    }
    return values;
  }

  private Bytes stored(Bytes key) {
    if (!locked(() -> reader.contains(key))) {
      return null;
    }
    Bytes value = locked(() -> reader.value(key));
    if (value == null) {
      load(List.of(key));
      value = locked(() -> reader.value(key));
    }
    return value;
  }

  private void load(List<Bytes> wanted) {
    locked(
        () -> {
          wanted.forEach(reader::want);
          run.beginLoading();
          return null;
        });
    host.awaitValues(run);
    needsValues = locked(run::isLoading);
    checkOpen();
  }

  /** An exception of the store is this member's failure, so it must not become a refusal. */
  private <T> T locked(Supplier<T> read) {
    probeStack(STACK_PROBE_FRAMES, 1, 2, 3);
    synchronized (host.lock()) {
      if (!run.isOver()) {
        try {
          return read.get();
        } catch (RuntimeException e) {
          failure = e;
        }
      }
    }
    throw new Abandoned();
  }

  /** Code that has nearly used up its stack overflows here, and not halfway through the store's. */
  private static long probeStack(int frames, long first, long second, long third) {
    return frames == 0
        ? 0
        : (probeStack(frames - 1, second, third, first) ^ first) * second + third;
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
    if (needsValues || excess != null || failure != null || run.isOver()) {
      throw new Abandoned();
    }
  }
}
