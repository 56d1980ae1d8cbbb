package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.kit.TempVertx;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.vertx.core.Vertx;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands at stand-ins for members that stop answering. */
@Timeout(60)
class SilentMemberTest {
  @TempVertx private Vertx vertx;

  /** The second member's refusal ends the command, which it does only if it gets there in time. */
  @Test
  void keepAliveMovesOnBeforeTheLeaseExpires() {
    AtomicBoolean isFrozen = new AtomicBoolean();
    String first =
        StandIn.serve(
            vertx,
            request -> {
              if (!isFrozen.get()) {
                isFrozen.set(request.path().endsWith("/keepalive"));
                request.response().end("{\"id\":\"7\",\"ttlSeconds\":2,\"remainingSeconds\":2}");
              }
            });
    String second =
        StandIn.serve(
            vertx,
            request -> {
              if (request.path().endsWith("/keepalive")) {
                request
                    .response()
                    .setStatusCode(404)
                    .putHeader("Content-Type", Problem.CONTENT_TYPE)
                    .end(JsonText.of(Problem.of(Refusal.LEASE_NOT_FOUND, "it was revoked")::write));
              } else {
                request.response().setStatusCode(isFrozen.get() ? 200 : 503).end();
              }
            });

    assertThat(Console.run("lease", "keep-alive", "7", "--endpoints", first + "," + second))
        .isEqualTo(
            new Console(
                1, "applied: lease 7, 2 of 2 s remain\n", "balsa: refused: it was revoked\n"));
  }
}
