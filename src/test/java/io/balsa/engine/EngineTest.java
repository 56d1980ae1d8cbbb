package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scripted cases for whole engines, which the simulator ({@code io.balsa.sim}) does not judge: the
 * exact refusals of membership changes, what an isolated leader answers, and when leases end.
 */
class EngineTest {

  private final long seed = Seed.of(EngineTest.class);

  private static Request put(String key, String value) {
    return new Request.Write(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value), 0));
  }

  private static Request get(String key, boolean serializable) {
    return new Request.Read(Op.Range.of(KeyRange.of(Bytes.utf8(key)), 0, 0, false), serializable);
  }

  private static List<String> values(Reply reply) {
    return ((OpResult.Ranged) ((Reply.Done) reply).result())
        .items().stream().map(item -> item.value().toString()).toList();
  }

  private static Reply.MemberStatus status(EngineCluster cluster, EngineMember member)
      throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }

  private static long applied(EngineCluster cluster) {
    return cluster.members.values().stream()
        .filter(member -> member.alive)
        .mapToLong(member -> member.replica.appliedIndex())
        .max()
        .orElseThrow();
  }

  /** All members come to the same state. */
  private static void assertSame(EngineCluster cluster) throws StorageException {
    cluster.leader();
    cluster.until(
        "all members to apply the same",
        () ->
            cluster.members.values().stream()
                .filter(member -> member.alive && !member.removed)
                .allMatch(member -> member.replica.appliedIndex() == applied(cluster)));
    List<Long> hashes = new ArrayList<>();
    for (EngineMember member : cluster.members.values()) {
      if (member.alive && !member.removed) {
        hashes.add(status(cluster, member).stateHash());
      }
    }
    assertThat(hashes.stream().distinct()).as("state hashes " + hashes).hasSize(1);
  }

  @Test
  void newMemberJoinsAsLearnerIsPromotedAndCanLead() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    for (int i = 0; i < 50; i++) {
      cluster.call(cluster.leader(), put("key" + i, "value" + i));
    }
    Reply.Members added =
        (Reply.Members)
            cluster.call(
                cluster.follower(), new Request.MemberAdd("m4", List.of("http://m4"), true));
    EngineMember joined = cluster.join(added.changed(), "m4");

    cluster.until(
        "the learner to catch up", () -> joined.replica.appliedIndex() >= applied(cluster));
    Reply promoted = cluster.call(cluster.leader(), new Request.MemberPromote("m4"));
    assertThat(promoted).isInstanceOf(Reply.Members.class);
    cluster.until("the promotion to be known", () -> joined.view.isVoter());
    assertThat(cluster.call(cluster.leader(), new Request.TransferLeader("m4")))
        .isInstanceOf(Reply.Members.class);
    assertThat(cluster.leader()).isSameAs(joined);
    assertThat(cluster.call(joined, put("by", "m4"))).isInstanceOf(Reply.Done.class);
    assertSame(cluster);
  }

  @Test
  void learnerThatWasNeverStartedIsNotPromoted() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    cluster.call(cluster.leader(), new Request.MemberAdd("m4", List.of("http://m4"), true));

    Reply reply = cluster.call(cluster.leader(), new Request.MemberPromote("m4"));

    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            refused -> {
              assertThat(refused.refusal()).isEqualTo(Refusal.CONFLICT);
              assertThat(refused.unknown()).isFalse();
              assertThat(refused.detail()).contains("does not respond");
            });
  }

  @Test
  void leaderThatIsAskedToRemoveItselfAnswersAndTheOthersGoOn() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    EngineMember leader = cluster.leader();

    Reply reply = cluster.call(leader, new Request.MemberRemove("m" + leader.id, false));

    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Members.class,
            members -> assertThat(members.members()).extracting("id").doesNotContain(leader.id));
    cluster.until("the removed member to end", () -> leader.removed);
    leader.crash(1);
    assertThat(cluster.call(cluster.leader(), put("after", "removal")))
        .isInstanceOf(Reply.Done.class);
    assertThat(cluster.leader().told.removed()).containsExactly(leader.id);
  }

  @Test
  void whatALeaseStillHasSurvivesAChangeOfLeadersAndARestartOfAll() throws StorageException {
    EngineCluster cluster = new EngineCluster(seed);
    cluster.leaseCheckpointMillis = 5_000;
    cluster.snapshotEntries = 3;
    cluster.founders(3);
    cluster.call(cluster.leader(), new Request.Change(new Command.LeaseGrant(7, 50)));
    long grantedMillis = cluster.nowMillis();
    cluster.ticks(200);

    EngineMember first = cluster.leader();
    first.crash(0);
    cluster.leader();
    cluster.ticks(150);
    first.start();
    cluster.members.values().forEach(member -> member.crash(0));
    for (EngineMember member : cluster.members.values()) {
      member.start();
    }

    EngineMember last = cluster.leader();
    cluster.until("the end of the lease", () -> leases(last) == 0);
    // Each time no more is given back than passed since the last record, and until it is heard.
    assertThat(cluster.nowMillis() - grantedMillis).isBetween(50_000L, 50_000L + 2 * 11_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aLeaseThatNobodyRenewsEndsHoweverOftenItsLeaderIsKilled(int size) throws StorageException {
    EngineCluster cluster = EngineCluster.of(size, seed);
    cluster.call(cluster.leader(), new Request.Change(new Command.LeaseGrant(7, 10)));
    cluster.call(cluster.leader(), new Request.Change(new Command.LeaseGrant(8, 60)));
    long grantedMillis = cluster.nowMillis();
    cluster.ticks(3);

    while (leases(cluster.leader()) > 1) {
      EngineMember leader = cluster.leader();
      leader.crash(1);
      cluster.ticks(size == 1 ? 10 : 0);
      leader.start();
      cluster.leader();
      cluster.ticks(3);
      assertThat(cluster.nowMillis() - grantedMillis).isLessThanOrEqualTo(23_000);
    }

    assertThat(cluster.nowMillis() - grantedMillis).isGreaterThanOrEqualTo(10_000);
    cluster.until("the end of the long lease", () -> leases(cluster.leaderOrNull()) == 0);
    assertThat(cluster.nowMillis() - grantedMillis).isBetween(60_000L, 62_000L);
  }

  @Test
  void aLeaseThatNobodyRenewsEndsHoweverOftenTheLeaderHandsOver() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    cluster.call(cluster.leader(), new Request.Change(new Command.LeaseGrant(7, 10)));
    long grantedMillis = cluster.nowMillis();

    while (leases(cluster.leader()) > 0) {
      cluster.call(cluster.leader(), new Request.TransferLeader(""));
      cluster.ticks(5);
      assertThat(cluster.nowMillis() - grantedMillis).isLessThanOrEqualTo(20_500);
    }

    assertThat(cluster.nowMillis() - grantedMillis).isGreaterThanOrEqualTo(10_000);
  }

  private static int leases(EngineMember member) {
    return EngineInsight.state(member.replica).store().leaseCount();
  }

  @Test
  void removalThatWouldCostTheQuorumNeedsForce() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    EngineMember leader = cluster.leader();
    EngineMember dead = cluster.follower();
    dead.crash(0);
    cluster.ticks(15);
    EngineMember other =
        cluster.members.values().stream()
            .filter(member -> member.alive && member != leader)
            .findFirst()
            .orElseThrow();

    Reply refused = cluster.call(leader, new Request.MemberRemove("m" + other.id, false));
    assertThat(refused)
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            reply -> {
              assertThat(reply.refusal()).isEqualTo(Refusal.CONFLICT);
              assertThat(reply.detail()).contains("quorum");
            });

    assertThat(cluster.call(leader, new Request.MemberRemove("m" + dead.id, false)))
        .isInstanceOf(Reply.Members.class);
  }

  @Test
  void isolatedLeaderServesNoLinearizableReadAndStepsDown() throws StorageException {
    EngineCluster cluster = EngineCluster.of(3, seed);
    EngineMember old = cluster.leader();
    cluster.call(old, put("key", "before"));
    cluster.cutOff(old.id);
    EngineMember successor = cluster.leader();
    cluster.call(successor, put("key", "after"));

    assertThat(cluster.call(old, get("key", false)))
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            refused -> {
              assertThat(refused.refusal()).isEqualTo(Refusal.NO_LEADER);
              assertThat(refused.unknown()).isFalse();
            });
    assertThat(values(cluster.call(old, get("key", true))))
        .containsExactly(Bytes.utf8("before").toString());
    assertThat(old.view.isLeader()).isFalse();
  }
}
