package app;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.shedlock.BalsaLockProvider;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

class ShedLockTest extends Cluster {
  private static final String KEY = "balsa/shedlock/sync";

  private final Semaphore blocked = new Semaphore(0);

  @EnableScheduling
  @EnableSchedulerLock(defaultLockAtMostFor = "1h")
  public static class Sync {
    private final Callable<?> task;

    Sync(Callable<?> task) {
      this.task = task;
    }

    @Scheduled(fixedDelay = 3_600_000)
    @SchedulerLock(name = "sync", lockAtLeastFor = "${at-least}")
    public void sync() throws Exception {
      task.call();
    }
  }

  /** With virtual threads, only a task with a fixed delay runs on a pool for which Spring waits. */
  @EnableScheduling
  @EnableSchedulerLock(defaultLockAtMostFor = "1h")
  public static class AtFixedRate {
    private final Semaphore blocked;

    AtFixedRate(Semaphore blocked) {
      this.blocked = blocked;
    }

    @Scheduled(fixedRate = 3_600_000)
    @SchedulerLock(name = "sync")
    public void sync() throws InterruptedException {
      blocked.acquire();
    }
  }

  private ConfigurableApplicationContext startAtFixedRate(String... arguments) {
    var started =
        application(context -> context.registerBean(Semaphore.class, () -> blocked))
            .sources(AtFixedRate.class)
            .run(arguments);
    eventually(blocked::hasQueuedThreads);
    return started;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theShutdownWaitsForATaskBeforeItDestroysBeans(boolean isVirtual) {
    var started = startAtFixedRate("--spring.threads.virtual.enabled=" + isVirtual);
    AtomicBoolean wasLocked = new AtomicBoolean(true);
    ((GenericApplicationContext) started)
        .getDefaultListableBeanFactory()
        .registerDisposableBean("pool", () -> wasLocked.set(member.get(KEY).isPresent()));
    started.addApplicationListener(
        event -> {
          if (event instanceof ContextClosedEvent) {
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(blocked::release);
          }
        });

    started.close();

    assertThat(wasLocked).isFalse();
  }

  @Test
  void theWaitForAVirtualThreadEnds(CapturedOutput log) {
    startAtFixedRate(
            "--spring.threads.virtual.enabled=true",
            "--spring.lifecycle.timeout-per-shutdown-phase=100ms")
        .close();

    assertThat(member.get(KEY)).isPresent();
    assertThat(log).containsOnlyOnce("still running at shutdown");
    blocked.release();
  }

  private Void stopsSlowlyWhenInterrupted() throws InterruptedException {
    try {
      blocked.acquire();
    } finally {
      blocked.tryAcquire(300, TimeUnit.MILLISECONDS);
    }
    return null;
  }

  @SuppressWarnings("UnnecessaryMethodReference") // It hides the provider's class from Balsa.
  private void closeDuring(Callable<?> task, String atLeast, boolean wrapsProvider) {
    var started =
        application(
                context -> {
                  context.registerBean(Callable.class, () -> task);
                  if (wrapsProvider) {
                    context.registerBean(
                        LockProvider.class,
                        () -> new BalsaLockProvider(context.getBean(BalsaStore.class))::lock);
                  }
                })
            .sources(Sync.class)
            .run("--at-least=" + atLeast, "--spring.lifecycle.timeout-per-shutdown-phase=100ms");
    eventually(blocked::hasQueuedThreads);
    started.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptedTaskUnlocksBeforeTheStoreCloses(boolean wrapsProvider) {
    closeDuring(this::stopsSlowlyWhenInterrupted, "0s", wrapsProvider);

    assertThat(member.get(KEY)).isEmpty();
  }

  @Test
  void theLockStaysForLockAtLeastFor(CapturedOutput log) {
    closeDuring(this::stopsSlowlyWhenInterrupted, "30m", false);

    assertThat(member.get(KEY)).isPresent();
    assertThat(log).doesNotContain("still running at shutdown");
  }

  @Test
  void aTaskThatStillRunsKeepsItsLockAndIsNamed(CapturedOutput log) {
    closeDuring(
        () -> {
          blocked.acquireUninterruptibly();
          return null;
        },
        "0s",
        false);

    assertThat(member.get(KEY)).isPresent();
    assertThat(log).contains("still running at shutdown", "key=" + KEY);
    blocked.release();
  }
}
