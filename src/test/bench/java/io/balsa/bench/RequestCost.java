package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.data.Bytes;
import io.balsa.mvcc.Answer;
import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreHash;
import io.balsa.mvcc.StoreSnapshot;
import io.balsa.mvcc.WorkLimits;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Result;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * How the CPU time of each heavy request grows from 100,000 to 1,000,000 keys or versions: {@code
 * src/test/run request-cost}. It measures one thread on a {@link Store} whose values are all at
 * hand, in the steps and parts that a member takes, and prints medians.
 *
 * <p>CPU time also grows with cache misses, and varies from run to run. So the suite judges the
 * allocated bytes, which follow the work done, and fails on CPU time only far above linear growth.
 */
class RequestCost {
  private static final int FEW = 100_000;
  private static final int MANY = 1_000_000;
  private static final double BYTES_RATIO_MAX = 12;
  private static final double TIME_RATIO_MAX = 30; // Quadratic work has 100.
  private static final int ROUNDS = Integer.getInteger("cost.rounds", 7);
  private static final int PART_BYTES = 256 << 10;
  private static final int OLD_READS = 20_000;
  private static final long LEASE = 1;
  private static final ThreadMXBean THREADS =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private static final Bytes VALUE = bytes("0123456789abcdef");
  private static final Bytes MARK = bytes("mark");
  private static final Op PUT = Op.Put.of(MARK, VALUE, 0);
  private static final KeyRange KEYS = KeyRange.prefix(bytes("k/"));
  private static final Op ALL = Op.Range.of(KEYS, 0, 0, false);
  private static final Answer.Limits IN_PARTS =
      new Answer.Limits(
          PART_BYTES, Long.MAX_VALUE, (item, valueLength) -> item.key().length() + valueLength);

  /** Nanoseconds by request, size and round. */
  private final Map<String, long[][]> times = new LinkedHashMap<>();

  /** Allocated bytes by request and size, in the last round. */
  private final Map<String, long[]> allocated = new LinkedHashMap<>();

  private Store store;
  private int size;
  private int round;

  @Test
  void growsWithTheSizeAndNoFaster() {
    for (int i = 0; i < 3; i++) {
      measureAll(FEW); // For the compiler; the first round overwrites it.
    }
    for (round = 0; round < ROUNDS; round++) {
      measureAll(FEW);
      measureAll(MANY);
    }

    List<String> steep = new ArrayList<>();
    System.out.printf(
        Locale.ROOT, "%-36s %,10d %,10d  ratio  of bytes%n", "ms of CPU time", FEW, MANY);
    times.forEach(
        (what, nanos) -> {
          double few = median(nanos[0]) / 1e6;
          double many = median(nanos[1]) / 1e6;
          double bytesRatio =
              (double) allocated.get(what)[1] / Math.max(allocated.get(what)[0], FEW);
          System.out.printf(
              Locale.ROOT,
              "%-36s %10.1f %10.1f %6.1f %9.1f%n",
              what,
              few,
              many,
              many / few,
              bytesRatio);
          if (many / few > TIME_RATIO_MAX || bytesRatio > BYTES_RATIO_MAX) {
            steep.add(what);
          }
        });
    assertThat(steep).as("requests that grow too steeply").isEmpty();
  }

  private void measureAll(int count) {
    size = count;
    measureKeys();
    putKeys(LEASE);
    measure("revoke", () -> apply(new Command.LeaseRevoke(LEASE)));
    assertThat(store.keys()).isZero();
    measureVersions();
  }

  private void measureKeys() {
    putKeys(0);
    long filled = store.revision();
    measure("range", () -> read(ALL, size));
    measure("range, descending", () -> read(sorted(Op.SortTarget.KEY, 0), size));
    measure("range by revision", () -> read(sorted(Op.SortTarget.MOD_REVISION, 0), size));
    measure("range by value", () -> read(sorted(Op.SortTarget.VALUE, 0), size));
    measure("first 100 by revision", () -> read(sorted(Op.SortTarget.MOD_REVISION, 100), 100));
    List<Compare> equal =
        List.of(new Compare(KEYS, Compare.Target.VALUE, Compare.Operator.EQUAL, VALUE, 0));
    measure("value condition in a read", () -> read(new Op.Txn(equal, List.of(), List.of()), 0));
    measure(
        "value condition in a write", () -> write(new Op.Txn(equal, List.of(PUT), List.of()), 0));
    Op ranges = new Op.Txn(List.of(), List.of(ALL, PUT, ALL), List.of());
    measure("put between ranges", () -> write(ranges, 2L * size));
    measure("hash", this::hash);
    measure("snapshot", this::snapshot);
    measure("delete with previous values", () -> write(new Op.DeleteRange(KEYS, true), size));
    measure("changes of it, as for a watch", this::readLastChanges);
    measure("range at an old revision", () -> read(Op.Range.of(KEYS, filled, 0, false), size));
    write(PUT, 0);
    measure("compaction", this::compact);
  }

