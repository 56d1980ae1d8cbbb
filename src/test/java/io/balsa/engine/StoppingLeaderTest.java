package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.StorageException;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A leader that stops gracefully stays until its successor serves, but not for ever. */
class StoppingLeaderTest {
  private static final int ELECTION_TICKS = 10;

  private final EngineCluster cluster = new EngineCluster(Seed.of(StoppingLeaderTest.class));

  private EngineMember stopLeader(Predicate<Message> isLost) throws StorageException {
    cluster.founders(3);
    cluster.ticks(3 * ELECTION_TICKS);
    EngineMember leader = cluster.leader();
    cluster.loses = isLost;
    stop(leader);
    return leader;
  }

  private void stop(EngineMember member) throws StorageException {
    member.toRaft(new RaftInput.Stopping());
    member.toRaft(new RaftInput.TransferLeader(Message.NOBODY));
    cluster.settle();
  }

  @Test
  void staysUntilItsSuccessorHasCommitted() throws StorageException {
    EngineMember leader = stopLeader(message -> message instanceof Message.AppendResponse);
    assertThat(cluster.leaderOrNull()).isNotNull().isNotSameAs(leader);
    assertThat(leader.raft.isHandingOver()).isTrue();

    cluster.loses = _ -> false;
    cluster.ticks(3);

    assertThat(leader.raft.isHandingOver()).isFalse();
  }

  @Test
  void leavesAfterAnElectionTimeoutIfNobodyIsElected() throws StorageException {
    EngineMember leader = stopLeader(message -> message instanceof Message.VoteResponse);

    cluster.ticks(ELECTION_TICKS - 1);
    assertThat(leader.raft.isHandingOver()).isTrue();
    cluster.ticks(1);
    assertThat(leader.raft.isHandingOver()).isFalse();
  }

  @Test
  void aFollowerDoesNotWait() throws StorageException {
    cluster.founders(3);
    cluster.ticks(3 * ELECTION_TICKS);
    EngineMember follower = cluster.members.get(cluster.leader().id % 3 + 1);

    stop(follower);

    assertThat(follower.raft.isHandingOver()).isFalse();
  }
}
