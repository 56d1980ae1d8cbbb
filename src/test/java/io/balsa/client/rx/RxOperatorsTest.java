package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.BalsaOptions;
import io.balsa.kit.Seed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.rxjava3.Balsa;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Scheduler;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.plugins.RxJavaPlugins;
import io.reactivex.rxjava3.schedulers.Schedulers;
import io.reactivex.rxjava3.schedulers.TestScheduler;
import io.vertx.lang.rx.RxDelegate;
import io.vertx.rxjava3.CompletableHelper;
import io.vertx.rxjava3.RxHelper;
import io.vertx.rxjava3.core.Vertx;
import io.vertx.rxjava3.core.streams.ReadStream;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts each Rx method that returns a stream or a resource short at random times, with RxJava's
 * usual operators, on all three clients at once. The seed chooses the operators' times and threads;
 * the races with the member differ from run to run.
 */
@Tag("extended")
class RxOperatorsTest {
  private static final int ROUNDS = 12;
  private static final int CONCURRENCY = 8;

  @TempMember private static TestMember member;
  private final RxUses uses = new RxUses();
  private final Random random = Seed.random(RxOperatorsTest.class);

  /** Ends a source early. Every result completes by itself, even if the source never emits. */
  private enum Operator {
    TIMEOUT,
    RETRY,
    TAKE,
    SWITCH_MAP,
    DISPOSE;

    Flowable<?> apply(Flowable<?> source, long micros, Scheduler timers) {
      Flowable<Long> limit = Flowable.timer(micros, MICROSECONDS, timers);
      return switch (this) {
        case TIMEOUT -> source.take(3).timeout(micros, MICROSECONDS, timers);
        case RETRY -> source.take(3).timeout(micros, MICROSECONDS, timers).retry(2);
        case TAKE -> source.repeat(3).take(micros % 3).takeUntil(limit);
        case SWITCH_MAP ->
            Flowable.range(0, 4)
                .concatMap(number -> limit.map(tick -> number))
                .switchMap(number -> number < 3 ? source : Flowable.empty());
        case DISPOSE -> source.takeUntil(limit);
      };
    }
  }

  @BeforeEach
  void collectUndeliverableErrors() {
    RxJavaPlugins.setErrorHandler(error -> uses.problems.add("undeliverable: " + error));
  }

  @AfterEach
  void restoreErrorHandler() {
    RxJavaPlugins.setErrorHandler(null);
  }

  private Completable cutShort(String name, Flowable<?> source, Operator operator, long factor) {
    long micros = factor << random.nextInt(16); // For 1, from a microsecond to 33 ms.
    micros += random.nextLong(micros + 1);
    Scheduler scheduler =
        random.nextBoolean()
            ? Schedulers.computation()
            : RxHelper.scheduler(member.vertx().getOrCreateContext());
    return operator
        .apply(source, micros, scheduler)
        .subscribeOn(scheduler)
        .ignoreElements()
        .onErrorComplete(TimeoutException.class::isInstance)
        .doOnError(error -> uses.problems.add(name + " with " + operator + ": " + error))
        .onErrorComplete();
  }

  private void cutEachUseShort(int factor) {
    List<Completable> cases = new ArrayList<>();
    for (ClientKind kind : ClientKind.values()) {
      var sources = uses.of(kind.connect(member));
      if (kind == ClientKind.EVENT_BUS) {
        sources.remove("Admin.backup"); // The event bus has no backups.
      }
      for (Operator operator : Operator.values()) {
        for (int round = 0; round < ROUNDS; round++) {
          sources.forEach(
              (name, use) -> cases.add(cutShort(kind + " " + name, use, operator, factor)));
        }
      }
    }
    Collections.shuffle(cases, random);

    await(CompletableHelper.toFuture(Completable.merge(Flowable.fromIterable(cases), CONCURRENCY)));
  }

  @Test
  void nothingIsLeftOrOverlapsOrIsUndeliverable() {
    for (int i = 0; i < 20; i++) {
      await(member.client().put("items/" + i, "v"));
    }
    await(member.client().latch("closed").trySet(1));

    // On a slow machine, no call may beat the first limits.
    for (int factor = 1; factor <= 64 && uses.emitted.get() == 0; factor *= 4) {
      cutEachUseShort(factor);
    }

    until("every emitted resource is released", () -> uses.unreleased.get() == 0);
    Leftovers.awaitNone(member);
    assertThat(uses.problems).isEmpty();
    assertThat(uses.emitted).as("calls that were not cut short").hasPositiveValue();
  }

  @Test
  void aMemberThatStartsTooLateIsStopped(@TempDir Path directory) {
    Vertx vertx = Vertx.newInstance(member.vertx());
    List<BalsaOptions> attempts = new ArrayList<>();
    Single<Balsa> start =
        Single.defer(
            () -> {
              Path data = directory.resolve("attempt-" + attempts.size());
              attempts.add(TestMember.small(data).setEventBus("off"));
              return Balsa.rxStart(vertx, attempts.get(attempts.size() - 1));
            });
    for (Operator operator : Operator.values()) {
      TestScheduler timers = new TestScheduler();
      var _ = operator.apply(uses.using(start, Balsa::rxStop), 1_000, timers).test();
      timers.advanceTimeBy(10_000, MICROSECONDS);
    }

    assertThat(attempts).hasSizeGreaterThan(Operator.values().length);
    for (BalsaOptions options : attempts) {
      until(
          "the member has begun",
          () -> Files.exists(Path.of(options.toJson().getString("dataDir"), "member")));
      until("its directory and ports are free again", () -> canStart(options));
    }
    assertThat(uses.problems).isEmpty();
  }

  private static boolean canStart(BalsaOptions options) {
    return await(
        io.balsa.Balsa.start(member.vertx(), options)
            .compose(io.balsa.Balsa::stop)
            .map(true)
            .otherwise(false));
  }

  @Test
  void everyMethodWithAStreamOrAResourceIsCovered() {
    Set<String> covered = new HashSet<>(uses.of(ClientKind.EMBEDDED.connect(member)).keySet());
    covered.add("Balsa.rxStart");

    assertThat(
            new ClassFileImporter()
                .importPackages("io.balsa.rxjava3").stream()
                    .map(JavaClass::reflect)
                    .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                    .filter(method -> !method.isSynthetic())
                    .filter(RxOperatorsTest::opensStreamOrResource)
                    .map(each -> each.getDeclaringClass().getSimpleName() + "." + each.getName()))
        .contains("BalsaClient.rxLock", "BalsaClient.scan")
        .isSubsetOf(covered);
  }

  private static boolean opensStreamOrResource(Method method) {
    if (ReadStream.class.isAssignableFrom(method.getReturnType())) {
      return !ReadStream.class.isAssignableFrom(method.getDeclaringClass());
    }
    return method.getName().startsWith("rx")
        && method.getReturnType() == Single.class
        && ((ParameterizedType) method.getGenericReturnType()).getActualTypeArguments()[0]
            instanceof Class<?> result
        && RxDelegate.class.isAssignableFrom(result);
  }
}
