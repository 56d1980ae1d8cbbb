package io.balsa.bench;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreLoader;
import io.balsa.mvcc.StoreSnapshot;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.LongConsumer;

/**
 * What the index of a store costs, in time of the processor and in heap: no value is kept. Keys are
 * 16 random bytes, in random order.
 *
 * <pre>
 * java -Xmx1g -cp target/test-classes:$(cat target/classpath) io.balsa.bench.StoreLoad 10000000
 * </pre>
 */
public final class StoreLoad {
  private static final int OPERATIONS = 1_000_000;
  private static final int RANGE_KEYS = 100;
  private static final int SLICE_BYTES = 1 << 20;
  private static final Bytes VALUE = Bytes.wrap(new byte[100]);

  private final int keys;
  private Store store = new Store(new OneValue(VALUE));

  private StoreLoad(int keys) {
    this.keys = keys;
  }

  /** Takes the number of keys, and how often to repeat all, for the compiler's sake. */
  public static void main(String[] args) throws MalformedException {
    int keys = args.length > 0 ? Integer.parseInt(args[0]) : 1_000_000;
    int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 1;
    for (int i = 0; i < rounds; i++) {
      new StoreLoad(keys).run();
    }
  }

  private void run() throws MalformedException {
    long before = usedBytes();
    Random order = new Random(1);
    measure("put a new key", keys, i -> put(key(order.nextInt(), i)));
    report("bytes of heap for each key and its change", (usedBytes() - before) / (double) keys);
    compact();
    report("bytes of heap for each key", (usedBytes() - before) / (double) keys);
    int[] drawn = new Random(1).ints(keys).toArray();
    Random random = new Random(2);
    measure("get", OPERATIONS, i -> get(drawn, random.nextInt(keys)));
    measure(
        "range of " + RANGE_KEYS,
        OPERATIONS / RANGE_KEYS,
        i -> {
          Bytes from = key(random.nextInt(), 0);
          Whole.read(
              store, Op.Range.of(new KeyRange(from, KeyRange.UNBOUNDED), 0, RANGE_KEYS, false));
        });
    measure(
        "put an old key",
        OPERATIONS,
        i -> {
          int which = random.nextInt(keys);
          put(key(drawn[which], which));
          if (i % 100_000 == 0) {
            compact();
          }
        });
    compact();
    report("bytes of heap for each key then", (usedBytes() - before) / (double) keys);
    load();
  }

  private void put(Bytes key) {
    store.apply(new Command.Write(Op.Put.of(key, VALUE, 0)));
  }

  private void get(int[] drawn, int which) {
    Whole.read(store, Op.Range.of(KeyRange.of(key(drawn[which], which)), 0, 0, false));
  }

  private void compact() {
    if (store.compactRevision() < store.revision()) {
      store.apply(new Command.Compact(store.revision()));
    }
    while (store.compactStep(10_000)) {}
  }

  private void load() throws MalformedException {
    List<Bytes> slices = new ArrayList<>();
    StoreSnapshot snapshot = store.snapshot();
    long begun = cpuNanos();
    long bytes = 0;
    for (Bytes slice = snapshot.next(SLICE_BYTES);
        slice != null;
        slice = snapshot.next(SLICE_BYTES)) {
      slices.add(slice);
      bytes += slice.length();
    }
    report("ms to write the snapshot", (cpuNanos() - begun) / 1e6);
    report("bytes of snapshot for each key", bytes / (double) keys);
    long revision = store.revision();
    store = null;
    begun = cpuNanos();
    StoreLoader loader = new StoreLoader(new OneValue(VALUE));
    for (int i = 0; i < slices.size(); i++) {
      loader.accept(slices.set(i, null));
    }
    store = loader.finish();
    report("ms to load the snapshot", (cpuNanos() - begun) / 1e6);
    if (store.revision() != revision) {
      throw new AssertionError("loaded another revision");
    }
    slices.clear();
  }

  private static Bytes key(int drawn, long number) {
    long high = drawn * 0x9E3779B97F4A7C15L;
    long low = (number + 1) * 0xD6E8FEB86659FD93L;
    byte[] key = new byte[16];
    for (int i = 0; i < 8; i++) {
      key[i] = (byte) (high >>> 8 * i);
      key[8 + i] = (byte) (low >>> 8 * i);
    }
    return Bytes.wrap(key);
  }

  private static void measure(String what, int times, LongConsumer work) {
    long begun = cpuNanos();
    for (int i = 0; i < times; i++) {
      work.accept(i);
    }
    report("ns to " + what, (cpuNanos() - begun) / (double) times);
  }

  /** Of this thread: it has no share in what else runs, nor in what the collector does. */
  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  private long usedBytes() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    long used = runtime.totalMemory() - runtime.freeMemory();
    Reference.reachabilityFence(store);
    return used;
  }

  private static void report(String what, double amount) {
    System.out.printf(Locale.ROOT, "%,12.1f %s%n", amount, what);
  }
}
