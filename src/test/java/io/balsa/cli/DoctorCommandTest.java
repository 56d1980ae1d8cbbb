package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DoctorCommandTest {
  @TempVertx private Vertx vertx;
  private final Map<String, String> answers = new HashMap<>();
  private volatile int statusCode = 200;
  private String url;
  private String closed; // Nobody listens there.

  @BeforeEach
  void serve() {
    closed = Ports.freeUrl();
    url =
        StandIn.serve(
            vertx,
            request ->
                request
                    .response()
                    .setStatusCode(statusCode)
                    .end(answers.getOrDefault(request.path(), "{}")));
    answers.put("/v1/status", status().encode());
    answers.put("/v1/members", members(member("a1", "n1", url)).encode());
    answers.put("/readyz", "{\"ready\":true,\"reasons\":[]}");
  }

  @Test
  void aHealthyClusterEndsWithZero() {
    assertThat(Console.run("doctor", "--endpoints", url))
        .isEqualTo(new Console(0, "healthy: 1 member\n", ""));
  }

  @Test
  void anOpenPeerPortIsMentionedAndStillEndsWithZero() {
    JsonObject warning = JsonObject.of("name", "peers-insecure", "detail", "the port is open");
    answers.put("/v1/status", status().put("warnings", JsonArray.of(warning)).encode());

    Console console = Console.run("doctor", "--endpoints", url);

    assertThat(console.out())
        .startsWith("info: n1: the port is open (certain)\n  1. Give all members the same")
        .endsWith("\nhealthy: 1 member\n");
    assertThat(console.exitCode()).isZero();
  }

  @Test
  void printsFindingsWithTheirStepsAndASeverityAsExitCode() {
    answers.put(
        "/v1/members", members(member("a1", "n1", url), member("b2", "n2", closed)).encode());

    assertThat(Console.run("doctor", "--endpoints", url))
        .isEqualTo(
            new Console(
                4,
                """
                warning: n2 is down: %s does not respond: cannot connect (certain)
                  1. Start n2
                  2. If it exits again, check its data directory: balsa doctor DATA-DIR
                """
                    .formatted(closed),
                ""));
  }

  @Test
  void saysSinceWhenAVoterIsSilentAndHowManyFailuresAreLeft() {
    answers.put(
        "/v1/members", members(member("a1", "n1", url), member("b2", "n2", closed)).encode());
    answers.put(
        "/v1/status",
        status()
            .put("failuresTolerated", 0)
            .put("silentMembers", JsonArray.of(JsonObject.of("id", "b2", "sinceMillis", 61_500)))
            .encode());

    assertThat(Console.run("doctor", "--endpoints", url).out())
        .contains("cannot connect; silent since 1970-01-01T00:01:01Z (certain)\n")
        .endsWith("\none more failure loses the quorum\n");
    assertThat(Console.run("doctor", "--json", "--endpoints", url).out())
        .contains("\"failuresTolerated\" : 0");
  }

  @Test
  void isNotHealthyBesideAForeignCluster() {
    JsonObject foreign = JsonObject.of("peerClusterId", "c2", "name", "n2\u001b[2J");
    answers.put("/v1/status", status().put("foreignMembers", JsonArray.of(foreign)).encode());

    Console console = Console.run("doctor", "--endpoints", url);

    assertThat(console.exitCode()).isEqualTo(4);
    assertThat(console.out())
        .startsWith("warning: Another cluster is running")
        .contains(" of cluster c2 ")
        .doesNotContain("\u001b");
  }

  @Test
  void asksTheMembersOfEachCluster() {
    JsonObject foreign = JsonObject.of("peerClusterId", "c2", "name", "n2");
    answers.put("/v1/status", status().put("foreignMembers", JsonArray.of(foreign)).encode());
    String third = otherCluster("n3", members());
    String second = otherCluster("n2", members(member("n3", "n3", third)));

    Console console = Console.run("doctor", "--endpoints", url + "," + second);

    assertThat(console.exitCode()).isEqualTo(5);
    assertThat(console.out())
        .contains("cluster c2 at revision 7, with n2 (" + second + ") and n3 (" + third + ")");
  }

  /** Serves a member of the cluster c2, which has applied less than c1. */
  private String otherCluster(String name, JsonObject members) {
    JsonObject status =
        status()
            .put("clusterId", "c2")
            .put("self", JsonObject.of("id", name, "name", name))
            .put("appliedIndex", 9)
            .put("revision", 7);
    Map<String, JsonObject> pages = Map.of("/v1/status", status, "/v1/members", members);
    JsonObject ready = JsonObject.of("reasons", new JsonArray());
    return StandIn.serve(
        vertx,
        request -> request.response().end(pages.getOrDefault(request.path(), ready).encode()));
  }

  @Test
  void findsAStuckCommandWithoutALogin() {
    String stuck =
        StandIn.serve(
            vertx,
            request ->
                request
                    .response()
                    .setStatusCode(request.path().equals("/readyz") ? 503 : 401)
                    .end(
                        "{\"reasons\":[\"a machine's command does not return\"],\"codes\":[\"machine-stuck\"]}"));

    Console console = Console.run("doctor", "--endpoints", stuck);

    assertThat(console.exitCode()).isEqualTo(5);
    assertThat(console.out())
        .startsWith("critical: " + stuck + ": a machine's command does not return, so writes and")
        .containsOnlyOnce("critical:")
        .contains("in the log of every member", "diverge", "skip-commands=ID");
  }

  @Test
  void printsJson() {
    answers.put(
        "/v1/status",
        status()
            .put(
                "warnings",
                new JsonArray()
                    .add(new JsonObject().put("name", "near-quota").put("detail", "85%\u001b[2J")))
            .encode());

    Console console = Console.run("doctor", "--json", "--endpoints", url);

    assertThat(console.exitCode()).isEqualTo(3);
    JsonObject finding = new JsonObject(console.out()).getJsonArray("findings").getJsonObject(0);
    assertThat(finding.getString("name")).isEqualTo("near-quota");
    assertThat(finding.getString("severity")).isEqualTo("notice");
    assertThat(finding.getString("certainty")).isEqualTo("certain");
    assertThat(finding.getJsonArray("steps").getJsonObject(0).getString("do"))
        .startsWith("Delete keys");
    assertThat(Console.run("doctor", "--endpoints", url).out()).doesNotContain("\u001b");
  }

  @Test
  void itsCommandsHaveTheSameUserAndAskForThePassword() {
    answers.put("/v3/auth/authenticate", "{\"token\":\"t\"}");
    answers.put("/v1/status", status().putNull("leader").encode());
    answers.put(
        "/v1/members", members(member("a1", "n1", url), member("b2", "n2", closed)).encode());

    Console console = Console.run("doctor", "--endpoints", url, "--user", "ann:secret");

    assertThat(console.out())
        .startsWith("critical: Quorum is lost")
        .contains("balsa member promote --wait --endpoints " + url + " --user ann n2\n")
        .doesNotContain("secret");
  }

  @Test
  void relaysTheWholeAdviceUnlessAMemberHasALeader() {
    String advice =
        "no leader is known, and without a quorum no voter is replaced: start a majority of the"
            + " voters on their disks (the best surviving log lists n1, n2); if they are lost for"
            + " good, give all instances recover=a277bbc01e63ed35-603d012b87970f33-7-48211, which"
            + " continues with the data of n1, and can lose the last acknowledged writes; there may"
            + " be a newer backup, but backup-dir does not respond";
    JsonArray warnings = JsonArray.of(JsonObject.of("name", "no-quorum", "detail", advice));
    answers.put("/v1/status", status().putNull("leader").put("warnings", warnings).encode());
    answers.put(
        "/v1/members", members(member("a1", "n1", url), member("b2", "n2", closed)).encode());

    assertThat(Console.run("doctor", "--endpoints", url).out())
        .contains("  1. Rule out a partition")
        .endsWith("  3. The warning of n1: " + advice + "\n");

    JsonObject n2 = JsonObject.of("id", "b2", "name", "n2");
    Map<String, String> serving = new HashMap<>(answers);
    serving.put("/v1/status", status().put("self", n2).put("leader", n2).encode());
    String leader =
        StandIn.serve(vertx, request -> request.response().end(serving.get(request.path())));

    assertThat(Console.run("doctor", "--endpoints", url + "," + leader).out())
        .contains("do not recover")
        .doesNotContain("recover=");
  }

  @Test
  void namesTheLastBackupThatAManualSurvivorKnowsOf() {
    String older = "balsa-c1-20270105T090000Z-r5.db";
    String newer = "balsa-c1-20270105T100000Z-r9.db";
    answers.put(
        "/v1/members", members(member("a1", "n1", url), member("b2", "n2", closed)).encode());
    for (JsonObject backups :
        List.of(
            JsonObject.of("last", older, "newestInDirectory", newer),
            JsonObject.of("last", newer, "newestInDirectory", ""))) {
      answers.put("/v1/status", status().putNull("leader").put("backups", backups).encode());

      assertThat(Console.run("doctor", "--endpoints", url).out())
          .contains("The last known backup is " + newer);
    }
  }

  @Test
  void saysThatNobodyAnswers() {
    Console console = Console.run("doctor", "--endpoints", closed);

    assertThat(console.out())
        .startsWith("critical: " + closed + " does not respond: cannot connect (certain)\n");
    assertThat(console.exitCode()).isEqualTo(5);
  }

  @Test
  void needsAUserWhereTheClusterDoes() {
    statusCode = 401;

    assertThat(Console.run("doctor", "--endpoints", url))
        .isEqualTo(
            new Console(1, "", "balsa: " + url + "/v1/status answers 401: log in with --user\n"));
  }

  @Test
  void somethingElseThatAnswersIsNamed() {
    for (String body : new String[] {"<html>", "{}", "[]", "{\"self\":7}"}) {
      answers.put("/v1/status", body);

      assertThat(Console.run("doctor", "--endpoints", url).out())
          .as(body)
          .startsWith("critical: " + url + " does not respond like a Balsa member (certain)\n");
    }
  }

  private static JsonObject members(JsonObject... members) {
    return new JsonObject().put("clusterId", "c1").put("members", new JsonArray(List.of(members)));
  }

  private static JsonObject member(String id, String name, String clientUrl) {
    return new JsonObject()
        .put("id", id)
        .put("name", name)
        .put("peerUrls", new JsonArray())
        .put("clientUrls", new JsonArray().add(clientUrl))
        .put("learner", false);
  }

  private static JsonObject status() {
    JsonObject self = new JsonObject().put("id", "a1").put("name", "n1");
    return new JsonObject()
        .put("clusterId", "c1")
        .put("self", self)
        .put("leader", self)
        .put("commitIndex", 42)
        .put("appliedIndex", 41)
        .put("members", new JsonArray())
        .put("store", new JsonObject().put("quotaBytes", 100))
        .put("version", "0.2.0")
        .put("clockMillis", System.currentTimeMillis())
        .put("startedMillis", 5)
        .put("links", new JsonArray())
        .put("warnings", new JsonArray());
  }
}
