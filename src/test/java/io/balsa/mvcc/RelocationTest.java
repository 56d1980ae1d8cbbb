package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** One walk at a time; {@link StoreModelTest} has random programs with walks in between. */
class RelocationTest {
  private final ScarceValues values = new ScarceValues(new Random(1), 1); // All are missing.
  private final Store store = new Store(values);
  private final List<Long> found = new ArrayList<>();
  private long leaving; // Places up to this one.

  private final Relocation.Places places =
      new Relocation.Places() {
        @Override
        public boolean mustLeave(long place) {
          return place <= leaving;
        }

        @Override
        public void found(long place, int length) {
          found.add(place);
        }
      };

  private void apply(Command command) {
    values.get(() -> store.apply(command));
  }

  private void write(Op... ops) {
    apply(new Command.Write(new Op.Txn(List.of(), List.of(ops), List.of())));
  }

  private static Op put(String key) {
    return Op.Put.of(Bytes.utf8(key), Bytes.utf8("ten bytes "), 0);
  }

  private static Op deleteFrom(String key) {
    return new Op.DeleteRange(new KeyRange(Bytes.utf8(key), KeyRange.UNBOUNDED), false);
  }

  @Test
  void findsWhatCanBeReadOrWatchedAndNothingElse() {
    write(put("a")); // Place 1: overwritten before the compaction.
    write(put("a"));
    write(put("b")); // Place 3: deleted before it.
    write(deleteFrom("b"));
    write(put("c"), deleteFrom("c")); // Place 4: only a watch can see it.
    write(put("a"));
    write(put("a"));
    apply(new Command.Compact(store.revision() - 2));

    assertThat(new Relocation(store, places).step(100, 100)).isFalse();

    assertThat(found).containsExactlyInAnyOrder(4L, 5L, 6L, 2L);
  }

  @Test
  void findsAValueThatIsReplacedBeforeTheWalkComesToItsKey() {
    write(put("a"));
    write(put("b"));
    Relocation walk = new Relocation(store, places);
    walk.step(1, 100);

    write(put("b"));

    assertThat(walk.step(100, 100)).isFalse();
    assertThat(found).containsExactlyInAnyOrder(1L, 2L, 3L);
  }

  @Test
  void holdsUpNoCompaction() {
    write(put("a"), put("b"));
    Relocation walk = new Relocation(store, places);
    walk.step(1, 100);
    for (int i = 0; i < 20_000; i++) {
      write(put("b"));
    }
    long before = store.historyIndexBytes();

    apply(new Command.Compact(store.revision()));
    store.compactStep(Integer.MAX_VALUE);

    assertThat(store.historyIndexBytes()).isLessThan(before / 4);
    assertThat(walk.step(100, 100)).isFalse();
    assertThat(found).containsOnly(1L, values.last());
  }

  @Test
  void movesInStepsOfSoManyBytesWhenTheValuesAreAtHand() {
    for (int i = 0; i < 5; i++) {
      write(put("key" + i));
    }
    leaving = values.last();
    Relocation walk = new Relocation(store, places);

    assertThat(walk.step(100, 15)).isTrue();
    assertThat(walk.isWaiting()).isTrue();
    assertThat(found).isEmpty();
    assertThat(values.last()).isEqualTo(5);

    values.until(() -> !walk.step(100, 15) | !walk.isWaiting());
    assertThat(walk.isWaiting()).isFalse();
    assertThat(found).containsExactly(6L, 7L);

    values.until(() -> !walk.step(1, 15) | !walk.isWaiting());
    assertThat(found).containsExactly(6L, 7L, 8L);
  }
}
