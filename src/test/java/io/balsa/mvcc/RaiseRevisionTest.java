package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.watch.Watches;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Raises a store's revision far. {@link StoreModelTest} mixes short gaps with all else. */
class RaiseRevisionTest {
  private static final long HIGHEST = 4_503_599_627_370_496L;
  private static final Bytes KEY = Bytes.utf8("k");

  private final Store store = new Store();

  private void put() {
    store.apply(new Command.Write(Op.Put.of(KEY, Bytes.utf8("v"), 0)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3_000})
  void theWorkDoesNotGrowWithTheGap(int writes) {
    for (int i = 0; i < writes; i++) {
      put();
    }

    assertThat(store.apply(new Command.RaiseRevision(HIGHEST)))
        .isEqualTo(new Result.Compacted(HIGHEST));

    assertThat(store.compactStep(writes + 2)).as("more to sweep").isFalse();
    assertThat(store.historyBytes()).isZero();
    assertThat(store.historyIndexBytes()).isEqualTo(new Store().historyIndexBytes());
    put();
    assertThat(store.revision()).isEqualTo(HIGHEST + 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, -1, 0, HIGHEST + 1, Long.MAX_VALUE})
  void aRevisionOutOfRangeIsRefused(long revision) {
    assertThat(store.apply(new Command.RaiseRevision(revision)))
        .isEqualTo(
            new Result.Refused(
                Refusal.INVALID,
                "cannot raise the revision to "
                    + revision
                    + ": choose a revision from 1 to 4503599627370496"));
    assertThat(store.revision()).isEqualTo(1);
    assertThat(store.stateHash()).isEqualTo(new Store().stateHash());
  }

  @Test
  void onlyTheFirstOfTwoEqualCommandsHasAnEffect() {
    store.apply(new Command.RaiseRevision(100));
    assertThat(store.stateHash()).isNotEqualTo(new Store().stateHash());
    put();
    long hash = store.stateHash();

    assertThat(store.apply(new Command.RaiseRevision(100))).isEqualTo(new Result.Compacted(100));

    assertThat(store.revision()).isEqualTo(101);
    assertThat(store.stateHash()).isEqualTo(hash);
  }

  @Test
  void watchesBelowTheNewRevisionEndAsCompacted() {
    put();
    Watches watches = new Watches(store);
    watches.open("client", 1, KeyRange.ALL, 0, false, 1_000);
    watches.open("client", 2, KeyRange.ALL, 61, false, 1_000); // A revision of another store.
    watches.open("client", 3, KeyRange.ALL, 1_001, false, 1_000);

    store.apply(new Command.RaiseRevision(1_000));
    watches.open("client", 4, KeyRange.ALL, 0, false, 1_000);
    watches.open("client", 5, KeyRange.ALL, 999, false, 1_000);

    assertThat(poll(watches))
        .containsExactlyInAnyOrder(
            new WatchEvent.Compacted(1, 1_000),
            new WatchEvent.Compacted(2, 1_000),
            new WatchEvent.Compacted(5, 1_000));
    put();
    assertThat(poll(watches))
        .hasOnlyElementsOfType(WatchEvent.Changed.class)
        .extracting(WatchEvent::watch)
        .containsExactlyInAnyOrder(3L, 4L);
  }

  private static List<WatchEvent> poll(Watches watches) {
    return watches.poll(Long.MAX_VALUE).stream().map(Watches.Delivery::event).toList();
  }
}
