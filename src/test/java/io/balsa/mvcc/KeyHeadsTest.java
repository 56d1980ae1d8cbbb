package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyHeadsTest {
  private static final int[] EDGES = {0, 1, 0x7f, 0x80, 0xff};

  private final long seed = Seed.of(KeyHeadsTest.class);
  private final Random random = new Random(seed);

  /** At least so many bytes of the stem, then a few others. */
  private Bytes near(Bytes stem, int sharedMin) {
    return extend(stem.slice(0, random.nextInt(sharedMin, stem.length() + 1)), random.nextInt(3));
  }

  private Bytes extend(Bytes start, int count) {
    Bytes key = start;
    for (int i = 0; i < count; i++) {
      key = key.append(EDGES[random.nextInt(EDGES.length)]);
    }
    return key;
  }

  @Test
  void countsAsAComparisonOfWholeKeysDoes() {
    for (int round = 0; round < 1_000; round++) {
      Bytes stem = extend(Bytes.EMPTY, 24);
      int shared = random.nextInt(12);
      Bytes[] keys =
          Stream.generate(() -> near(stem, shared))
              .distinct()
              .limit(random.nextInt(2, 20))
              .sorted()
              .toArray(Bytes[]::new);
      KeyHeads heads = new KeyHeads(keys, 1, keys.length);

      for (int i = 0; i < 20; i++) {
        Bytes key = near(stem, 0);
        long expected =
            Arrays.stream(keys).skip(1).filter(each -> each.compareTo(key) <= 0).count();
        assertThat(heads.countUpTo(key)).as("-Dseed=%d", seed).isEqualTo(expected);
      }
    }
  }
}
