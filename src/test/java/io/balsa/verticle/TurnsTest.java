package io.balsa.verticle;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempVertx;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** By the clock of these tests each step takes a millisecond. */
class TurnsTest {
  @TempVertx private Vertx vertx;

  private final List<Integer> taken = new ArrayList<>();
  private final Promise<Void> done = Promise.promise();
  private long nanos;
  private Turns turns;

  private void start(Context context, Runnable flush) {
    turns = new Turns(context, flush, done::fail, () -> nanos += 1_000_000);
  }

  @Test
  void endlessWorkLetsTheLoopReadItsSockets() {
    NetClient client = vertx.createNetClient();
    Promise<Long> millisOfWork = Promise.promise();
    Context context = vertx.getOrCreateContext();
    start(context, () -> turns.again());

    context.runOnContext(
        none ->
            vertx
                .createNetServer()
                .connectHandler(
                    socket -> {
                      socket.write("hello");
                      turns.again();
                    })
                .listen(0, "127.0.0.1")
                .compose(server -> client.connect(server.actualPort(), "127.0.0.1"))
                .onSuccess(
                    socket ->
                        socket.handler(
                            hello -> {
                              turns.end();
                              millisOfWork.complete(nanos / 1_000_000);
                            })));

    // A loop that is left alone takes millions of these steps before it looks at a socket.
    assertThat(await(millisOfWork.future())).isLessThan(100_000);
    await(client.close());
  }

  @Test
  void inputsKeepTheirOrderThroughPausesAndAFlushFollowsTheLast() {
    Context context = vertx.getOrCreateContext();
    start(
        context,
        () -> {
          if (taken.size() == 100) {
            done.tryComplete();
          }
        });

    give(context, 0, () -> {});

    await(done.future());
    assertThat(taken).isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  @Test
  void theEndTakesTheInputsOfAPause() {
    Context context = vertx.getOrCreateContext();
    List<Integer> flushedAt = new ArrayList<>();
    start(context, () -> flushedAt.add(taken.size()));

    give(
        context,
        0,
        () -> {
          turns.end();
          done.complete();
        });

    await(done.future());
    assertThat(flushedAt).endsWith(100);
  }

  /** Gives the numbers below 100, each in a task of its own. */
  private void give(Context context, int number, Runnable then) {
    context.runOnContext(
        none -> {
          turns.take(() -> taken.add(number));
          if (number < 99) {
            give(context, number + 1, then);
          } else {
            then.run();
          }
        });
  }
}
