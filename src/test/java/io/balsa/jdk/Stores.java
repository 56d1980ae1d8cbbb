package io.balsa.jdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Settings and waits for the tests of this package. */
final class Stores {
  private static final long WAIT_SECONDS = 30;

  private Stores() {}

  /** A member on free ports, with fast elections and so with leases from 1 s. */
  static MemberSettings settings(Path directory) {
    return new MemberSettings()
        .dataDir(directory)
        .listenClientUrls(Ports.freeUrl())
        .listenPeerUrl(Ports.freeUrl())
        .set("heartbeat-interval", Duration.ofMillis(20))
        .set("electionTimeout", Duration.ofMillis(200))
        .set("--quota-backend-bytes", "64MiB");
  }

  static String url(BalsaMember member) {
    return "http://127.0.0.1:" + member.clientPorts().get(0);
  }

  /** A client of one of the {@link io.balsa.kit.TestUsers}. */
  static BalsaStore as(String user, Duration timeout, String... urls) {
    return BalsaStore.connect(
        new ClientSettings().endpoints(urls).user(user, user + "pw").requestTimeout(timeout));
  }

  static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join();
  }

  /** Returns the hold, which is released when its store closes. */
  static <T extends Hold> T untilClose(T hold) {
    var unused = hold.lost().thenRun(hold::close);
    return hold;
  }

  static Throwable failure(CompletionStage<?> stage) {
    Throwable failure = done(stage.handle((result, cause) -> cause));
    assertThat(failure).as("the failure of the stage").isNotNull();
    return failure;
  }

  static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(WAIT_SECONDS, TimeUnit.SECONDS), "nothing arrived");
  }

  /** Code that runs on a thread of its own. */
  record Running<T>(Thread thread, CompletableFuture<T> result) {}

  static <T> Running<T> run(Callable<T> code) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                result.complete(code.call());
              } catch (Throwable e) {
                result.completeExceptionally(e);
              }
            });
    thread.start();
    return new Running<>(thread, result);
  }
}
