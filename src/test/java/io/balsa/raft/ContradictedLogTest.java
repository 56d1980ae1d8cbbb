package io.balsa.raft;

import static io.balsa.raft.Core.at;
import static io.balsa.raft.Core.core;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member whose committed entries the leader lacks, and that no other member is alarmed. */
class ContradictedLogTest {
  private final List<Long> reported = new ArrayList<>();
  private final RaftObserver observer =
      new RaftObserver() {
        @Override
        public void logContradicted(long leader, long index) {
          reported.add(index);
        }
      };

  private Core.Builder observed(long id) {
    return core(id).options(options -> options.observer(observer));
  }

  /** Member 1 has committed the entries 1/1, 1/2, 2/3, 2/4 and 2/5. */
  private Core member() {
    return observed(1).log(1, 1, 2, 2, 2).hardState(2, 0, 5).build().run();
  }

  /** Member 1 has compacted its log up to 2/10, and committed 2/11 and 2/12. */
  private Core compactedMember() {
    return observed(1).snapshot(2, 10).log(2, 2).hardState(2, 0, 12).build().run();
  }

  private static Message acknowledgement(long term, long index) {
    return new Message.AppendResponse(1, 2, term, index, false, EntryId.ZERO);
  }

  private void assertContradicts(Core core, Message message, long index) {
    assertThat(core.stepAndRun(message).take()).isEmpty();
    assertThat(reported).containsExactly(index);
  }

