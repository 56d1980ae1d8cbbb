package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.kit.LogLines;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests how long a routine bean is held back, with a timer that the test moves. */
class DelayedStartTest {
  private static final class ManualTimer extends ScheduledThreadPoolExecutor {
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    ManualTimer() {
      super(0);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      assertThat(unit.toSeconds(delay)).isOne();
      tasks.add(task);
      return null;
    }

    void advance(int seconds) {
      for (int i = 0; i < seconds; i++) {
        tasks.remove().run();
      }
    }
  }

  @Test
  void theWaitForAGoodValueDoesNotCountTowardsTheLimit() {
    AtomicBoolean hasRun = new AtomicBoolean();
    try (BalsaMember balsa = BalsaMember.startTemporary();
        ManualTimer timer = new ManualTimer();
        LogLines log = LogLines.of(DelayedStart.class.getPackage())) {
      DelayedStart start = new DelayedStart("relay", timer, () -> true);
      start.observe(balsa);
      start.methodReturned(balsa.job("relay", Duration.ofDays(1)).schedule(_ -> hasRun.set(true)));
      timer.advance(10);
      balsa.put("batchSize", "many");
      var observing = balsa.value("batchSize", Integer.class, 1).observeAsync(_ -> {});
      until(() -> !balsa.badValues().isEmpty());

      timer.advance(3_600);
      balsa.put("batchSize", "5");
      until(() -> observing.toCompletableFuture().isDone() && !balsa.isSubscribing());
      timer.advance(19);
      assertThat(hasRun).isFalse();
      assertThat(log.find("WARN")).isEmpty();

      timer.advance(1);
      until(hasRun::get);
      assertThat(log.count("WARN", "bean=relay")).isOne();
    }
  }
}
