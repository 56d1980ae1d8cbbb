package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the snapshot that a member takes when it stops gracefully. */
class OrderlyStopTest {
  private static final int LONG_LOG = 1_100;

  private final long seed = Seed.of(OrderlyStopTest.class);
  private final EngineCluster cluster = new EngineCluster(seed);
  private EngineMember leader;
  private EngineMember follower;

  @BeforeEach
  void start() throws StorageException {
    cluster.founders(3);
    leader = cluster.leader();
    follower = cluster.follower();
  }

  private void put(int count) throws StorageException {
    for (int i = 1; i <= count; i++) {
      Op.Put put = Op.Put.of(Bytes.utf8("key"), Bytes.utf8("value " + i), 0);
      assertThat(cluster.call(leader, new Request.Write(put))).isInstanceOf(Reply.Done.class);
    }
    cluster.ticks(3);
  }

  /** Stops the member as the verticles do, and returns its applied index. */
  private long stop(EngineMember member) throws StorageException {
    member.stalled = EngineMember.Part.RAFT;
    member.toReplica(new ReplicaInput.StopInOrder());
    cluster.settle();
    assertThat(member.replica.isStopping()).isFalse();
    member.crash(0);
    member.stalled = null;
    return member.replica.appliedIndex();
  }

  private static long snapshotAtStart(EngineMember member) throws StorageException {
    member.start();
    return member.store.recovered().snapshot().last().index();
  }

  @Test
  void theNextStartReplaysNothing() throws StorageException {
    put(LONG_LOG);

    long applied = stop(follower);

    assertThat(snapshotAtStart(follower)).isEqualTo(applied).isGreaterThan(LONG_LOG);
    assertThat(cluster.value(follower, "key", true)).isEqualTo("value " + LONG_LOG);
  }

  @Test
  @Tag("extended")
  void theLogBeforeTheOlderSnapshotIsReleased() throws StorageException {
    for (int run = 0; run < 3; run++) {
      put(LONG_LOG);
      stop(follower);
      follower.start();
    }
    put(LONG_LOG);

    stop(follower);

    long older = follower.store.oldestStart();
    assertThat(older).isBetween(3L * LONG_LOG, 4L * LONG_LOG);
    assertThat(follower.store.indexReleasingLog())
        .as("the snapshot that the first segment waits for")
        .isGreaterThan(older);
    follower.start();
    assertThat(follower.store.readCommitted(older + 1, 1)).isNotEmpty();
    assertThat(cluster.value(follower, "key", false)).isEqualTo("value " + LONG_LOG);
  }

  @Test
  void aShortLogIsLeftToTheReplay() throws StorageException {
    put(10);

    stop(follower);

    assertThat(snapshotAtStart(follower)).isEqualTo(1);
  }

  @Test
  void aMemberThatHasFailedWritesNoSnapshot() throws StorageException {
    put(LONG_LOG);
    follower.toReplica(new ReplicaInput.Stop());

    stop(follower);

    assertThat(snapshotAtStart(follower)).isEqualTo(1);
  }

  @Test
  void aMemberThatStoppedEarlierCatchesUpFromTheLog() throws StorageException {
    put(LONG_LOG);
    stop(follower);
    put(5);
    for (EngineMember member : cluster.members.values()) {
      if (member.alive) {
        stop(member);
      }
    }
    List<Message> sent = new ArrayList<>();
    cluster.loses = message -> !sent.add(message);

    for (EngineMember member : cluster.members.values()) {
      member.start();
    }

    assertThat(cluster.value(follower, "key", false)).isEqualTo("value 5");
    assertThat(sent).noneMatch(Message.InstallSnapshot.class::isInstance);
  }
}
