package io.balsa.client.link.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.link.Endpoints;
import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemberListTrackerTest {
  private static final Endpoint SEED = url("seed");

  private final Endpoints endpoints = Endpoints.ofSeeds(List.of(SEED));
  private final List<Endpoint> asked = new ArrayList<>();
  private final JsonArray members = new JsonArray();
  private String cluster = "c1";
  private boolean answers = true;
  private long nanos;
  private final MemberListTracker follower =
      new MemberListTracker(
          endpoints,
          endpoint -> {
            asked.add(endpoint);
            return answers
                ? Future.succeededFuture(JsonObject.of("clusterId", cluster, "members", members))
                : Future.failedFuture("down");
          },
          all -> {},
          () -> nanos,
          7);

  private static Endpoint url(String host) {
    return new Endpoint(false, host, 2380);
  }

  private void add(String host, boolean isLearner, String state) {
    members.add(
        JsonObject.of(
            "id",
            host,
            "learner",
            isLearner,
            "state",
            state,
            "peerUrls",
            JsonArray.of(url(host).toString())));
  }

  private void refreshAfter(int seconds, Endpoint endpoint) {
    nanos += TimeUnit.SECONDS.toNanos(seconds);
    follower.admit(endpoint);
  }

  @Test
  void followsAFewMembersThatServeAndTheNewestFirst() {
    add("stopping", false, "stopping");
    add("joining", true, null);
    for (int i = 0; i < 20; i++) {
      add("learner" + i, true, "active");
    }
    follower.admit(SEED);
    endpoints.use(endpoints.all().get(0));
    add("newest", true, "active");

    refreshAfter(1, endpoints.current());

    assertThat(endpoints.all())
        .hasSize(7)
        .startsWith(url("newest"))
        .endsWith(SEED, endpoints.current())
        .doesNotContain(url("stopping"), url("joining"));
  }

  @Test
  void leavesAMemberThatIsGoneButNeverTheSeeds() {
    add("a", false, "active");
    follower.admit(SEED);
    endpoints.use(url("a"));
    members.clear();
    add("b", false, "active");

    refreshAfter(1, url("a"));

    assertThat(endpoints.all()).containsExactly(url("b"), SEED);
    assertThat(endpoints.current()).isEqualTo(url("b"));
  }

  @Test
  void onlyASeedLeadsToAnotherCluster() {
    add("a", false, "active");
    follower.admit(SEED);
    cluster = "c2";
    members.clear();
    add("b", false, "active");

    assertThat(follower.admit(url("a")).cause()).hasMessageContaining("belongs to cluster c2");
    assertThat(endpoints.all()).containsExactly(url("a"), SEED);

    refreshAfter(1, SEED);
    assertThat(endpoints.all()).containsExactly(url("b"), SEED);
  }

  @Test
  void aLearnedAddressIsCheckedAgainAfterItsConnectionHasEnded() {
    add("a", false, "active");
    follower.admit(SEED);
    assertThat(follower.admit(url("a")).succeeded()).isTrue();
    cluster = "c2";
    assertThat(follower.admit(url("a")).succeeded()).isTrue();

    follower.invalidate(url("a"));

    assertThat(follower.admit(url("a")).failed()).isTrue();
  }

  @Test
  void asksRarelyUnlessItHasFailed() {
    follower.admit(SEED);
    refreshAfter(9, SEED);
    assertThat(asked).hasSize(1);

    answers = false;
    refreshAfter(1, SEED);
    refreshAfter(0, SEED);
    assertThat(asked).hasSize(2);
    refreshAfter(1, SEED);
    assertThat(asked).hasSize(3);
  }
}
