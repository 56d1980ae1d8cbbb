package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole engines with leader priorities. An election timeout is 10 ticks. */
class LeaderPriorityTest {
  private static final Request PUT =
      new Request.Write(Op.Put.of(Bytes.utf8("key"), Bytes.utf8("value"), 0));

  private final long seed = Seed.of(LeaderPriorityTest.class);
  private final EngineCluster cluster = new EngineCluster(seed);
  private final List<Message> sent = new ArrayList<>();

  /** Starts members 1, 2 and so on with these priorities, and lets leadership settle. */
  private void start(int... priorities) throws StorageException {
    for (int i = 0; i < priorities.length; i++) {
      cluster.priorities.put(i + 1L, priorities[i]);
    }
    lose(message -> false);
    cluster.founders(priorities.length);
    cluster.ticks(70);
    sent.clear();
  }

  /** The same, and then the first leader has led for long enough to count as stable. */
  private void startStable(int... priorities) throws StorageException {
    start(priorities);
    cluster.ticks(600);
    sent.clear();
  }

  private void lose(Predicate<Message> isLost) {
    cluster.loses = message -> sent.add(message) && isLost.test(message);
  }

  private EngineMember member(long id) {
    return cluster.members.get(id);
  }

  private long leader() throws StorageException {
    return cluster.leader().id;
  }

  private void kill(long id) throws StorageException {
    member(id).crash(1);
    cluster.settle();
    for (EngineMember other : cluster.members.values()) {
      if (other.alive) {
        other.toRaft(new RaftInput.Unreachable(id));
        other.toRaft(new RaftInput.Gone(id));
      }
    }
    cluster.settle();
  }

  /** Kills the leader, and starts it again when another one leads. */
  private void restart(long leader) throws StorageException {
    kill(leader);
    cluster.leader();
    cluster.ticks(1);
    member(leader).start();
    sent.clear();
  }

  private void shutDown(long id) throws StorageException {
    member(id).toRaft(new RaftInput.Stopping());
    member(id).toRaft(new RaftInput.TransferLeader(Message.NOBODY));
    cluster.settle();
    kill(id);
  }

  private int ticksUntilLeads(long id) throws StorageException {
    int ticks = 0;
    for (; cluster.leaderOrNull() != member(id); ticks++) {
      assertThat(ticks).as("ticks until %d leads: %s", id, cluster).isLessThan(4_000);
      cluster.ticks(1);
    }
    return ticks;
  }

  /** The members that were told to take over, in order. */
  private List<Long> offers() {
    return sent.stream().filter(Message.TimeoutNow.class::isInstance).map(Message::to).toList();
  }

  private void assertStays(long leader, int ticks) throws StorageException {
    long term = member(leader).view.term();
    sent.clear();
    for (int i = 0; i < ticks; i++) {
      cluster.ticks(1);
      assertThat(member(leader).view.transferring()).as("transferring").isFalse();
    }
    assertThat(leader()).isEqualTo(leader);
    assertThat(member(leader).view.term()).isEqualTo(term);
  }

  private void putEachTick(EngineMember at, int ticks) throws StorageException {
    for (int i = 0; i < ticks; i++) {
      assertThat(cluster.call(at, PUT)).isInstanceOf(Reply.Done.class);
      cluster.ticks(1);
    }
  }

  // ---- Handover for priority

  @Test
  void theHighestPriorityLeadsAfterOneHandoverAndStays() throws StorageException {
    start(10, 60, 100);

    assertThat(leader()).isEqualTo(3);
    assertThat(member(3).view.term()).as("genesis, an election, a handover").isLessThanOrEqualTo(3);
    assertStays(3, 200);
    Reply.Status status = (Reply.Status) cluster.call(member(2), new Request.Status());
    assertThat(status.status().leaderPriority()).isEqualTo(60);
  }

  @Test
  void aClusterWithoutPrioritiesSendsNothingForThem() throws StorageException {
    start(50, 50, 50, 50, 50);

    assertStays(leader(), 100);

    assertThat(sent)
        .isNotEmpty()
        .noneMatch(
            message ->
                message instanceof Message.Signal signal
                    && signal.content() instanceof PeerSignal.Priority)
        .noneMatch(Message.VoteRequest.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 70})
  void equalPrioritiesElectALeaderAndKeepIt(int priority) throws StorageException {
    start(priority, priority, priority);
    assertStays(leader(), 100);

    kill(leader());
    cluster.ticks(3);

    assertThat(cluster.leaderOrNull()).isNotNull();
    assertStays(leader(), 100);
  }

