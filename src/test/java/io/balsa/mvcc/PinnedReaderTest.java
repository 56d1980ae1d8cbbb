package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.List;
import org.junit.jupiter.api.Test;

class PinnedReaderTest {
  private final Store store = new Store();

  private static KeyRange prefix(String prefix) {
    return KeyRange.prefix(Bytes.utf8(prefix));
  }

  @Test
  void countsFarMoreLiveKeysThanOneStepCouldVisit() {
    for (String prefix : List.of("a/", "b/gone/", "b/kept/", "c/")) {
      for (int i = 0; i < 20_000; i++) {
        store.apply(new Command.Write(Op.Put.of(Bytes.utf8(prefix + i), Bytes.EMPTY, 0)));
      }
    }
    assertThat(PinnedReader.count(store, prefix("b/"))).isEqualTo(40_000);

    store.apply(new Command.Write(new Op.DeleteRange(prefix("b/gone/"), false)));

    assertThat(PinnedReader.count(store, prefix("b/"))).isEqualTo(20_000);
    assertThat(PinnedReader.count(store, prefix("b/gone/"))).isZero();
  }
}
