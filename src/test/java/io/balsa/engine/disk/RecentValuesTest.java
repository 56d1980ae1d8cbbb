package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RecentValuesTest {
  private static final long MIB = 1 << 20;

  private final long seed = Seed.of(RecentValuesTest.class);
  private final Random random = new Random(seed);
  private final List<Bytes> added = new ArrayList<>(); // Each at its index and one as its place.
  private long addedBytes;

  private Bytes value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private long add(RecentValues recent, Bytes value) {
    added.add(value);
    addedBytes += value.length();
    recent.put(added.size(), value);
    return added.size();
  }

  @Test
  @Tag("extended")
  void givesTheRightValueOrNoneAndKeepsTheBound() {
    long bytesMax = 3 * MIB;
    RecentValues recent = new RecentValues(bytesMax);
    int found = 0;
    for (int phase = 0; phase < 8; phase++) {
      // Tiny ones fill the table, so that it shrinks when large ones follow.
      int lengthMax = new int[] {8, 400, 200_000, 3_000}[phase % 4];
      addedBytes = 0;
      while (addedBytes < bytesMax * (lengthMax == 8 ? 0.2 : 2)) {
        add(recent, value(1 + random.nextInt(lengthMax)));
        assertThat(recent.bytes()).as("seed %d", seed).isLessThanOrEqualTo(bytesMax);
        int place = added.size() - (int) (added.size() * Math.pow(random.nextDouble(), 8));
        Bytes value = recent.get(Math.max(1, place));
        if (value != null) {
          found++;
          assertThat(value).as("seed %d", seed).isEqualTo(added.get(Math.max(1, place) - 1));
        }
        assertThat(recent.bytes()).as("seed %d", seed).isLessThanOrEqualTo(bytesMax);
      }
    }
    assertThat(found).as("seed %d", seed).isGreaterThan(added.size() / 10);
  }

  @Test
  void keepsWhatWasPutLast() {
    RecentValues recent = new RecentValues(4 * MIB);
    for (int i = 0; i < 100_000; i++) {
      add(recent, value(256));
    }

    for (int place = added.size() - 10_000; place <= added.size(); place++) { // 2.7 MB of 4.
      assertThat(recent.get(place)).isEqualTo(added.get(place - 1));
    }
    assertThat(recent.get(1)).isNull();
  }

  @Test
  void keepsWhatIsReadOften() {
    RecentValues recent = new RecentValues(4 * MIB);
    long small = add(recent, value(100));
    long large = add(recent, value(100_000));
    long unread = add(recent, value(100));

    for (int i = 0; i < 100_000; i++) {
      add(recent, value(256));
      if (i % 1_000 == 0) {
        assertThat(recent.get(small)).isEqualTo(added.get(0));
        assertThat(recent.get(large)).isEqualTo(added.get(1));
      }
    }

    assertThat(recent.get(unread)).isNull();
  }

  @Test
  void takesOnlyTheMemoryThatItNeeds() {
    RecentValues recent = new RecentValues(1 << 30);
    assertThat(recent.bytes()).isLessThan(MIB / 16);

    for (int i = 0; i < 10_000; i++) {
      add(recent, value(200));
      recent.get(1 + i / 4);
    }

    assertThat(recent.bytes()).isLessThan(4 * MIB);
  }

  @Test
  void doesNotGiveUpManyValuesForAHugeOne() {
    RecentValues recent = new RecentValues(2 * MIB);
    add(recent, value(1_000));

    long huge = add(recent, value(600_000));

    assertThat(recent.get(huge)).isNull();
    assertThat(recent.get(1)).isEqualTo(added.get(0));
  }
}
