package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.HolderLimit;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the scan for a lock's holders while its queue changes between the steps. */
class HolderScanTest {
  private static final KeyRange QUEUE = KeyRange.prefix(Bytes.utf8("q/"));
  private static final List<String> SUFFIXES = List.of("-read", "-of-200", "-of-123456789");

  private final Random random = Seed.random(HolderScanTest.class);
  private final Store store = new Store();
  private final List<OldestKeys.Key> queue = new ArrayList<>();

  private void join() {
    String suffix = random.nextInt(300) == 0 ? "" : SUFFIXES.get(random.nextInt(SUFFIXES.size()));
    Bytes name = Bytes.utf8("q/" + random.nextInt(100) + "." + store.revision() + suffix);
    store.apply(new Command.Write(Op.Put.of(name, Bytes.EMPTY, 0)));
    queue.add(new OldestKeys.Key(name, store.revision()));
  }

  private void leave() {
    OldestKeys.Key key = queue.remove(random.nextInt(queue.size()));
    store.apply(new Command.Write(new Op.DeleteRange(KeyRange.of(key.name()), false)));
  }

  private List<OldestKeys.Key> holders() {
    int limit = Integer.MAX_VALUE;
    for (int i = 0; i < queue.size(); i++) {
      limit = Math.min(limit, HolderLimit.of(queue.get(i).name()));
      if (i >= limit) {
        return List.copyOf(queue.subList(0, i));
      }
    }
    return List.copyOf(queue);
  }

  @Test
  void findsAllEarlierHoldersAndNoKeyThatStillWaits() {
    for (int i = 0; i < 300; i++) {
      join();
    }
    for (int round = 0; round < 200; round++) {
      List<OldestKeys.Key> candidates =
          queue.stream().filter(key -> random.nextInt(3) == 0).toList();
      long holdersBefore = candidates.stream().filter(holders()::contains).count();
      HolderScan scan = new HolderScan(store, QUEUE, candidates);

      while (!scan.read(new Effort(1 + random.nextInt(100)))) {
        if (round % 2 == 0) {
          join();
          leave();
        }
      }

      assertThat((long) scan.holders()).isGreaterThanOrEqualTo(holdersBefore);
      assertThat(candidates.subList(0, scan.holders()))
          .filteredOn(key -> key.existsIn(store))
          .allMatch(holders()::contains);
    }
  }
}