  private void measureVersions() {
    store = new Store(new OneValue(VALUE));
    write(PUT, 0);
    Op keep = new Op.Put(MARK, Bytes.EMPTY, 0, false, true, false);
    measure(
        "a put with ignore_value per version",
        () -> {
          for (int i = 0; i < size; i++) {
            write(keep, 0);
          }
        });
    measure(
        "20,000 reads of old versions",
        () -> {
          for (int i = 0; i < OLD_READS; i++) {
            read(Op.Range.of(KeyRange.of(MARK), 2 + (long) i * (size / OLD_READS), 0, false), 1);
          }
        });
    measure("hash of versions", this::hash);
    measure("compaction of versions", this::compact);
  }

  /** A new store, with each key in a revision of its own, not in the order of the keys. */
  private void putKeys(long lease) {
    store = new Store(new OneValue(VALUE));
    apply(new Command.LeaseGrant(LEASE, 3600));
    for (int i = 0; i < size; i++) {
      Bytes key = bytes("k/" + Long.toHexString(1L << 32 | (i * 0x9E3779B1L & 0xFFFFFFFFL)));
      apply(new Command.Write(Op.Put.of(key, VALUE, lease)));
    }
  }

  private static Op sorted(Op.SortTarget target, long limit) {
    return new Op.Range(KEYS, 0, limit, Op.SortOrder.DESCEND, target, false, false, 0, 0, 0, 0);
  }

  private Result apply(Command command) {
    Result result;
    do {
      result = store.apply(command, WorkLimits.WRITES, Effort.step());
    } while (result == null);
    return accepted(result);
  }

  private void write(Op op, long items) {
    if (apply(new Command.Write(op)) instanceof Result.Unread unread) {
      take(new Answer(store, unread, IN_PARTS), items);
    }
  }

  private void read(Op op, long items) {
    take(new Answer(store, op, IN_PARTS), items);
  }

  /** An answer in parts must have so many items. */
  private static void take(Answer answer, long items) {
    while (!answer.step(Effort.step())) {}
    if (accepted(answer.result()) instanceof Result.InParts) {
      long taken = 0;
      while (!answer.isAtEnd()) {
        taken += answer.nextPart(Effort.step(), PART_BYTES).size();
      }
      assertThat(taken).isEqualTo(items);
    }
  }

  private static Result accepted(Result result) {
    if (result instanceof Result.Refused) {
      throw new AssertionError(result);
    }
    return result;
  }

  private void hash() {
    try (StoreHash hash = store.hash(store.revision())) {
      while (hash.step(4096)) {}
    }
  }

  private void snapshot() {
    try (StoreSnapshot snapshot = store.snapshot()) {
      while (snapshot.prepare()) {}
      while (snapshot.next(PART_BYTES) != null) {}
    }
  }

  private void readLastChanges() {
    ChangeReader changes = store.changesAfter(store.revision() - 1);
    changes.next();
    assertThat(changes.size()).isEqualTo(size);
    for (int i = 0; i < size; i++) {
      changes.change(i, true);
    }
  }

  private void compact() {
    apply(new Command.Compact(store.revision()));
    while (store.compactStep(4096)) {}
  }

  private void measure(String what, Runnable request) {
    long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
    long begun = THREADS.getCurrentThreadCpuTime();
    request.run();
    long nanos = THREADS.getCurrentThreadCpuTime() - begun;
    allocated.computeIfAbsent(what, none -> new long[2])[size == FEW ? 0 : 1] =
        THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
    times.computeIfAbsent(what, none -> new long[2][ROUNDS])[size == FEW ? 0 : 1][round] = nanos;
  }

  private static long median(long[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }
}
