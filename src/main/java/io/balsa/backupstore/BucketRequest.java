package io.balsa.backupstore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Sends one S3 request, and repeats it if its response is missing or incomplete. The SDK retries
 * errors by itself, but waits 30 s for a silent server, and takes an empty 200 for a success.
 *
 * <p>An attempt that is slow keeps running beside its repetition, and the first complete response
 * counts. So a repetition never cuts off a slow server, but every request must be safe to repeat.
 *
 * <p>Each attempt has its own thread, because not every HTTP client of the SDK can be interrupted,
 * and a stop must not wait for a frozen server. This class is not thread-safe.
 */
final class BucketRequest<T> {
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);
  private static final long CHECK_MILLIS = 100;
  private static final int ATTEMPTS_MAX = 3;

  /** Makes one attempt, and checks that its response is complete. The result is never null. */
  interface Call<T> {
    T send(S3Client s3) throws BucketException;
  }

  private final BucketClient client;
  private final BucketAction action;
  private final String url;
  private final Duration patience;
  private final BooleanSupplier isCancelled;
  private final CompletionService<T> threads =
      new ExecutorCompletionService<>(BucketClient::inBackground);
  private final List<Future<T>> running = new ArrayList<>();
  private final Call<T> call;
  private final long beganNanos = System.nanoTime();
  private long sentNanos;
  private int attempts;
  private T result; // Null until a complete response has arrived.

  /**
   * Sends the first attempt.
   *
   * @param url the object or prefix, for messages
   * @param patience the silence after which the request is repeated. It doubles with each attempt
   */
  BucketRequest(
      BucketClient client,
      BucketAction action,
      String url,
      Duration patience,
      BooleanSupplier isCancelled,
      Call<T> call) {
    this.client = client;
    this.action = action;
    this.url = url;
    this.patience = patience;
    this.isCancelled = isCancelled;
    this.call = call;
    attempt();
  }

  private void attempt() {
    if (attempts < ATTEMPTS_MAX) {
      attempts++;
      sentNanos = System.nanoTime();
      running.add(threads.submit(() -> call.send(client.s3())));
    }
  }

  /** Waits for the result. After a success, further calls return the same result at once. */
  T await() throws BucketException {
    long start = System.nanoTime();
    try {
      while (result == null) {
        if (isCancelled.getAsBoolean()) {
          throw BucketException.stopping();
        }
        if (System.nanoTime() - start > WAIT_MAX.toNanos()) {
          throw new BucketException(
              "the S3 server does not respond within " + WAIT_MAX.toSeconds() + " s");
        }
        Future<T> ended = threads.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
        if (ended != null) {
          onEnd(ended);
        } else if (client.silentNanosSince(sentNanos) > (patience.toNanos() << (attempts - 1))) {
          attempt();
        }
      }
      return result;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BucketException.stopping().about(url, action);
    } catch (BucketException e) {
      throw e.about(url, action);
    } finally {
      cancel();
    }
  }

  @SuppressWarnings("CollectionUndefinedEquality") // An attempt equals only itself.
  private void onEnd(Future<T> ended) throws BucketException, InterruptedException {
    running.remove(ended);
    try {
      result = ended.get();
    } catch (ExecutionException e) {
      BucketException failure = BucketErrors.explain(e.getCause(), action.permission);
      // A 409 may come from a copy of this request, and does not say whether that copy succeeds.
      if (failure.isIncomplete() || (failure.status() == 409 && running.isEmpty())) {
        attempt();
      }
      if (running.isEmpty() || !failure.isTransient()) {
        throw failure;
      }
    }
  }

  /** Returns the time since the first attempt was sent. */
  Duration age() {
    return Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  /** Gives up the running attempts. The server may still carry them out. */
  void cancel() {
    running.forEach(attempt -> attempt.cancel(true));
  }
}
