package io.balsa.jdk;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Await;
import io.balsa.kit.StalledChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the application's threads and the client's threads cannot stall each other. */
class ApplicationThreadsTest {
  private final BalsaMember balsa = BalsaMember.startTemporary();
  private final StalledChannel channel = new StalledChannel();

  @AfterEach
  void close() {
    channel.respond();
    balsa.close();
  }

  private void assertServesDuringTheInterrupt() {
    until(channel::isInterrupting);
    assertThat(balsa.putAsync("k", "v")).succeedsWithin(Await.LIMIT);
  }

  @Test
  void theTimeoutOfARunInFileIoDoesNotStallTheClient() {
    balsa
        .job("j", Duration.ofDays(1))
        .timeout(Duration.ofSeconds(1))
        .schedule(run -> channel.read());

    assertServesDuringTheInterrupt();
  }

  @Test
  void closingALeaderTaskInFileIoDoesNotStallTheClient() {
    Routine routine = balsa.election("e").whileLeading("me", scope -> channel.read());
    until(channel::isReading);

    CompletionStage<Void> closed = routine.closeAsync();

    assertServesDuringTheInterrupt();
    channel.respond();
    assertThat(closed).succeedsWithin(Await.LIMIT);
  }

  @Test
  void asynchronousWorkDoesNotRunOnItsCallerEvenIfTheLockIsAlreadyAcquired() {
    CompletableFuture<Hold> acquired = balsa.lock("l").lockAsync().toCompletableFuture();
    assertThat(acquired).succeedsWithin(Await.LIMIT);

    CompletionStage<Thread> worker =
        HeldWork.runAsync(
            "l",
            acquired,
            task -> new Thread(task).start(),
            hold -> CompletableFuture.completedFuture(Thread.currentThread()));

    assertThat(worker).succeedsWithin(Await.LIMIT).isNotSameAs(Thread.currentThread());
  }
}
