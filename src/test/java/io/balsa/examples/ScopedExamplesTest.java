package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two instances run each scoped example through an exception, a loss and an outage. */
@Tag("extended")
class ScopedExamplesTest {
  private enum Example {
    JDK_LOCK,
    SPRING_JOB,
    VERTX_LOCK,
    JDK_JOB,
    JDK_LEADER,
    VERTX_JOB,
    VERTX_LEADER;

    /** The others are single calls, whose work goes on to its end. */
    boolean isRoutine() {
      return compareTo(JDK_JOB) >= 0;
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  private record Run(Instance instance, long token, CompletableFuture<Void> work) {}

  @TempVertx private Vertx vertx;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
  }

  /** Side by side, because each waits for a TTL. */
  @Test
  void eachExampleStopsAndGoesOn() throws Exception {
    List<Callable<Example>> trials =
        Stream.of(Example.values()).<Callable<Example>>map(each -> new Trial(each)::run).toList();

    for (Future<Example> trial : threads.invokeAll(trials)) {
      assertThat(trial.get()).isNotNull();
    }
  }

  private final class Trial {
    private final Example example;
    private final List<Run> runs = new CopyOnWriteArrayList<>();
    private volatile boolean throwsAtOnce = true;

    Trial(Example example) {
      this.example = example;
    }

    Example run() {
      try (BalsaMember member =
          BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"))) {
        int port = member.clientPorts().get(0);
        FaultyProxy proxy = FaultyProxy.start(vertx, port);
        try (Instance first = new Instance(this, proxy.url())) {
          Run afterException = nextRun(null);
          assertThat(throwsAtOnce).isFalse();

          member.deletePrefix("balsa/");
          end(afterException);
          Run afterLoss = nextRun(afterException);

          Run takeover;
          try (Instance second = new Instance(this, "http://127.0.0.1:" + port)) {
            proxy.hangUp();
            proxy.cut();
            takeover = nextRun(afterLoss);
            assertThat(takeover.instance()).isSameAs(second);
            assertThat(afterLoss.work().isCancelled())
                .as("%s has stopped before its successor began", example)
                .isEqualTo(example.isRoutine());
            end(afterLoss);
            proxy.heal();
          }
          until(
              example + " goes on",
              () -> last().instance().equals(first) && !last().equals(afterLoss));
          assertThat(last().token()).isGreaterThan(takeover.token());
        }
      }
      return example;
    }

    private Run last() {
      return runs.get(runs.size() - 1);
    }

    private Run nextRun(Run before) {
      int count = runs.indexOf(before) + 2;
      until(example + " runs " + count + " times", () -> runs.size() >= count);
      Run next = runs.get(count - 1);
      assertThat(next.token()).isGreaterThan(before == null ? 0 : before.token());
      return next;
    }

    /** Of a run that has lost its hold. */
    private void end(Run run) {
      if (example.isRoutine()) {
        until(example + " is told to stop", run.work()::isCancelled);
      } else {
        run.work().complete(null);
      }
    }

    synchronized CompletableFuture<Void> begin(Instance instance, long token) {
      if (throwsAtOnce) {
        throwsAtOnce = false;
        throw new IllegalStateException("planted by the test");
      }
      if (instance.isClosed) {
        return CompletableFuture.failedFuture(closed());
      }
      Run run = new Run(instance, token, new CompletableFuture<>());
      runs.add(run);
      return run.work();
    }

    /** Closing waits for work that is under way. It fails, so that the job stays due. */
    synchronized void failCallsOf(Instance instance) {
      if (!example.isRoutine()) {
        runs.stream()
            .filter(run -> run.instance().equals(instance))
            .forEach(run -> run.work().completeExceptionally(closed()));
      }
    }

    private static RuntimeException closed() {
      return new IllegalStateException("the instance is closed");
    }
  }

  private final class Instance implements AutoCloseable {
    private final Trial trial;
    private final BalsaStore store;
    private final BalsaClient client;
    private Future<?> caller = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> active;
    private volatile boolean isClosed;

    Instance(Trial trial, String url) {
      this.trial = trial;
      store = BalsaStore.connect(url);
      client = BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(url)));
      ScopedExamples examples = new ScopedExamples(token -> trial.begin(this, token));
      switch (trial.example) {
        case JDK_LOCK -> repeat(() -> examples.locked(store));
        case SPRING_JOB -> repeat(springJob(examples)::run);
        case VERTX_LOCK ->
            repeat(() -> examples.locked(client).toCompletionStage().toCompletableFuture().get());
        case JDK_JOB -> examples.scheduled(store);
        case JDK_LEADER -> examples.leading(store, url);
        case VERTX_JOB -> examples.scheduled(client);
        case VERTX_LEADER ->
            await(
                vertx.deployVerticle(
                    new LeaderElection(
                        client,
                        url,
                        token -> active = trial.begin(this, token),
                        () -> active.cancel(false))));
      }
    }

    private ReportJob springJob(ScopedExamples examples) {
      Archive archive =
          new Archive("") {
            @Override
            long lastReport(long token) {
              return 0;
            }

            @Override
            void addReport(long number, long token) {
              try {
                examples.report(token);
              } catch (InterruptedException | ExecutionException e) {
                throw new IllegalStateException(e);
              }
            }
          };
      return new ReportJob(store, archive, Duration.ofDays(1));
    }

    /** As a scheduler does, whatever a call throws. */
    private void repeat(Step call) {
      Callable<Void> once =
          () -> {
            call.run();
            return null;
          };
      caller =
          threads.submit(
              () ->
                  until(
                      "the instance is closed",
                      Duration.ofMinutes(5),
                      () -> {
                        new FutureTask<>(once).run();
                        return isClosed;
                      }));
    }

    @Override
    public void close() {
      isClosed = true;
      trial.failCallsOf(this);
      store.close();
      await(client.close());
      caller.cancel(true);
    }
  }
}
