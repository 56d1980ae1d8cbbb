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
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how snapshot transfers are queued when six learners join at once and each transfer is slow.
 */
class SnapshotQueueTest {
  private final List<EngineMember> joiners = new ArrayList<>();
  private EngineCluster cluster;

  @BeforeEach
  void join() throws StorageException {
    cluster = new EngineCluster(Seed.of(SnapshotQueueTest.class));
    cluster.snapshotEntries = 40;
    cluster.founders(3);
    write(1);
    cluster.holdsSnapshots = true;
    for (int i = 4; i <= 9; i++) {
      Request add = new Request.MemberAdd("m" + i, List.of("http://m" + i), true);
      long id = ((Reply.Members) cluster.call(cluster.leader(), add)).changed();
      joiners.add(cluster.join(id, "m" + i));
      cluster.ticks(10);
    }
    cluster.ticks(50);
  }

  private void write(int count) throws StorageException {
    for (int i = 0; i < count; i++) {
      Op put = Op.Put.of(Bytes.utf8("key" + i), Bytes.utf8("x".repeat(30_000)), 0);
      assertThat(cluster.call(cluster.leader(), new Request.Write(put)))
          .isInstanceOf(Reply.Done.class);
    }
  }

  private Reply.MemberStatus status(EngineMember member) throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }

  private List<Long> receivers() {
    return cluster.heldSnapshots().stream().map(Message::to).toList();
  }

  private List<Long> ids(int... places) {
    return Arrays.stream(places).mapToObj(place -> joiners.get(place).id).toList();
  }

  @Test
  void threeAreServedAtATimeAndTheOthersSayThatTheyWait() throws StorageException {
    assertThat(receivers()).isEqualTo(ids(0, 1, 2));
    assertThat(status(joiners.get(0)).ready()).noneMatch(why -> why.contains("other members"));
    assertThat(status(joiners.get(5)).live()).as("reasons for a restart").isEmpty();
    assertThat(status(joiners.get(5)).ready())
        .contains("waiting for the leader's snapshot, behind 5 other members");
    write(1);

    cluster.releaseSnapshot();
    cluster.ticks(30);
    assertThat(receivers()).isEqualTo(ids(1, 2, 3));

    cluster.holdsSnapshots = false;
    while (!receivers().isEmpty()) {
      cluster.releaseSnapshot();
    }
    cluster.ticks(60);
    for (EngineMember joiner : joiners) {
      assertThat(status(joiner).ready()).noneMatch(why -> why.contains("other members"));
      assertThat(cluster.value(joiner, "key0", true)).isNotEmpty();
    }
  }

  @Test
  void oneThatDiesWhileItWaitsLosesItsPlace() throws StorageException {
    joiners.get(3).crash(1);

    cluster.releaseSnapshot();
    cluster.ticks(40);

    assertThat(receivers()).isEqualTo(ids(1, 2, 4));
  }

  @Test
  void aVoterDoesNotWait() throws StorageException {
    EngineMember leader = cluster.leader();
    EngineMember voter = cluster.members.get(leader.id % 3 + 1);
    cluster.cutOff(voter.id);
    write(200);
    cluster.ticks(40);

    cluster.heal();
    cluster.ticks(40);

    assertThat(receivers()).contains(voter.id).hasSize(4);
  }
}
