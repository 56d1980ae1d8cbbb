package io.balsa.engine.replica.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FairQueueTest {
  private record Item(Client client, int number, int bytes) {}

  private final FairQueue<Item> queue = new FairQueue<>(Item::bytes);
  private final Map<Client, Integer> added = new HashMap<>();

  private static Client client(int number) {
    return new Client("api", number);
  }

  private void add(Client client, int count) {
    add(client, count, 100);
  }

  private void add(Client client, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      queue.open(client, bytes);
      queue.enqueue(client, new Item(client, added.merge(client, 1, Integer::sum), bytes));
    }
  }

  private List<Item> take(int count) {
    List<Item> taken = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      taken.add(queue.poll());
    }
    return taken;
  }

  @Test
  void clientsWithManyItemsTakeTurns() {
    add(client(1), 1_000);
    add(client(2), 1_000);

    List<Item> next = take(320);

    assertThat(next).filteredOn(item -> item.client().equals(client(1))).hasSize(160);
  }

  @Test
  void lightClientsComeFirstAndLeaveHalfToBusyClients() {
    add(client(1), 1_000);
    take(3 * 32);
    for (int i = 2; i < 200; i++) {
      add(client(i), 2);
    }

    assertThat(take(32)).extracting(Item::client).startsWith(client(2)).doesNotContain(client(1));
    assertThat(take(200))
        .filteredOn(item -> item.client().equals(client(1)))
        .hasSizeBetween(99, 101);
  }

  @Test
  void aTurnEndsAtItsLimitInBytes() {
    add(client(1), 100, 32 << 10);
    add(client(2), 100, 32 << 10);

    assertThat(take(6))
        .extracting(item -> item.client().number())
        .containsExactly(1L, 1L, 2L, 2L, 1L, 1L);
  }

  @Test
  void busyClientsShareTheBytesWhateverTheSizeOfTheirItems() {
    add(client(1), 100, 1_000_000);
    add(client(2), 5_000, 4_000);

    assertThat(take(1_000)).filteredOn(item -> item.bytes() == 1_000_000).hasSizeBetween(3, 5);
  }

  @Test
  void aLargeItemLetsManySmallOnesPassBeforeTheNextLargeItem() {
    for (int i = 1; i <= 8; i++) {
      add(client(i), 1, 1_000_000);
    }
    take(1);
    for (int i = 100; i < 200; i++) {
      add(client(i), 1, 100);
    }

    assertThat(take(100)).extracting(Item::bytes).containsOnly(100);
  }

  @Test
  void clientsWithSeveralItemsOfMediumSizeDoNotCountAsHavingFew() {
    for (int i = 1; i <= 8; i++) {
      add(client(i), 10, 40_000);
    }

    add(client(9), 1, 100);

    assertThat(queue.poll().client()).isEqualTo(client(9));
  }

  @Test
  void tellsWhetherClientsWithFewAndWithManyCompete() {
    add(client(1), 1_000);
    assertThat(queue.isUneven()).isFalse();

    add(client(2), 1);
    assertThat(queue.isUneven()).isTrue();
    queue.tick();
    assertThat(queue.isUneven()).as("in the next interval").isFalse();

    take(1_001).forEach(item -> queue.close(item.client(), item.bytes()));
    queue.tick();
    for (int i = 1; i <= 100; i++) {
      add(client(i), 10);
    }
    assertThat(queue.isUneven()).as("many clients, each with few").isFalse();
  }

  @Test
  void aBusyClientThatGotAllItsAnswersAtOnceHasNotFew() {
    for (int i = 1; i <= 8; i++) {
      add(client(i), 125);
    }
    queue.tick();

    queue
        .pollIf(item -> item.client().equals(client(1)))
        .forEach(item -> queue.close(client(1), item.bytes()));
    add(client(1), 125);

    assertThat(queue.isUneven()).isFalse();
  }

  @Test
  void givesEachItemOnceAndThoseOfAClientInTheirOrder() {
    long seed = Seed.of(FairQueueTest.class);
    Random random = new Random(seed);
    Map<Client, Integer> last = new HashMap<>();
    ArrayDeque<Item> open = new ArrayDeque<>();
    int left = 0;
    for (int i = 0; i < 100_000; i++) {
      int what = random.nextInt(100);
      if (what < 2) {
        Client client = client(random.nextInt(10));
        int count = random.nextInt(random.nextBoolean() ? 3 : 100);
        add(client, count);
        left += count;
      } else if (what == 2) {
        int part = random.nextInt(10);
        List<Item> removed = queue.pollIf(item -> item.number() % 10 == part);
        removed.forEach(item -> queue.close(item.client(), item.bytes()));
        left -= removed.size();
      } else if (what < 60 && !open.isEmpty()) {
        queue.close(open.remove().client(), 100);
      } else {
        Item item = queue.poll();
        assertThat(item == null).as("seed %d", seed).isEqualTo(left == 0);
        if (item != null) {
          left--;
          open.add(item);
          Integer before = last.put(item.client(), item.number());
          assertThat(before == null ? 0 : before).as("seed %d", seed).isLessThan(item.number());
        }
      }
      assertThat(queue.isEmpty()).as("seed %d", seed).isEqualTo(left == 0);
    }
  }
}
