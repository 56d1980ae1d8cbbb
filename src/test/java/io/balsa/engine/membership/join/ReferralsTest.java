package io.balsa.engine.membership.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.raft.message.EntryId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests {@link Referrals} from the viewpoint of member 4 of 60. The first three members are the
 * voters.
 */
class ReferralsTest {
  private final Referrals referrals =
      new Referrals(new JoinSettings("n4", "data", List.of("u4"), 7, List.of(), true, false));

  @Test
  void namesTheVotersThatAreNoSeedsAndTwoLearnersInTurn() {
    List<String> seeds = List.of("u1", "u5");

    assertThat(referrals.next(fleet(false, 1), seeds)).containsExactly("u2", "u3", "u6", "u7");
    assertThat(referrals.next(fleet(false, 1), seeds)).containsExactly("u2", "u3", "u8", "u9");
  }

  @Test
  void theVotersOfAMemberWithALeaderAreEnough() {
    assertThat(referrals.next(fleet(true, 1), List.of("u1"))).containsExactly("u2", "u3");
  }

  @Test
  void prefersAMemberWithALeaderAndThenTheLongerLog() {
    assertThat(Referrals.newest(List.of(fleet(false, 9), fleet(true, 5), fleet(true, 4))))
        .contains(fleet(true, 5));
  }

  private static ClusterDescription fleet(boolean isLed, long appliedIndex) {
    return new ClusterDescription(
        7,
        1,
        LongStream.rangeClosed(1, 60)
            .mapToObj(id -> new MemberInfo(id, "n" + id, List.of("u" + id), List.of()))
            .toList(),
        LongStream.rangeClosed(4, 60).boxed().collect(Collectors.toSet()),
        Set.of(),
        Set.of(),
        new PeerInput.Pulse(
            "token",
            appliedIndex,
            isLed,
            isLed,
            EntryId.ZERO,
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
  }
}
