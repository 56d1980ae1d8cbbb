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
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusCommandTest {
  @TempVertx private Vertx vertx;
  private final Map<String, String> answers = new HashMap<>();
  private volatile Runnable onRequest = () -> {};

  private String url;

  @BeforeEach
  void serve() {
    url =
        StandIn.serve(
            vertx,
            request -> {
              onRequest.run();
              String answer = answers.get(request.path());
              if (answer == null) {
                request.response().setStatusCode(404).end();
              } else {
                request.response().end(answer);
              }
            });
    answers.put("/v1/members", members(member("a1", "n1", url), member("b2", "n2")).encode());
    answers.put("/v1/status", status("a1").encode());
  }

  @Test
  void printsOneAlignedLineForEachMember() {
    answers.put("/v1/members", members(member("a1", "n1", url)).encode());

    Console console = Console.run("status", "--endpoints", url);

    assertThat(console.out().lines())
        .containsExactly(
            "cluster c1",
            "NAME  ID  CLIENT URL"
                + " ".repeat(url.length() - "CLIENT URL".length())
                + "  ROLE    PRIORITY  TERM  COMMIT  APPLIED  REVISION  KEYS  BYTES  IN USE  INDEX  VERSION  RTT",
            "n1    a1  "
                + url
                + "  leader  -         7     42      41       12        3     900 B  700 B   -      0.2.0    -");
    assertThat(console.err()).isEmpty();
    assertThat(console.exitCode()).isZero();
  }

  @Test
  void tellsWhichMembersDoNotAnswerAndFails() {
    Console console = Console.run("status", "--endpoints", url);

    assertThat(console.out()).contains("\nn2    b2  -").contains("\nn2: not started yet");
    assertThat(console.exitCode()).isEqualTo(1);
  }

  @Test
  void sortsByNameAndSaysSinceWhenAMemberIsDown() throws Exception {
    String closed = Ports.freeUrl();
    answers.put(
        "/v1/members",
        members(member("03", "n3", closed), member("a1", "n1", url), member("b2", "n2", closed))
            .encode());
    JsonArray links =
        new JsonArray()
            .add(new JsonObject().put("id", "b2").put("connected", true).put("downSinceMillis", 0))
            .add(
                new JsonObject()
                    .put("id", "03")
                    .put("connected", false)
                    .put("downSinceMillis", 700_000));
    JsonObject store = new JsonObject().put("bytes", 4_500_000).put("inUseBytes", 1024);
    answers.put(
        "/v1/status",
        status("a1")
            .put("clockMillis", 1_000_000)
            .put("links", links)
            .put("store", store)
            .encode());

    assertThat(Console.run("status", "--endpoints", url).out())
        .containsPattern("\nn1 .* leader .* 4.3 MiB  1.0 KiB .*\nn2 .* unreachable .*\nn3 .* down ")
        .contains("\nn2: " + closed + " does not respond")
        .containsPattern("\nn3: down since [-0-9]{10} [:0-9]{8} \\(5 min\\): " + closed);
  }

  @ParameterizedTest
  @CsvSource({
    "2, the cluster tolerates 2 more failures",
    "1, the cluster tolerates 1 more failure",
    "0, one more failure loses the quorum",
    "-1, no member that responds reaches a quorum"
  })
  void saysHowManyFailuresAreLeftWhileAMemberIsSilent(int failures, String line) {
    JsonObject silent = JsonObject.of("id", "b2", "name", "n2", "learner", false, "sinceMillis", 5);
    answers.put(
        "/v1/status",
        status("a1")
            .put("failuresTolerated", failures)
            .put("silentMembers", JsonArray.of(silent))
            .encode());

    assertThat(Console.run("status", "--endpoints", url).out().lines()).endsWith(line);
  }

  @Test
  void showsTheRoundTripFromTheLeader() {
    JsonObject link = JsonObject.of("id", "b2", "connected", true, "roundTripMicros", 301_240);
    answers.put("/v1/status", status("a1").put("links", JsonArray.of(link)).encode());

    assertThat(Console.run("status", "--endpoints", url).out())
        .containsPattern("RTT\nn1 .* -\nn2 .* 301\\.2 ms\n");
  }

  @Test
  void noticesThatAnotherMemberAnswers() {
    answers.put("/v1/status", status("b2").encode());

    assertThat(Console.run("status", "--endpoints", url).out())
        .contains("n1: member b2 answers at its URL");
  }

  @Test
  void listsTheNodesOfVertxClustersAsText() {
    JsonObject node =
        JsonObject.of("eventBus", "web-1:4000", "process", "web-1\033[2J", "consumers", 12);
    JsonArray items =
        JsonArray.of(
            item("balsa/vertx-nodes/shop/a1", node.encode()),
            item("balsa/vertx-nodes/shop/b2", "no JSON"));
    answers.put("/v1/kv", JsonObject.of("revision", 5, "count", 3, "items", items).encode());

    assertThat(Console.run("status", "--endpoints", url).out().lines())
        .endsWith(
            "",
            "VERT.X CLUSTER  NODE  EVENT BUS   CONSUMERS  PROCESS",
            "shop            a1    web-1:4000  12         web-1\\u001b[2J",
            "and 1 more");
    assertThat(
            new JsonObject(Console.run("status", "--json", "--endpoints", url).out())
                .getJsonArray("vertxNodes"))
        .containsExactly(node.put("cluster", "shop").put("id", "a1"));
  }

  private static JsonObject item(String key, String value) {
    return JsonObject.of(
        "key", key, "value", value, "createRevision", 2, "modRevision", 2, "version", 1);
  }

  @Test
  void printsJson() {
    JsonObject printed = new JsonObject(Console.run("status", "--json", "--endpoints", url).out());

    assertThat(printed.getString("clusterId")).isEqualTo("c1");
    assertThat(printed.getJsonArray("members").getJsonObject(0).getJsonObject("status"))
        .isEqualTo(status("a1"));
    assertThat(printed.getJsonArray("members").getJsonObject(1).getString("error"))
        .isEqualTo("not started yet");
  }

  /** A process that is stopped takes connections, and never answers. */
  @Test
  void anEndpointThatHangsDelaysNobody() {
    List<String> events = new CopyOnWriteArrayList<>();
    String hanging =
        StandIn.serve(
            vertx, request -> request.connection().closeHandler(closed -> events.add("given up")));
    onRequest = () -> events.add("answered");

    Console console = Console.run("status", "--endpoints=" + hanging + "," + url);

    assertThat(console.out()).contains("cluster c1");
    assertThat(events).startsWith("answered");
  }

  @Test
  void endpointsAreTakenAsPeopleTypeThem() throws Exception {
    String bare = url.substring("http://".length());

    for (String spelling : List.of(bare, url + "/", " " + url + " , " + bare, url + ",")) {
      assertThat(Console.run("status", "--endpoints", spelling).out()).contains("cluster c1");
      assertThat(Console.run(Map.of("BALSA_ENDPOINTS", spelling), "status").out())
          .contains("cluster c1");
    }
  }

  @Test
  void asksTheNextEndpointWhereOneDoesNotAnswer() throws Exception {
    assertThat(Console.run("status", "--endpoints", Ports.freeUrl() + "," + url).out())
        .contains("cluster c1");
  }

  @Test
  void saysInOneLineWhyNobodyAnswers() throws Exception {
    String closed = Ports.freeUrl();

    assertThat(Console.run("status", "--endpoints", closed))
        .isEqualTo(new Console(1, "", "balsa: " + closed + " does not respond: cannot connect\n"));
  }

  @Test
  void saysInOneLineThatItIsNotBalsaThatAnswers() {
    for (String body : List.of("<html>", "{}", "[]", "{\"members\":7}", "null", "")) {
      answers.put("/v1/members", body);
      Console console = Console.run("status", "--endpoints", url);
      assertThat(console.err())
          .as(body)
          .startsWith("balsa: " + url + "/v1/members does not respond ");
      assertThat(console.err()).hasLineCount(1);
      assertThat(console.exitCode()).isEqualTo(1);
    }
    answers.remove("/v1/members");
    assertThat(Console.run("status", "--endpoints", url).err())
        .isEqualTo("balsa: " + url + "/v1/members answers 404\n");
  }

  private static JsonObject members(JsonObject... members) {
    return new JsonObject()
        .put("clusterId", "c1")
        .put("leader", "a1")
        .put("members", new JsonArray(List.of(members)));
  }

  private static JsonObject member(String id, String name, String... clientUrls) {
    return new JsonObject()
        .put("id", id)
        .put("name", name)
        .put("peerUrls", new JsonArray())
        .put("clientUrls", new JsonArray(List.of(clientUrls)))
        .put("learner", false);
  }

  private static JsonObject status(String id) {
    return new JsonObject()
        .put("self", new JsonObject().put("id", id).put("name", "n1"))
        .put("term", 7)
        .put("commitIndex", 42)
        .put("appliedIndex", 41)
        .put("revision", 12)
        .put("store", new JsonObject().put("keys", 3).put("bytes", 900).put("inUseBytes", 700))
        .put("version", "0.2.0");
  }
}
