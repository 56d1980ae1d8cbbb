package io.balsa.engine.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.Replayed;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Leadership;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.DiskUse;
import io.balsa.storage.Recovered;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One raft loop, member 1 of three, whose disk, replica and peers are the test. */
class RaftLoopTest {
  private static final int ELECTION_TICKS = 10;

  private final Recorder out = new Recorder();
  private RaftLoop raft = loop(1, 1L, 2L, 3L);

  private RaftLoop loop(long member, Long... voters) {
    return loop(member, ConfState.ofVoters(List.of(voters)));
  }

  private RaftLoop loop(long member, ConfState members) {
    EntryId genesis = new EntryId(1, 1);
    Recovered recovered =
        new Recovered(
            new HardState(1, 0, 1),
            new Snapshot(genesis, members),
            List.of(),
            new Recovered.Report(Optional.empty(), List.of(), List.of()));
    RaftLoop loop =
        new RaftLoop(
            new RaftLoopOptions(member, ELECTION_TICKS, 10, 1 << 20, 100, 1 << 20, true),
            recovered,
            new Replayed(recovered.snapshot(), 0, recovered.snapshot().last().index()),
            new Random(7),
            out);
    loop.flush();
    return loop;
  }

  private static final class Recorder implements Outbox {
    final List<DiskInput> disk = new ArrayList<>();
    final List<Message> sent = new ArrayList<>();
    final List<ReplicaInput> replica = new ArrayList<>();
    boolean removed;

    @Override
    public void toRaft(RaftInput input) {
      throw new AssertionError("the raft loop does not talk to itself");
    }

    @Override
    public void toDisk(DiskInput input) {
      disk.add(input);
    }

    @Override
    public void toValues(ValueInput input) {
      throw new AssertionError("not from here");
    }

    @Override
    public void toPeers(PeerInput input) {
      sent.addAll(((PeerInput.Send) input).messages());
    }

    @Override
    public void toReplica(ReplicaInput input) {
      replica.add(input);
    }

    @Override
    public void toClient(String address, Answers answers) {
      throw new AssertionError("not from here");
    }

    @Override
    public void leadership(Leadership seen) {
      throw new AssertionError("the replica tells who leads");
    }

    @Override
    public void removed() {
      removed = true;
    }

    <T> List<T> take(List<? super T> from, Class<T> type) {
      List<T> found = new ArrayList<>();
      from.removeIf(one -> type.isInstance(one) && found.add(type.cast(one)));
      return found;
    }
  }

  private void give(RaftInput input) {
    raft.handle(input);
    raft.flush();
  }

  private void ticks(int count) {
    for (int i = 0; i < count; i++) {
      give(new RaftInput.Tick());
    }
  }

  private DiskInput.Append append() {
    List<DiskInput.Append> appends = out.take(out.disk, DiskInput.Append.class);
    assertThat(appends).as("appends at the disk").hasSize(1);
    return appends.get(0);
  }

  private void store() {
    give(new RaftInput.Stored(append().batches()));
  }

  private void fromPeer(Message message) {
    give(new RaftInput.FromPeer(List.of(message)));
  }

  /** Member 2 says that it would vote. */
  private void winPreVote() {
    ticks(2 * ELECTION_TICKS);
    Message.VoteRequest asked = out.take(out.sent, Message.VoteRequest.class).get(0);
    assertThat(asked.preVote()).isTrue();
    fromPeer(new Message.VoteResponse(2, 1, asked.term(), true, false));
  }

  private void lead() {
    winPreVote();
    store();
    fromPeer(new Message.VoteResponse(2, 1, 2, false, false));
    store();
    fromPeer(new Message.AppendResponse(2, 1, 2, 2, false, EntryId.ZERO));
    fromPeer(new Message.AppendResponse(3, 1, 2, 2, false, EntryId.ZERO));
    out.sent.clear();
    out.disk.clear();
    out.replica.clear();
  }

  private static Entry proposal(long number) {
    Bytes sealed = Envelope.seal(1, number, Bytes.utf8("payload"));
    return Entry.proposal(EntryType.NORMAL, sealed);
  }

