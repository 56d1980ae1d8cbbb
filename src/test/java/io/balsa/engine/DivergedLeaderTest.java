package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What consensus does on a member whose state differs from the majority's. */
class DivergedLeaderTest {
  private final long seed = Seed.of(DivergedLeaderTest.class);
  private EngineCluster cluster;

  @BeforeEach
  void begin() throws StorageException {
    cluster = new EngineCluster(seed);
    cluster.snapshotEntries = 40;
    cluster.founders(3);
    write(1);
  }

  @Test
  void handsLeadershipOverAndStillCountsForTheQuorum() throws StorageException {
    EngineMember diverged = cluster.leader();

    diverged.toRaft(new RaftInput.Diverged());
    cluster.ticks(3);

    EngineMember leader = cluster.leader();
    assertThat(leader).isNotSameAs(diverged);
    cluster.cutOff(1 + 2 + 3 - leader.id - diverged.id);
    write(1);
  }

  @Test
  void sendsNoSnapshot() throws StorageException {
    EngineMember leader = cluster.leader();
    EngineMember lagging = cluster.follower();
    long third = 1 + 2 + 3 - leader.id - lagging.id;
    cluster.cutOff(lagging.id);
    write(200);
    cluster.ticks(40); // The leader takes a second snapshot, and releases the log.

    cluster.heal();
    cluster.cutOff(third);
    leader.toRaft(new RaftInput.Diverged());
    cluster.ticks(100);
    assertThat(lagging.replica.appliedIndex()).isLessThan(10);

    cluster.heal();
    cluster.until("the third member's snapshot", () -> lagging.replica.appliedIndex() > 200);
  }

  private void write(int count) throws StorageException {
    for (int i = 0; i < count; i++) {
      Op put = Op.Put.of(Bytes.utf8("key" + i), Bytes.utf8("x".repeat(30_000)), 0);
      assertThat(cluster.call(cluster.leader(), new Request.Write(put)))
          .isInstanceOf(Reply.Done.class);
    }
  }
}
