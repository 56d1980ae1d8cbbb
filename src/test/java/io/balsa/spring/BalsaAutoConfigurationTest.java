package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.Stock;
import io.balsa.examples.Tally;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Ports;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Tests the auto-configuration with Spring Boot 4 and real members. Spring Boot 3.5 and the shaded
 * artifact are covered by the suite {@code applications}, and instances that are killed and frozen
 * by {@code io.balsa.cluster.locks.ScheduledJobTest}.
 */
class BalsaAutoConfigurationTest {
  private static final String BOOT_3_HEALTH = "org.springframework.boot.actuate";
  private static final String BOOT_4_HEALTH = "org.springframework.boot.health";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"balsa.enabled=true", "balsa.autoconfigure=false"})
  void leavesAnApplicationWithItsOwnPropertiesAlone(String property) {
    Contexts.plain()
        .withPropertyValues(
            property, "balsa.member.nickname=one", "balsa.client.endpoints=" + Ports.freeUrl())
        .run(
            context ->
                assertThat(context.getBeanDefinitionNames())
                    .noneMatch(name -> name.contains("balsa")));
  }

  @Test
  void memberServesBeansFromConstructionToDestruction() {
    List<String> read = new CopyOnWriteArrayList<>();
    Contexts.member(directory)
        .withBean(EarlyAndLateWriter.class)
        .run(
            context ->
                assertThat(context.getBean(BalsaMember.class).get("constructed")).isPresent());

    // The directory is free again, and a lazy application starts its member too.
    Contexts.member(directory)
        .withInitializer(
            context ->
                context.addBeanFactoryPostProcessor(
                    new LazyInitializationBeanFactoryPostProcessor()))
        .run(
            context -> {
              assertThat(context.getBeanFactory().containsSingleton("balsaMember")).isTrue();
              context.getBean(BalsaStore.class).list("d").forEach(item -> read.add(item.key()));
            });

    assertThat(read).containsExactly("destroyed");
  }

  @Test
  void memberInstallsMachineBeansAndTheClassesOfItsProperty() {
    Contexts.member(directory)
        .withBean(Tally.class)
        .withPropertyValues("balsa.member.machines[0]=" + Stock.class.getName())
        .run(
            context -> {
              BalsaStore balsa = context.getBean(BalsaStore.class);
              assertThat(balsa.machine(Tally.TYPE).submit(2L)).isEqualTo(2);
              assertThat(balsa.machine(Stock.TYPE).submit(new Stock.Deliver("nail", 3)))
                  .isEqualTo(3);
            });
  }

  @Test
  void aTemporaryMemberLeavesTheDeploymentAloneAndKeepsTheMachines() {
    Contexts.plain()
        .withBean(Tally.class)
        .withPropertyValues(
            "balsa.autoconfigure=temporary",
            "balsa.member.name=${NO_SUCH_VARIABLE}",
            "balsa.member.data-dir=" + directory,
            "balsa.member.listen-client-urls=https://0.0.0.0:2379",
            "balsa.member.peer-ssl.bundle=peers",
            "balsa.member.cert-file=/run/secrets/balsa.pem",
            "balsa.member.initial-cluster=app-1=http://app-1:2380",
            "balsa.member.machines=" + Stock.class.getName(),
            "balsa.client.endpoints=http://balsa:2379")
        .run(
            context -> {
              BalsaMember balsa = context.getBean(BalsaMember.class);
              assertThat(balsa.machine(Tally.TYPE).submit(2L)).isEqualTo(2);
              assertThat(balsa.machineVersions()).hasSize(2);
              assertThat(balsa.clientPorts()).isEmpty();
            });

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aTemporaryMemberOpensAPortForPortZero() {
    Contexts.plain()
        .withPropertyValues(
            "balsa.autoconfigure=temporary", "balsa.member.listen-client-urls=http://127.0.0.1:0")
        .run(context -> assertThat(context.getBean(BalsaMember.class).clientPorts()).hasSize(1));
  }

  static final class EarlyAndLateWriter implements DisposableBean {
    private final BalsaStore balsa;

    EarlyAndLateWriter(BalsaStore balsa) {
      this.balsa = balsa;
      balsa.put("constructed", "");
    }

    @Override
    public void destroy() {
      balsa.put("destroyed", "");
    }
  }

  @Test
  void taskThatAnExecutorAwaitsFinishesBeforeTheMemberStops() {
    List<Long> revisions = new CopyOnWriteArrayList<>();
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setWaitForTasksToCompleteOnShutdown(true);
    scheduler.setAwaitTerminationSeconds(30);
    Contexts.member(directory)
        // Created before the member, so Spring would destroy it after the member.
        .withBean(ThreadPoolTaskScheduler.class, () -> scheduler)
        .run(
            context -> {
              BalsaStore balsa = context.getBean(BalsaStore.class);
              CountDownLatch isRunning = new CountDownLatch(1);
              scheduler.execute(
                  () -> {
                    isRunning.countDown();
                    until(() -> scheduler.getScheduledExecutor().isShutdown());
                    revisions.add(balsa.put("last", ""));
                  });
              isRunning.await();
            });

    assertThat(revisions).hasSize(1);
  }

  @Test
  void beansOfTheApplicationWin() {
    Contexts.member(directory)
        .withBean("own", BalsaStore.class, () -> BalsaStore.connect(Ports.freeUrl()))
        .withBean(DefaultLockRegistry.class)
        .withBean("balsaHealthIndicator", String.class, () -> "own")
        .run(
            context -> {
              assertThat(context).getBeanNames(BalsaStore.class).containsExactly("own");
              assertThat(context).hasSingleBean(LockRegistry.class);
              assertThat(context).doesNotHaveBean(HealthIndicator.class);
              assertThat(context)
                  .getBeans(MeterBinder.class)
                  .containsOnlyKeys("balsaMetrics", "balsaJobMetrics", "balsaPartitionMetrics");
            });

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void needsNeitherActuatorNorMicrometerNorIntegrationNorShedLock() {
    Contexts.client(Ports.freeUrl())
        .withClassLoader(
            new FilteredClassLoader(
                BOOT_3_HEALTH,
                BOOT_4_HEALTH,
                "io.micrometer",
                "org.springframework.integration",
                "net.javacrumbs.shedlock"))
        .run(
            context ->
                assertThat(context.getBeanDefinitionNames())
                    .filteredOn(name -> name.startsWith("balsa"))
                    .containsExactlyInAnyOrder(
                        "balsaStore",
                        "balsaEndedEventPublisher",
                        "balsaContextRoutines",
                        "balsaEagerRoutines",
                        "balsaContextShutdown",
                        "balsaContextShutdownListener",
                        "balsaLivenessBreaker"));
  }

  @Test
  void reportsHealthByTheTypesOfSpringBoot3() {
    Contexts.client(Ports.freeUrl())
        .withPropertyValues("balsa.health.timeout=1ms")
        .withClassLoader(new FilteredClassLoader(BOOT_4_HEALTH))
        .run(
            context ->
                assertThat(
                        context
                            .getBean(org.springframework.boot.actuate.health.HealthIndicator.class)
                            .health()
                            .getStatus()
                            .getCode())
                    .isEqualTo("DOWN"));
  }

  @ParameterizedTest
  @CsvSource({"balsa, defaults, true", "defaults, balsa, false"})
  void healthIsSwitchedLikeEveryIndicator(String on, String off, boolean isPresent) {
    Contexts.client(Ports.freeUrl())
        .withPropertyValues(
            "management.health." + on + ".enabled=true",
            "management.health." + off + ".enabled=false")
        .run(
            context ->
                assertThat(context.containsBean("balsaHealthIndicator")).isEqualTo(isPresent));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          balsa.autoconfigure=true        | balsa.autoconfigure: found 'true', expected member, client
          balsa.autoconfigure=client      | balsa.member.data-dir: must not be set with
          balsa.client.user=ann           | balsa.client.user: must not be set with
          balsa.member.data-dri=x         | balsa.member.data-dri: options: unknown option 'dataDri', did you mean dataDir?
          balsa.member.log-level=debug    | an application configures logging
          balsa.member.name=${NO_SUCH}    | balsa.member.name: found an unresolved placeholder
          balsa.member.history-bytes=much | balsa.member: historyBytes
          """)
  void refusesBadMemberProperties(String property, String message) {
    Contexts.member(directory)
        .withPropertyValues(property)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          balsa.client.pasword=sesame     | balsa.client.pasword: unknown property, expected one of
          balsa.client.password=sesame    | must be set together with balsa.client.password
          balsa.client.key-file=ann.key   | balsa.client.key-file: needs balsa.client.cert-file
          balsa.client.ssl.bundle=web     | balsa.client.ssl.bundle: found 'web', but there is no SslBundles
          balsa.client.request-timeout=0s | balsa.client.request-timeout: found '0s', expected a positive
          balsa.client.endpoints=ftp://x  | balsa.client: endpoint
          balsa.jobs.max-concurrent-runs=0 | balsa.jobs.max-concurrent-runs: found '0'
          balsa.lock.ttl=soon             | balsa.lock.ttl: found 'soon'
          balsa.health.timout=1s          | balsa.health.timout: unknown property, did you mean balsa.health.timeout
          """)
  void refusesBadClientProperties(String property, String message) {
    Contexts.client(Ports.freeUrl())
        .withPropertyValues(property)
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasMessageContaining(message)
                    .hasMessageNotContaining("sesame"));
  }
}
