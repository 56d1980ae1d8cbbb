package app;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.Routine;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Watch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.boot.test.system.CapturedOutput;

class StartTest extends Cluster {
  private static final String EARLY = "context has not started within 30 s";

  private final AtomicBoolean hasRun = new AtomicBoolean();

  @Test
  void anApplicationThatWaitsForItsRoutineBeanStartsWithAWarning(CapturedOutput log) {
    application(
            context -> {
              context.registerBean(
                  "warmUp",
                  Routine.class,
                  () -> job(context, "a").schedule(run -> hasRun.set(true)));
              context.registerBean(
                  String.class,
                  () -> {
                    eventually(hasRun::get);
                    return "";
                  });
            })
        .run()
        .close();

    assertThat(log).contains(EARLY, "bean=warmUp");
  }

  @Test
  void routinesThatNoBeanMethodReturnsStartAtOnce(CapturedOutput log) {
    AtomicBoolean hasHelperRun = new AtomicBoolean();
    application(
            context -> {
              context.registerBean(
                  Routine.class,
                  () -> {
                    context.getBean("dependency");
                    job(context, "helper").schedule(run -> hasHelperRun.set(true));
                    return job(context, "returned").schedule(run -> {});
                  });
              context.registerBean(
                  "dependency",
                  String.class,
                  () -> {
                    job(context, "a").schedule(run -> hasRun.set(true));
                    eventually(hasRun::get);
                    return "";
                  });
              context.registerBean(
                  "last",
                  String.class,
                  () -> {
                    eventually(hasHelperRun::get);
                    return "";
                  });
            })
        .run()
        .close();

    assertThat(log).doesNotContain(EARLY);
  }

  @Test
  void subscriptionsAndMirrorsStayLazy() {
    try (var started =
        application(
                context -> {
                  context.registerBean("mirror", Mirror.class, () -> member.mirror("a/"));
                  context.registerBean(
                      "watch",
                      Subscription.class,
                      () -> member.watch(Watch.prefix("a/"), event -> {}));
                  context.registerBean(
                      "job", Routine.class, () -> job(context, "a").schedule(run -> {}));
                })
            .lazyInitialization(true)
            .run()) {
      assertThat(started.getBeanFactory().getSingletonNames())
          .contains("job")
          .doesNotContain("mirror", "watch");
    }
  }

  @Test
  void aTestMayMockTheStoreAndItsRoutines() {
    Routine routine = Mockito.mock(Routine.class);
    application(
            context -> {
              context.registerBean(BalsaStore.class, () -> Mockito.mock(BalsaStore.class));
              context.registerBean(Routine.class, () -> routine);
            })
        .run()
        .close();

    Mockito.verify(routine).close();
  }
}