  @Test
  void theFavouriteLeadsAgainFiveElectionTimeoutsAfterItsReturn() throws StorageException {
    startStable(50, 50, 100);

    restart(3);

    assertThat(ticksUntilLeads(3)).isBetween(50, 60);
  }

  @Test
  void aFavouriteThatComesWhileAnotherIsDueSavesAHandover() throws StorageException {
    startStable(10, 10, 10, 60, 100);
    kill(4);
    kill(5);
    cluster.ticks(10);
    sent.clear();

    member(4).start();
    cluster.ticks(20);
    member(5).start();
    ticksUntilLeads(5);

    assertThat(offers()).containsExactly(5L);
  }

  @Test
  void aPriorityChangesWithARestart() throws StorageException {
    start(50, 50, 100);
    cluster.priorities.put(3L, 50);

    restart(3);

    assertStays(leader(), 200);
    assertThat(leader()).isNotEqualTo(3);
  }

  @Test
  void aMemberThatReportsNothingHasTheDefaultPriority() throws StorageException {
    startStable(40, 40, 50);
    lose(
        message -> message instanceof Message.Signal && (message.from() == 3 || message.to() == 3));
    cluster.ticks(30);

    restart(3);

    assertThat(ticksUntilLeads(3)).isBetween(50, 60);
  }

  @Test
  void aLearnerLeadsOnlyOnceItIsPromoted() throws StorageException {
    start(50, 50, 50);
    Request add = new Request.MemberAdd("m4", List.of("http://m4"), true);
    long id = ((Reply.Members) cluster.call(cluster.leader(), add)).changed();
    cluster.priorities.put(id, 100);
    cluster.join(id, "m4");
    assertStays(leader(), 100);

    cluster.call(cluster.leader(), new Request.MemberPromote("m4"));

    assertThat(ticksUntilLeads(id)).isBetween(50, 60);
  }

  // ---- A favourite that must not be handed leadership

  @Test
  void notToAFullDisk() throws StorageException {
    startStable(50, 50, 100);
    member(3).files.capacity(0);
    cluster.until("the favourite to hand over", () -> member(3).view.diskFull());
    cluster.ticks(5);

    assertThat(leader()).isNotEqualTo(3);
    assertStays(leader(), 200);
    member(3).files.capacity(Long.MAX_VALUE);
    assertThat(ticksUntilLeads(3)).isBetween(50, 90);
  }

  @Test
  void notToAStalledDisk() throws StorageException {
    start(50, 50, 100);
    member(3).stalled = EngineMember.Part.DISK;
    cluster.ask(member(3), PUT, 7_000);
    cluster.ticks(15);

    assertThat(leader()).isNotEqualTo(3);
    assertStays(leader(), 200);
  }

  @Test
  void notToAMemberThatHasDiverged() throws StorageException {
    start(50, 50, 100);
    member(3).toRaft(new RaftInput.Diverged());
    cluster.ticks(1);

    assertThat(leader()).isNotEqualTo(3);
    assertStays(leader(), 200);
  }

  @Test
  void notToAMemberThatIsStopping() throws StorageException {
    start(50, 50, 100);
    restart(3);
    cluster.ticks(40);

    member(3).toRaft(new RaftInput.Stopping());

    assertStays(leader(), 200);
  }

  @Test
  void notToAMemberThatLacksEntries() throws StorageException {
    start(50, 50, 100);
    restart(3);
    cluster.ticks(10);

    lose(message -> message instanceof Message.AppendRequest && message.to() == 3);
    cluster.call(cluster.leader(), PUT);

    assertStays(leader(), 200);
  }

  @Test
  void notToAMemberThatLagsInApplyingEntries() throws StorageException {
    start(50, 50, 100);
    restart(3);
    cluster.ticks(10);

    member(3).stalled = EngineMember.Part.REPLICA;
    cluster.call(cluster.leader(), PUT);

    assertStays(leader(), 200);
  }

