package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Endpoint;
import io.balsa.engine.MemoryBudget;
import io.balsa.protocol.ProblemException;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ApiOptionsTest {
  private final ApiOptions options =
      ApiOptions.of(
              List.of(new Endpoint(false, "127.0.0.1", 0)),
              null,
              "1.2.3",
              new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
          .withRequestLimits(1_572_864, 128, 7_000);

  private InFlightLimits loop(ApiOptions within) {
    ApiOptions.FlightLimits flight = within.inFlight();
    return new InFlightLimits(
        flight.maxRequests(), flight.maxHeldBytes(), flight.maxWatches(), within.memory());
  }

  /** The port's half of each share. */
  private ApiOptions within(long budgetBytes, int loops) {
    MemoryBudget budget = new MemoryBudget(budgetBytes);
    return options.within(
        budget.requestBytes() / 2, budget.answerBytes() / 2, budget.watchBytes() / 2, loops);
  }

  @Test
  void allEventLoopsTogetherStayWithinTheShares() {
    ApiOptions small = options.within(8 << 20, 4 << 20, 8 << 20, 16);
    for (int i = 0; i < 16; i++) {
      InFlightLimits loop = loop(small);
      untilRefused(() -> loop.hold(100_000));
      untilRefused(() -> loop.enterRequest(0));
      untilRefused(loop::enterWatch);
      assertThat(loop.tryHoldAnswer(200_000)).isTrue();
      assertThat(loop.tryHoldAnswer(200_000)).isFalse();
    }

    assertThat(small.memory().requestBytes()).isBetween(6L << 20, 8L << 20);
    assertThat(small.memory().watchBytes()).isBetween(6L << 20, 8L << 20);
    assertThat(small.memory().answerBytes()).isEqualTo(3_200_000);
  }

  private static void untilRefused(Runnable step) {
    assertThatThrownBy(() -> IntStream.range(0, 100_000).forEach(i -> step.run()))
        .isInstanceOf(ProblemException.class);
  }

  @Test
  void theLargestRequestInBase64FitsIntoASmallBudget() {
    ApiOptions small = within(128 << 20, 16);
    InFlightLimits loop = loop(small);

    loop.enterRequest(0);
    loop.holdSlow(2_200_000);
    assertThat(small.memory().requestBytes()).isEqualTo(2_204_096);
    loop.releaseSlow(2_200_000);
    loop.leaveRequest();
    assertThat(small.memory().requestBytes()).isZero();
  }

  @Test
  void oneClientMayHaveFourThousandCallsHoweverManyLoopsThereAre() {
    ApiOptions usual = within(512 << 20, 16);
    InFlightLimits loop = loop(usual);

    for (int i = 0; i < 4_000; i++) {
      loop.enterRequest(i);
      loop.hold(300);
    }

    assertThat(usual.memory().requestBytes()).isEqualTo(17_584_000);
  }
}
