package io.balsa.verticle;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.Test;

class SharedLoopTest {
  @TempVertx private Vertx vertx;

  @Test
  void anErrorOfAStartFailsTheDeployment() {
    Error missing = new NoClassDefFoundError("com/google/protobuf/RuntimeVersion");
    SharedLoop loop = new SharedLoop();
    await(vertx.deployVerticle(loop));

    Future<Void> deployed =
        loop.deploy(
            context -> {
              throw missing;
            });

    until("the deployment has ended", deployed::isComplete);
    assertThat(deployed.cause()).isSameAs(missing);
  }
}
