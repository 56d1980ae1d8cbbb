package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import io.balsa.jdk.SharedValue;
import io.balsa.jdk.Subscription;
import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;

/** Tests an application context whose start waits for a good value. */
@Tag("extended")
class WaitingStartTest {
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final AtomicReference<ConfigurableApplicationContext> starting = new AtomicReference<>();

  private static SharedValue<Integer> badValue(BalsaStore balsa) {
    balsa.put("batchSize", "many");
    return balsa.value("batchSize", Integer.class, 100);
  }

  /** Returns once the start waits. The result completes when the context has been checked. */
  private CompletableFuture<Void> startWaiting(
      BalsaMember balsa, Consumer<AssertableApplicationContext> check) {
    Runnable run =
        () ->
            Contexts.plain()
                .withPropertyValues("balsa.autoconfigure=temporary")
                .withInitializer(starting::set)
                .withBean(BalsaStore.class, () -> balsa)
                .withBean(
                    Routine.class,
                    () -> balsa.job("relay", Duration.ofDays(1)).schedule(_ -> events.add("run")))
                .withBean(
                    Subscription.class,
                    () -> badValue(balsa).observe(size -> events.add("size " + size)))
                .run(check::accept);
    CompletableFuture<Void> checked =
        CompletableFuture.runAsync(run, task -> new Thread(task).start());
    until(() -> !balsa.badValues().isEmpty());
    return checked;
  }

  @Test
  void theRoutineBeginsOnlyAfterTheValueIsCorrected() {
    try (BalsaMember balsa = BalsaMember.startTemporary();
        StatusMetrics metrics = new StatusMetrics(balsa)) {
      SimpleMeterRegistry registry = new SimpleMeterRegistry();
      metrics.bindTo(registry);
      var checked = startWaiting(balsa, context -> until(() -> events.contains("run")));
      until(() -> registry.get("balsa.values.bad").gauge().value() == 1);

      balsa.put("batchSize", "5");

      checked.join();
      assertThat(events).containsExactly("size 5", "run");
    }
  }

  @Test
  void closingTheContextEndsTheWait() {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      var checked = startWaiting(balsa, context -> assertThat(context).hasFailed());

      starting.get().close();

      checked.join();
      assertThat(events).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sigtermEndsTheWaitAndTheMemberStopsGracefully(boolean isLimited, @TempDir Path temporary) {
    Subprocess application =
        new Subprocess(
            Subprocess.java(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + temporary,
                "-Dlimited=" + isLimited,
                Waiting.class.getName(),
                "--spring.main.web-application-type=none",
                "--balsa.autoconfigure=temporary"));
    CompletableFuture<Output> output = application.output();
    application.expect("is waiting");
    assertThat(temporary).isDirectoryContaining("glob:**/balsa-test-*");

    application.end();

    assertThat(output.join().exitCode()).as("%s", output.join()).isEqualTo(143);
    assertThat(temporary)
        .as("a temporary member deletes its data when it has stopped")
        .isDirectoryNotContaining("glob:**/balsa-test-*");
  }

  /** An application whose value stays bad. */
  @ImportAutoConfiguration(BalsaAutoConfiguration.class)
  static final class Waiting {
    /** Takes a second to stop, in a wait that Spring's shutdown hook takes for a deadlock. */
    @Bean
    DisposableBean pool(BalsaStore balsa) {
      return () -> new CompletableFuture<>().completeOnTimeout(balsa, 1, TimeUnit.SECONDS).join();
    }

    @Bean
    @DependsOn("pool")
    Subscription batchSize(BalsaStore balsa) throws Exception {
      Thread.startVirtualThread(
          () -> {
            until(() -> !balsa.badValues().isEmpty());
            System.out.println("is waiting");
          });
      SharedValue<Integer> value = badValue(balsa);
      // Spring's shutdown hook does not interrupt a timed wait.
      return Boolean.getBoolean("limited")
          ? value.observeAsync(_ -> {}).toCompletableFuture().get(1, TimeUnit.HOURS)
          : value.observe(_ -> {});
    }

    public static void main(String[] arguments) {
      SpringApplication.run(Waiting.class, arguments);
    }
  }
}
