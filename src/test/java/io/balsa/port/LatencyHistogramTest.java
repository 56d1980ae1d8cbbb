package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.MetricsText.Bucket;
import io.balsa.port.MetricsText.Distribution;
import java.util.List;
import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
  private static final long SECOND = 1_000_000_000;
  private static final long START = Long.MAX_VALUE - 100 * SECOND; // The clock wraps meanwhile.

  private final LatencyHistogram latency =
      new LatencyHistogram(new long[] {SECOND / 2, 2 * SECOND}, START);

  private static long at(long seconds) {
    return START + seconds * SECOND;
  }

  @Test
  void aBucketCountsTheLatenciesUpToAndIncludingItsBound() {
    for (long nanos : new long[] {0, SECOND / 2, SECOND, 3 * SECOND}) {
      latency.record(nanos, START);
    }

    assertThat(latency.distribution(List.of("a", "b")))
        .isEqualTo(
            new Distribution(
                List.of(new Bucket(0.5, 2), new Bucket(2, 3)), 4, 4.5, List.of("a", "b")));
  }

  @Test
  void aMaximumIsForgottenWhenItsMinuteAndTwoMoreHavePassed() {
    latency.record(5 * SECOND, at(59));
    latency.record(3 * SECOND, at(60));
    latency.record(SECOND, at(61));

    assertThat(latency.recentMaxSeconds(at(179))).isEqualTo(5);
    assertThat(latency.recentMaxSeconds(at(180))).isEqualTo(3);
    assertThat(latency.recentMaxSeconds(at(10_000))).isZero();
    assertThat(latency.distribution(List.of()).count()).isEqualTo(3);
  }
}
