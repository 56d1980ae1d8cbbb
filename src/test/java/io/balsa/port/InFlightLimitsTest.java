package io.balsa.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.protocol.ProblemException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Room for answers: 100 bytes for those that wait, 200 for all. */
class InFlightLimitsTest {
  private final InFlightLimits limits = new InFlightLimits(10, 400, 10);
  private final List<String> admitted = new ArrayList<>();

  private void wait(String name, long bytes) {
    limits.whenRoomForAnswer(bytes, () -> admitted.add(name));
  }

  @Test
  void answersAreAdmittedInTurn() {
    wait("first", 60);
    wait("long", 80);
    wait("short", 10);
    assertThat(admitted).containsExactly("first");
    assertThat(limits.hasRoomForAnswer(1)).isFalse();

    limits.releaseAnswer(60);
    assertThat(admitted).containsExactly("first", "long", "short");
  }

  @Test
  void oneAnswerHasRoomHoweverLongItIs() {
    wait("longest", 1_000);
    wait("next", 1);
    assertThat(admitted).containsExactly("longest");
    limits.releaseAnswer(1_000);
    assertThat(admitted).containsExactly("longest", "next");
    limits.releaseAnswer(1);
    assertThat(limits.tryHoldAnswer(1_000)).isTrue();
  }

  @Test
  void anAnswerThatCannotWaitIsRefusedWhereTheRoomIsUsedUp() {
    wait("first", 100);
    assertThat(limits.tryHoldAnswer(100)).isTrue();
    assertThat(limits.tryHoldAnswer(1)).isFalse();
    limits.releaseAnswer(100);
    assertThat(limits.tryHoldAnswer(1)).isTrue();
  }

  @Test
  void manyThatHaveGivenUpMakeRoomAtOnce() {
    wait("first", 100);
    for (int i = 0; i < 100_000; i++) {
      limits.whenRoomForAnswer(100, () -> limits.releaseAnswer(100));
    }
    wait("last", 100);
    limits.releaseAnswer(100);
    assertThat(admitted).containsExactly("first", "last");
  }

  @Test
  void slowClientsOfAllEventLoopsTogetherLeaveRoomForOthers() {
    PortMemory shared = new PortMemory(80_000, 0, 0, 2, 0); // 70,000 for calls.
    InFlightLimits one = new InFlightLimits(10, 70_000, 1, shared);
    InFlightLimits other = new InFlightLimits(10, 70_000, 1, shared);
    one.holdSlow(35_000);

    assertThatThrownBy(() -> other.holdSlow(35_000)).isInstanceOf(ProblemException.class);
    other.enterRequest(0);
    one.releaseSlow(35_000);
    other.holdSlow(35_000);
  }
}
