package io.balsa.clustering;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

class PrivateLoopTest {
  @Test
  void aLostTaskFailsPendingAndLaterCallsWithTheReason() {
    PrivateLoop loop = new PrivateLoop();
    await(loop.start());
    Future<Void> pending = loop.call(() -> Promise.<Void>promise().future());

    loop.run(
        () -> {
          throw new OutOfMemoryError("planted");
        });

    assertThat(failure(pending))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("planted");
    assertThat(failure(loop.call(Future::succeededFuture)))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("planted");
    await(loop.close(Future::succeededFuture));
  }
}
