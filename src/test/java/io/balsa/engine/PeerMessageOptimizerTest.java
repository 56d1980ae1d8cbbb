package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code PeerMessageOptimizer} by counting the peer messages that one request costs on
 * complete engines. Time passes only where a test advances it.
 */
class PeerMessageOptimizerTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Request PUT = new Request.Write(Op.Put.of(KEY, Bytes.utf8("value"), 0));
  private static final Request GET =
      new Request.Read(Op.Range.of(KeyRange.of(KEY), 0, 0, false), false);
  private static final Request WATCH = new Request.WatchOpen(1, KeyRange.ALL, 0, false, 1 << 20);

  private final long seed = Seed.of(PeerMessageOptimizerTest.class);
  private final EngineCluster cluster = new EngineCluster(seed);
  private final List<Message> sent = new ArrayList<>();
  private EngineMember leader;
  private EngineMember follower;

  private void start(int size) throws StorageException {
    lose(message -> false);
    cluster.founders(size);
    cluster.ticks(75);
    leader = cluster.leader();
    follower = cluster.follower();
    messagesOf(leader, GET); // The first read of a term contacts all followers.
  }

  private void lose(Predicate<Message> isLost) {
    cluster.loses = message -> sent.add(message) && isLost.test(message);
  }

  /** The reply; null if there is none without time passing. */
  private Reply ask(EngineMember member, Request request) throws StorageException {
    sent.clear();
    long call = cluster.ask(member, request, 7_000);
    cluster.settle();
    return cluster.reply(call);
  }

  private List<Message> messagesOf(EngineMember member, Request request) throws StorageException {
    assertThat(ask(member, request)).isInstanceOf(Reply.Done.class);
    return List.copyOf(sent);
  }

  private void endHold() throws StorageException {
    assertThat(leader.raft.isHolding()).isTrue();
    leader.toRaft(new RaftInput.HoldEnded());
    cluster.settle();
  }

  /**
   * Notifying the watching follower takes a fifth message. The follower responds to it only if it
   * overtakes the follower's own response.
   */
  private void assertTheWatcherAloneLearnsOfACommit() throws StorageException {
    List<Message> messages = messagesOf(leader, PUT);
    assertThat(messages).filteredOn(message -> message.to() == follower.id).hasSize(2);
    assertThat(messages).filteredOn(message -> message.from() == follower.id).hasSizeBetween(1, 2);
    assertThat(messages)
        .filteredOn(message -> message.from() != follower.id && message.to() != follower.id)
        .hasSize(2);
    assertThat(hasAppliedAll(follower)).isTrue();
  }

  private boolean hasAppliedAll(EngineMember member) {
    return member.replica.appliedIndex() == leader.replica.appliedIndex();
  }

  // ---- Commit indexes

  @Test
  void aPutAtTheLeaderTakesFourMessages() throws StorageException {
    start(3);

    for (int i = 0; i < 10; i++) {
      assertThat(messagesOf(leader, PUT)).hasSize(4);
    }
  }

  @Test
  void followersLearnOfTheLastCommitWhenTheHoldEnds() throws StorageException {
    start(3);
    messagesOf(leader, PUT);
    assertThat(hasAppliedAll(follower)).isFalse();

    endHold();

    assertThat(cluster.members.values()).allMatch(this::hasAppliedAll);
    assertThat(leader.raft.isHolding()).isFalse();
  }

  @Test
  void aFollowersOwnClientDoesNotWait() throws StorageException {
    start(3);

    for (int i = 0; i < 3; i++) {
      messagesOf(leader, PUT);
      messagesOf(follower, GET);
      cluster.ticks(3);
      messagesOf(follower, PUT);
      cluster.ticks(3);
    }

    assertThat(hasAppliedAll(follower)).isTrue();
  }

  @Test
  void aWatcherOnAFollowerDoesNotWait() throws StorageException {
    start(3);
    messagesOf(leader, PUT);

    ask(follower, WATCH);

    assertThat(hasAppliedAll(follower)).as("what was held back before").isTrue();
    assertTheWatcherAloneLearnsOfACommit();
  }

  @Test
  void aWatcherDoesNotWaitUnderTheNextLeader() throws StorageException {
    start(3);
    ask(follower, WATCH);
    EngineMember next = cluster.members.get(6 - leader.id - follower.id);

    leader.toRaft(new RaftInput.TransferLeader(next.id));
    cluster.until("the next leader", () -> cluster.leaderOrNull() == next);
    leader = next;
    cluster.ticks(15);

    assertTheWatcherAloneLearnsOfACommit();
  }

  @Test
  void commitsWaitAgainWhenTheLastWatchHasEnded() throws StorageException {
    start(3);
    ask(follower, WATCH);

    ask(follower, new Request.WatchClose(1));
    cluster.ticks(1);

    assertThat(messagesOf(leader, PUT)).hasSize(4);
  }

  @Test
  void followersOfOlderReleasesGetEachCommit() throws StorageException {
    cluster.loses = message -> message instanceof Message.Signal;
    cluster.founders(3).ticks(75);
    leader = cluster.leader();

    messagesOf(leader, PUT);

    assertThat(cluster.members.values()).allMatch(this::hasAppliedAll);
  }

  // ---- Reads

  @Test
  void aReadAtTheLeaderTakesTwoMessages() throws StorageException {
    start(3);

    for (int i = 0; i < 10; i++) {
      assertThat(messagesOf(leader, GET)).hasSize(2);
      assertThat(leader.raft.isHolding()).isFalse();
    }
  }

  @Test
  void aReadAmongFiveTakesFour() throws StorageException {
    start(5);

    assertThat(messagesOf(leader, GET)).hasSize(4);
  }

  @Test
  void aSlowFollowerDelaysOneReadByOneHold() throws StorageException {
    start(3);
    cluster.cutOff(messagesOf(leader, GET).get(0).to());

    long call = cluster.ask(leader, GET, 7_000);
    cluster.settle();
    assertThat(cluster.reply(call)).isNull();
    endHold();

    assertThat(cluster.reply(call)).isInstanceOf(Reply.Done.class);
    assertThat(messagesOf(leader, GET)).hasSize(2);
  }

  @Test
  void aReadAtAFollowerTakesTwoMessages() throws StorageException {
    start(3);

    assertThat(messagesOf(follower, GET))
        .hasExactlyElementsOfTypes(Message.ReadIndexRequest.class, Message.ReadIndexResponse.class);
  }

  @Test
  void twoOfFiveAreNoQuorum() throws StorageException {
    start(5);
    lose(Message.Heartbeat.class::isInstance);

    assertThat(ask(follower, GET)).isNull();
  }

  @Test
  void aLearnerAndTheLeaderAreNoQuorum() throws StorageException {
    start(3);
    Request add = new Request.MemberAdd("m4", List.of("http://m4"), true);
    EngineMember learner =
        cluster.join(((Reply.Members) cluster.call(leader, add)).changed(), "m4");
    assertThat(cluster.call(learner, GET)).isInstanceOf(Reply.Done.class);
    lose(Message.Heartbeat.class::isInstance);

    assertThat(ask(learner, GET)).isNull();
  }

  @Test
  void aNewLeaderAnswersNoReadBeforeItsFirstCommit() throws StorageException {
    start(3);
    EngineMember next = cluster.members.get(6 - leader.id - follower.id);
    lose(message -> message instanceof Message.AppendResponse && message.to() == next.id);
    leader.toRaft(new RaftInput.TransferLeader(next.id));
    cluster.until("the next leader", () -> follower.view.leader() == next.id);

    assertThat(ask(follower, GET)).isNull();
    assertThat(sent).hasAtLeastOneElementOfType(Message.ReadIndexRequest.class);
  }
}
