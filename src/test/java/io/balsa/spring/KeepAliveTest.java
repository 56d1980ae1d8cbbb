package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Routine;
import io.balsa.jdk.Scope;
import io.balsa.kit.Await;
import io.balsa.kit.Subprocess;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests when an application that is only a client keeps its JVM alive. */
@Tag("extended")
class KeepAliveTest {
  private static final Duration MOMENT = Duration.ofMillis(300);

  private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
  private final BalsaMember member =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  private final String url = "http://127.0.0.1:" + member.clientPorts().get(0);
  private final BalsaStore client = BalsaStore.connect(url);
  private final ApplicationContextRunner empty =
      Contexts.plain()
          .withPropertyValues("balsa.autoconfigure=client")
          .withBean(BalsaStore.class, () -> client);
  private final ApplicationContextRunner worker = empty.withBean("work", Routine.class, this::lead);

  @AfterEach
  void close() {
    client.close();
    member.close();
  }

  private Routine lead() {
    return client.election("work").whileLeading("me", Scope::awaitCancellation);
  }

  private List<Thread> keepers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !threadsBefore.contains(thread) && !thread.isDaemon())
        .filter(thread -> thread.getName().contains("keep-alive"))
        .toList();
  }

  @Test
  void anOpenRoutineBeanKeepsTheJvmAliveUntilTheContextCloses() {
    worker.run(
        context -> {
          assertThat(keepers()).hasSize(1);
          context.stop();
          context.start();
          assertThat(keepers()).hasSize(1);
        });

    until(() -> keepers().isEmpty());
  }

  @Test
  void aJobThatClosesItsContextIsNotInterruptedAndKeepsTheJvmAliveUntilItsSuccessIsRecorded() {
    CompletableFuture<ConfigurableApplicationContext> started = new CompletableFuture<>();
    CompletableFuture<List<Thread>> afterClose = new CompletableFuture<>();
    Supplier<Routine> job =
        () ->
            client
                .job("last", Duration.ofDays(366))
                .schedule(
                    _ -> {
                      started.join().close();
                      Await.never("an interrupt", MOMENT, Thread.currentThread()::isInterrupted);
                      afterClose.complete(keepers());
                    });

    empty
        .withBean("work", Routine.class, job)
        .run(
            context -> {
              started.complete(context);
              until(afterClose::isDone);
            });

    assertThat(afterClose.join()).extracting(Thread::getName).contains("close-keep-alive");
    until(() -> keepers().isEmpty());
    assertThat(member.get("balsa/job/last/done")).isPresent();
  }

  @Test
  void theJvmMayExitOnceTheLastRoutineBeanIsClosed() {
    worker.run(
        context -> {
          context.getBean(Routine.class).close();

          until(() -> keepers().isEmpty());
        });
  }

  @Test
  void theJvmMayExitOnceTheStoreOfASuspendedRoutineIsClosed() {
    worker.run(
        context -> {
          context.stop();
          client.close();

          until(() -> keepers().isEmpty());
        });
  }

  @Test
  void aRoutineBeanCountsOnlyOnceItIsCreated() {
    empty
        .withBean("late", Routine.class, this::lead, bean -> bean.setLazyInit(true))
        .run(
            context -> {
              assertThat(keepers()).isEmpty();
              context.getBean("late");
              assertThat(keepers()).hasSize(1);
            });
  }

  @Test
  void aFailedStartLetsTheJvmExit() {
    worker
        .withBean("broken", Integer.class, () -> Integer.valueOf("broken"))
        .run(context -> assertThat(context).hasFailed());

    assertThat(keepers()).isEmpty();
  }

  @Test
  void aWorkerOutlivesItsMainMethodAndExitsWhenItsJobClosesTheContext() {
    ProcessBuilder program =
        Subprocess.java(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            Worker.class.getName(),
            "--spring.main.web-application-type=none",
            "--spring.main.register-shutdown-hook=false",
            "--balsa.autoconfigure=client",
            "--balsa.client.endpoints=" + url);

    assertThat(Subprocess.run(program).ok()).contains("the job has outlived main");
  }

  /** An application whose only work is a job. */
  @ImportAutoConfiguration(BalsaAutoConfiguration.class)
  static final class Worker {
    @Bean
    Routine report(BalsaStore balsa, ConfigurableApplicationContext context) {
      Thread main = Thread.currentThread();
      return balsa
          .job("report", Duration.ofDays(1))
          .schedule(
              run -> {
                main.join();
                balsa.put("report", "done");
                System.out.println("the job has outlived main");
                context.close();
              });
    }

    public static void main(String[] arguments) {
      SpringApplication.run(Worker.class, arguments);
    }
  }
}
