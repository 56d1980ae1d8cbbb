package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Job;
import io.balsa.jdk.JobRun;
import io.balsa.jdk.Routine;
import io.balsa.jdk.Scope;
import io.balsa.jdk.Work;
import io.balsa.kit.LogLines;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;

/** Tests which routines a context stops, and when. All contexts share one member. */
@Tag("extended")
class ContextRoutinesTest {
  private final BalsaMember shared = BalsaMember.startTemporary();
  private final Map<String, Scope> leading = new ConcurrentHashMap<>();

  @AfterEach
  void close() {
    shared.close();
  }

  private Routine lead(String name) {
    return shared
        .election(name)
        .whileLeading(
            "me",
            scope -> {
              leading.put(name, scope);
              try {
                scope.awaitCancellation();
              } finally {
                leading.remove(name);
              }
            });
  }

  private ApplicationContextRunner leadingContext(String name) {
    return contextWith(name, () -> lead(name));
  }

  /** Returns a context that uses the member without closing it, and has a routine bean. */
  private ApplicationContextRunner contextWith(String name, Supplier<Routine> routine) {
    return Contexts.plain()
        .withPropertyValues("balsa.autoconfigure=temporary")
        .withBean(BalsaStore.class, () -> shared, bean -> bean.setDestroyMethodName(""))
        .withBean(name, Routine.class, routine);
  }

  private Scope awaitLeading(String name) {
    until(name + " leads", () -> leading.containsKey(name));
    return leading.get(name);
  }

  @Test
  void aStoppedContextDoesNotHoldBackTheRoutinesOfALaterContext() {
    leadingContext("first")
        .run(
            first -> {
              awaitLeading("first");
              first.stop();

              leadingContext("second")
                  .run(
                      second -> {
                        lead("at-runtime");
                        awaitLeading("second");
                        awaitLeading("at-runtime");
                        assertThat(leading).doesNotContainKey("first");

                        second.stop();
                        assertThat(leading).isEmpty();
                      });
            });
  }

  @Test
  void aLaterContextDoesNotStopTheRoutinesOfAnEarlierContext() {
    leadingContext("first")
        .run(
            first -> {
              Scope scope = awaitLeading("first");

              leadingContext("second").run(second -> awaitLeading("second"));

              assertThat(scope.isCancelled()).isFalse();
              assertThat(leading).containsOnlyKeys("first");
            });
  }

  @Test
  void aStoppedContextGivesUpItsPartitionsAndTakesThemBackWhenItStartsAgain() {
    Map<Integer, String> owners = new ConcurrentHashMap<>();
    contextWith("feed", () -> work("first", owners))
        .run(
            first ->
                contextWith("feed", () -> work("second", owners))
                    .run(
                        second -> {
                          awaitShare(owners, "second", 2);

                          second.stop();
                          assertThat(owners).doesNotContainValue("second");
                          awaitShare(owners, "first", 4);

                          second.start();
                          awaitShare(owners, "second", 2);
                        }));
  }

  private static void awaitShare(Map<Integer, String> owners, String owner, int share) {
    until(owner + " owns " + share, () -> Collections.frequency(owners.values(), owner) == share);
  }

  private Routine work(String owner, Map<Integer, String> owners) {
    return shared
        .partitions("feed", 4)
        .whileOwning(
            scope -> {
              owners.put(scope.partition(), owner);
              try {
                scope.awaitCancellation();
              } finally {
                owners.remove(scope.partition());
              }
            });
  }

  @Test
  void aRunThatClosesItsOwnContextIsDone() {
    CompletableFuture<ConfigurableApplicationContext> own = new CompletableFuture<>();
    Job job = shared.job("migration", Duration.ofDays(366));
    Work<JobRun, RuntimeException> work =
        run -> {
          own.join().close();
          while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
          }
        };

