package io.balsa.engine.membership.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.MalformedException;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.PeerAnswer;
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
    List<RecoveryRequest> orders = members.stream().map(Survivors::requestFor).toList();
    assertThat(survivors().choose(orders).isPresent()).isEqualTo(expected);
    assertThat(
            survivors().advice(List.of(), Optional.of(BackupListing.NONE), 0).contains("recover="))
        .isEqualTo(expected);
  }

  @Test
  void aMajorityThatAnswersIsElecting() {
    member(1, 9, THREE, List.of());
    member(4, 8, THREE, List.of());
    assertRecovers(true);

    member(2, 5, THREE, List.of());

    assertRecovers(false);
    assertThat(survivors().advice(List.of(), Optional.of(BackupListing.NONE), 0))
        .contains("an election is under way");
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
    assertThat(survivors().advice(List.of(), Optional.of(BackupListing.NONE), 0))
        .contains("cluster secret", "peer 2", "peer 3");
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

    assertThat(survivors().advice(List.of(), Optional.of(BackupListing.NONE), 0))
        .contains("member.replaced")
        .doesNotContain("empty");
  }

  @Test
  void besideTheLastReleaseARecoveredClusterKeepsItsVersion() {
    member(4, 9, THREE, List.of());
    assertThat(survivors().commonVersion()).isEqualTo(ClusterVersion.LATEST);

    member(1, 5, Optional.empty());

    assertThat(survivors().commonVersion()).isEqualTo(ClusterVersion.MANAGED);
    assertRecovers(true);
  }

  private String adviceBeside(long clusterId, long backupIndex) {
    BackupListing.ListedBackup backup =
        new BackupListing.ListedBackup(
            "/b/1.db", clusterId, 0, 500, false, BackupLabel.NONE, backupIndex);
    return survivors()
        .advice(List.of(), Optional.of(new BackupListing("/b", List.of(backup), "")), 0);
  }

  @Test
  void aBackupOfTheClusterIsAdvisedOnlyIfItsIndexIsBeyondTheLog() {
    member(1, 9, THREE, List.of());

    assertThat(adviceBeside(7, 10))
        .contains("lists n1, n2, n3", "safe place", "restore-from=/b/1.db@1970-01-02")
        .doesNotContain("recover=");
    assertThat(adviceBeside(7, 9)).contains("recover=7-1-1-9").doesNotContain("backup");
    assertThat(adviceBeside(8, 10)).contains("recover=7-1-1-9").doesNotContain("backup");
  }

  @Test
  void aSilentBackupDirectoryIsMentionedBesideTheAdvice() {
    member(1, 9, THREE, List.of());

    assertThat(survivors().advice(List.of(), Optional.empty(), 0))
        .contains("recover=", "has not responded");
    assertThat(
            survivors().advice(List.of(), Optional.of(BackupListing.unreadable("", "it hangs")), 0))
        .contains("recover=", "it hangs");
  }

  private void waiting(long id, long lastIndex) throws MalformedException {
    BootstrapPlan.Founder self =
        new BootstrapPlan.Founder(
            new MemberInfo(id, "n" + id, List.of(), List.of()),
            new RosterEntry.Profile("", ClusterVersion.LATEST));
    Candidate.StoredLog log =
        new Candidate.StoredLog(
            7,
            new EntryId(1, lastIndex),
            new LogSummary(7, Lineage.NONE, THREE, List.of(), 1, 0, 0));
    others.add(
        Candidate.decode(
            new Candidate(
                    self,
                    1,
                    "t",
                    3,
                    3,
                    false,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    "",
                    Optional.of(log))
                .encode()));
  }

  @Test
  void waitingMembersNeitherBlockARecoveryNorHideALongerLog() throws MalformedException {
    member(1, 9, THREE, List.of());
    waiting(2, 8);
    assertRecovers(true);

    waiting(3, 10);

    assertThat(survivors().choose(List.of(Survivors.requestFor(members.get(0))))).isEmpty();
    assertThat(adviceBeside(7, 10)).contains("recover=7-3-1-10");
  }
}
