package io.balsa.port;

import static io.balsa.port.netty.OpenStreams.STREAM_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Endpoint;
import io.balsa.engine.MemoryBudget;
import io.balsa.protocol.ProblemException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallAdmissionTest {
  private static CallAdmission loop(PortMemory memory) {
    return new CallAdmission(8_192, 1_000_000, memory);
  }

  /** The port's half of each share, for 16 event loops. */
  private static PortMemory ofBudget(long bytes) {
    MemoryBudget budget = new MemoryBudget(bytes);
    return ApiOptions.of(List.of(new Endpoint(false, "127.0.0.1", 0)), null, "")
        .within(
            budget.requestBytes() / 2,
            budget.answerBytes() / 2,
            budget.watchBytes() / 2,
            budget.connectionBytes(),
            16)
        .memory();
  }

  @Test
  void allEventLoopsTogetherStayWithinTheShares() {
    PortMemory small = new PortMemory(8 << 20, 4 << 20, 8 << 20, 16, 0);
    for (int i = 0; i < 16; i++) {
      CallAdmission loop = loop(small);
      untilRefused(() -> loop.hold(100_000));
      untilRefused(() -> loop.enterRequest(0, STREAM_BYTES));
      untilRefused(() -> loop.enterLongCall(0));
      ResponsePool pool = new ResponsePool(small, () -> {});
      assertThat(pool.tryHoldAnswer(200_000)).isTrue();
      assertThat(pool.tryHoldAnswer(200_000)).isFalse();
    }

    assertThat(small.calls.used.get()).isBetween(6L << 20, 8L << 20);
    assertThat(small.watches.used.get()).isBetween(6L << 20, 8L << 20);
  }

  private static void untilRefused(Runnable step) {
    assertThatThrownBy(() -> IntStream.range(0, 100_000).forEach(i -> step.run()))
        .isInstanceOf(ProblemException.class);
  }

  @Test
  void slowClientsOfAllEventLoopsTogetherLeaveRoomForOthers() {
    PortMemory shared = new PortMemory(80_000, 0, 0, 2, 0); // 70,000 for calls.
    CallAdmission one = loop(shared);
    CallAdmission other = loop(shared);
    one.holdSlow(35_000);

    assertThatThrownBy(() -> other.holdSlow(35_000)).isInstanceOf(ProblemException.class);
    other.enterRequest(0, STREAM_BYTES);
    one.releaseSlow(35_000);
    other.holdSlow(35_000);
  }

  @Test
  void theLargestRequestInBase64FitsIntoASmallBudget() {
    PortMemory small = ofBudget(128 << 20);
    CallAdmission loop = loop(small);

    loop.enterRequest(0, STREAM_BYTES);
    loop.holdSlow(2_200_000);
    assertThat(small.calls.used).hasValue(2_204_096);
    loop.releaseSlow(2_200_000);
    loop.leaveRequest(STREAM_BYTES);
    assertThat(small.calls.used).hasValue(0);
  }

  @Test
  void oneClientMayHaveFourThousandCallsHoweverManyLoopsThereAre() {
    PortMemory usual = ofBudget(512 << 20);
    CallAdmission loop = loop(usual);

    for (int i = 0; i < 4_000; i++) {
      loop.enterRequest(i, STREAM_BYTES);
      loop.hold(300);
    }

    assertThat(usual.calls.used).hasValue(17_584_000);
  }

  @Test
  void furtherRefusalsWaitASecondOrAsLongAsTheyMay() {
    CallAdmission loop = afterAThousandRefusals();

    assertThat(loop.delayRefusal(0, 0)).isZero();
    assertThat(loop.delayRefusal(0, Long.MAX_VALUE)).isEqualTo(1_000);
    assertThat(loop.delayRefusal(999_999_999, 30)).isEqualTo(30);
    loop.delayEnded();
    assertThat(loop.delayRefusal(1_000_000_000, 30)).as("the next second").isZero();
  }

  @Test
  void noMoreRefusalsWaitThanThereIsMemoryFor() {
    CallAdmission loop = afterAThousandRefusals();

    assertThat(List.of(1, 2, 3)).map(i -> loop.delayRefusal(0, 30)).containsExactly(30L, 30L, 0L);
    loop.delayEnded();
    assertThat(List.of(4, 5)).map(i -> loop.delayRefusal(0, 30)).containsExactly(30L, 0L);
  }

  @Test
  void aDelayedRefusalIsBookedUntilItIsSent() {
    PortMemory memory = new PortMemory(64 << 10, 0, 0, 1, 0);
    CallAdmission loop = afterAThousandRefusals(memory);

    assertThat(loop.delayRefusal(0, 30)).isEqualTo(30);
    assertThat(memory.reservedBytes().requests()).isPositive();
    loop.delayEnded();
    assertThat(memory.reservedBytes().requests()).isZero();
  }

  /** With memory for two delayed refusals. */
  private static CallAdmission afterAThousandRefusals() {
    return afterAThousandRefusals(new PortMemory(64 << 10, 0, 0, 1, 0));
  }

  private static CallAdmission afterAThousandRefusals(PortMemory memory) {
    CallAdmission loop = loop(memory);
    for (int i = 0; i < 1_000; i++) {
      assertThat(loop.delayRefusal(0, Long.MAX_VALUE)).isZero();
    }
    return loop;
  }
}
