package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempVertx;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code member promote --wait} at a stand-in whose promotions time out. */
@Timeout(60)
class MemberPromoteTest {
  private static final Problem TIMED_OUT =
      new Problem(504, "timeout", "timeout", "timed out", true);

  private final AtomicInteger promotions = new AtomicInteger();
  @TempVertx private Vertx vertx;

  /** Runs the command. The function gives the members after a number of promotions. */
  private Console promote(IntFunction<JsonArray> members) {
    String url = StandIn.serve(vertx, request -> respond(request, members));
    return Console.run("member", "promote", "--wait", "n2", "--endpoints", url);
  }

  private void respond(HttpServerRequest request, IntFunction<JsonArray> members) {
    if (request.path().endsWith("/promote")) {
      promotions.incrementAndGet();
      request
          .response()
          .setStatusCode(TIMED_OUT.status())
          .putHeader("Content-Type", Problem.CONTENT_TYPE)
          .end(JsonText.of(TIMED_OUT::write));
    } else {
      JsonObject body =
          JsonObject.of("clusterId", "c1", "members", members.apply(promotions.get()));
      request.response().end(body.encode());
    }
  }

  private static JsonArray n2(boolean isLearner) {
    return JsonArray.of(
        JsonObject.of("id", "b2", "name", "n2", "learner", isLearner)
            .put("peerUrls", new JsonArray())
            .put("clientUrls", new JsonArray()));
  }

  @Test
  void waitsUntilOneOfItsAttemptsHasTakenEffect() {
    Console console = promote(attempts -> n2(attempts < 2));

    assertThat(console).isEqualTo(new Console(0, "applied: member n2 votes\n", ""));
    assertThat(promotions).hasValue(2);
  }

  @Test
  void reportsTheUnknownOutcomeIfTheMemberIsGone() {
    assertThat(promote(_ -> new JsonArray()))
        .isEqualTo(new Console(3, "", "balsa: outcome unknown: timed out\n"));
  }
}
