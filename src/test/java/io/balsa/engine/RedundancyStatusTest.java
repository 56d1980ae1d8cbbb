package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.storage.file.StorageException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what an engine's status reports about silent voters and foreign clusters. */
class RedundancyStatusTest {
  private final long seed = Seed.of(RedundancyStatusTest.class);

  @Test
  void theLeaderWarnsOfAVoterThatIsConnectedButSendsNothing() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    EngineMember leader = cluster.leader();
    EngineMember silent = cluster.follower();
    cluster.ticks(5);
    assertThat(look(cluster, leader, 1_000, List.of()).tolerance().failures()).isEqualTo(1);

    cluster.cutOff(silent.id);
    cluster.ticks(30);
    Reply.MemberStatus early = look(cluster, leader, 4_000, List.of());
    Reply.MemberStatus late = look(cluster, leader, 35_000, List.of());

    Reply.Silent voter = new Reply.Silent(silent.id, "m" + silent.id, false, 4_000);
    assertThat(early.tolerance()).isEqualTo(new Reply.Tolerance(0, List.of(voter)));
    assertThat(early.warnings()).isEmpty();
    assertThat(late.tolerance()).isEqualTo(early.tolerance());
    assertThat(late.warnings()).extracting(Reply.Warning::name).containsExactly("voter-silent");
    assertThat(late.ready()).isEmpty();
  }

  @Test
  void aForeignMemberWithOurClusterIdIsASecondFounding() throws StorageException {
    EngineCluster cluster = EngineCluster.of(1, seed);
    List<Reply.Foreign> foreign = List.of(new Reply.Foreign(EngineCluster.CLUSTER, "m2"));

    assertThat(look(cluster, cluster.leader(), 1_000, foreign).warnings())
        .singleElement()
        .satisfies(warning -> assertThat(warning.detail()).contains("m2", "founded twice"));
    assertThat(look(cluster, cluster.leader(), 2_000, List.of()).warnings()).isEmpty();
  }

  /** Reports all peer links to the member as connected, and returns its status. */
  private static Reply.MemberStatus look(
      EngineCluster cluster, EngineMember member, long clockMillis, List<Reply.Foreign> foreign)
      throws StorageException {
    List<Reply.Link> links =
        cluster.members.keySet().stream()
            .filter(id -> id != member.id)
            .map(id -> new Reply.Link(id, "", true, "", 0, 0))
            .toList();
    member.toReplica(
        new ReplicaInput.Looked(
            new Reply.Surroundings(clockMillis, 0, 0, "", "", List.of(), links, foreign, "")));
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }
}
