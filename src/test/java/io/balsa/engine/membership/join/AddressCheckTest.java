package io.balsa.engine.membership.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import io.balsa.raft.message.EntryId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the check of advertised addresses. Member 1 probes every 10 s, and member 2 responds at a
 * seed address that it does not advertise.
 */
class AddressCheckTest {
  private static final String OWN = "http://n1:2380";
  private static final String NAME = "http://n2:2380";
  private static final String SEED = "http://10.0.0.2:2380";
  private static final PeerAnswer ABSENT = new PeerAnswer.None(Cause.ABSENT, "");

  private final AddressCheck check =
      new AddressCheck(new JoinSettings("n1", "data", List.of(OWN), 7, List.of(), true, false), 1);
  private long nowNanos;

  @Test
  void anAddressThatWorksIsAskedOnce() {
    rounds(1, answerOf(2, NAME, true), ABSENT);
    assertThat(check.probes()).containsExactly(NAME);

    rounds(1, answerOf(2, NAME, true), answerOf(2, NAME, true));
    rounds(20, answerOf(2, NAME, true), ABSENT);

    assertThat(check.probes()).isEmpty();
    assertThat(check.warning()).isEmpty();
  }

  @Test
  void aNameMayBeOutOfDateForAMinute() {
    rounds(7, answerOf(2, NAME, true), ABSENT);
    assertThat(check.warning()).isEmpty();

    rounds(1, answerOf(2, NAME, true), ABSENT);
    assertThat(check.warning()).startsWith("n2 answers at " + SEED);
  }

  @Test
  void anAddressMayLeadToAnotherMember() {
    rounds(8, answerOf(2, NAME, true), answerOf(1, NAME, true));

    assertThat(check.warning()).contains("not at its advertised peer URL " + NAME);
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW", "UNTRUSTED"})
  void aProcessThatDoesNotAnswerMayBeTheMember(Cause cause) {
    rounds(20, answerOf(2, NAME, true), new PeerAnswer.None(cause, ""));

    assertThat(check.warning()).isEmpty();
  }

  @Test
  void aMemberWithoutALeaderCannotPublishThatItHasMoved() {
    rounds(20, answerOf(2, OWN, false), ABSENT);

    assertThat(check.warning()).isEmpty();
  }

  @Test
  void theWarningEndsWithItsEvidence() {
    rounds(3, answerOf(2, OWN, true), ABSENT);
    assertThat(check.warning()).startsWith("n1, n2 advertise the same peer URL " + OWN);

    rounds(1, ABSENT, ABSENT);
    assertThat(check.warning()).isEmpty();
  }

  private void rounds(int count, PeerAnswer atSeed, PeerAnswer atProbes) {
    for (int i = 0; i < count; i++) {
      Map<String, PeerAnswer> answers = new LinkedHashMap<>(Map.of(SEED, atSeed));
      check.probes().forEach(url -> answers.put(url, atProbes));
      nowNanos += TimeUnit.SECONDS.toNanos(10);
      ClusterDescription newest =
          atSeed instanceof ClusterDescription cluster ? cluster : answerOf(1, NAME, true);
      check.recordRound(answers, newest, true, nowNanos);
    }
  }

  private static ClusterDescription answerOf(long member, String urlOfSecond, boolean isLed) {
    return new ClusterDescription(
        7,
        member,
        List.of(
            new MemberInfo(1, "n1", List.of(OWN), List.of()),
            new MemberInfo(2, "n2", List.of(urlOfSecond), List.of())),
        Set.of(),
        Set.of(),
        Set.of(),
        new PeerInput.Pulse(
            "token",
            10,
            isLed,
            isLed,
            EntryId.ZERO,
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }
}
