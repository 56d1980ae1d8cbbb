package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Await;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NoticeTest {
  private final CallbackThreads threads = new CallbackThreads();
  private final CompletableFuture<String> event = new CompletableFuture<>();
  private final Notice<String> notice = new Notice<>(event, threads);

  @AfterEach
  void endThreads() {
    threads.shutdown();
  }

  @Test
  void callbacksSurviveTheCollectionOfTheirStages() {
    CompletionStage<String> direct = notice.stage().thenApply(String::trim);
    CompletableFuture<Object> any =
        CompletableFuture.anyOf(new CompletableFuture<>(), notice.stage().toCompletableFuture());
    Reference<?> unused = new WeakReference<>(notice.stage());
    Await.until(
        () -> {
          System.gc();
          return unused.refersTo(null);
        });

    event.complete("lost");

    assertThat(done(direct)).isEqualTo("lost");
    assertThat(done(any)).isEqualTo("lost");
  }

  @Test
  void oneCallerCannotCompleteTheStageForTheOthers() {
    CompletableFuture<String> other = notice.stage().toCompletableFuture();
    for (int i = 0; i < 100; i++) {
      notice.stage().toCompletableFuture().complete("forged");
      notice.stage().toCompletableFuture().cancel(true);
    }
    assertThat(other).isNotDone();

    event.complete("lost");

    assertThat(done(other)).isEqualTo("lost");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void blockingCallbacksDelayNoOtherCaller(boolean isShutDown) {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    List<CompletableFuture<Void>> entered =
        Stream.generate(CompletableFuture<Void>::new).limit(20).toList();
    for (CompletableFuture<Void> each : entered) {
      var _ =
          notice
              .stage()
              .thenRun(
                  () -> {
                    each.complete(null);
                    done(gate);
                  });
    }
    CompletableFuture<String> polled = notice.stage().toCompletableFuture();
    if (isShutDown) {
      threads.shutdown();
    }

    event.complete("lost");

    entered.forEach(Stores::done);
    Await.until(polled::isDone);
    gate.complete(null);
  }

  @Test
  void afterTheEventAFutureIsDoneAtOnceAndACallbackRunsOnBalsasThread() {
    event.complete("lost");

    assertThat(notice.stage().toCompletableFuture()).isCompletedWithValue("lost");
    String thread = done(notice.stage().thenApply(lost -> Thread.currentThread().getName()));
    assertThat(thread).startsWith("balsa-listener-");
  }
}