    leadingContext("first")
        .withBean("migration", Routine.class, () -> job.schedule(work))
        .run(
            context -> {
              own.complete(context.getSourceApplicationContext());

              until("the run is recorded", () -> job.info().lastDone().isPresent());
            });
  }

  private Routine schedule(String name) {
    return shared.job(name, Duration.ofDays(366)).schedule(run -> {});
  }

  private ApplicationContextRunner schedulingContext(String election) {
    return leadingContext(election).withBean("billing", Routine.class, () -> schedule("billing"));
  }

  @Test
  void aContextSchedulesEachJobNameOnce() {
    schedulingContext("first")
        .withBean("copy", Routine.class, () -> schedule("billing"))
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining("job 'billing' is already scheduled"));
    schedulingContext("first")
        .run(
            context -> {
              context.stop();
              context.start();
              assertThatThrownBy(() -> schedule("billing")).isInstanceOf(RefusedException.class);
            });
  }

  /** Starts contexts, each while the earlier ones run, that all schedule the same two jobs. */
  private void startNested(int count) {
    if (count > 0) {
      schedulingContext("context" + count)
          .run(
              context -> {
                assertThat(context).hasNotFailed();
                schedule("from-a-listener");
                startNested(count - 1);
              });
    }
  }

  @Test
  void contextsThatShareAStoreMayScheduleTheSameJobs() {
    startNested(3);
    startNested(1);
  }

  private static final class Pool implements SmartLifecycle {
    private final Runnable onStop;
    private volatile boolean isRunning;

    Pool(Runnable onStop) {
      this.onStop = onStop;
    }

    @Override
    public void start() {
      isRunning = true;
    }

    @Override
    public void stop() {
      isRunning = false;
      onStop.run();
    }

    @Override
    public boolean isRunning() {
      return isRunning;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void removingALifecycleBeanDoesNotChangeTheOrderOfTheStop(boolean closes) {
    AtomicReference<Boolean> wasWorkingAtStop = new AtomicReference<>();
    leadingContext("job")
        .withBean("flow", Pool.class, () -> new Pool(() -> {}))
        .withBean(
            "pool", Pool.class, () -> new Pool(() -> wasWorkingAtStop.set(!leading.isEmpty())))
        .run(
            context -> {
              awaitLeading("job");
              ((DefaultListableBeanFactory) context.getBeanFactory()).removeBeanDefinition("flow");

              if (closes) {
                context.close();
              } else {
                context.stop();
                context.start();
                assertThat(wasWorkingAtStop).hasValue(false);
                awaitLeading("job");
              }
            });

    assertThat(wasWorkingAtStop).hasValue(false);
  }

  @Test
  void routinesRunAfterAStartThatHasDestroyedABean() {
    leadingContext("job")
        .withBean("reloaded", Object.class, Object::new)
        .withBean(ManagedAvailabilityTest.Reloader.class)
        .run(context -> assertThat(awaitLeading("job").isCancelled()).isFalse());
  }

  @Test
  void manyRoutineBeansAreHeldBackByOneThread() {
    ApplicationContextRunner runner = leadingContext("job");
    for (int i = 0; i < 50; i++) {
      String name = "job" + i;
      runner = runner.withBean(name, Routine.class, () -> lead(name));
    }
    AtomicLong timersDuringStart = new AtomicLong();

    runner
        .withBean("last", Long.class, () -> timersDuringStart.addAndGet(timers()))
        .run(context -> until("the timer ends", () -> timers() == 0));

    assertThat(timersDuringStart).hasValue(1);
  }

  @Test
  void onlyTheFirstInstanceOfAPrototypeBeanIsHeldBack() {
    AtomicLong instances = new AtomicLong();
    leadingContext("job")
        .withBean(
            "prototype",
            Routine.class,
            () -> lead("instance" + instances.incrementAndGet()),
            bean -> bean.setScope("prototype"))
        .withInitializer(
            context ->
                ((GenericApplicationContext) context)
                    .registerBean(
                        SmartInitializingSingleton.class,
                        () ->
                            () -> {
                              context.getBean("prototype");
                              context.getBean("prototype");
                              awaitLeading("instance2");
                              assertThat(leading).containsOnlyKeys("instance2");
                            }))
        .run(
            context -> {
              assertThat(context).hasNotFailed();
              awaitLeading("instance1");
            });
  }

  @Test
  void aMisspeltJobPropertyIsIgnoredWithAWarning() {
    try (LogLines log = LogLines.of(ContextRoutines.class.getPackage())) {
      leadingContext("job")
          .withPropertyValues("balsa.jobs.max-concurent-runs=1", "balsa.jobs.maxConcurrentRuns=2")
          .run(context -> assertThat(context).hasNotFailed());

      assertThat(log.find("WARN", "balsa.jobs."))
          .singleElement()
          .asString()
          .endsWith(
              "ignoring balsa.jobs.max-concurent-runs: unknown property, expected one of max-concurrent-runs");
    }
  }

  private static long timers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("balsa-delayed-start"))
        .count();
  }
}