  @Test
  void notToAMemberThatReachesOnlyTheLeader() throws StorageException {
    startStable(50, 50, 50, 50, 100);
    restart(5);
    long leader = leader();

    lose(message -> message.to() == 5 && message.from() != leader);

    assertStays(leader, 200);
    lose(message -> false);
    assertThat(ticksUntilLeads(5)).isBetween(50, 60);
  }

  @Test
  void writesDoNotKeepAFavouriteFromLeading() throws StorageException {
    startStable(50, 50, 100);
    restart(3);

    putEachTick(member(1), 60);

    assertThat(leader()).isEqualTo(3);
  }

  // ---- Backoff

  @Test
  void failedHandoversBecomeRare() throws StorageException {
    startStable(50, 50, 100);
    restart(3);
    lose(Message.TimeoutNow.class::isInstance);
    List<Long> seconds = new ArrayList<>();

    for (long second = 0; second < 490; second++) {
      cluster.ticks(10);
      if (!offers().isEmpty()) {
        seconds.add(second);
      }
      sent.clear();
    }

    // Each wait follows the second that the failed handover takes.
    assertThat(seconds).containsExactly(5L, 16L, 37L, 78L, 159L, 320L, 481L);
  }

  @Test
  void aFavouriteThatKeepsFailingWaitsLongerEachTimeUntilItHasBeenStable() throws StorageException {
    startStable(50, 50, 100);
    List<Integer> seconds = new ArrayList<>();

    for (int i = 0; i < 5; i++) {
      restart(3);
      seconds.add(ticksUntilLeads(3) / 10);
      cluster.ticks(i == 3 ? 610 : 10);
    }

    assertThat(seconds).containsExactly(5, 10, 20, 40, 5);
  }

  // ---- Other handovers

  @Test
  void aLeaderThatStopsHandsOverToTheNextPriority() throws StorageException {
    start(0, 10, 100, 60, 20);

    shutDown(3);

    assertThat(offers()).containsExactly(4L);
    assertStays(4, 100);
  }

  @Test
  void aLeaderThatStopsPrefersAVoterThatIsCaughtUp() throws StorageException {
    start(100, 60, 10);
    lose(message -> message instanceof Message.AppendRequest && message.to() == 2);
    putEachTick(member(1), 10);

    shutDown(1);

    assertThat(offers()).containsExactly(3L);
  }

  @Test
  void anUnfitLeaderHandsOverToTheNextPriorityThatIsFit() throws StorageException {
    start(0, 10, 100, 60, 20);
    member(4).toRaft(new RaftInput.Diverged());
    cluster.ticks(2);

    member(3).toRaft(new RaftInput.Diverged());
    cluster.ticks(1);

    assertThat(offers()).containsExactly(5L);
    assertStays(5, 100);
  }

  @Test
  void aFavouriteThatIsBeingRemovedDoesNotGetLeadershipBack() throws StorageException {
    startStable(100, 0, 0);
    lose(Message.Propose.class::isInstance); // The removal does not reach the successor.

    cluster.ask(member(1), new Request.MemberRemove("m1", false), 7_000);
    cluster.ticks(1);

    assertThat(leader()).isNotEqualTo(1);
    assertStays(leader(), 70);
  }

  // ---- Operators

  @Test
  void anOperatorsMoveHoldsForFiveMinutes() throws StorageException {
    start(10, 50, 100);

    cluster.call(member(2), new Request.TransferLeader("m1"));

    assertThat(ticksUntilLeads(3)).isBetween(2_990, 3_010);
  }

  @Test
  void anOperatorsMoveEndsWhenThePreviousLeaderRestarts() throws StorageException {
    startStable(10, 10, 100);
    cluster.call(member(3), new Request.TransferLeader("m1"));

    shutDown(3);
    member(3).start();

    assertThat(ticksUntilLeads(3)).isBetween(50, 60);
  }

  @Test
  void aMoveThatFailedDoesNotHoldAfterALaterElection() throws StorageException {
    startStable(10, 50, 100);
    lose(Message.TimeoutNow.class::isInstance);
    cluster.ask(member(3), new Request.TransferLeader("m2"), 500);
    cluster.ticks(30);
    lose(message -> false);

    cluster.cutOff(3);
    ticksUntilLeads(2);
    cluster.heal();
    cluster.ticks(2);

    assertThat(ticksUntilLeads(3)).isBetween(40, 60);
  }

