package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests demotions, voter swaps and learners on complete engines. */
class MemberRolesTest {
  private final long seed = Seed.of(MemberRolesTest.class);
  private EngineCluster cluster;

  private EngineMember addLearner(String name) throws StorageException {
    Request add = new Request.MemberAdd(name, List.of("http://" + name), true);
    Reply.Members added = (Reply.Members) cluster.call(cluster.leader(), add);
    EngineMember learner = cluster.join(added.changed(), name);
    cluster.ticks(30);
    return learner;
  }

  private List<String> learners() throws StorageException {
    cluster.ticks(30);
    Reply.Members all =
        (Reply.Members) cluster.call(cluster.leader(), new Request.MemberList(true));
    return all.members().stream().filter(Reply.Member::learner).map(Reply.Member::name).toList();
  }

  private Reply demote(String member, String successor) throws StorageException {
    return cluster.call(cluster.leader(), new Request.MemberDemote(member, successor));
  }

  private static String refusal(Reply reply) {
    return ((Reply.Refused) reply).detail();
  }

  private void start(int size) throws StorageException {
    cluster = EngineCluster.of(size, seed);
    cluster.ticks(60);
  }

  @Test
  void aDemotedLeaderHandsOverKeepsItsDataAndCanBePromotedAgain() throws StorageException {
    start(3);
    EngineMember leader = cluster.leader();
    String name = "m" + leader.id;

    assertThat(demote(name, "")).isInstanceOf(Reply.Members.class);

    assertThat(learners()).containsExactly(name);
    assertThat(cluster.leader()).isNotSameAs(leader);
    assertThat(refusal(demote(name, ""))).isEqualTo(name + " is a learner already");
    cluster.call(leader, new Request.MemberPromote(name));
    assertThat(learners()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "m4"})
  void theNextLeaderWaitsForSlowMembersBeforeItChecksTheDemotion(String successor)
      throws StorageException {
    start(3);
    addLearner("m4");
    EngineMember leader = cluster.leader();
    String name = "m" + leader.id;
    // For half an election timeout, the other members can talk only to the old leader.
    cluster.loses = message -> message.from() != leader.id && message.to() != leader.id;
    long call = cluster.ask(leader, new Request.MemberDemote(name, successor), 7_000);
    cluster.ticks(5);
    assertThat(cluster.leader()).isNotSameAs(leader);
    cluster.loses = message -> false;

    assertThat(learners()).contains(name);
    assertThat(cluster.reply(call)).isInstanceOf(Reply.Members.class);
  }

  @Test
  void aLearnerTakesTheVoteOfADeadVoter() throws StorageException {
    start(3);
    EngineMember dead = cluster.follower();
    addLearner("m4");
    dead.crash(1);
    cluster.ticks(30);

    assertThat(demote("m" + dead.id, "m4")).isInstanceOf(Reply.Members.class);

    assertThat(learners()).containsExactly("m" + dead.id);
    cluster.leader().crash(1);
    assertThat(learners()).as("after a second failure").containsExactly("m" + dead.id);
  }

  @Test
  void theOnlyVoterSwapsWithALearnerButIsNotDemotedAlone() throws StorageException {
    start(1);
    EngineMember learner = addLearner("m2");

    assertThat(refusal(demote("m1", ""))).isEqualTo("m1 is the last voter: it cannot be demoted");
    assertThat(demote("m1", "m2")).isInstanceOf(Reply.Members.class);

    assertThat(learners()).containsExactly("m1");
    assertThat(cluster.leader()).isSameAs(learner);
  }

  @Test
  void neitherADemotionNorASwapMayLoseTheQuorum() throws StorageException {
    start(3);
    EngineMember dead = cluster.follower();
    addLearner("m4").crash(1);
    dead.crash(1);
    cluster.ticks(30);
    String needed = "m" + cluster.follower().id;

    assertThat(refusal(demote(needed, ""))).contains("would lose quorum: 1 of 2 voters respond");
    assertThat(refusal(demote(needed, "m4"))).contains("does not respond");
    assertThat(learners()).containsExactly("m4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "m6"})
  void ofTwoDemotionsDecidedOnOneConfigurationTheSecondIsRefused(String successor)
      throws StorageException {
    start(5);
    addLearner("m6");
    EngineMember leader = cluster.leader();
    List<Long> calls = new ArrayList<>();
    for (long id = 1; calls.size() < 2; id++) {
      if (id != leader.id) {
        Request demote = new Request.MemberDemote("m" + id, calls.isEmpty() ? "" : successor);
        calls.add(cluster.ask(leader, demote, 7_000));
      }
    }
    // Nothing is committed until both are decided.
    cluster.members.values().forEach(member -> member.stalled = EngineMember.Part.DISK);
    cluster.ticks(2);
    cluster.members.values().forEach(member -> member.stalled = null);

    assertThat(learners()).hasSize(2).contains("m6");
    assertThat(refusal(cluster.reply(calls.get(1))))
        .isEqualTo("the members have changed since this change was decided: try again");
  }

  @Test
  void aDemotionWaitsForClusterVersion5() throws StorageException {
    cluster = new EngineCluster(seed);
    cluster.releases.put(2L, 4);
    cluster.founders(3).ticks(60);

    assertThat(refusal(demote("m3", ""))).contains("needs cluster version 5");
  }

  @Test
  void aLearnerWithoutALeaderIsNotReady() throws StorageException {
    start(1);
    EngineMember learner = addLearner("m2");
    assertThat(notReady(learner)).doesNotContain("no leader is known");

    cluster.leader().crash(1);
    cluster.ticks(12);

    assertThat(notReady(learner)).contains("no leader is known");
  }

  private List<String> notReady(EngineMember member) throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status().ready();
  }

  @Test
  void twoOfThreeFoundersHoldAnAdditionUntilTheyHaveAVersion() throws StorageException {
    cluster = EngineCluster.of(3, seed);
    cluster.members.get(3L).crash(1);
    EngineMember leader = cluster.leader();
    cluster.ticks(5);
    Request add = new Request.Write(Op.Put.adding(Bytes.utf8("visits"), 1, false));

    long call = cluster.ask(leader, add, 60_000);
    cluster.ticks(5);
    assertThat(cluster.reply(call)).isNull();

    cluster.ticks(30);
    assertThat(cluster.reply(call)).isInstanceOf(Reply.Done.class);
  }
}
