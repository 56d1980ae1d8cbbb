package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import org.junit.jupiter.api.Test;

class OldestKeysTest {
  private static final KeyRange QUEUE = KeyRange.prefix(Bytes.utf8("q/"));

  private final Store store = new Store();

  private void put(String key) {
    store.apply(new Command.Write(Op.Put.of(Bytes.utf8(key), Bytes.EMPTY, 0)));
  }

  private void delete(String key) {
    store.apply(new Command.Write(new Op.DeleteRange(KeyRange.of(Bytes.utf8(key)), false)));
  }

  @Test
  void onePassServesAThousandDepartures() {
    for (int i = 0; i < 1_000; i++) {
      put("q/" + i);
    }
    OldestKeys oldest = new OldestKeys(store, QUEUE, 1_000 * 128);
    Effort linear = new Effort(3_000);
    assertThat(oldest.read(linear)).isTrue();

    for (int i = 0; i < 1_000; i++) {
      assertThat(oldest.first(linear).name()).isEqualTo(Bytes.utf8("q/" + i));
      delete("q/" + i);
    }

    assertThat(oldest.first(linear)).isNull();
    assertThat(linear.isSpent()).isFalse();
  }

  @Test
  void deletedKeysCostNoEffort() {
    for (int i = 0; i < 1_000; i++) {
      put("q/" + i);
      delete("q/" + i);
    }
    put("q/500-live");
    OldestKeys oldest = new OldestKeys(store, QUEUE, 1_000);

    assertThat(oldest.read(new Effort(1))).isTrue();
    assertThat(oldest.first(Effort.step()).name()).isEqualTo(Bytes.utf8("q/500-live"));
  }

  @Test
  void aKeyThatCameDuringThePassDoesNotOvertakeOneThatItMissed() {
    put("q/b");
    put("q/c");
    OldestKeys oldest = new OldestKeys(store, QUEUE, 1_000);
    assertThat(oldest.read(new Effort(1))).isFalse();
    put("q/a");
    put("q/z");
    assertThat(oldest.read(Effort.step())).isTrue();

    delete("q/b");
    delete("q/c");

    assertThat(oldest.first(Effort.step())).isNull();
  }

  @Test
  void aShortKeyDoesNotOvertakeALongOneThatDidNotFit() {
    put("q/a");
    put("q/b" + "b".repeat(1_000));
    put("q/c");
    OldestKeys oldest = new OldestKeys(store, QUEUE, 500);
    assertThat(oldest.read(Effort.step())).isTrue();

    delete("q/a");

    assertThat(oldest.first(Effort.step())).isNull();
  }
}
