package app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Computation;
import io.balsa.jdk.Hold;
import io.balsa.jdk.JobInfo;
import io.balsa.jdk.Routine;
import io.balsa.jdk.RoutineGroup;
import io.balsa.jdk.Scope;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

class StopTest extends Cluster {
  private final AtomicInteger working = new AtomicInteger();
  private final AtomicInteger workingAtStop = new AtomicInteger(-1);

  /** Takes a moment to clean up after its cancellation. */
  private void work(Scope scope) throws InterruptedException {
    working.incrementAndGet();
    try {
      new CountDownLatch(1).await();
    } finally {
      for (int i = 0; i < 20; i++) {
        member.put("clean-up", "step " + i);
      }
      working.decrementAndGet();
    }
  }

  private void noteStop() {
    workingAtStop.set(working.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void allWorkEndsBeforeAnyLifecycleBeanStopsAndUsesNoAttempt(boolean closes) {
    ConfigurableApplicationContext started =
        application(
                context -> {
                  context.registerBean(
                      StopHook.class, () -> new StopHook(Integer.MAX_VALUE, this::noteStop));
                  context.registerBean(
                      Routine.class, () -> job(context, "bean").schedule(this::work));
                })
            .run();
    job(started, "tenant").schedule(this::work);
    started
        .getBean(BalsaStore.class)
        .exactlyOnce(Duration.ofMinutes(1))
        .election("e")
        .whileLeading("me", this::work);
    eventually(() -> working.get() == 3);

    if (!closes) {
      started.stop();
    }
    started.close();

    assertThat(workingAtStop).hasValue(0);
    for (String name : List.of("bean", "tenant")) {
      assertThat(member.job(name, YEAR).maxAttempts(1).runIfDue(run -> {})).isTrue();
    }
  }

  @Test
  void aFailedStartEndsTheWorkBeforeItClosesAPool() {
    SpringApplicationBuilder broken =
        application(
            context -> {
              context.registerBean(
                  "tenants", String.class, () -> job(context, "a").schedule(this::work).toString());
              context.registerBean("pool", DisposableBean.class, () -> this::noteStop);
              context.registerBean(
                  "broken",
                  String.class,
                  () -> {
                    eventually(() -> working.get() == 1);
                    throw new IllegalStateException("broken");
                  });
            });

    assertThatThrownBy(broken::run).hasRootCauseMessage("broken");
    assertThat(workingAtStop).hasValue(0);
  }

  @Test
  void aChildEndsTheRoutinesOfItsBeansButNotThoseOfItsParent() {
    AtomicReference<Scope> ofParent = new AtomicReference<>();
    try (var parent =
        application(
                context ->
                    context.registerBean(
                        "lazy",
                        String.class,
                        () ->
                            job(context, "parent")
                                .schedule(
                                    run -> {
                                      ofParent.compareAndSet(null, run);
                                      run.awaitCancellation();
                                    })
                                .toString()))
            .lazyInitialization(true)
            .run()) {
      var child =
          application(
                  context -> {
                    context.registerBean(StopHook.class, () -> new StopHook(0, this::noteStop));
                    context.registerBean(
                        String.class,
                        () -> {
                          context.getBean("lazy");
                          return job(context, "child").schedule(this::work).toString();
                        });
                  })
              .parent(parent)
              .run();
      eventually(() -> working.get() == 1 && ofParent.get() != null);

      child.close();

      assertThat(workingAtStop).hasValue(0);
      assertThat(ofParent.get().isCancelled()).isFalse();
      RoutineGroup open = new RoutineGroup();
      open.addAll(parent.getBean(BalsaStore.class));
      assertThat(open.routines()).hasSize(1);
    }
  }

  @Test
  void aWebRequestKeepsAndTakesLocksWhileTheServerDrains() throws Exception {
    AtomicBoolean hasLocked = new AtomicBoolean();
    var started =
        application(
                context -> {
                  context.registerBean(
                      StopHook.class, () -> new StopHook(Integer.MAX_VALUE, this::noteStop));
                  context.registerBean(Routine.class, () -> job(context, "a").schedule(this::work));
                  context.registerBean(
                      RouterFunction.class,
                      () -> slowRoute(context.getBean(BalsaStore.class), hasLocked));
                })
            .run("--spring.main.web-application-type=servlet");
    URI url =
        URI.create("http://127.0.0.1:" + started.getEnvironment().getProperty("local.server.port"));
    var response =
        HttpClient.newHttpClient()
            .sendAsync(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
    eventually(hasLocked::get);

    started.close();

    assertThat(response.get(60, TimeUnit.SECONDS).body()).isEqualTo("held=true");
  }

  private RouterFunction<ServerResponse> slowRoute(BalsaStore balsa, AtomicBoolean hasLocked) {
    Computation<Hold, Boolean, RuntimeException> outlastRoutines =
        first -> {
          hasLocked.set(true);
          eventually(() -> workingAtStop.get() == 0);
          return balsa.lock("second").call(second -> first.isHeld() && second.isHeld());
        };
    return RouterFunctions.route()
        .GET(
            "/",
            request ->
                ServerResponse.ok().body("held=" + balsa.lock("first").call(outlastRoutines)))
        .build();
  }

  @Test
  void stuckRunsShareOneLimitAndKeepTheirLocks(CapturedOutput log) {
    Semaphore stuck = new Semaphore(0);
    List<JobInfo> atStop = new CopyOnWriteArrayList<>();
    var started =
        application(
                context -> {
                  context.registerBean(
                      StopHook.class, () -> new StopHook(0, () -> atStop.addAll(member.jobs())));
                  for (String name : List.of("a", "b", "c")) {
                    context.registerBean(
                        name,
                        Routine.class,
                        () -> job(context, name).schedule(run -> stuck.acquireUninterruptibly()));
                  }
                })
            .run();
    eventually(() -> stuck.getQueueLength() == 3);
    long start = System.nanoTime();

    started.close();

    stuck.release(3);
    // A second wait would end after 60 s.
    assertThat(Duration.ofNanos(System.nanoTime() - start).toSeconds()).isBetween(29L, 58L);
    assertThat(atStop).hasSize(3).allMatch(job -> job.running().isPresent());
    assertThat(log).contains("keeps its lock until it ends or the client closes job=c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void workThatEndsItsApplicationIsNotAwaited(boolean closes) throws Exception {
    assertThat(launch(Exiting.class, 7, "closes=" + closes))
        .doesNotContain("has not stopped");
  }

  @EnableAutoConfiguration
  static class Exiting {
    private static final CompletableFuture<Void> STARTED = new CompletableFuture<>();

    @Bean
    Routine job(BalsaStore balsa, ConfigurableApplicationContext context) {
      return balsa
          .job("a", YEAR)
          .schedule(
              run -> {
                STARTED.join();
                if (Boolean.getBoolean("closes")) {
                  context.close();
                }
                System.exit(7);
              });
    }

    public static void main(String[] arguments) throws InterruptedException {
      SpringApplication.run(Exiting.class);
      STARTED.complete(null);
      new CountDownLatch(1).await();
    }
  }
}
