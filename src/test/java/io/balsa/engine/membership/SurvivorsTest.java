package io.balsa.engine.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RecoveryOrder;
import io.balsa.raft.message.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SurvivorsTest {
  private static final List<Long> THREE = List.of(1L, 2L, 3L);

  private final List<ClusterDescription> members = new ArrayList<>();
  private final List<PeerAnswer> others = new ArrayList<>();

  private void member(long id, long lastIndex, List<Long> voters, List<Long> outgoing) {
    member(id, lastIndex, Optional.of(new LogSummary(7, Lineage.NONE, voters, outgoing, 1, 0, 0)));
  }

  private void member(long id, long lastIndex, Optional<LogSummary> log) {
    members.add(
        new ClusterDescription(
            7,
            id,
            THREE.stream()
                .map(each -> new MemberInfo(each, "n" + each, List.of(), List.of()))
                .toList(),
            Set.of(),
            Set.of(),
            Set.of(),
            new PeerInput.Pulse(
                "t",
                lastIndex,
                false,
                false,
                new EntryId(lastIndex == 0 ? 0 : 1, lastIndex),
                Optional.empty(),
                log,
                Optional.empty())));
  }

  private void silent(PeerAnswer.Cause cause) {
    others.add(new PeerAnswer.None(cause, "peer " + others.size()));
  }

  private Survivors survivors() {
    List<PeerAnswer> all = new ArrayList<>(members);
    all.addAll(others);
    return Survivors.among(7, members, all);
  }

  private void assertRecovers(boolean expected) {
    List<RecoveryOrder> orders = members.stream().map(Survivors::orderFor).toList();
    assertThat(survivors().choose(orders).isPresent()).isEqualTo(expected);
    assertThat(survivors().advice(List.of()).contains("recover=")).isEqualTo(expected);
  }

  @Test
  void aMajorityThatAnswersIsElecting() {
    member(1, 9, THREE, List.of());
    member(4, 8, THREE, List.of());
    assertRecovers(true);

    member(2, 5, THREE, List.of());

    assertRecovers(false);
    assertThat(survivors().advice(List.of())).contains("an election is under way");
  }

  @Test
  void whoRefusesTheSecretMayBeAnyVoter() {
    member(4, 9, THREE, List.of());
    silent(PeerAnswer.Cause.SLOW);
    silent(PeerAnswer.Cause.ABSENT);
    silent(PeerAnswer.Cause.UNTRUSTED);
    assertRecovers(true);

    silent(PeerAnswer.Cause.NOT_A_PEER);

    assertRecovers(false);
    assertThat(survivors().advice(List.of())).contains("cluster secret", "peer 2", "peer 3");
  }

  @Test
  void aChangeOfVotersNeedsBothMajorities() {
    member(2, 9, THREE, List.of(1L));
    member(3, 9, THREE, List.of(1L));

    assertRecovers(true);
  }

  @Test
  void votersThatDoNotKnowOfTheirVotesElectNobody() {
    member(2, 5, List.of(1L), List.of());
    member(3, 5, List.of(1L), List.of());
    member(4, 9, THREE, List.of());

    assertRecovers(true);
  }

  @Test
  void aMemberWithoutDataIsToldHowToKeepTheLastCopy() {
    member(2, 0, List.of(), List.of());

    assertThat(survivors().advice(List.of())).contains("member.replaced").doesNotContain("empty");
  }

  @Test
  void besideTheLastReleaseARecoveredClusterKeepsItsVersion() {
    member(4, 9, THREE, List.of());
    assertThat(survivors().commonVersion()).isEqualTo(ClusterVersion.LATEST);

    member(1, 5, Optional.empty());

    assertThat(survivors().commonVersion()).isEqualTo(ClusterVersion.MANAGED);
    assertRecovers(true);
  }
}
