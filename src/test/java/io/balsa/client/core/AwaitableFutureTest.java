package io.balsa.client.core;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.DeleteOptions;
import io.balsa.client.GetOptions;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.ServiceInstance;
import io.balsa.client.Txn;
import io.balsa.client.WatchOptions;
import io.balsa.kit.Await;
import io.balsa.kit.Holders;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.kit.TestVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code GuestTest} lets waits expire on a release of Vert.x that would stall the verticle. */
class AwaitableFutureTest {
  @TempMember(small = true)
  private TestMember member;

  private TestVerticle verticle;

  @BeforeEach
  void deploy() {
    verticle = TestVerticle.deploy(member.vertx(), ThreadingModel.VIRTUAL_THREAD);
  }

  @Test
  void aTimedWaitLetsTheVerticleRunAndEndsWithTheOutcomeOrATimeout() {
    Promise<String> source = Promise.promise();
    Future<String> future = AwaitableFuture.of(source.future());
    long limit = Await.LIMIT.toMillis();

    verticle.run(
        () -> {
          assertThatThrownBy(() -> future.await(1, MILLISECONDS))
              .isInstanceOf(TimeoutException.class);
          Future<String> failing = future.compose(_ -> Future.failedFuture(new IOException()));
          verticle.context().runOnContext(_ -> source.complete("done"));
          assertThatThrownBy(() -> failing.await(limit, MILLISECONDS))
              .isInstanceOf(IOException.class);
          return assertThat(future.await(0, MILLISECONDS)).isEqualTo("done");
        });
  }

  @Test
  void everyCallOfAVirtualThreadVerticleReturnsOne() {
    List<String> ordinary = verticle.run(this::callEverything);

    assertThat(ordinary).as("methods that return one of Vert.x's own pending futures").isEmpty();
  }

  private List<String> callEverything() throws ReflectiveOperationException {
    BalsaClient client = Holders.unawaited(member.client());
    List<Object> objects =
        List.of(
            client.lock("held").await(),
            client.lease(60).await(),
            client.election("led").campaign(Buffer.buffer()).await(),
            client.election("e"),
            client.counter("c"),
            client.latch("l"),
            client.value("v", Integer.class, 1),
            client.job("j", new JobOptions().setPeriodMillis(3_600_000)),
            client.job("k", 3_600_000).schedule(_ -> Future.succeededFuture()),
            client.partitions("p", 1).whileOwning(scope -> scope.cancelled()),
            client.service("s"),
            client.service("s").register(new ServiceInstance("here", 80)).await(),
            client.watch(WatchOptions.ofKey("w")).await(),
            client.mirror(WatchOptions.ofKey("m")),
            client.admin(),
            client,
            member.balsa());
    List<String> ordinary = new ArrayList<>();
    if (!(client.scan("s").collect(Collectors.toList()) instanceof AwaitableFuture)) {
      ordinary.add("collect");
    }
    for (Object object : objects) {
      assertThat(callsOf(object)).as("calls of %s", object).isNotEmpty();
      for (Method method : callsOf(object)) {
        Object[] arguments = Stream.of(method.getParameterTypes()).map(this::sample).toArray();
        Future<?> future = (Future<?>) method.invoke(object, arguments);
        if (future instanceof FutureImpl && !(future instanceof AwaitableFuture)) {
          ordinary.add(method.toString());
        }
      }
    }
    return ordinary;
  }

  /**
   * Returns the public API's methods that return a future, with those that close an object last.
   */
  private static List<Method> callsOf(Object object) {
    return Stream.of(object.getClass().getInterfaces())
        .flatMap(type -> Stream.concat(Stream.of(type), Stream.of(type.getInterfaces())))
        .filter(type -> type.getPackageName().matches("io.balsa(.client)?"))
        .filter(type -> Modifier.isPublic(type.getModifiers()))
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> method.getReturnType() == Future.class)
        .filter(
            method ->
                Modifier.isPublic(method.getModifiers())
                    && !Modifier.isStatic(method.getModifiers()))
        .sorted(Comparator.comparing(method -> method.getName().matches("close|stop")))
        .toList();
  }

  private Object sample(Class<?> type) {
    Function<Object, Future<?>> work = _ -> Future.succeededFuture();
    return Stream.of(
            "n",
            Buffer.buffer("n"),
            60L,
            1,
            false,
            List.of(),
            work,
            new JsonObject(),
            new Txn(),
            new PutOptions(),
            new GetOptions(),
            new DeleteOptions(),
            new RangeOptions(),
            new LockOptions(),
            new WatchOptions(),
            new ServiceInstance("there", 80))
        .filter(MethodType.methodType(type).wrap().returnType()::isInstance)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no sample of " + type));
  }
}
