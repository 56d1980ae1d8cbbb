package io.balsa.client.link.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class HandOverTest {
  @TempVertx private static Vertx vertx;

  private final List<String> seen = new CopyOnWriteArrayList<>();

  /** Hands over two actions, of which the first throws, with another task between them. */
  private List<String> orderOn(Context context) {
    HandOver handOver = new HandOver(context);
    context.exceptionHandler(failure -> seen.add(failure.getMessage()));
    context.runOnContext(
        none -> {
          handOver.execute(
              () -> {
                throw new IllegalStateException("first");
              });
          context.runOnContext(other -> seen.add("other task"));
          handOver.execute(() -> seen.add("second"));
        });
    Await.until(() -> seen.size() == 3);
    return seen;
  }

  @Test
  void onAnEventLoopActionsShareATaskThoughOneThrows() {
    assertThat(orderOn(((VertxInternal) vertx).createEventLoopContext()))
        .containsExactly("first", "second", "other task");
  }

  @Test
  void whereActionsMayBlockEachHasItsOwnTask() {
    assertThat(orderOn(((VertxInternal) vertx).createWorkerContext()))
        .containsExactly("first", "other task", "second");
  }
}
