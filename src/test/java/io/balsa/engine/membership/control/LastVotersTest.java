package io.balsa.engine.membership.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.Membership;
import io.balsa.raft.message.ConfState;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastVotersTest {
  /**
   * Each letter gives one voter's state: dismissed, leaving, staying, or in manual mode. The first
   * letter is the local member.
   */
  @ParameterizedTest
  @CsvSource({
    "DSS, true, false",
    "DDSSS, true, false",
    "LMM, true, false",
    "DSS, false, true",
    "LSS, true, true",
    "DLS, true, true",
    "DDS, true, true",
    "DDLSS, true, true",
    "DS, true, true",
    "L, true, true"
  })
  void aVoterIsOneUnlessAQuorumIsKnownToStay(String voters, boolean knowsLeader, boolean isLast) {
    List<Long> ids = LongStream.rangeClosed(1, voters.length()).boxed().toList();
    Membership membership =
        new Membership(
            ConfState.ofVoters(ids),
            ids.stream().map(id -> new MemberInfo(id, "n" + id, List.of(), List.of())).toList());
    for (long id : ids) {
      char letter = voters.charAt((int) id - 1);
      if (letter != 'M') {
        RosterEntry.Profile profile = new RosterEntry.Profile("", 5);
        membership.apply(id, new RosterEntry.Presence(profile, letter == 'D' || letter == 'L'));
      }
      if (letter == 'D') {
        RosterEntry.Step step = new RosterEntry.Step(RosterEntry.Kind.DISMISS, 0, "");
        membership.apply(id, new RosterEntry.Mark(step, membership.fingerprint(), List.of(id)));
      }
    }

    assertThat(LastVoters.include(1, membership, knowsLeader)).isEqualTo(isLast);
    assertThat(LastVoters.include(9, membership, knowsLeader)).as("no voter").isFalse();
  }
}