  @Test
  void asksForVotesOnlyWhenItsOwnVoteIsDurable() {
    winPreVote();

    DiskInput.Append vote = append();
    assertThat(out.take(out.sent, Message.VoteRequest.class)).isEmpty();

    give(new RaftInput.Stored(vote.batches()));
    assertThat(out.take(out.sent, Message.VoteRequest.class))
        .extracting(Message.VoteRequest::to, Message.VoteRequest::term)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(2L, 2L),
            org.assertj.core.groups.Tuple.tuple(3L, 2L));
  }

  @Test
  void sendsEntriesWhileItsOwnDiskIsStillWritingThem() {
    lead();

    give(new RaftInput.Propose(2, List.of(proposal(1))));

    assertThat(append().batches().get(0).entries()).hasSize(1);
    assertThat(out.take(out.sent, Message.AppendRequest.class))
        .extracting(Message.AppendRequest::to)
        .containsExactlyInAnyOrder(2L, 3L);
  }

  @Test
  void followerAcknowledgesOnlyWhatIsStored() {
    fromPeer(
        new Message.AppendRequest(
            2,
            1,
            2,
            new EntryId(1, 1),
            List.of(new Entry(2, 2, EntryType.NORMAL, Bytes.EMPTY)),
            1));
    assertThat(out.take(out.sent, Message.AppendResponse.class)).isEmpty();

    store();

    assertThat(out.take(out.sent, Message.AppendResponse.class))
        .containsExactly(new Message.AppendResponse(1, 2, 2, 2, false, EntryId.ZERO));
  }

  @Test
  void followerAnswersAnEmptyAppendUnlessItOnlyRaisesTheCommitIndex() {
    Entry entry = new Entry(2, 2, EntryType.NORMAL, Bytes.EMPTY);
    fromPeer(new Message.AppendRequest(2, 1, 2, new EntryId(1, 1), List.of(entry), 1));
    store();
    List<Message.AppendResponse> first = out.take(out.sent, Message.AppendResponse.class);
    Message.AppendRequest committed = new Message.AppendRequest(2, 1, 2, entry.id(), List.of(), 2);

    fromPeer(committed);
    assertThat(out.take(out.replica, ReplicaInput.Committed.class)).hasSize(1);
    assertThat(out.take(out.sent, Message.AppendResponse.class)).isEmpty();

    fromPeer(committed); // As from a leader that has not received the first response.
    assertThat(out.take(out.sent, Message.AppendResponse.class)).hasSize(1).isEqualTo(first);
  }

  @Test
  void gathersOneAppendFromAllThatComesWhileTheDiskIsBusy() {
    lead();
    give(new RaftInput.Propose(2, List.of(proposal(1))));
    DiskInput.Append first = append();

    give(new RaftInput.Propose(2, List.of(proposal(2))));
    give(new RaftInput.Propose(2, List.of(proposal(3))));
    assertThat(out.take(out.disk, DiskInput.Append.class)).as("while one is stored").isEmpty();

    give(new RaftInput.Stored(first.batches()));
    assertThat(append().batches().stream().mapToInt(batch -> batch.entries().size()).sum())
        .isEqualTo(2);
  }

  private void commit(long index) {
    fromPeer(new Message.AppendResponse(2, 1, 2, index, false, EntryId.ZERO));
  }

  @Test
  void aCommitIndexGoesToTheDiskWithTheNextEntries() {
    lead();
    give(new RaftInput.Propose(2, List.of(proposal(1))));
    store();
    commit(3);
    assertThat(out.take(out.replica, ReplicaInput.Committed.class)).hasSize(1);
    assertThat(out.take(out.disk, DiskInput.Append.class)).isEmpty();

    give(new RaftInput.Propose(2, List.of(proposal(2))));

    Message.StorageAppend written = append().batches().get(0);
    assertThat(written.hardState().commit()).isEqualTo(3);
    assertThat(written.entries()).hasSize(1);
  }

  @Test
  void aCommitIndexGoesToTheDiskByItselfOnceATickHasPassed() {
    lead();
    give(new RaftInput.Propose(2, List.of(proposal(1))));
    store();
    commit(3);
    assertThat(out.take(out.disk, DiskInput.Append.class)).isEmpty();

    ticks(1);

    Message.StorageAppend written = append().batches().get(0);
    assertThat(written.hardState().commit()).isEqualTo(3);
    assertThat(written.entries()).isEmpty();
    give(new RaftInput.Stored(List.of(written)));
    ticks(2);
    assertThat(out.take(out.disk, DiskInput.Append.class)).isEmpty();
  }

  @Test
  void thatAConfigurationChangeIsCommittedIsForcedAtOnce() {
    EntryId before = new EntryId(1, 1);
    Entry change = new Entry(2, 2, EntryType.CONF_CHANGE, Bytes.EMPTY);
    fromPeer(new Message.AppendRequest(2, 1, 2, before, List.of(change), 1));
    store();

    fromPeer(new Message.AppendRequest(2, 1, 2, change.id(), List.of(), 2));

    Message.StorageAppend written = append().batches().get(0);
    assertThat(written.hardState().commit()).isEqualTo(2);
    assertThat(written.mustSync()).isTrue();
  }

  @Test
  void anAnswerThatPromisesNothingNewStaysBehindWhatIsBeingStored() {
    EntryId before = new EntryId(1, 1);
    Entry entry = new Entry(2, 2, EntryType.NORMAL, Bytes.EMPTY);
    fromPeer(new Message.AppendRequest(2, 1, 2, before, List.of(entry), 1));
    fromPeer(new Message.AppendRequest(2, 1, 2, entry.id(), List.of(), 2));
    assertThat(out.take(out.sent, Message.AppendResponse.class)).isEmpty();

    store();

    assertThat(out.take(out.sent, Message.AppendResponse.class)).hasSize(2);
  }

  @Test
  void aTickMayBeDeferredOnlyWhileTheLeaderIsHeard() {
    assertThat(raft.mayDeferTick()).isFalse();
    fromPeer(new Message.Heartbeat(2, 1, 2, 1, 0));
    assertThat(raft.mayDeferTick()).isTrue();
    ticks(1);
    assertThat(raft.mayDeferTick()).isFalse();

    fromPeer(new Message.Heartbeat(2, 1, 2, 1, 0));
    give(new RaftInput.Gone(2));
    assertThat(raft.mayDeferTick()).isFalse();
  }

  private long commitAtStart() {
    List<ReplicaInput.RaftChanged> views = out.take(out.replica, ReplicaInput.RaftChanged.class);
    return views.get(views.size() - 1).view().commitAtStart();
  }

  @Test
  void asksEachLeaderHowMuchIsCommittedUntilOneHasSaidSo() {
    fromPeer(new Message.Heartbeat(2, 1, 2, 1, 0));
    Message.ReadIndexRequest lost = out.take(out.sent, Message.ReadIndexRequest.class).get(0);
    assertThat(lost.to()).isEqualTo(2);
    assertThat(commitAtStart()).isEqualTo(RaftView.UNKNOWN);
    fromPeer(new Message.Heartbeat(2, 1, 2, 1, 0));
    assertThat(out.take(out.sent, Message.ReadIndexRequest.class)).as("it was asked").isEmpty();

    fromPeer(new Message.Heartbeat(3, 1, 3, 1, 0));
    Message.ReadIndexRequest asked = out.take(out.sent, Message.ReadIndexRequest.class).get(0);
    assertThat(asked.to()).isEqualTo(3);
    fromPeer(new Message.ReadIndexResponse(3, 1, 3, 9_000, asked.context()));
    assertThat(commitAtStart()).isEqualTo(9_000);
    assertThat(out.take(out.replica, ReplicaInput.ReadReady.class)).isEmpty();

    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    ticks(1);
    assertThat(out.take(out.sent, Message.ReadIndexRequest.class)).isEmpty();
    assertThat(commitAtStart()).isEqualTo(9_000);
  }

  @Test
  void asksTheSameLeaderAgainWhereItsAnswerIsLost() {
    for (int i = 0; i < ELECTION_TICKS; i++) {
      fromPeer(new Message.Heartbeat(2, 1, 2, 1, 0));
      ticks(1);
    }

    assertThat(out.take(out.sent, Message.ReadIndexRequest.class)).hasSize(2);
  }

  @Test
  void refusesProposalsForAnotherTerm() {
    lead();

    give(new RaftInput.Propose(1, List.of(proposal(5))));

    assertThat(out.take(out.replica, ReplicaInput.Refused.class))
        .extracting(ReplicaInput.Refused::proposals, ReplicaInput.Refused::code)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(List.of(5L), Refusal.NO_LEADER.name()));
    assertThat(out.disk).isEmpty();
  }

  @Test
  void tellsAFollowerWhichOfItsProposalsItRefuses() {
    lead();
    give(new RaftInput.DiskSpace(true));

    fromPeer(new Message.Propose(3, 1, 2, List.of(proposal(9))));

    assertThat(out.take(out.sent, Message.ProposeRefused.class))
        .extracting(Message.ProposeRefused::to, Message.ProposeRefused::proposals)
        .containsExactly(org.assertj.core.groups.Tuple.tuple(3L, List.of(9L)));
  }

  @Test
  void whoLeadsNoMoreDoesNotRefuseWhatItMayHaveTaken() {
    lead();
    Message.Propose forwarded = new Message.Propose(3, 1, 2, List.of(proposal(9)));
    fromPeer(forwarded);
    assertThat(append().batches()).hasSize(1);
    ticks(2 * ELECTION_TICKS); // Nobody answers: it gives up leadership, but not its term.

    fromPeer(forwarded);

    assertThat(out.take(out.sent, Message.ProposeRefused.class)).isEmpty();
  }

  @Test
  void judgesAForwardedProposalOnceHoweverOftenItComes() {
    lead();
    Message.Propose first = new Message.Propose(3, 1, 2, List.of(proposal(9)));
    Message.Propose second = new Message.Propose(3, 1, 2, List.of(proposal(10)));
    give(new RaftInput.DiskSpace(true));
    fromPeer(first);
    assertThat(out.take(out.sent, Message.ProposeRefused.class)).hasSize(1);

    give(new RaftInput.DiskSpace(false));
    fromPeer(first);
    assertThat(out.disk).as("what was refused is not taken").isEmpty();

    fromPeer(second);
    assertThat(append().batches()).hasSize(1);
    give(new RaftInput.DiskSpace(true));
    fromPeer(second);
    assertThat(out.take(out.sent, Message.ProposeRefused.class))
        .as("what was taken is not refused")
        .isEmpty();
  }

  /** Voters 1 and 2, and the learners 3, 4 and 5, whose limit is three voters. */
  private void startWithAVacancy() {
    raft =
        loop(1, new ConfState(List.of(1L, 2L), List.of(), List.of(3L, 4L, 5L), List.of(), false));
  }

  private static Entry promotion(long learner, long number) {
    MemberInfo about = new MemberInfo(learner, "m" + learner, List.of(), List.of());
    Bytes context =
        Envelope.seal(learner, number, Envelope.encode(new Envelope.Change(about, false, 3)));
    ConfChange plain = ConfChange.of(ConfChange.OperationType.ADD_VOTER, learner);
    return Entry.proposal(
        EntryType.CONF_CHANGE_V2,
        new ConfChange(plain.transition(), plain.operations(), context).encode());
  }

  private void seekPromotion(long term, long number, Long... learners) {
    for (long learner : learners) {
      fromPeer(new Message.Propose(learner, 1, term, List.of(promotion(learner, number))));
    }
  }

  /** Stores and acknowledges the log up to this index on all members. */
  private void replicateToAll(long term, long index) {
    while (out.disk.stream().anyMatch(DiskInput.Append.class::isInstance)) {
      store();
    }
    for (long member = 2; member <= 5; member++) {
      fromPeer(new Message.AppendResponse(member, 1, term, index, false, EntryId.ZERO));
    }
  }

  /** Applies what is committed; returns the members that it promotes. */
  private List<Long> applyPromotions() throws MalformedException {
    List<Long> promoted = new ArrayList<>();
    for (ReplicaInput.Committed committed : out.take(out.replica, ReplicaInput.Committed.class)) {
      List<ConfChange> changes = new ArrayList<>();
      for (Entry entry : committed.batch().entries()) {
        if (entry.type() != EntryType.NORMAL) {
          changes.add(ConfChange.decode(entry.data()));
        }
      }
      changes.forEach(change -> promoted.add(change.operations().get(0).member()));
      give(new RaftInput.Applied(committed.batch(), changes));
    }
    return promoted;
  }

  private List<String> refusals() {
    return out.take(out.sent, Message.ProposeRefused.class).stream()
        .map(refused -> refused.to() + " " + refused.code())
        .toList();
  }

  private void lead(long term) {
    winPreVote();
    store();
    fromPeer(new Message.VoteResponse(2, 1, term, false, false));
  }

  @Test
  void promotesOneOfTheLearnersThatSeeTheSameVacancy() throws MalformedException {
    startWithAVacancy();
    lead(2);
    replicateToAll(2, 2);
    applyPromotions();

    seekPromotion(2, 1, 4L, 3L, 5L);
    assertThat(refusals()).as("a change is pending").containsExactly("3 NO_LEADER", "5 NO_LEADER");
    replicateToAll(2, 5);
    assertThat(applyPromotions()).containsExactly(4L);

    seekPromotion(2, 2, 3L, 5L); // They have not applied it yet.
    assertThat(refusals()).containsExactly("3 CONFLICT", "5 CONFLICT");
  }

  @Test
  void promotesNobodyBesideTheLearnerThatAnEarlierLeaderChose() throws MalformedException {
    startWithAVacancy();
    Entry inherited = new Entry(2, 2, EntryType.CONF_CHANGE_V2, promotion(4, 1).data());
    fromPeer(new Message.AppendRequest(2, 1, 2, new EntryId(1, 1), List.of(inherited), 1));
    store();
    lead(3);
    replicateToAll(3, 3);

    seekPromotion(3, 1, 3L); // The leader still counts two voters.
    assertThat(refusals()).containsExactly("3 NO_LEADER");
    replicateToAll(3, 4);
    assertThat(applyPromotions()).containsExactly(4L);

    seekPromotion(3, 2, 3L);
    assertThat(refusals()).containsExactly("3 CONFLICT");
  }

  @Test
  void forwardsProposalsWithTheTermOfTheLeaderTheyAreFor() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));

    give(new RaftInput.Propose(4, List.of(proposal(1))));

    assertThat(out.take(out.sent, Message.Propose.class))
        .extracting(Message.Propose::to, Message.Propose::term)
        .containsExactly(org.assertj.core.groups.Tuple.tuple(2L, 4L));
  }

  @Test
  void forwardsManyBytesInMessagesThatTheTransportCanCarry() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    List<Entry> proposals = new ArrayList<>();
    for (long number = 1; number <= 5; number++) {
      Bytes sealed = Envelope.seal(1, number, Bytes.wrap(new byte[50_000]));
      proposals.add(Entry.proposal(EntryType.NORMAL, sealed));
    }

    give(new RaftInput.Propose(4, proposals));

    assertThat(out.take(out.sent, Message.Propose.class))
        .extracting(message -> message.entries().size())
        .containsExactly(2, 2, 1);
  }

  @Test
  void refusesWritesWhileTheDiskIsFullAndTakesThemAfterwards() {
    lead();
    give(new RaftInput.DiskSpace(true));

    give(new RaftInput.Propose(2, List.of(proposal(1))));
    assertThat(out.take(out.replica, ReplicaInput.Refused.class))
        .extracting(ReplicaInput.Refused::code)
        .containsExactly(Refusal.DISK_FULL.name());

    give(new RaftInput.DiskSpace(false));
    give(new RaftInput.Propose(2, List.of(proposal(2))));
    assertThat(out.take(out.replica, ReplicaInput.Refused.class)).isEmpty();
  }

  private List<Message.VoteRequest> campaign() {
    return out.take(out.sent, Message.VoteRequest.class);
  }

  @Test
  void campaignsAtOnceForALeaderWhoseProcessHasEnded() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));

    give(new RaftInput.Gone(2));
    ticks(1);

    assertThat(campaign()).allMatch(Message.VoteRequest::preVote).hasSize(2);
  }

  @Test
  void campaignsOnceMoreForALeaderThatIsGoneWhenItsNextTurnComes() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    give(new RaftInput.Gone(2));
    ticks(1);
    campaign();

    ticks(3);
    assertThat(campaign()).isEmpty();
    ticks(1);
    assertThat(campaign()).hasSize(2);
  }

  @Test
  void campaignsForALeaderThatIsGoneAfterThoseBeforeIt() {
    raft = loop(3, 1L, 2L, 3L);
    fromPeer(new Message.Heartbeat(2, 3, 4, 1, 0));

    give(new RaftInput.Gone(2));
    ticks(2);
    assertThat(campaign()).isEmpty();

    ticks(1);
    assertThat(campaign()).hasSize(2);
  }

  @Test
  void campaignsAtItsStartWhenItsTurnsComeUntilThereIsALeader() {
    ticks(1);
    assertThat(campaign()).allMatch(Message.VoteRequest::preVote).hasSize(2);
    ticks(5);
    assertThat(campaign()).isEmpty();
    ticks(1);
    assertThat(campaign()).hasSize(2);

    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    ticks(ELECTION_TICKS - 1);
    assertThat(campaign()).isEmpty();
  }

  @Test
  void letsTheVotersBeforeItCampaignFirstAtItsStart() {
    raft = loop(2, 1L, 2L, 3L);
    ticks(2);
    assertThat(campaign()).isEmpty();
    ticks(1);
    assertThat(campaign()).hasSize(2);
  }

  @Test
  void theOnlyVoterLeadsWithoutWaitingForAnybody() {
    raft = loop(1, 1L);
    ticks(1);
    store();
    store();
    assertThat(out.take(out.replica, ReplicaInput.RaftChanged.class))
        .last()
        .matches(changed -> changed.view().isLeader());

    raft = loop(1, 1L, 2L);
    out.disk.clear();
    ticks(1);
    assertThat(out.take(out.disk, DiskInput.Append.class)).isEmpty();
  }

  @Test
  void aMemberWithoutAVoteLeavesTheCampaignToOthers() {
    raft = loop(3, 2L);
    fromPeer(new Message.Heartbeat(2, 3, 4, 1, 0));

    give(new RaftInput.Gone(2));
    ticks(ELECTION_TICKS);

    assertThat(campaign()).isEmpty();
  }

  @Test
  void grantsAPreVoteWhenTheLeaderIsGone() {
    raft = loop(3, 1L, 2L, 3L);
    fromPeer(new Message.Heartbeat(2, 3, 4, 1, 0));
    store();
    Message.VoteRequest asked = new Message.VoteRequest(1, 3, 5, new EntryId(1, 1), true, false);
    fromPeer(asked);
    assertThat(out.take(out.sent, Message.VoteResponse.class)).isEmpty();

    give(new RaftInput.Gone(2));
    fromPeer(asked);

    assertThat(out.take(out.sent, Message.VoteResponse.class))
        .singleElement()
        .matches(answer -> !answer.rejected());
  }

  @Test
  void doesNotCampaignWhenTheLeaderIsHeardOfAfterAll() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));

    give(new RaftInput.Gone(2));
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    ticks(ELECTION_TICKS - 1);

    assertThat(campaign()).isEmpty();
  }

  @Test
  void doesNotCampaignWhenAnotherFollowerIsGone() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));

    give(new RaftInput.Gone(3));
    ticks(ELECTION_TICKS - 1);

    assertThat(campaign()).isEmpty();
  }

  @Test
  void leadershipMovesWhenTheDiskMakesNoProgress() {
    lead();
    give(new RaftInput.Propose(2, List.of(proposal(1))));
    fromPeer(new Message.AppendResponse(2, 1, 2, 3, false, EntryId.ZERO));
    for (int i = 0; i <= ELECTION_TICKS; i++) {
      ticks(1);
      fromPeer(new Message.HeartbeatResponse(2, 1, 2, 0));
    }

    assertThat(out.take(out.sent, Message.TimeoutNow.class))
        .extracting(Message.TimeoutNow::to)
        .containsExactly(2L);
  }

  /** Ticks in which both followers are heard of; returns who was offered leadership. */
  private List<Long> offeredDuring(int ticks) {
    List<Long> offered = new ArrayList<>();
    for (int i = 0; i < ticks; i++) {
      ticks(1);
      fromPeer(new Message.HeartbeatResponse(2, 1, 2, 0));
      fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));
      out.take(out.sent, Message.TimeoutNow.class).forEach(offer -> offered.add(offer.to()));
    }
    return offered;
  }

  @Test
  void leadershipMovesFromAFullDiskAtOnce() {
    lead();

    give(new RaftInput.DiskSpace(true));

    assertThat(out.take(out.sent, Message.TimeoutNow.class)).hasSize(1);
  }

  @Test
  void leadershipStaysAfterOneOfferToEachWhereAllDisksAreFull() {
    lead();
    give(new RaftInput.DiskSpace(true));
    long first = out.take(out.sent, Message.TimeoutNow.class).get(0).to();

    assertThat(offeredDuring(5 * ELECTION_TICKS)).containsExactly(5 - first);
    give(new RaftInput.Propose(2, List.of(proposal(1))));
    assertThat(out.take(out.replica, ReplicaInput.Refused.class))
        .extracting(ReplicaInput.Refused::code)
        .containsExactly(Refusal.DISK_FULL.name());

    assertThat(offeredDuring(20 * ELECTION_TICKS)).as("after a pause").hasSizeBetween(2, 4);
  }

  @Test
  void theNextIsOfferedLeadershipWhenTheFirstDoesNotTakeItFromAStalledDisk() {
    lead();
    give(new RaftInput.Propose(2, List.of(proposal(1))));
    fromPeer(new Message.AppendResponse(2, 1, 2, 3, false, EntryId.ZERO));
    fromPeer(new Message.AppendResponse(3, 1, 2, 3, false, EntryId.ZERO));

    assertThat(offeredDuring(4 * ELECTION_TICKS)).containsExactlyInAnyOrder(2L, 3L);
  }

  @Test
  void aRepeatedHandoverGoesToAnotherVoterThanTheOneThatIgnoredIt() {
    lead();
    offeredDuring(3);
    store(); // The commit index: a stalled disk would make offers of its own.
    List<Long> offered = new ArrayList<>();

    for (int i = 0; i < 3; i++) {
      give(new RaftInput.TransferLeader(Message.NOBODY));
      offered.addAll(offeredDuring(2 * ELECTION_TICKS));
    }

    assertThat(offered).containsExactly(2L, 3L, 2L);
  }

  @Test
  void takesNoLeadershipWithAFullDiskAndTakesItAfterwards() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    store();
    give(new RaftInput.DiskSpace(true));

    fromPeer(new Message.TimeoutNow(2, 1, 4));
    assertThat(out.disk).isEmpty();

    give(new RaftInput.DiskSpace(false));
    fromPeer(new Message.TimeoutNow(2, 1, 4));
    store(); // Its vote for itself.
    assertThat(out.take(out.sent, Message.VoteRequest.class)).hasSize(2);
  }

  @Test
  void whatWaitsForADiskThatStandsStillIsBounded() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    EntryId last = new EntryId(1, 1);
    for (int i = 0; i < 30_000; i++) {
      fromPeer(new Message.AppendRequest(2, 1, 4, last, List.of(), 1));
    }
    store();

    assertThat(out.take(out.sent, Message.AppendResponse.class)).hasSizeBetween(1, 10_000);
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    assertThat(out.take(out.sent, Message.HeartbeatResponse.class)).isNotEmpty();
  }

  @Test
  void endsIfItsClusterWasRecoveredWithoutIt() {
    assertThatThrownBy(() -> give(new RaftInput.Replaced(0xc2)))
        .hasMessageStartingWith("this member's cluster was recovered as cluster c2, without");
  }

  @Test
  void staysInAClusterThatLivesThoughAMemberWasRecoveredByMistake() {
    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));

    give(new RaftInput.Replaced(0xc2));

    fromPeer(new Message.Heartbeat(2, 1, 4, 1, 0));
    assertThat(out.take(out.sent, Message.HeartbeatResponse.class)).isNotEmpty();
  }

  @Test
  void endsSomeTimeAfterAPeerSaidThatItIsRemoved() {
    give(new RaftInput.Removed());
    ticks(ELECTION_TICKS - 1);
    assertThat(out.removed).isFalse();

    ticks(1);

    assertThat(out.removed).isTrue();
  }

  /** Commits so many entries with member 2 alone. */
  private void commit(int count, long lastIndex) {
    give(new RaftInput.Propose(2, Collections.nCopies(count, proposal(1))));
    store();
    fromPeer(new Message.AppendResponse(2, 1, 2, lastIndex, false, EntryId.ZERO));
  }

  private void apply() {
    for (ReplicaInput.Committed committed : out.take(out.replica, ReplicaInput.Committed.class)) {
      give(new RaftInput.Applied(committed.batch(), List.of()));
    }
  }

  @Test
  void aSnapshotThatWasTakenForAMemberIsSentThoughWritesGoOn() {

    winPreVote();
    store();
    fromPeer(new Message.VoteResponse(2, 1, 2, false, false));
    store();
    // Member 3 has nothing, and the log in memory begins behind the only snapshot.
    give(new RaftInput.SnapshotDamaged(new EntryId(1, 1)));
    fromPeer(new Message.AppendResponse(3, 1, 2, 1, true, EntryId.ZERO));
    commit(300, 302);
    apply();
    give(new RaftInput.SnapshotTaken(snapshotAt(2)));
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));
    assertThat(out.take(out.sent, Message.InstallSnapshot.class)).isEmpty();

    commit(300, 602); // While the snapshot is written.
    give(new RaftInput.SnapshotTaken(snapshotAt(302)));
    apply();
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));

    assertThat(out.take(out.sent, Message.InstallSnapshot.class))
        .containsExactly(new Message.InstallSnapshot(1, 3, 2, snapshotAt(302)));
  }

  private static Snapshot snapshotAt(long index) {
    return new Snapshot(new EntryId(2, index), ConfState.ofVoters(List.of(1L, 2L, 3L)));
  }

  private static List<Entry> large(long first, long last) {
    Bytes data = Bytes.wrap(new byte[400_000]);
    return LongStream.rangeClosed(first, last)
        .mapToObj(index -> new Entry(2, index, EntryType.NORMAL, data))
        .toList();
  }

  private void commitTwentyLargeEntriesAndTakeASnapshot(long lastIndex) {
    commitTwentyLargeEntries(lastIndex);
    give(new RaftInput.SnapshotTaken(snapshotAt(lastIndex)));
  }

  private void commitTwentyLargeEntries(long lastIndex) {
    Entry proposal =
        Entry.proposal(EntryType.NORMAL, Envelope.seal(1, 1, large(1, 1).get(0).data()));
    give(new RaftInput.Propose(2, Collections.nCopies(20, proposal)));
    store();
    fromPeer(new Message.AppendResponse(2, 1, 2, lastIndex, false, EntryId.ZERO));
    apply();
  }

  /** Member 3 has received the snapshot at 22, and the leader has gone on to 42 meanwhile. */
  private void outrunASnapshot() {
    lead();
    give(new RaftInput.Unreachable(3));
    give(new RaftInput.SnapshotTaken(snapshotAt(2))); // With the next, the disk releases entry 2.
    commitTwentyLargeEntriesAndTakeASnapshot(22);
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));
    assertThat(out.take(out.sent, Message.InstallSnapshot.class)).hasSize(1);
    commitTwentyLargeEntriesAndTakeASnapshot(42);
    out.sent.clear();
    give(new RaftInput.SnapshotSent(3, true));
    fromPeer(new Message.AppendResponse(3, 1, 2, 22, false, EntryId.ZERO));
  }

  private List<Long> readsFromDisk() {
    return out.take(out.disk, DiskInput.ReadLog.class).stream()
        .map(DiskInput.ReadLog::firstIndex)
        .toList();
  }

  @Test
  void whatWasWrittenBesideASnapshotComesFromTheDisk() {
    outrunASnapshot();
    assertThat(out.disk).contains(new DiskInput.Release(snapshotAt(42), 22));
    assertThat(readsFromDisk()).containsExactly(22L);

    give(new RaftInput.LogRead(3, large(22, 25)));
    assertThat(out.take(out.sent, Message.class))
        .containsExactly(
            new Message.AppendRequest(1, 3, 2, new EntryId(2, 22), large(23, 24), 42),
            new Message.AppendRequest(1, 3, 2, new EntryId(2, 24), large(25, 25), 42));
    fromPeer(new Message.AppendResponse(3, 1, 2, 24, false, EntryId.ZERO));
    assertThat(readsFromDisk()).isEmpty();
    fromPeer(new Message.AppendResponse(3, 1, 2, 25, false, EntryId.ZERO));
    assertThat(readsFromDisk()).containsExactly(25L);

    give(new RaftInput.LogRead(3, large(25, 41)));
    assertThat(out.take(out.sent, Message.AppendRequest.class))
        .as("the last, from memory")
        .last()
        .extracting(append -> append.previous().index())
        .isEqualTo(41L);
    assertThat(readsFromDisk()).isEmpty();
  }

  @Test
  void entriesFromTheDiskAreSentAgainIfTheyWereLost() {
    outrunASnapshot();
    give(new RaftInput.LogRead(3, large(22, 24)));
    List<Message> lost = out.take(out.sent, Message.class);

    give(new RaftInput.Unreachable(3));
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));

    assertThat(out.sent).isNotEmpty().isEqualTo(lost);
  }

  @Test
  void aDiskThatDoesNotKnowTheCommitIndexYetIsAskedAgain() {
    outrunASnapshot();
    out.disk.clear();

    give(new RaftInput.LogRead(3, List.of()));
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));
    assertThat(out.sent).isEmpty();
    assertThat(readsFromDisk()).isEmpty();
    ticks(2);
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));

    assertThat(readsFromDisk()).containsExactly(22L);
  }

  @Test
  void anotherSnapshotIsSentIfTheDiskLacksTheEntries() {
    outrunASnapshot();
    for (int i = 0; i < 2; i++) {
      give(new RaftInput.LogRead(3, List.of()));
      ticks(2);
      fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));
    }
    out.sent.clear();

    give(new RaftInput.LogRead(3, List.of()));
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));

    assertThat(out.sent).containsExactly(new Message.InstallSnapshot(1, 3, 2, snapshotAt(42)));
  }

  @Test
  void noLogIsKeptForAMemberWhereTheDiskIsShortOfRoom() {
    outrunASnapshot();

    give(new RaftInput.DiskReport(new DiskUse(1_001, 0, 1_000)));
    ticks(1);
    store();
    out.disk.clear();
    commitTwentyLargeEntriesAndTakeASnapshot(62);

    assertThat(out.take(out.disk, DiskInput.Release.class).get(0).firstIndexNeeded())
        .isGreaterThan(42);
  }

  @Test
  void aMemberThatLagsBeyondTheMemoryGetsEntriesFromTheDiskAndNoSnapshot() {
    lead();
    give(new RaftInput.Unreachable(3));
    commitTwentyLargeEntriesAndTakeASnapshot(22);

    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));

    assertThat(readsFromDisk()).containsExactly(2L);
    assertThat(out.take(out.sent, Message.InstallSnapshot.class)).isEmpty();
  }

  @Test
  void aSnapshotThatWasTakenForAMemberIsSentThoughTheMemoryNoLongerContinuesIt() {
    lead();
    give(new RaftInput.Unreachable(3));
    commitTwentyLargeEntriesAndTakeASnapshot(22);
    commitTwentyLargeEntriesAndTakeASnapshot(42);
    commitTwentyLargeEntries(62);
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));
    assertThat(out.take(out.sent, Message.InstallSnapshot.class)).isEmpty();

    commitTwentyLargeEntries(82); // While the snapshot is written.
    give(new RaftInput.SnapshotTaken(snapshotAt(62)));
    fromPeer(new Message.HeartbeatResponse(3, 1, 2, 0));

    assertThat(out.take(out.sent, Message.InstallSnapshot.class))
        .containsExactly(new Message.InstallSnapshot(1, 3, 2, snapshotAt(62)));
  }

  @Test
  void aFollowerTakesNoMoreEntriesWhileItsDiskIsFarBehind() {
    List<Message> appends = new ArrayList<>();
    for (long index = 2; index <= 40; index++) {
      EntryId previous = new EntryId(index == 2 ? 1 : 2, index - 1);
      appends.add(new Message.AppendRequest(2, 1, 2, previous, large(index, index), 1));
    }

    give(new RaftInput.FromPeer(appends.subList(0, 5)));
    give(new RaftInput.FromPeer(appends.subList(5, 39)));
    store();

    assertThat(append().batches().get(0).entries())
        .as("up to 4 MiB in all")
        .isEqualTo(large(7, 12));
  }

  @Test
  void aFollowerTakesNoMoreEntriesWhileItsReplicaIsFarBehind() {
    fromPeer(new Message.AppendRequest(2, 1, 2, new EntryId(1, 1), large(2, 20), 20));
    store();
    Message next = new Message.AppendRequest(2, 1, 2, new EntryId(2, 20), large(21, 21), 20);

    fromPeer(next);
    assertThat(out.disk).isEmpty();

    apply();
    fromPeer(next);
    assertThat(append().batches().get(0).entries()).hasSize(1);
  }

  @Test
  void aChangeBetweenTwoSnapshotsIsAppliedToTheMembersOfTheFirst() {
    raft = loop(1, 2L);
    ConfChange removal = ConfChange.of(ConfChange.OperationType.REMOVE, 2);
    fromPeer(new Message.InstallSnapshot(3, 1, 2, snapshotAt(10)));
    store();
    Entry entry = new Entry(2, 11, EntryType.CONF_CHANGE_V2, removal.encode());
    fromPeer(new Message.AppendRequest(3, 1, 2, new EntryId(2, 10), List.of(entry), 11));
    store();
    Message.StorageApply late = out.take(out.replica, ReplicaInput.Committed.class).get(0).batch();
    fromPeer(
        new Message.InstallSnapshot(
            3, 1, 2, new Snapshot(new EntryId(2, 20), ConfState.ofVoters(List.of(1L, 3L)))));
    store();

    give(new RaftInput.Applied(late, List.of(removal)));
    ticks(2 * ELECTION_TICKS);

    assertThat(out.take(out.sent, Message.VoteRequest.class))
        .extracting(Message::to)
        .containsOnly(3L);
  }
}
