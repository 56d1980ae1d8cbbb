package io.balsa.mvcc.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.Seed;
import io.balsa.mvcc.lease.RenewalTimes.Mark;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RenewalTimesTest {
  private static final long SECOND = 1_000_000_000;

  private final RenewalTimes times = new RenewalTimes();

  @Test
  void whatIsSeenForTheFirstTimeHappensNow() {
    assertThat(times.seen(3, 100)).isEqualTo(100);
    assertThat(times.mark(200)).isTrue();
    assertThat(times.seen(4, 300)).isEqualTo(300);
    assertThat(times.marks()).containsExactly(new Mark(3, 100));
  }

  @Test
  void whatIsSeenAgainIsDatedByTheNextMark() {
    times.seen(3, 100);
    times.mark(200);
    times.seen(5, 300);
    times.mark(400);

    assertThat(times.seen(1, 900)).isEqualTo(100);
    assertThat(times.seen(3, 900)).isEqualTo(100);
    assertThat(times.seen(4, 900)).isEqualTo(300);
    assertThat(times.seen(5, 900)).isEqualTo(300);
    assertThat(times.seen(6, 900)).isEqualTo(900);
  }

  @Test
  void nothingIsMarkedTwice() {
    assertThat(times.mark(1)).isFalse();
    times.seen(1, 2);
    assertThat(times.mark(3)).isTrue();
    times.seen(1, 4);
    assertThat(times.mark(5)).isFalse();
  }

  @Test
  void goesOnFromEarlierMarks() {
    RenewalTimes later = new RenewalTimes(List.of(new Mark(3, -50), new Mark(9, -20)));

    assertThat(later.seen(9, 100)).isEqualTo(-20);
    assertThat(later.mark(100)).isFalse();
    assertThat(later.seen(10, 100)).isEqualTo(100);
    assertThat(later.mark(100)).isTrue();
    assertThatThrownBy(() -> new RenewalTimes(List.of(new Mark(3, 50), new Mark(2, 60))))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void fewMarksDateARenewalNeverTooEarlyAndLateByASixteenthOfItsAge() {
    long seed = Seed.of(RenewalTimesTest.class);
    Random random = new Random(seed);
    List<Long> happened = new ArrayList<>(); // By renewals, from 1 on.
    long now = seed; // The clock may begin anywhere, and overflow.
    for (int i = 0; i < 20_000; i++) {
      now += random.nextInt(100) == 0 ? random.nextInt(3_600) * SECOND : SECOND / 4;
      happened.add(now);
      times.seen(happened.size(), now);
      times.mark(now + SECOND / 10);
    }
    now += SECOND;

    for (int i = 0; i < happened.size(); i++) {
      long age = now - happened.get(i);
      long known = now - times.seen(i + 1, now);
      assertThat(known)
          .as("age of renewal %d, seed %d: repeat with -Dseed=%d", i + 1, seed, seed)
          .isBetween(age - age / 16 - SECOND / 10, age);
    }
    assertThat(times.marks()).hasSizeLessThan(500);
  }

  @Test
  void aPauseBeforeTheMarkDoesNotMakeARenewalYounger() {
    RenewalTimes paused = new RenewalTimes();
    paused.seen(7, 100);

    assertThat(paused.seen(7, 5_000)).isEqualTo(100);
    paused.mark(6_000);
    assertThat(paused.seen(7, 7_000)).isEqualTo(100);
  }
}
