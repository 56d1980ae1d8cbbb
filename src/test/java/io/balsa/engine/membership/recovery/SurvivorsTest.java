package io.balsa.engine.membership.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.MalformedException;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.BackupListing;
import io.balsa.engine.BackupListing.ListedBackup;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SurvivorsTest {
  private static final List<Long> THREE = List.of(1L, 2L, 3L);

  private final List<ClusterDescription> members = new ArrayList<>();
  private final List<PeerAnswer> others = new ArrayList<>();
  private BackupListing backups = BackupListing.NONE;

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

  private Survivors survivors(String... requests) {
    Map<String, PeerAnswer> answers = new LinkedHashMap<>();
    Stream.concat(members.stream(), others.stream())
        .forEach(answer -> answers.put("seed" + answers.size(), answer));
    return new Survivors(
        DataCopies.of("t", members.get(0), answers, answers.keySet(), backups),
        Stream.of(requests).map(text -> RecoveryRequest.parse(text).orElseThrow()).toList());
  }

  private String advice(String... requests) {
    return new RecoveryAdvice(survivors(requests), 0).forLostQuorum();
  }

  /** Returns the name of the copy from which the requests let a survivor continue. */
  private Optional<String> choice(String... requests) {
    return survivors(requests).choose().map(plan -> plan.source().name());
  }

  private void assertRecovers(boolean expected) {
    String[] requests =
        members.stream()
            .map(member -> "7-%d-1-%d".formatted(member.memberId(), member.pulse().last().index()))
            .toArray(String[]::new);
    assertThat(choice(requests).isPresent()).isEqualTo(expected);
    assertThat(advice().contains("recover=")).isEqualTo(expected);
  }

  @Test
  void aMajorityThatAnswersIsElecting() {
    member(1, 9, THREE, List.of());
    member(4, 8, THREE, List.of());
    assertRecovers(true);

    member(2, 5, THREE, List.of());

    assertRecovers(false);
    assertThat(advice()).contains("an election is under way");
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
    assertThat(advice()).contains("cluster secret", "peer 2", "peer 3");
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

    assertThat(advice()).contains("member.replaced").doesNotContain("empty");
  }

  private static ListedBackup backup(long clusterId, long term, long index, Lineage.Link... links) {
    return new ListedBackup(
        "/b/%d-%d.db".formatted(clusterId, index),
        clusterId,
        index,
        index,
        BackupListing.Pin.NONE,
        new BackupLabel("t", new Lineage(List.of(links)), 0),
        new EntryId(term, index),
        "");
  }

  private static ListedBackup unreadable(long clusterId, long revision) {
    return new ListedBackup(
        "/b/x.db",
        clusterId,
        0,
        revision,
        BackupListing.Pin.NONE,
        BackupLabel.NONE,
        EntryId.ZERO,
        "this user may not read /b/x.db");
  }

  private static Lineage.Link recoveredBy(String request) {
    return new Lineage.Link(7, 1, 9, 1_000, Optional.empty(), RecoveryRequest.parse(request));
  }

  private String adviceBeside(ListedBackup... files) {
    backups = new BackupListing("/b", List.of(files), "");
    return advice();
  }

  @Test
  void aBackupOfTheClusterIsAdvisedOnlyIfItIsBeyondTheLog() {
    member(1, 9, THREE, List.of());

    assertThat(adviceBeside(backup(7, 1, 9))).contains("recover=7-1-1-9").doesNotContain("backup");
    assertThat(adviceBeside(backup(8, 1, 1))).contains("recover=7-1-1-9").doesNotContain("backup");
    assertThat(adviceBeside(backup(7, 1, 10)))
        .contains(
            "(n1, n2, n3)", "recover=7-1-1-10, which continues with the newer backup /b/7-10.db")
        .containsOnlyOnce("recover=")
        .doesNotContain("restore-from", "7-1-1-9");
    assertThat(choice("7-1-1-10")).contains("/b/7-10.db");
  }

  @Test
  void aRequestForTheLogWaitsWhileANewerBackupIsReadable() {
    member(1, 9, THREE, List.of());
    assertThat(choice("7-1-1-9")).contains("n1");

    adviceBeside(backup(7, 1, 10));
    assertThat(choice("7-1-1-9")).isEmpty();
    assertThat(advice("7-1-1-9")).contains("recover=7-1-1-10", "does not match");
    assertThat(choice("7-1-1-9", "7-1-1-10")).contains("/b/7-10.db");

    adviceBeside(unreadable(7, 10));
    assertThat(choice("7-1-1-9")).contains("n1");
  }

  private static ListedBackup pinned(BackupListing.Pin pin, long term, long index) {
    return new ListedBackup(
        "/b/pinned.db", 7, 0, index, pin, BackupLabel.NONE, new EntryId(term, index), "");
  }

  @Test
  void aBackupThatARollbackAbandonedIsNamedButNeverChosen() {
    member(1, 9, THREE, List.of());
    String caveat = "gives up the writes that only /b/pinned.db has";
    ListedBackup ahead = pinned(BackupListing.Pin.ABANDONED, 1, 50);

    assertThat(adviceBeside(ahead)).contains("recover=7-1-1-9", caveat);
    assertThat(choice("7-1-1-9")).contains("n1");
    assertThat(choice("7-1-1-50")).isEmpty();
    assertThat(advice("7-1-1-50")).contains("does not match");
    assertThat(adviceBeside(ahead, backup(7, 1, 10))).contains("recover=7-1-1-10", caveat);
    assertThat(adviceBeside(ahead, unreadable(7, 10))).contains("may not read /b/x.db");
    assertThat(adviceBeside(ahead, backup(7, 1, 60))).contains("recover=7-1-1-60", caveat);
  }

  @Test
  void anOperatorsPinIsNoBranch() {
    member(1, 9, THREE, List.of());

    assertThat(adviceBeside(pinned(BackupListing.Pin.KEPT, 1, 50)))
        .contains("recover=7-1-1-50")
        .doesNotContain("gives up");
    assertThat(choice("7-1-1-9")).isEmpty();
  }

  @Test
  void uncommittedEntriesDoNotHideABackupOfALaterTerm() {
    member(1, 160, THREE, List.of());
    members.set(0, withApplied(members.get(0), 10));

    assertThat(adviceBeside(backup(7, 2, 60))).contains("recover=7-1-2-60");
  }

  private static ClusterDescription withApplied(ClusterDescription member, long appliedIndex) {
    PeerInput.Pulse pulse = member.pulse();
    return new ClusterDescription(
        7,
        member.memberId(),
        member.members(),
        Set.of(),
        Set.of(),
        Set.of(),
        new PeerInput.Pulse(
            "t",
            appliedIndex,
            false,
            false,
            pulse.last(),
            pulse.order(),
            pulse.log(),
            pulse.service()));
  }

  @Test
  void aRequestForABackupIsVoidOnceTheLogHasCaughtUpOrANewerBackupExists() {
    member(1, 9, THREE, List.of());
    adviceBeside(backup(7, 1, 10), backup(7, 1, 12));
    assertThat(choice("7-1-1-10")).isEmpty();
    assertThat(advice("7-1-1-10")).contains("recover=7-1-1-12", "does not match");

    member(4, 13, THREE, List.of());
    assertThat(choice("7-1-1-12", "7-4-1-12")).isEmpty();
  }

  @Test
  void aRequestForABackupThatThisInstanceLacksIsACaveat() {
    member(1, 9, THREE, List.of());

    assertThat(advice("7-1-1-10")).contains("recover=7-1-1-9", "there may be a newer backup");
  }

  @Test
  void twoMembersThatSeeDifferentBackupsChooseTheSameSurvivor() {
    member(1, 9, THREE, List.of());
    member(4, 9, THREE, List.of());
    assertThat(choice("7-1-1-9", "7-4-1-10")).isEmpty();

    adviceBeside(backup(7, 1, 10));
    assertThat(survivors("7-1-1-9", "7-4-1-10").choose().orElseThrow().survivor().id())
        .isEqualTo(4);
  }

  @Test
  void anUnreadableBackupIsNamedAndBlocksNoRecovery() {
    member(1, 9, THREE, List.of());

    assertThat(adviceBeside(backup(7, 1, 10), unreadable(7, 11)))
        .contains(
            "recover=7-1-1-10", "there may be a newer backup, but this user may not read /b/x.db");
    assertThat(choice("7-1-1-10")).contains("/b/7-10.db");
    assertThat(adviceBeside(backup(7, 1, 10), unreadable(7, 9))).doesNotContain("x.db");
  }

  @Test
  void aSilentBackupDirectoryIsMentionedBesideTheAdvice() {
    member(1, 9, THREE, List.of());

    backups = BackupListing.PENDING;
    assertThat(advice()).contains("recover=", "has not responded");
    backups = BackupListing.unreadable("", "it hangs");
    assertThat(advice()).contains("recover=", "there may be a newer backup, but it hangs");
  }

  @Test
  void aSuccessorsBackupComesBeforeAnotherRecovery() {
    member(1, 9, THREE, List.of());

    assertThat(adviceBeside(backup(8, 1, 20, recoveredBy("7-4-1-9"))))
        .containsSubsequence(
            "cluster 8, which has replaced this cluster", "restore-from=/b/8-20.db@")
        .endsWith("only to discard that cluster's writes, set recover to 7-1-1-9")
        .doesNotContain("recover=");
    assertThat(choice("7-1-1-9")).contains("n1");
  }

  @Test
  void aRequestDoesNotActAgainOnAnOldCopyOfTheSurvivor() {
    member(1, 9, THREE, List.of());

    assertThat(adviceBeside(backup(8, 1, 20, recoveredBy("7-1-1-9"))))
        .contains("move its backups out of backup-dir, and set recover to 7-1-1-9");
    assertThat(choice("7-1-1-9")).isEmpty();
  }

  @Test
  void anUnrelatedClusterThatServesAtTheSeedsIsACaveat() {
    member(1, 9, THREE, List.of());
    others.add(
        new ClusterDescription(
            8,
            5,
            List.of(new MemberInfo(5, "n5", List.of(), List.of())),
            Set.of(),
            Set.of(),
            Set.of(),
            new PeerInput.Pulse(
                "t",
                3,
                true,
                true,
                new EntryId(1, 3),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())));

    assertThat(advice()).contains("recover=7-1-1-9", "another cluster already serves on n5");
  }

  @Test
  void theBackupOfAnUnrelatedLaterClusterIsACaveat() {
    member(1, 9, THREE, List.of());

    assertThat(adviceBeside(backup(8, 1, 10)))
        .contains("recover=7-1-1-9", "this gives up the writes that only /b/8-10.db has");
  }

  @Test
  void aClusterThatWentOnBesideItsSuccessorIsRecoveredWithACaveat() {
    member(1, 9, Optional.of(new LogSummary(7, Lineage.NONE, THREE, List.of(), 2, 0, 1_001)));

    assertThat(adviceBeside(backup(8, 1, 20, recoveredBy("7-4-1-9"))))
        .contains("recover=7-1-1-9", "this gives up the writes that only /b/8-20.db has");
  }

  private void waiting(long id, long lastIndex, boolean isStarting) throws MalformedException {
    BootstrapPlan.Founder self =
        new BootstrapPlan.Founder(
            new MemberInfo(id, "n" + id, List.of(), List.of()),
            new RosterEntry.Profile("", ClusterVersion.LATEST));
    Candidate.StoredLog log =
        new Candidate.StoredLog(
            7,
            new EntryId(1, lastIndex),
            new LogSummary(7, Lineage.NONE, THREE, List.of(), 1, 0, 0),
            isStarting);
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
    waiting(2, 8, false);
    assertRecovers(true);

    waiting(3, 10, false);

    assertThat(choice("7-1-1-9")).isEmpty();
    assertThat(adviceBeside(backup(7, 1, 10))).contains("recover=7-3-1-10");
  }

  @Test
  void votersThatAreAboutToStartBlockTheRecoveryOfALearner() throws MalformedException {
    member(4, 9, THREE, List.of());
    waiting(2, 9, true);
    assertRecovers(true);

    waiting(3, 9, true);
    assertRecovers(false);
  }
}