  // ---- Detection

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void leaderHasWrittenFewerAsManyOrMoreEntriesAtCommittedIndexes(int count) {
    Core core = member();
    long[] terms = new long[count];
    Arrays.fill(terms, 3);

    assertContradicts(core, core.append(2, 3, at(2, 3), 3, terms), 4);
    assertThat(core.logTerms()).containsExactly(1L, 1L, 2L, 2L, 2L);
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 5})
  void previousEntryDiffersFromACommittedEntry(long index) {
    Core core = member();

    assertContradicts(core, core.append(2, 3, at(3, index), index), index);
  }

  @Test
  void leaderHasAnOlderTermBeyondTheCommitIndex() {
    Core core = member();

    assertContradicts(core, core.append(2, 3, at(1, 9), 9, 3), 5);
  }

  @Test
  void leaderHasALaterTermWithinTheCompactedPrefix() {
    Core core = compactedMember();

    assertContradicts(core, core.append(2, 3, at(2, 4), 4, 3), 5);
  }

  @ParameterizedTest
  @ValueSource(longs = {7, 10, 12})
  void snapshotEndsWithAnotherEntry(long index) {
    Core core = compactedMember();

    assertContradicts(core, core.install(2, 3, at(3, index)), index);
  }

  @Test
  void secondLeaderOfATermHasWrittenOtherDataUnderTheSameId() {
    Core core = member();
    Entry other = new Entry(2, 4, EntryType.NORMAL, Bytes.utf8("other"));

    assertContradicts(core, new Message.AppendRequest(2, 1, 2, at(2, 3), List.of(other), 3), 4);
  }

  @Test
  void learnerDetectsItToo() {
    Core core = observed(4).learners(4).log(1, 1).hardState(1, 0, 2).build().run();

    assertContradicts(core, core.append(2, 2, at(1, 1), 1, 2), 2);
  }

  @Test
  void leaderOfALaterTermIsCheckedAgain() {
    Core core = member();
    core.stepAndRun(core.append(2, 3, at(2, 5), 5, 3)).take();

    core.stepAndRun(core.append(2, 4, at(1, 2), 2, 2));

    assertThat(core.take()).containsExactly(acknowledgement(4, 3));
  }

  // ---- Before the leader's log is verified

  @Test
  void acknowledgesOnlyWhatTheLeaderHasShownUntilItShowsTheLastCommittedEntry() {
    Core core = compactedMember();

    core.stepAndRun(core.append(2, 3, at(1, 4), 4, 2));
    core.stepAndRun(core.install(2, 3, at(2, 8)));
    core.stepAndRun(core.append(2, 3, at(2, 10), 12, 2, 2));
    core.stepAndRun(core.append(2, 3, at(1, 4), 4, 2)); // A delayed duplicate.

    assertThat(core.take())
        .containsExactly(
            acknowledgement(3, 5),
            acknowledgement(3, 8),
            acknowledgement(3, 12),
            acknowledgement(3, 12));
    assertThat(reported).isEmpty();
  }

  @Test
  void completesNoReadFromEntriesThatTheLeaderMayLack() {
    Core core = member();

    core.stepAndRun(core.heartbeat(2, 3));
    core.stepAndRun(new Message.ReadIndexResponse(2, 1, 3, 5, 71));
    core.stepAndRun(new Message.ReadIndexResponse(2, 1, 3, 6, 72));

    assertThat(core.reads).containsExactly(new ReadState(6, 72));
  }

  @Test
  void heartbeatVerifiesAnIdleLeaderAfterARestart() {
    Core core = member();

    core.stepAndRun(new Message.Heartbeat(2, 1, 2, 5, 0));
    core.stepAndRun(new Message.ReadIndexResponse(2, 1, 2, 5, 71));

    assertThat(core.reads).containsExactly(new ReadState(5, 71));
  }

  @Test
  void conflictBeyondTheCommitIndexIsNoContradiction() {
    Core core = observed(1).log(1, 2, 2).hardState(2, 0, 1).build().run();

    core.stepAndRun(core.append(2, 3, at(1, 2), 1));
    core.stepAndRun(core.append(2, 3, EntryId.ZERO, 1, 1, 1, 3));
    core.stepAndRun(core.append(2, 3, at(1, 1), 1, 1, 3));

    assertThat(core.logTerms()).containsExactly(1L, 1L, 3L);
    assertThat(reported).isEmpty();
  }

  // ---- After a contradiction

  private Core contradictedMember() {
    Core core = member();
    assertContradicts(core, core.append(2, 3, at(2, 3), 3, 3), 4);
    return core;
  }

  @Test
  void respondsToNothingAndNeverCampaigns() {
    Core core = contradictedMember();

    core.stepAndRun(new Message.Heartbeat(2, 1, 3, 0, 9));
    core.stepAndRun(core.heartbeat(3, 2));
    core.stepAndRun(core.append(2, 3, at(2, 5), 6, 3));
    core.stepAndRun(core.install(2, 3, at(3, 20)));
    core.stepAndRun(new Message.ReadIndexResponse(2, 1, 3, 6, 71));
    core.stepAndRun(new Message.TimeoutNow(2, 1, 3));
    core.node.readIndex(72);
    core.tick(3 * Core.ELECTION_TICKS).campaign();
    core.stepAndRun(core.preVoteRequest(3, 4, at(3, 20)));
    core.stepAndRun(core.voteRequest(3, 4, at(3, 20)));

    assertThat(core.take()).isEmpty();
    assertThat(core.reads).isEmpty();
    assertThat(core.node.last()).isEqualTo(at(2, 5));
    assertThat(reported).hasSize(1);
  }

  @Test
  void tracksTheLeaderAndForwardsProposals() {
    Core core = contradictedMember();

    core.tick(2 * Core.ELECTION_TICKS);
    assertThat(core.node.leader()).isEqualTo(Message.NOBODY);
    core.stepAndRun(core.heartbeat(3, 4)).propose("notice");

    assertThat(core.run().take(Message.Propose.class)).extracting(Message::to).containsExactly(3L);
  }

  /** The leader's first append may start before, at or beyond the third member's commit index. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 8})
  void leaderCommitsNothingWithTheMemberEvenAfterItsRestart(int writes) {
    Group group =
        Group.of(
            observed(1).log(1, 1, 1, 1, 1).hardState(1, 0, 5).build(),
            core(2).log(1, 1).hardState(1, 0, 2).build(),
            core(3).log(1, 1).hardState(1, 0, 2).build());
    group.crash(1);
    group.elect(2);
    for (int i = 0; i < writes; i++) {
      group.core(2).propose("shared");
    }
    group.settle();
    group.elect(3);
    Core leader = group.leader();
    long commit = leader.node.commit();

    group.crash(2);
    leader.propose("alone");
    for (int start = 1; start <= 2; start++) {
      group.restart(1);
      group.tick(3);
      assertThat(reported).hasSize(start);
    }

    assertThat(leader.node.commit()).isEqualTo(commit);
    assertThat(leader.node.status().progress().get(1L).match()).isZero();
  }
}
