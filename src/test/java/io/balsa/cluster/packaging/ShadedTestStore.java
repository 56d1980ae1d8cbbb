package io.balsa.cluster.packaging;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.TestStore;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;

/** Prints which instance runs a job before and after a crash. It needs only the shaded jar. */
final class ShadedTestStore {
  private ShadedTestStore() {}

  public static void main(String[] none) {
    try (TestStore store = TestStore.start(Instant.EPOCH)) {
      BalsaStore a = store.connect("a");
      a.job("nightly", LocalTime.NOON).schedule(_ -> IO.println("a"));
      store.connect("b").job("nightly", LocalTime.NOON).schedule(_ -> IO.println("b"));
      store.advance(Duration.ofDays(1));
      store.crash(a);
      store.advance(Duration.ofDays(1));
    }
  }
}
