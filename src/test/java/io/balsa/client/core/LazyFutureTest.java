package io.balsa.client.core;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LazyFutureTest {
  private final Promise<Void> source = Promise.promise();

  @TempVertx Vertx vertx;

  private Future<Void> ask() {
    return new ClientContext(VertxScheduler.create(vertx)).toCaller(source.future());
  }

  @Test
  void eachCallbackRunsOnItsCallersContextEvenIfThatIsADuplicate() {
    ContextInternal root = (ContextInternal) vertx.getOrCreateContext();
    ContextInternal request = root.duplicate();
    Future<Context> ofRoot = listenOn(root);
    Future<Context> ofRequest = listenOn(request);
    System.gc();

    source.complete();

    assertThat(await(ofRoot)).isSameAs(root);
    assertThat(await(ofRequest)).isSameAs(request);
  }

  private Future<Context> listenOn(Context caller) {
    Promise<Void> asked = Promise.promise();
    Promise<Context> called = Promise.promise();
    caller.runOnContext(
        none -> {
          ask().onComplete(done -> called.complete(Vertx.currentContext()));
          asked.complete();
        });
    await(asked.future());
    return called.future();
  }

  @Test
  void aPolledFutureShowsTheFailureWithItsCallersStackTrace() {
    Future<Void> polled = ask();
    Future<Void> composed = Future.succeededFuture().compose(none -> ask());
    RefusedException closed = ClientErrors.closed();
    assertThat(polled.isComplete()).isFalse();

    source.fail(closed);

    assertThat(polled.cause()).hasMessage(closed.getMessage()).hasStackTraceContaining(".ask(");
    assertThat(failure(composed)).hasMessage(closed.getMessage());
  }

  @Test
  void aCallbackStaysWhenOtherWaitsOnItsFutureGiveUp() {
    Future<Void> end = ask();
    Future<String> callback = end.map("ended");
    Promise<Void> batch = Promise.promise();
    Future<?> any = Future.any(batch.future(), end);
    batch.complete();
    await(any);
    assertThat(failure(end.timeout(1, TimeUnit.MILLISECONDS))).isInstanceOf(TimeoutException.class);

    source.complete();

    assertThat(await(callback)).isEqualTo("ended");
  }

  @Test
  void waitsThatTimeOutLeaveNothingBehind() {
    Reference<Scheduler> ofTheFuture = timeOutTwice();

    Await.until(
        "the future is collected",
        () -> {
          System.gc();
          return ofTheFuture.refersTo(null);
        });
    assertThat(source.future().isComplete()).isFalse();
  }

  private Reference<Scheduler> timeOutTwice() {
    Scheduler scheduler = VertxScheduler.create(vertx);
    Future<Void> end = new ClientContext(scheduler).toCaller(source.future());
    assertThat(failure(end.timeout(1, TimeUnit.MILLISECONDS))).isInstanceOf(TimeoutException.class);
    assertThatThrownBy(() -> end.await(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    return new WeakReference<>(scheduler);
  }
}
