package io.balsa.engine.replica;

import static io.balsa.engine.replica.SoloReplica.get;
import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.Lineage;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.HeapValues;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The cluster version, the comparison of hashes and restored histories, as member 1 of three sees
 * them.
 */
class ClusterAgreementTest {
  private final HeapValues values = new HeapValues();
  private StateMachine state =
      StateMachine.genesis(SoloReplica.genesis(), SoloReplica.founders(), values);
  private long trusted;
  private SoloReplica solo;

  private void start(long leader) {
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.release = ClusterVersion.LATEST;
    solo = new SoloReplica(settings.build(), state, state.lastNumber(1) + 1);
    solo.leader(leader, 1);
  }

  private void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      solo.ticks(1);
      solo.commitAnyProposed();
    }
  }

  private Reply.Agreement agreement() {
    return solo.status().agreement();
  }

  /** A check to which the other two report these hashes; returns its index. */
  private long check(long second, long third) {
    solo.commitNotice(2, new Envelope.HashCheck());
    long index = solo.index;
    solo.commitNotice(2, new Envelope.HashReport(index, second));
    solo.commitNotice(3, new Envelope.HashReport(index, third));
    return index;
  }

  private void startAtLatest(long leader) {
    start(leader);
    solo.commitNotice(2, new Envelope.Upgrade(ClusterVersion.LATEST));
    solo.call(write("k", "v"));
  }

  @Test
  void theVersionRisesWhenAllHaveReportedInOneTerm() {
    start(1);
    solo.commitNotice(2, new Envelope.Upgrade(6));
    solo.commitNotice(2, new Envelope.Release(7));
    pass(50);
    assertThat(agreement().clusterVersion()).isEqualTo(6);

    solo.leader(1, 2); // Member 2 may run its old release again.
    solo.commitNotice(3, new Envelope.Release(7));
    pass(50);
    assertThat(agreement().clusterVersion()).isEqualTo(6);

    solo.commitNotice(2, new Envelope.Release(7));
    pass(2);
    assertThat(agreement().clusterVersion()).isEqualTo(7);
  }

  @Test
  void aSoleMemberIsReadyOnlyAtItsLatestVersionWhichNeedsNoTick() {
    becomeSole();
    start(1);
    assertThat(solo.status().ready()).containsExactly("the cluster version is not raised yet");

    solo.commitProposed();
    solo.commitProposed();

    assertThat(agreement().clusterVersion()).isEqualTo(ClusterVersion.LATEST);
    assertThat(solo.status().ready()).isEmpty();
  }

  @Test
  void theLeaderChecksUntilThereIsAVerdictAndThenGoesQuiet() {
    startAtLatest(1);
    pass(30);
    long unanswered = solo.index;
    pass(30);
    assertThat(solo.index).isGreaterThan(unanswered);

    check(state.stateHash(), state.stateHash());
    pass(1);
    long index = solo.index;
    pass(100);
    assertThat(solo.index).isEqualTo(index);

    solo.call(write("k", "w"));
    pass(5);
    assertThat(solo.index).as("the write, a check, a report").isEqualTo(index + 3);
  }

  @Test
  void aFollowerWhoseStateAloneHasChangedAsksForACheck() {
    startAtLatest(2);
    pass(30);
    long hash = state.stateHash();
    long agreed = check(hash, hash);
    pass(100);
    long quiet = solo.index;
    pass(100);
    assertThat(solo.index).as("entries while nothing changes").isEqualTo(quiet);

    solo.call(write("k", "only here"));
    long written = solo.index;
    pass(70);

    assertThat(agreement().agreedIndex()).isEqualTo(agreed);
    assertThat(solo.index).as("a check and its report").isEqualTo(written + 2);
  }

  @Test
  void aLearnerComparesWithoutAnEntryAndNoticesItsDivergence() {
    ConfState learning = new ConfState(List.of(2L, 3L), List.of(), List.of(1L), List.of(), false);
    state =
        StateMachine.genesis(
            new Snapshot(SoloReplica.genesis().last(), learning), SoloReplica.founders(), values);
    startAtLatest(2);
    pass(30);

    long agreed = check(state.stateHash(), state.stateHash());
    pass(10);
    assertThat(agreement().agreedIndex()).isEqualTo(agreed);
    assertThat(solo.index).as("the check and the voters' reports").isEqualTo(agreed + 2);

    long index = check(99, 99);
    pass(10);
    assertThat(agreement().diverged()).containsExactly(new Reply.Diverged(1, index, false));
    assertThat(state.hashRounds().at(index).reports()).as("as a witness").containsKey(1L);
  }

  @Test
  void aMemberThatDiffersFromTheMajorityServesNoMore() {
    startAtLatest(2);
    long agreed = check(state.stateHash(), 99);
    assertThat(agreement()).extracting(Reply.Agreement::agreedIndex).isEqualTo(agreed);
    solo.ask(new Request.WatchOpen(1, KeyRange.ALL, 0, false, 1_000));

    long index = check(99, 99);

    assertThat(agreement().diverged()).containsExactly(new Reply.Diverged(1, index, false));
    assertThat(solo.status().ready()).isNotEmpty();
    solo.assertRefused(solo.ask(get("k", true)), Refusal.DIVERGED, false);
    solo.assertRefused(solo.ask(write("k", "w")), Refusal.DIVERGED, false);
    assertThat(solo.takeEvents(WatchEvent.Ended.class))
        .singleElement()
        .matches(end -> end.reason().contains("since index " + index));
    assertThat(solo.take(solo.raft, RaftInput.Diverged.class)).hasSize(1);
  }

  @Test
  void afterARestartItServesOnlyWhenItAgreesAgain() {
    startAtLatest(2);
    check(99, 99);
    pass(2);

    state = fromSnapshot();
    start(2);
    solo.assertRefused(solo.ask(get("k", true)), Refusal.DIVERGED, false);

    check(state.stateHash(), state.stateHash());
    pass(2);
    assertThat(solo.value("k")).isEqualTo("v");
  }

  /** The same state without the checks of its log. */
  private StateMachine fromSnapshot() {
    StateMachine.Loader loader = new StateMachine.Loader(state.snapshotName(), values);
    StateMachine.Content content = state.content(new TreeMap<>());
    try {
      while (!content.isAtEnd()) {
        loader.accept(content.nextPart(1 << 20));
      }
      return loader.finish();
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void twoMembersOfWhichOneHasDivergedDoNotOutvoteTheThird() {
    startAtLatest(2);
    solo.commitNotice(2, new Envelope.Diverged(check(99, state.stateHash())));

    check(99, 99);

    assertThat(agreement().diverged()).extracting(Reply.Diverged::member).containsExactly(2L);
    assertThat(agreement().undecided()).isTrue();
    assertThat(solo.value("k")).isEqualTo("v");
  }

  @Test
  void ifAllHaveDivergedTheyRecoverByAgreeing() {
    startAtLatest(2);
    for (long member = 1; member <= 3; member++) {
      state.cluster().divergedSince().put(member, solo.index);
    }

    check(state.stateHash(), 99);
    pass(2);

    assertThat(solo.value("k")).isEqualTo("v");
  }

  /** Applies a check and its reports, as a start does before there is a replica. */
  private void replayCheck(Map<Long, Long> reports) {
    replay(2, new Envelope.Upgrade(ClusterVersion.LATEST));
    replay(2, new Envelope.HashCheck());
    long index = state.applied().index();
    reports.forEach((member, hash) -> replay(member, new Envelope.HashReport(index, hash)));
  }

  private void replay(long origin, Envelope.Notice notice) {
    long index = state.applied().index() + 1;
    Bytes data = Envelope.seal(origin, index, Envelope.encode(notice));
    state.apply(new Entry(1, index, EntryType.NORMAL, data));
  }

  private void becomeSole() {
    Snapshot genesis = new Snapshot(new EntryId(1, 1), ConfState.ofVoters(List.of(1L)));
    state = StateMachine.genesis(genesis, List.of(SoloReplica.info(1)));
  }

  @Test
  void aSoleMemberPutsItsHashIntoTheLogOnceAfterAChange() {
    becomeSole();
    start(1);
    pass(3);
    solo.call(write("k", "v"));

    pass(60);
    long quiet = solo.index;
    pass(100);

    assertThat(state.hashRounds().newest().reports()).containsEntry(1L, state.stateHash());
    assertThat(solo.index).isEqualTo(quiet);
  }

  @Test
  void aSoleMemberWhoseReplayDiffersServesNothingAndKeepsItsLog() {
    becomeSole();
    replayCheck(Map.of(1L, 99L));

    start(1);

    solo.assertRefused(solo.ask(get("k", true)), Refusal.DIVERGED, false);
    solo.snapshotNeeded = true;
    solo.leader(1, 1);
    pass(100);
    assertThat(solo.status().ready()).isNotEmpty();
    assertThat(solo.take(solo.disk, DiskInput.WriteSnapshot.class)).isEmpty();
  }

  @Test
  void aReplayIsWrongIfOneOtherMemberHadTheEarlierHash() {
    replayCheck(Map.of(1L, 99L, 2L, 99L));

    start(2);

    solo.assertRefused(solo.ask(get("k", true)), Refusal.DIVERGED, false);
  }

  @Test
  void aReplayIsRightIfTheMajorityContradictedTheEarlierHash() {
    replayCheck(Map.of(1L, 99L, 2L, state.stateHash()));

    start(2);

    assertThat(solo.value("k")).isNull();
  }

  private long trustedIndex() {
    List<ValueInput.Trusted> told = solo.take(solo.values, ValueInput.Trusted.class);
    trusted = told.isEmpty() ? trusted : told.get(told.size() - 1).index();
    return trusted;
  }

  @Test
  void aStateMayBeExportedOnceItIsConfirmedAndNotWhileItIsDisputed() {
    startAtLatest(2);
    long written = solo.index;
    pass(1);
    assertThat(trustedIndex()).isLessThan(written);

    long agreed = check(state.stateHash(), state.stateHash());
    pass(1);
    assertThat(trustedIndex()).isGreaterThan(agreed);

    solo.call(write("k", "w"));
    check(98, 99);
    pass(100);
    assertThat(trustedIndex()).isEqualTo(agreed);
  }

  private void startAmong(int voterCount, long leader) {
    List<Long> voters = LongStream.rangeClosed(1, voterCount).boxed().toList();
    Snapshot genesis = new Snapshot(new EntryId(1, 1), ConfState.ofVoters(voters));
    state = StateMachine.genesis(genesis, voters.stream().map(SoloReplica::info).toList(), values);
    startAtLatest(leader);
  }

  /** Members 2, 3 and so on report; {@code =} stands for this member's hash. The rest is silent. */
  private void checkWith(String hashes) {
    solo.commitNotice(2, new Envelope.HashCheck());
    long index = solo.index;
    for (int i = 0; i < hashes.length(); i++) {
      long hash = hashes.charAt(i) == '=' ? state.stateHash() : hashes.charAt(i);
      solo.commitNotice(i + 2, new Envelope.HashReport(index, hash));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "4, =x, true",
    "4, =xy, true",
    "5, =xy, true",
    "2, x, false",
    "3, x, false",
    "4, x, false",
    "4, xx, false",
    "4, xy, false",
    "4, =xx, false",
    "5, =x, false",
    "5, =xx, false"
  })
  void aDisputedStateMayBeExportedOnlyIfItIsAheadAndCannotBeOutvoted(
      int voterCount, String hashes, boolean isTrusted) {
    startAmong(voterCount, 2);
    long written = solo.index;

    checkWith(hashes);
    pass(35);

    assertThat(agreement().undecided()).isTrue();
    assertThat(trustedIndex() >= written).isEqualTo(isTrusted);
  }

  @Test
  void anOutnumberedLeaderHandsOverOnceAMemberNeedsASnapshot() {
    startAmong(4, 1);
    pass(3);
    checkWith("xx");
    pass(5);
    assertThat(solo.take(solo.raft, RaftInput.TransferLeader.class)).isEmpty();

    solo.progress = List.of(new Reply.Progress(4, "snapshot", 0, 1, true, false));
    solo.leader(1, 1);
    solo.ticks(25);

    assertThat(solo.take(solo.raft, RaftInput.TransferLeader.class))
        .containsExactly(new RaftInput.TransferLeader(2), new RaftInput.TransferLeader(3));
  }

  @Test
  void withoutAnyReportAStateMayBeExportedAfterThreeSeconds() {
    startAtLatest(2);
    long written = solo.index;

    pass(35);

    assertThat(trustedIndex()).isGreaterThanOrEqualTo(written);
  }

  @Test
  void aBackupWaitsForTheVerdictOnItsState() {
    startAtLatest(2);
    long good = solo.ask(new Request.BackupOpen(), 7_000);
    pass(3);
    assertThat(solo.replies).doesNotContainKey(good);
    check(state.stateHash(), state.stateHash());
    pass(1);
    assertThat(solo.replies.get(good)).isInstanceOf(Reply.BackupPart.class);

    solo.call(write("k", "w"));
    long bad = solo.ask(new Request.BackupOpen(), 7_000);
    check(99, 99);

    solo.assertRefused(bad, Refusal.DIVERGED, false);
  }

  @Test
  void aBackupDoesNotWaitForAMajorityThatIsLost() {
    startAtLatest(2);
    solo.leader(0, 2);

    long backup = solo.ask(new Request.BackupOpen(), 7_000);

    assertThat(solo.replies.get(backup)).isInstanceOf(Reply.BackupPart.class);
  }

  @Test
  void withoutAMajorityNobodyIsBlamed() {
    startAtLatest(2);

    check(98, 99);

    assertThat(agreement().undecided()).isTrue();
    assertThat(solo.value("k")).isEqualTo("v");
  }

  @Test
  void aRestoredClusterGivesOutNoRevisionBeforeItHasItsOwnHistory() {
    state
        .cluster()
        .awaitHistory(new ClusterState.Beginning(ClusterVersion.LATEST, 0, Lineage.NONE));
    start(2);
    long early = solo.ask(write("k", "v"));
    pass(3);
    assertThat(solo.replies).doesNotContainKey(early);

    solo.commitNotice(2, new Envelope.NewHistory(4_711, 50_000_000));
    solo.commitNotice(3, new Envelope.NewHistory(4_712, 60_000_000)); // Of a deposed leader.
    pass(1);

    assertThat(((Reply.Done) solo.replies.get(early)).revision()).isEqualTo(50_000_001);
    assertThat(solo.status().clusterId()).isEqualTo(4_711);
  }

  /** The first write of a cluster that is restored at this time. */
  private static long firstRevision(long clockMillis) {
    StateMachine restored = StateMachine.genesis(SoloReplica.genesis(), SoloReplica.founders());
    restored
        .cluster()
        .awaitHistory(new ClusterState.Beginning(ClusterVersion.LATEST, 0, Lineage.NONE));
    SoloReplica leader = new SoloReplica(SoloReplica.options(), restored, SoloReplica.FIRST_NUMBER);
    leader.leader(1, 1);
    leader.ticks(1); // A single member may lead before it has been told the time.
    leader.commitAnyProposed();
    leader.give(
        new ReplicaInput.Looked(
            new Reply.Surroundings(
                clockMillis, 0, 0, "", "", List.of(), List.of(), List.of(), "")));
    leader.ticks(1);
    leader.commitAnyProposed();
    return ((Reply.Done) leader.call(write("k", "v"))).revision();
  }

  @Test
  void aRestoreOneSecondAfterAnotherBeginsAMillionRevisionsAboveIt() {
    long clockMillis = 1_800_000_000_000L;

    assertThat(firstRevision(clockMillis + 1_000) - firstRevision(clockMillis))
        .isEqualTo(1_000_000);
  }

  @Test
  void watchesOfEarlierAndLaterRestoresEnd() {
    state
        .cluster()
        .awaitHistory(new ClusterState.Beginning(ClusterVersion.LATEST, 0, Lineage.NONE));
    start(1);
    solo.commitNotice(2, new Envelope.NewHistory(4_711, 50_000_000));

    solo.ask(new Request.WatchOpen(1, KeyRange.ALL, 40_000_003, false, 1_000));
    solo.ask(new Request.WatchOpen(2, KeyRange.ALL, 60_000_003, false, 1_000));
    solo.give(new ReplicaInput.ReadReady(solo.readContext(), solo.index));

    assertThat(solo.takeEvents(WatchEvent.Compacted.class))
        .extracting(WatchEvent::watch)
        .containsExactly(1L);
    assertThat(solo.takeEvents(WatchEvent.Ended.class))
        .extracting(WatchEvent.Ended::refusal)
        .containsExactly(Refusal.FUTURE_REVISION);
  }
}
