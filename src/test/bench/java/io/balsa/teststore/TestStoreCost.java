package io.balsa.teststore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Item;
import io.balsa.jdk.TestStore;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * How long tests on a {@link TestStore} take, from its start to the end of its close. It prints the
 * figures and judges none. No build runs it; {@code src/test/run test-store} does.
 */
class TestStoreCost {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  @Test
  void measure() {
    print("two instances and a crash", 30, TestStoreCost::crash);
    print("a year of a nightly job, one instance", 5, () -> year(1));
    print("a year of a nightly job, two instances", 5, () -> year(2));
  }

  private static void print(String name, int runs, Runnable test) {
    long[] millis = new long[runs];
    for (int run = 0; run < runs; run++) {
      long beginNanos = System.nanoTime();
      test.run();
      millis[run] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
    }
    long first = millis[0];
    Arrays.sort(millis, 1, runs);
    System.out.printf(
        "%s: first %d ms, then p50 %d ms, max %d ms%n",
        name, first, millis[runs / 2], millis[runs - 1]);
  }

  private static void crash() {
    try (TestStore store = TestStore.start(START)) {
      BalsaStore a = store.connect("a");
      a.election("leader").whileLeading("a", scope -> scope.awaitCancellation());
      store.awaitIdle();
      BalsaStore b = store.connect("b");
      b.election("leader").whileLeading("b", scope -> scope.awaitCancellation());
      store.crash(a);
      assertThat(b.election("leader").leader().map(Item::text)).hasValue("b");
    }
  }

  private static void year(int instances) {
    AtomicInteger runs = new AtomicInteger();
    try (TestStore store = TestStore.start(START)) {
      for (int i = 0; i < instances; i++) {
        store
            .connect("instance-" + i)
            .job("nightly", LocalTime.of(3, 0))
            .schedule(_ -> runs.incrementAndGet());
      }
      store.advance(Duration.ofDays(365));
    }
    assertThat(runs).hasValue(365);
  }
}
