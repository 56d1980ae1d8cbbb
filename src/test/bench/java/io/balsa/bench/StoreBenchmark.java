package io.balsa.bench;

import io.balsa.data.Bytes;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Result;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What one request costs the store of a member, with 100,000 keys of 16 bytes. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgs = "-Xmx1g")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class StoreBenchmark {
  private static final int KEYS = 100_000;
  private static final int RANGE_KEYS = 100;
  private static final int PUTS_KEPT = 100_000;
  private static final Bytes VALUE = Bytes.wrap(new byte[256]);

  private final Bytes[] keys = new Bytes[KEYS];
  private Store store;
  private int next;

  /** Fills the store. */
  @Setup
  public void fill() {
    store = new Store(new OneValue(VALUE));
    for (int i = 0; i < KEYS; i++) {
      keys[i] = Bytes.utf8("%016d".formatted(i));
      store.apply(put(keys[i]));
    }
  }

  /** Overwrites a key, and its share of what compaction does. */
  @Benchmark
  public Result put() {
    Result result = store.apply(put(nextKey()));
    if (store.revision() - store.compactRevision() >= 2 * PUTS_KEPT) {
      store.apply(new Command.Compact(store.revision() - PUTS_KEPT));
    }
    store.compactStep(2);
    return result;
  }

  /** Reads one key. */
  @Benchmark
  public Result get() {
    return Whole.read(store, Op.Range.of(KeyRange.of(nextKey()), 0, 0, false));
  }

  /** Reads the next hundred keys. */
  @Benchmark
  public Result range() {
    KeyRange keysAfter = new KeyRange(nextKey(), KeyRange.UNBOUNDED);
    return Whole.read(store, Op.Range.of(keysAfter, 0, RANGE_KEYS, false));
  }

  private static Command put(Bytes key) {
    return new Command.Write(Op.Put.of(key, VALUE, 0));
  }

  /** In an order that jumps over the whole store. */
  private Bytes nextKey() {
    next = (next + 61_803) % KEYS;
    return keys[next];
  }
}
