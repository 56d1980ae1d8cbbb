package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.SharedValue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Runs the example of {@code docs/java.md} that limits the wait for a good value. */
class LimitedWaitTest {
  record Tuning(int batchSize) {}

  @Test
  void aLimitedWaitDeliversAGoodValue() throws Exception {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      SharedValue<Tuning> tuning = balsa.value("tuning", Tuning.class, new Tuning(100));
      AtomicReference<Tuning> current = new AtomicReference<>();

      tuning.observeAsync(current::set).toCompletableFuture().get(5, TimeUnit.MINUTES);

      assertThat(current).hasValue(new Tuning(100));
    }
  }
}
