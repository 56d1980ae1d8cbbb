package io.balsa.mvcc.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.WatchEvent;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dispatch waits for a busy event loop, which is the test, and never for a client. */
class PacingTest {
  private static final String LOOP = "loop";
  private static final long EVENT_BYTES = 200;
  private static final long TEN_EVENTS = 10 * EVENT_BYTES;
  private static final long PLENTY = 1 << 20;

  private final Store store = new Store();
  private final Watches watches = new Watches(store, new WatchLimits(1 << 20));
  private final Deque<WatchEvent> inbox = new ArrayDeque<>(); // Of the loop.
  private final Map<Long, Long> received = new HashMap<>(); // The newest revision by watch.
  private final Set<List<Change>> loaded = Collections.newSetFromMap(new IdentityHashMap<>());
  private int probes;

  PacingTest() {
    watches.credit(LOOP, WatchEvent.Probe.WATCH, 0);
  }

  /** The small window limits a watch first; with the large one, the pool does. */
  @ParameterizedTest
  @ValueSource(longs = {TEN_EVENTS, PLENTY})
  void watchesOfABusyLoopStayTogether(long window) {
    open(0, 100, 0, window);
    put(200);
    poll();

    assertThat(watches.isBehind()).isTrue();
    assertThat(watches.stalled()).isEmpty();

    settle(watch -> true);
    assertThat(received.values()).hasSize(100).containsOnly(201L);
    assertThat(loaded.size()).as("a pause may load a revision again").isLessThan(201 + probes);
    assertThat(probes).isLessThan(25);
    assertThat(watches.isBehind()).isFalse();
  }

  @Test
  void clientsThatDoNotReadCostOnePause() {
    open(0, 10, 0, TEN_EVENTS);
    open(10, 11, 0, PLENTY);
    put(100);
    settle(watch -> watch == 10);

    assertThat(probes).isEqualTo(1);
    assertThat(watches.stalled()).hasSize(10);
    assertThat(received.get(10L)).isEqualTo(101);
    assertThat(watches.isBehind()).isFalse();
  }

  @Test
  void aClientThatTricklesCreditDoesNotSetThePace() {
    open(0, 1, 0, TEN_EVENTS);
    put(100);
    for (int i = 0; i < 50; i++) {
      poll();
      watches.credit(LOOP, 0, EVENT_BYTES);
      runLoop(watch -> false);
    }

    assertThat(probes).isEqualTo(1);
    assertThat(watches.isBehind()).isFalse();
  }

  @Test
  void aPoolThatUnreadWatchesFillDoesNotSetThePace() {
    open(0, 101, 0, PLENTY);
    put(200);
    settle(watch -> watch == 100);

    assertThat(probes).isEqualTo(1);
    assertThat(received.get(100L)).isEqualTo(201);
  }

  @Test
  void watchesThatReadTheHistoryCauseNoPause() {
    put(200);
    open(0, 100, 2, TEN_EVENTS);
    put(100);
    poll();
    assertThat(watches.isBehind()).isFalse();

    settle(watch -> true);
    assertThat(probes).isZero();
    assertThat(received.values()).hasSize(100).containsOnly(301L);
  }

  @Test
  void aBlockedLoopHoldsUpOthersOnceForASecond() {
    open(0, 1, 0, TEN_EVENTS);
    open(1, 2, 0, 3 * TEN_EVENTS);
    watches.open("other", 2, KeyRange.ALL, 0, false, PLENTY);
    put(100);
    poll();
    watches.setTime(TimeUnit.MILLISECONDS.toNanos(999));
    poll();
    assertThat(watches.deliveredRevision("other", 2)).isEqualTo(11);

    watches.setTime(TimeUnit.SECONDS.toNanos(1));
    poll();
    assertThat(watches.deliveredRevision("other", 2)).isEqualTo(101);
  }

  @Test
  void aBacklogThatLastsDelaysOtherWatchesForTwoSeconds() {
    open(0, 1, 0, TEN_EVENTS);
    watches.open("other", 1, KeyRange.of(Bytes.utf8("quiet")), 0, false, PLENTY);
    for (int tick = 1; tick <= 20; tick++) {
      put(30);
      poll();
      runLoop(watch -> true);
      watches.setTime(TimeUnit.MILLISECONDS.toNanos(100L * tick));
    }
    assertThat(watches.deliveredRevision("other", 1)).isEqualTo(201);

    poll();
    assertThat(watches.deliveredRevision("other", 1)).isEqualTo(601);
    assertThat(watches.isBehind()).isFalse();
  }

  @Test
  void aLoopThatIsGoneEndsThePause() {
    open(0, 1, 0, TEN_EVENTS);
    watches.open("other", 1, KeyRange.ALL, 0, false, PLENTY);
    put(100);
    poll();
    watches.closeAll(LOOP);
    poll();

    assertThat(watches.deliveredRevision("other", 1)).isEqualTo(101);
  }

  @Test
  void everyWatchGetsEachRevisionOnceWhereverPausesFall() {
    Random random = Seed.random(PacingTest.class);
    long opened = 0;
    long nanos = 0;
    for (int step = 0; step < 1_000; step++) {
      switch (random.nextInt(8)) {
        case 0 -> {
          long start = random.nextBoolean() ? 0 : 2 + random.nextLong(store.revision());
          open(opened, ++opened, start, EVENT_BYTES * (1 + random.nextInt(40)));
        }
        case 1 -> watches.setTime(nanos += TimeUnit.MILLISECONDS.toNanos(400));
        case 2 -> watches.moveTo(store);
        case 3, 4 -> put(random.nextInt(10));
        case 5 -> runLoop(watch -> true);
        default -> poll();
      }
    }
    settle(watch -> true);

    assertThat(probes).isPositive();
    assertThat(received.values()).containsOnly(store.revision());
  }

  private void open(long from, long to, long startRevision, long window) {
    for (long watch = from; watch < to; watch++) {
      watches.open(LOOP, watch, KeyRange.ALL, startRevision, false, window);
      received.put(watch, startRevision == 0 ? store.revision() : startRevision - 1);
    }
  }

  private void put(int times) {
    for (int i = 0; i < times; i++) {
      store.apply(new Command.Write(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v".repeat(39)), 0)));
    }
  }

  private void poll() {
    while (watches.hasWork()) {
      watches.poll(PLENTY).forEach(delivery -> inbox.add(delivery.event()));
    }
  }

  private void runLoop(LongPredicate reads) {
    for (WatchEvent event = inbox.poll(); event != null; event = inbox.poll()) {
      if (event instanceof WatchEvent.Changed changed) {
        long before = received.put(changed.watch(), changed.revision());
        assertThat(changed.revision()).isEqualTo(before + 1);
        loaded.add(changed.changes());
        if (reads.test(changed.watch())) {
          watches.credit(LOOP, changed.watch(), changed.bytes());
        }
      } else {
        assertThat(event).isEqualTo(new WatchEvent.Probe());
        probes++;
        watches.credit(LOOP, event.watch(), 0);
      }
    }
  }

  private void settle(LongPredicate reads) {
    for (poll(); !inbox.isEmpty(); poll()) {
      runLoop(reads);
    }
  }
}
