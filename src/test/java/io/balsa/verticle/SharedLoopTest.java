package io.balsa.verticle;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.Test;

class SharedLoopTest {
  @Test
  void anErrorOfAStartFailsTheDeployment() {
    Vertx vertx = Vertx.vertx();
    Error missing = new NoClassDefFoundError("com/google/protobuf/RuntimeVersion");
    try {
      SharedLoop loop = new SharedLoop();
      TestPeer.await(vertx.deployVerticle(loop));

      Future<Void> deployed =
          loop.deploy(
              context -> {
                throw missing;
              });

      TestPeer.eventually("the deployment has ended", deployed::isComplete);
      assertThat(deployed.cause()).isSameAs(missing);
    } finally {
      TestPeer.await(vertx.close());
    }
  }
}
