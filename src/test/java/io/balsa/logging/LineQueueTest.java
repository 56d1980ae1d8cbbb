package io.balsa.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LineQueueTest {
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();
  private final CompletableFuture<Void> reading = new CompletableFuture<>();
  private final ByteArrayOutputStream pipe =
      new ByteArrayOutputStream() {
        @Override
        public void write(byte[] bytes, int offset, int length) {
          blocked.complete(null);
          reading.join();
          super.write(bytes, offset, length);
        }
      };
  private final AtomicLong dropped = new AtomicLong();
  private final LineQueue queue = LineQueue.start(pipe, 16, dropped::addAndGet);
  private final PrintStream log = new PrintStream(queue, true, StandardCharsets.UTF_8);

  @Test
  void dropsAndCountsWholeLinesWhileNobodyReads() throws InterruptedException {
    log.print("first\n");
    blocked.join();

    log.print("second\nthird\nfour");
    log.print("th\nfifth\n6.\n7.\n");

    assertThat(queue.drain(1)).isFalse();
    reading.complete(null);
    assertThat(queue.drain(20_000)).isTrue();
    assertThat(pipe).hasToString("first\nsecond\nthird\n6.\n");
    assertThat(dropped).hasValue(3);
  }

  @Test
  void keepsTheBeginningOfALineAndDropsOneThatCanNeverFit() throws InterruptedException {
    reading.complete(null);

    log.print("one\ntw");
    assertThat(queue.drain(20_000)).isTrue();
    log.print("o\n" + "long".repeat(5) + "\nthree\n");

    assertThat(queue.drain(20_000)).isTrue();
    assertThat(pipe).hasToString("one\ntwo\nthree\n");
    assertThat(dropped).hasValue(1);
  }
}
