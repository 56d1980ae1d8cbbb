package io.balsa.cli;

import io.balsa.data.Text;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.TimeUnit;

/**
 * Fails the body of a response when its next part is awaited for too long. The timeout of the JDK's
 * client ends with the headers. Time in which the reader asks for nothing does not count.
 */
final class SilenceLimit<T> implements BodySubscriber<T>, Subscription {
  // Checks are counted, not timed: a command that was suspended (Ctrl-Z) has not waited.
  private static final int CHECKS_PER_LIMIT = 10;

  private final BodySubscriber<T> reader;
  private final Duration limit;
  private volatile Subscription connection;
  private long demand;
  private int silentChecks;
  private boolean isOver;

  private SilenceLimit(BodySubscriber<T> reader, Duration limit) {
    this.reader = reader;
    this.limit = limit;
  }

  /** {@code body}, which fails with a {@link HttpTimeoutException} after this much silence. */
  static <T> BodyHandler<T> of(BodyHandler<T> body, Duration limit) {
    return head -> new SilenceLimit<>(body.apply(head), limit);
  }

  @Override
  public CompletionStage<T> getBody() {
    return reader.getBody();
  }

  @Override
  public void onSubscribe(Subscription subscription) {
    connection = subscription;
    reader.onSubscribe(this);
    scheduleCheck();
  }

  @Override
  public void request(long parts) {
    synchronized (this) {
      demand += Math.min(parts, Long.MAX_VALUE - demand);
    }
    connection.request(parts);
  }

  @Override
  public void cancel() {
    end();
    connection.cancel();
  }

  @Override
  public void onNext(List<ByteBuffer> part) {
    synchronized (this) {
      if (isOver) {
        return;
      }
      demand--;
      silentChecks = 0;
    }
    reader.onNext(part);
  }

  @Override
  public void onError(Throwable failure) {
    if (end()) {
      reader.onError(failure);
    }
  }

  @Override
  public void onComplete() {
    if (end()) {
      reader.onComplete();
    }
  }

  /** Whether this call was the first. */
  private synchronized boolean end() {
    boolean wasOpen = !isOver;
    isOver = true;
    return wasOpen;
  }

  private void scheduleCheck() {
    CompletableFuture.delayedExecutor(
            limit.toNanos() / CHECKS_PER_LIMIT, TimeUnit.NANOSECONDS, Runnable::run)
        .execute(this::check);
  }

  private void check() {
    synchronized (this) {
      if (isOver) {
        return;
      }
      if (demand == 0 || ++silentChecks <= CHECKS_PER_LIMIT) {
        scheduleCheck();
        return;
      }
      isOver = true;
    }
    reader.onError(
        new HttpTimeoutException(Text.format("nothing received for %d s", limit.toSeconds())));
    connection.cancel();
  }
}