  @Test
  void noMemberMovesLeadershipToOneThatMustNotLead() throws StorageException {
    start(0, 50, 100);

    for (EngineMember asked : cluster.members.values()) {
      assertThat(cluster.call(asked, new Request.TransferLeader("m1")))
          .isEqualTo(
              new Reply.Refused(Refusal.CONFLICT, "m1 has leader priority 0: it must not lead"));
    }
    member(2).toRaft(new RaftInput.TransferLeader(1)); // As a member of an earlier release does.

    assertStays(3, 20);
  }

  // ---- Elections

  @Test
  void theNextPriorityWinsAtOnceWhenTheLeadersProcessEnds() throws StorageException {
    start(0, 10, 100, 60, 20);

    kill(3);

    assertThat(ticksUntilLeads(4)).isEqualTo(1);
  }

  @Test
  void theNextPriorityWinsAfterTheShortestTimeoutWhenTheLeaderFallsSilent()
      throws StorageException {
    start(0, 10, 100, 60, 20);
    for (int i = 0; i < 10; i++) { // The random timeouts differ each time.
      cluster.cutOff(3);

      assertThat(ticksUntilLeads(4)).isBetween(10, 11);
      assertThat(offers()).isEmpty();

      cluster.heal();
      cluster.ticks(2);
      cluster.call(member(4), new Request.TransferLeader("m3"));
      cluster.ticks(10);
      sent.clear();
    }
  }

  @Test
  void aLowerPriorityWinsSoonWhenTheHigherOnesAreLostTogether() throws StorageException {
    start(100, 100, 50, 0, 0);

    cluster.cutOff(1);
    cluster.cutOff(2);

    assertThat(ticksUntilLeads(3)).isLessThan(25);
    assertThat(offers()).isEmpty();
  }

  @Test
  void aMemberThatMustNotLeadWaitsForOneThatStartsLate() throws StorageException {
    start(0, 50, 100);
    kill(2);
    kill(3);
    cluster.ticks(100);
    sent.clear();

    member(2).start();
    lose(message -> message instanceof Message.VoteRequest && message.from() == 2);
    cluster.ticks(14); // It answers, and does not campaign yet.
    lose(message -> false);

    assertThat(leader()).isEqualTo(2);
    assertThat(offers()).isEmpty();
  }

  @Test
  void aMemberThatMustNotLeadWinsIfItAloneHasTheNewestEntriesAndHandsOverAtOnce()
      throws StorageException {
    start(0, 50, 100);
    lose(message -> message instanceof Message.AppendRequest && message.to() == 2);
    assertThat(cluster.call(member(3), PUT)).isInstanceOf(Reply.Done.class);
    kill(3);
    lose(message -> false);

    assertThat(ticksUntilLeads(1)).isLessThanOrEqualTo(3);
    assertThat(ticksUntilLeads(2)).isLessThanOrEqualTo(3);
    assertThat(cluster.value(member(2), "key", false)).isEqualTo("value");
  }

  @Test
  void aMemberThatMustNotLeadWinsIfTheOtherAnswersButCannotWin() throws StorageException {
    start(0, 50, 100);
    lose(message -> message instanceof Message.VoteRequest && message.from() == 2);

    kill(3);

    assertThat(ticksUntilLeads(1)).isBetween(20, 30);
  }

  @Test
  void aMemberThatMustNotLeadLeadsWhileNoOtherCan() throws StorageException {
    start(0, 0, 100);

    shutDown(3);

    assertThat(cluster.leaderOrNull()).isNotNull();
    assertStays(leader(), 100);
    member(3).start();
    assertThat(ticksUntilLeads(3)).isLessThanOrEqualTo(110);
  }

  @Test
  void theOnlyMemberLeadsAtOnceWhateverItsPriority() throws StorageException {
    cluster.priorities.put(1L, 0);
    cluster.founders(1);

    assertThat(ticksUntilLeads(1)).isEqualTo(1);
    assertThat(cluster.call(member(1), PUT)).isInstanceOf(Reply.Done.class);
  }
}
