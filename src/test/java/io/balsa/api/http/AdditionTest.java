package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Http;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestUsers;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code POST /v1/add} on a real member. */
class AdditionTest {
  @TempMember(small = true)
  private static TestMember member;

  @BeforeAll
  static void awaitClusterVersion() {
    member.awaitReady();
  }

  private static HttpResponse<String> send(TestMember to, JsonObject body, String... headers) {
    return Http.send("POST", to.url() + "/v1/add", body.encode(), headers);
  }

  private static JsonObject add(String key, Object delta, String... headers) {
    return new JsonObject(send(member, JsonObject.of("key", key, "delta", delta), headers).body());
  }

  private static String value(String key) {
    return await(member.client().get(key)).text();
  }

  @Test
  void addsToAMissingKeyAndRefusesWhatDoesNotFit() {
    assertThat(add("n", -5).getLong("previous")).isZero();
    assertThat(add("n", Long.MAX_VALUE).getLong("previous")).isEqualTo(-5);
    assertThat(add("n", 6).getString("type")).endsWith(":counter-overflow");
    assertThat(add("n", 1.5).getString("type")).endsWith(":invalid");
    assertThat(value("n")).isEqualTo(Long.toString(Long.MAX_VALUE - 5));
  }

  @Test
  void aSumOfZeroOrLessMayDeleteTheKey() {
    add("latch", 2);
    JsonObject down = JsonObject.of("key", "latch", "delta", -3, "stopAtZero", true);
    assertThat(send(member, down).body()).contains("\"previous\":2");
    assertThat(send(member, down).body()).contains("\"previous\":0");
    assertThat(await(member.client().get("latch"))).isNull();
  }

  @Test
  void aRepetitionGetsTheFirstAnswerEvenIfThatWasARefusal() {
    String session = await(member.client().lease(60)).id();
    String[] first = {"Idempotency-Key", '"' + session + "-1\""};
    String[] second = {"Idempotency-Key", '"' + session + "-2\""};
    assertThat(add("once", 1, first)).isEqualTo(add("once", 1, first));
    assertThat(value("once")).isEqualTo("1");

    await(member.client().put("once", "one"));
    assertThat(add("once", 1, second).getString("type")).endsWith(":not-a-number");
    await(member.client().put("once", "1"));
    assertThat(add("once", 1, second).getString("type")).endsWith(":not-a-number");
    assertThat(value("once")).isEqualTo("1");
  }

  @Test
  @Tag("extended")
  void needsPermissionAndSurvivesARestart(@TempDir Path directory) {
    TestMember own = TestMember.start(member.vertx(), TestMember.small(directory));
    TestUsers users = new TestUsers(own.url()).enable();
    String[] user = {"Authorization", users.token("u")};
    JsonObject permitted = JsonObject.of("key", "k", "delta", 7);
    assertThat(send(own, JsonObject.of("key", "other", "delta", 1), user).statusCode())
        .isEqualTo(403);
    assertThat(send(own, permitted, user).statusCode()).isEqualTo(200);

    own.stop();
    TestMember again = TestMember.start(member.vertx(), own.options());

    assertThat(send(again, permitted, "Authorization", users.token("u")).body())
        .contains("\"previous\":7");
    again.stop();
  }
}
