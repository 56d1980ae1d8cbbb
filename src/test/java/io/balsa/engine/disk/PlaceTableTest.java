package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PlaceTableTest {
  @Test
  void agreesWithAMapWhileItGrowsAndShrinks() {
    long seed = Seed.of(PlaceTableTest.class);
    Random random = new Random(seed);
    PlaceTable table = new PlaceTable();
    long emptyBytes = table.bytes();
    Map<Long, Long> model = new HashMap<>();
    List<Long> places = new ArrayList<>();
    for (int i = 1; i <= 30_000; i++) {
      places.add(i * 260L);
    }

    for (int round = 0; round < 200_000; round++) {
      long place = places.get(random.nextInt(places.size()));
      boolean grows = round % 100_000 < 60_000;
      if (random.nextInt(10) < (grows ? 8 : 1)) {
        table.put(place, round);
        model.put(place, (long) round);
      } else {
        long position = model.getOrDefault(place, 7L);
        table.remove(place, position + 1); // That of an older value: it stays.
        assertThat(table.get(place))
            .as("seed %d", seed)
            .isEqualTo(model.getOrDefault(place, PlaceTable.NONE));
        table.remove(place, position);
        model.remove(place);
      }
    }
    for (long place : places) {
      assertThat(table.get(place))
          .as("seed %d", seed)
          .isEqualTo(model.getOrDefault(place, PlaceTable.NONE));
    }
    assertThat(table.bytes()).as("seed %d", seed).isGreaterThan(emptyBytes);

    model.forEach(table::remove);

    assertThat(table.bytes()).as("seed %d", seed).isEqualTo(emptyBytes);
  }
}
