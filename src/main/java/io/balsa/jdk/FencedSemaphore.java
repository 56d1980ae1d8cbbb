package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.client.LockOptions;
import io.balsa.client.spi.InternalClient;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A fair semaphore across processes. Each permit is a {@link Hold} of its own: it is returned by
 * closing it, or after the TTL if its holder crashes. It belongs to no thread.
 *
 * <pre>{@code
 * try (Hold permit = balsa.semaphore("exports", 3).acquire()) {
 *   export();
 * }
 * }</pre>
 *
 * <p>If clients disagree on the number of permits, as during a rolling deployment, the lowest
 * number of a holder or an earlier waiter applies. If the cluster is unavailable, acquiring throws
 * a {@link BalsaException}.
 */
public class FencedSemaphore {
  private final String name;
  private final int permits;
  private final Contender<Hold> contender;

  FencedSemaphore(Loop loop, InternalClient client, String name, int permits, long ttlSeconds) {
    this.name = Objects.requireNonNull(name, "name");
    this.permits = permits;
    LockOptions options = new LockOptions().setTtlSeconds(ttlSeconds);
    this.contender =
        new Contender<>(
            loop,
            name,
            giveUp ->
                client.permit(name, permits, options, giveUp).map(lock -> Hold.of(loop, lock)));
  }

  /** The semaphore's name. */
  public String name() {
    return name;
  }

  /** The number of permits that this object was created with. */
  public int permits() {
    return permits;
  }

  /** Waits for a permit. */
  public Hold acquire() throws InterruptedException {
    return contender.acquire().getInterruptibly();
  }

  /** The non-blocking twin of {@link #acquire}. Cancelling it gives up the place in the queue. */
  public CompletionStage<Hold> acquireAsync() {
    return contender.acquire().stage();
  }

  /** Takes a permit if one is free and nobody waits. Blocks while it asks the cluster. */
  public Optional<Hold> tryAcquire() {
    return contender.tryAcquire(0).getUninterruptibly();
  }

  /** Waits for a permit; empty if there is none within this time. */
  public Optional<Hold> tryAcquire(Duration wait) throws InterruptedException {
    return contender.tryAcquire(TimeUnit.NANOSECONDS.convert(wait)).getInterruptibly();
  }

  /** The non-blocking twin of {@link #tryAcquire(Duration)}. */
  public CompletionStage<Optional<Hold>> tryAcquireAsync(Duration wait) {
    return contender.tryAcquire(TimeUnit.NANOSECONDS.convert(wait)).stage();
  }

  @Override
  public String toString() {
    return "FencedSemaphore[" + name + ", " + permits + "]";
  }
}
