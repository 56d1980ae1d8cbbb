package io.balsa.port.netty;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how many bytes of a response may be in flight ahead of a client's other calls. */
class ResponseWindowSizeTest {
  private static final long SECOND = 1_000_000_000;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a thin link holds one second of data, 125000, 40, 125000",
    "a near member needs no wider window, 400000000, 1, 2097152",
    "nor does a far member on a modest link, 10000000, 40, 2097152",
    "a far and fast link holds four round trips, 50000000, 40, 8000000",
    "but never more than the largest page, 400000000, 40, 17825792",
    "or than one second of data, 5000000, 500, 5000000"
  })
  void theWindowFollowsRateAndRoundTrip(
      String rule, long bytesPerSecond, long roundTripMillis, int windowBytes) {
    assertThat(ResponseWindows.window(bytesPerSecond, SECOND, roundTripMillis * 1_000_000, SECOND))
        .as(rule)
        .isEqualTo(windowBytes);
  }
}
