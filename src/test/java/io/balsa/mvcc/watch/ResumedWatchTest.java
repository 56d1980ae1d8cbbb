package io.balsa.mvcc.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.Values;
import io.balsa.mvcc.WorkLimits;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A watch that starts in the past gets what a reader of every change would find, at the cost of its
 * own changes. A poll does a bounded amount of work, so the number of polls measures that cost.
 */
class ResumedWatchTest {
  private static final String OWNER = "owner";
  private static final int WATCHES = 200;

  private final DiskValues values = new DiskValues();
  private final Store store = new Store(values);
  private final Watches watches = new Watches(store, new WatchLimits(256 << 10));

  static LongStream seeds() {
    return LongStream.of(Seed.rounds(ResumedWatchTest.class, 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void agreesWithAReaderOfEveryChange(long seed) {
    new RandomHistory(new Random(seed)).run();
  }

  @Test
  void watchesOfKeysAndPrefixesSkipTheOtherKeys() {
    for (int i = 0; i < 10_000; i++) {
      put(i % 10 == 0 ? "cold/" + i / 10 % WATCHES + "/" + i : "other");
    }

    // Reading every change would take 240 polls.
    assertThat(pollsToResume(i -> keys("cold/" + i + "/" + 10 * i), WATCHES)).isLessThan(4);
    assertThat(pollsToResume(i -> prefix("cold/" + i + "/", ""), 1_000)).isLessThan(4);
  }

  @Test
  void watchesOfHotKeysSkipTheOtherKeysInEveryTurn() {
    for (int i = 0; i < 20_000; i++) {
      put("hot/" + i % WATCHES);
    }

    // Reading every change would take 490 polls. The memory for events alone forces 25.
    assertThat(pollsToResume(i -> keys("hot/" + i), 20_000)).isLessThan(100);
  }

  @Test
  void watchesOfOneHotKeyShareWhatTheyRead() {
    for (int i = 0; i < 1_000; i++) {
      put("hot");
    }
    Watches roomy = new Watches(store);
    for (int i = 0; i < 10; i++) {
      roomy.open(OWNER, i, keys("hot"), 2 + 10 * i, false, Long.MAX_VALUE, null);
    }

    int events = 0;
    while (roomy.hasWork()) {
      events += roomy.poll(Long.MAX_VALUE).size();
    }

    assertThat(events).isEqualTo(9_550);
    assertThat(values.lookups).isEqualTo(1_000);
  }

  @Test
  void watchesSkipTheOtherKeysOfALargeRevision() {
    apply(txn(IntStream.range(0, 10_000).mapToObj(i -> "k/" + i % WATCHES + "/" + i).toList()));
    apply(new Op.DeleteRange(KeyRange.ALL, false));

    assertThat(pollsToResume(i -> keys("k/" + i + "/" + i), 2 * WATCHES)).isLessThan(4);
  }

  @Test
  void fetchingValuesAheadSkipsTheOtherKeys() {
    for (int i = 0; i < 10_000; i++) {
      put(i % 25 == 0 ? "cold/" + i / 25 % WATCHES : "other");
    }
    values.isCold = true;

    assertThat(pollsToResume(i -> keys("cold/" + i), 2 * WATCHES)).isLessThan(8);
  }

  @Test
  void aSearchOfTooManyKeysGivesUpAndIsNotRepeatedInEachTurn() {
    for (int i = 0; i < 30_000; i++) {
      put("k/" + i);
    }
    put("k/last");
    watches.open(OWNER, 1, prefix("k/", "last"), 2, false, Long.MAX_VALUE, null);

    // One search takes a poll, and reading the 30,000 changes takes four.
    assertThat(pollsToTake(1)).isBetween(4, 6);
  }

  private int pollsToResume(IntFunction<WatchedKeys> keys, int changes) {
    for (int i = 0; i < WATCHES; i++) {
      watches.open(OWNER, i, keys.apply(i), 2, false, Long.MAX_VALUE, null);
    }
    int polls = pollsToTake(changes);
    watches.closeAll(OWNER);
    return polls;
  }

  private int pollsToTake(int changes) {
    int polls = 0;
    int taken = 0;
    for (; watches.hasWork() || !watches.stalled().isEmpty(); polls++) {
      for (Watches.Delivery delivery : watches.poll(Long.MAX_VALUE)) {
        WatchEvent.Changed changed = (WatchEvent.Changed) delivery.event();
        taken += changed.changes().size();
        watches.credit(OWNER, changed.watch(), changed.bytes());
      }
      values.fetch();
    }
    assertThat(taken).isEqualTo(changes);
    return polls;
  }

  private static WatchedKeys keys(String key) {
    return WatchedKeys.of(KeyRange.of(Bytes.utf8(key)));
  }

  private static WatchedKeys prefix(String prefix, String suffix) {
    return new WatchedKeys(KeyRange.prefix(Bytes.utf8(prefix)), Bytes.utf8(suffix));
  }

  private static Op putOf(String key) {
    return Op.Put.of(Bytes.utf8(key), Bytes.utf8("value"), 0);
  }

  private static Op txn(List<String> keys) {
    List<Op> puts = keys.stream().distinct().map(ResumedWatchTest::putOf).toList();
    return new Op.Txn(List.of(), puts, List.of());
  }

  private void put(String key) {
    apply(putOf(key));
  }

  private void apply(Op op) {
    store.apply(new Command.Write(op));
  }

  /** Values that, while they are cold, are found only after they were missed and fetched. */
  private static final class DiskValues implements Values {
    private final List<Bytes> stored = new ArrayList<>();
    private final Set<Long> missed = new HashSet<>();
    private final Set<Long> fetched = new HashSet<>();
    private boolean isCold;
    private int lookups;

    @Override
    public long add(Bytes value) {
      stored.add(value);
      return stored.size();
    }

    @Override
    public Bytes find(long place, int length) {
      lookups++;
      if (isCold && !fetched.contains(place)) {
        missed.add(place);
        return null;
      }
      return stored.get((int) place - 1);
    }

    void fetch() {
      fetched.addAll(missed);
      missed.clear();
    }
  }

  /** A watch, with the changes that it has yet to get. */
  private static final class Expected {
    private final WatchedKeys keys;
    private final boolean previous;
    private final long start;
    private final Deque<Change> changes = new ArrayDeque<>();
    private long deliveredRevision;
    private long owedBytes;

    Expected(WatchedKeys keys, boolean previous, long start) {
      this.keys = keys;
      this.previous = previous;
      this.start = start;
    }

    void add(Change change) {
      if (change.item().modRevision() >= start && keys.contains(change.item().key())) {
        changes.add(change);
      }
    }

    long nextRevision() {
      return changes.isEmpty() ? Long.MAX_VALUE : changes.element().item().modRevision();
    }

    void take(WatchEvent.Changes taken, long compactRevision) {
      for (Change change : taken.changes()) {
        Change whole = changes.remove();
        // The previous item of a compacted revision comes only if the watch was there before.
        boolean isBare =
            !previous || (taken.revision() <= compactRevision && change.previous() == null);
        assertThat(change)
            .isEqualTo(isBare ? new Change(whole.deletion(), whole.item(), null) : whole);
        assertThat(change.item().modRevision()).isEqualTo(taken.revision());
      }
      boolean isPartial = taken instanceof WatchEvent.Part part && !part.completes();
      assertThat(nextRevision() == taken.revision()).isEqualTo(isPartial);
      owedBytes += taken.bytes();
    }
  }

  /** Hot and cold keys, large revisions, compactions, cold values and slow clients. */
  private final class RandomHistory {
    private final Random random;
    private final int coldKeys;
    private final List<Change> history = new ArrayList<>();
    private final ChangeReader everyChange = store.changesAfter(1);
    private final Map<Long, Expected> open = new TreeMap<>();
    private long opened;

    RandomHistory(Random random) {
      this.random = random;
      this.coldKeys = 20 << random.nextInt(10);
    }

    void run() {
      for (int i = 0; i < 2_500; i++) {
        write();
        if (random.nextInt(400) == 0) {
          store.apply(new Command.Compact(revision()));
        }
        if (random.nextInt(4) == 0) {
          store.compactStep(20);
        }
        if (random.nextInt(80) == 0) {
          open();
        }
        if (random.nextInt(20) == 0) {
          poll();
        }
      }
      while (watches.hasWork() || !watches.stalled().isEmpty()) {
        poll();
      }
      open.forEach(
          (id, watch) -> {
            assertThat(watch.changes).isEmpty();
            assertThat(watches.isSynced(OWNER, id)).isTrue();
          });
    }

    /** Applies a write in small steps, and polls between some of them. */
    private void write() {
      Command command = new Command.Write(op());
      while (store.apply(command, WorkLimits.NONE, new Effort(50)) == null) {
        poll();
      }
      while (everyChange.hasNext()) {
        everyChange.next();
        for (int at = 0; at < everyChange.size(); at++) {
          Change change = everyChange.change(at, true);
          history.add(change);
          open.values().forEach(watch -> watch.add(change));
        }
      }
    }

    private Op op() {
      int kind = random.nextInt(500);
      String key = key();
      Op delete = new Op.DeleteRange(KeyRange.prefix(Bytes.utf8(key)), false);
      if (kind == 0) {
        return new Op.DeleteRange(KeyRange.prefix(Bytes.utf8(key.substring(0, 2))), false);
      }
      if (kind < 20) {
        int puts = kind == 1 ? 500 : 10;
        return txn(IntStream.range(0, puts).mapToObj(any -> key()).toList());
      }
      if (kind < 60) { // Changes one key twice in a revision.
        Op txn = new Op.Txn(List.of(), List.of(putOf(key)), List.of());
        Op nested = new Op.Txn(List.of(), List.of(delete), List.of());
        return new Op.Txn(
            List.of(),
            random.nextBoolean() ? List.of(txn, nested) : List.of(nested, txn),
            List.of());
      }
      return kind < 80 ? delete : Op.Put.of(Bytes.utf8(key), Bytes.utf8("v" + kind), 0);
    }

    private String key() {
      return random.nextBoolean() ? "h" + random.nextInt(4) : "c" + random.nextInt(coldKeys);
    }

    /** Returns a revision from a little below the compact revision up to the present one. */
    private long revision() {
      return Math.max(1, random.nextLong(store.compactRevision() - 50, store.revision() + 1));
    }

    private void open() {
      String key = key();
      WatchedKeys keys =
          switch (random.nextInt(5)) {
            case 0 -> prefix(key.substring(0, 1), "" + random.nextInt(10));
            case 1 -> prefix(key.substring(0, random.nextInt(3)), "");
            case 2 -> WatchedKeys.of(new KeyRange(Bytes.utf8(key), Bytes.utf8(key())));
            default -> keys(key);
          };
      long start = random.nextInt(8) == 0 ? Math.max(1, store.compactRevision()) : revision();
      do { // Watches of the same keys share what they read.
        open(keys, random.nextBoolean() ? start : revision());
      } while (random.nextInt(3) > 0);
    }

    private void open(WatchedKeys keys, long start) {
      Expected watch = new Expected(keys, random.nextInt(3) == 0, start);
      history.forEach(watch::add);
      open.put(++opened, watch);
      long credit = 100L << random.nextInt(12);
      watches.open(OWNER, opened, keys, start, watch.previous, credit, ChangeBytes.NONE);
    }

    private void poll() {
      values.isCold = random.nextInt(3) == 0;
      for (Watches.Delivery delivery : watches.poll(1_000L << random.nextInt(10))) {
        take(delivery.event());
      }
      values.fetch();
      values.isCold = false;
      open.forEach(this::checkProgress);
    }

    private void take(WatchEvent event) {
      Expected watch = open.get(event.watch());
      if (event instanceof WatchEvent.Changes changes) {
        watch.take(changes, store.compactRevision());
      } else {
        assertThat(event)
            .isEqualTo(new WatchEvent.Compacted(event.watch(), store.compactRevision()));
        assertThat(Math.max(watch.start, watch.deliveredRevision + 1))
            .isLessThan(store.compactRevision());
        open.remove(event.watch());
      }
    }

    private void checkProgress(long id, Expected watch) {
      long delivered = watches.deliveredRevision(OWNER, id);
      assertThat(delivered).isBetween(watch.deliveredRevision, watch.nextRevision() - 1);
      watch.deliveredRevision = delivered;
      if (random.nextInt(4) > 0) {
        watches.credit(OWNER, id, watch.owedBytes);
        watch.owedBytes = 0;
      }
    }
  }
}
