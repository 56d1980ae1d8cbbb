package io.balsa.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoadLoopTest {
  private static final long MILLI = 1_000_000;

  @TempVertx private Vertx vertx;
  private final List<Long> begun = new ArrayList<>();

  /** Runs one request every 10 ms for half a second, through one place. */
  private LoadResult run(Operation operation) {
    long start = System.nanoTime();
    LoadResult result = new LoadResult(start);
    LoadLoop.Schedule schedule = new LoadLoop.Schedule(start, start + 500 * MILLI, 10.0 * MILLI);
    Promise<LoadResult> done = Promise.promise();
    vertx.runOnContext(
        none -> {
          LoadLoop loop = new LoadLoop(vertx, operation, 1, schedule, result);
          vertx.setPeriodic(1, tick -> loop.fill());
          loop.start().onComplete(done);
        });
    return done.future().await();
  }

  @Test
  void aStallCountsForAllThatWereDueMeanwhile() {
    LoadResult result =
        run(
            due -> {
              begun.add(due);
              return begun.size() == 1 ? vertx.timer(300, TimeUnit.MILLISECONDS) : done();
            });

    assertThat(result.failures()).isEmpty();
    assertThat(result.requests().getTotalCount()).isEqualTo(50);
    // Those that were due in the first 100 ms waited for 200 ms or more.
    assertThat(result.requests().getCountBetweenValues(200_000, Long.MAX_VALUE))
        .isGreaterThanOrEqualTo(10);
    assertThat(begun).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void whatNeverGetsAPlaceHasFailed() {
    LoadResult result = run(due -> vertx.timer(600, TimeUnit.MILLISECONDS));

    assertThat(result.requests().getTotalCount()).isEqualTo(1);
    assertThat(result.failures()).isEqualTo(Map.of("not sent in time", 49L));
  }

  /** As on a connection that is closed. */
  @Test
  void requestsThatFailAtOnceDoNotFillTheStack() {

    List<Integer> depths = new ArrayList<>();
    Operation failing =
        due -> {
          depths.add(Thread.currentThread().getStackTrace().length);
          return Future.failedFuture("closed");
        };
    Promise<LoadResult> done = Promise.promise();

    vertx.runOnContext(
        none -> {
          long start = System.nanoTime();
          LoadLoop.Schedule closed = new LoadLoop.Schedule(start, start + 200 * MILLI, 0);
          new LoadLoop(vertx, failing, 1, closed, new LoadResult(start)).start().onComplete(done);
        });

    assertThat(done.future().await().failures()).containsOnlyKeys("closed");
    assertThat(depths).allMatch(depth -> depth < 100);
  }

  private static Future<Void> done() {
    return Future.succeededFuture();
  }
}
