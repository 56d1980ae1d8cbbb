package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Admin;
import io.balsa.client.MemberInfo;
import io.balsa.client.Membership;
import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClusterMember;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests demoting a voter in a real cluster of three, through the command line and both Java APIs.
 */
@Tag("extended")
class MemberDemoteTest {
  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private List<TestMember> members;
  private TestMember leader;
  private MemberCommands cluster;
  private String first; // The names of the followers.
  private String second;

  @BeforeEach
  void start() {
    members = TestMember.start(vertx, TestMember.cluster(3, directory, TestMember::options));
    for (TestMember member : members) {
      Await.until(
          "cluster version 5",
          () -> await(member.client().admin().status()).toJson().getInteger("clusterVersion") >= 5);
    }
    Membership all = await(members.get(0).client().admin().members());
    String name = all.find(all.leaderId()).orElseThrow().name();
    leader =
        members.stream()
            .filter(each -> each.config().name().equals(name))
            .findFirst()
            .orElseThrow();
    cluster = new MemberCommands(leader);
    List<String> followers =
        all.members().stream().map(MemberInfo::name).filter(each -> !each.equals(name)).toList();
    first = followers.get(0);
    second = followers.get(1);
  }

  @AfterEach
  void stop() {
    members.forEach(TestMember::stop);
  }

  private static List<String> learners(Membership all) {
    return all.members().stream().filter(MemberInfo::learner).map(MemberInfo::name).toList();
  }

  private static List<String> learners(List<ClusterMember> all) {
    return all.stream().filter(ClusterMember::isLearner).map(ClusterMember::name).toList();
  }

  @Test
  void theCommandDemotesAndSwaps() {
    assertThat(cluster.run("member", "demote", first).out())
        .isEqualTo("applied: member " + first + " is a learner\n");
    assertThat(cluster.run("member", "demote", second, "--successor", first).out())
        .isEqualTo("applied: member " + second + " is a learner, and " + first + " votes\n");

    Console json = cluster.run("member", "demote", first, "--successor", second, "--json");

    assertThat(learners(new Membership(new JsonObject(json.out())))).containsExactly(first);
  }

  @Test
  void theCommandChangesNothingForABadSuccessor() {
    for (String successor : List.of("", "nobody", first, second)) {
      Console refused = cluster.run("member", "demote", first, "--successor", successor);

      assertThat(refused.exitCode()).as(successor).isEqualTo(BalsaCommand.FAILED);
      assertThat(refused.err()).contains("refused", successor);
    }
    assertThat(learners(await(leader.client().admin().members()))).isEmpty();
  }

  @Test
  void theEmbeddedClientDemotesAndSwaps() {
    Admin admin = leader.client().admin();

    Membership demoted = await(admin.demoteMember(first));
    assertThat(learners(demoted)).containsExactly(first);
    assertThat(learners(await(admin.swapMembers(second, demoted.changedId()))))
        .containsExactly(second);
  }

  @Test
  void theJdkApiDemotesAndSwaps() {
    try (BalsaStore store = BalsaStore.connect(leader.url())) {
      assertThat(learners(store.members().demote(first))).containsExactly(first);
      assertThat(learners(store.members().swap(second, first))).containsExactly(second);
      assertThat(
              learners(await(Future.fromCompletionStage(store.members().swapAsync(first, second)))))
          .containsExactly(first);
      assertThat(learners(await(Future.fromCompletionStage(store.members().demoteAsync(second)))))
          .containsExactlyInAnyOrder(first, second);
      assertThatThrownBy(() -> store.members().demote("nobody"))
          .isInstanceOfSatisfying(
              RefusedException.class,
              refused -> assertThat(refused.kind()).isEqualTo("member-not-found"));
    }
  }

  @Test
  void onlyRootDemotes() {
    TestUsers users = new TestUsers(leader.url()).enable();
    String route = leader.url() + "/v1/members/" + first + "/demote";

    assertThat(Http.send("POST", route, "").statusCode()).isEqualTo(401);
    assertThat(Http.send("POST", route, "", "Authorization", users.token("u")).statusCode())
        .isEqualTo(403);
    assertThat(cluster.run("member", "demote", first, "--user", "u:upw").err())
        .contains("permission denied");
    assertThat(cluster.run("member", "demote", first, "--user", "root:rootpw").exitCode()).isZero();
  }
}
