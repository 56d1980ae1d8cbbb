package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FirstChangesTest {
  private final long seed = Seed.of(FirstChangesTest.class);
  private final Random random = new Random(seed);
  private final Store store = new Store();

  private Op anyChange() {
    Bytes key = Bytes.utf8("key" + random.nextInt(300));
    return random.nextInt(4) == 0
        ? new Op.DeleteRange(KeyRange.of(key), false)
        : Op.Put.of(key, key, 0);
  }

  private void change(int times) {
    for (int i = 0; i < times; i++) {
      store.apply(
          new Command.Write(new Op.Txn(List.of(), List.of(anyChange(), anyChange()), List.of())));
    }
  }

  private static Bytes content(StoreSnapshot snapshot) {
    Bytes all = Bytes.EMPTY;
    for (Bytes slice = snapshot.next(1 << 20); slice != null; slice = snapshot.next(1 << 20)) {
      all = all.append(slice);
    }
    return all;
  }

  @Test
  void aPreparedSnapshotHasTheSameContentWhileWritesAndCompactionsGoOn() {
    change(40_000);
    store.apply(new Command.Compact(200));
    Bytes expected = content(store.snapshot());

    StoreSnapshot snapshot = store.snapshot();
    assertThat(snapshot.prepare()).as("takes several steps").isTrue();
    do {
      change(100);
      store.apply(new Command.Compact(store.revision()));
      store.compactStep(Integer.MAX_VALUE);
    } while (snapshot.prepare());

    assertThat(content(snapshot)).as("-Dseed=%d", seed).isEqualTo(expected);
  }

  @Test
  void knowsTheFirstOfManyChanges() {
    Bytes key = Bytes.utf8("hot");
    for (int i = 0; i < 3_000; i++) {
      store.apply(new Command.Write(Op.Put.of(key, key, 0)));
    }
    store.apply(new Command.Compact(10));
    FirstChanges changes = new FirstChanges(store);

    assertThat(changes.step(3_000)).isFalse();
    assertThat(changes.orElse(store.tree().locate(key)).modRevision).isEqualTo(11);
  }
}
