package io.balsa.kit;

import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.util.concurrent.CompletableFuture;

/**
 * Behaves like a file on a stalled volume. A thread that interrupts the reader waits inside {@link
 * Thread#interrupt} until the read returns, as it does for a real {@code FileChannel}.
 */
public final class StalledChannel extends AbstractInterruptibleChannel {
  private final CompletableFuture<Void> reading = new CompletableFuture<>();
  private final CompletableFuture<Void> interrupting = new CompletableFuture<>();
  private final CompletableFuture<Void> responding = new CompletableFuture<>();

  /** Blocks until {@link #respond}, and then fails if the thread was interrupted. */
  public void read() throws AsynchronousCloseException {
    begin();
    reading.complete(null);
    responding.join();
    end(true);
  }

  public boolean isReading() {
    return reading.isDone();
  }

  /** Returns whether a thread has begun to interrupt the reader. */
  public boolean isInterrupting() {
    return interrupting.isDone();
  }

  public void respond() {
    responding.complete(null);
  }

  @Override
  protected void implCloseChannel() {
    interrupting.complete(null);
    responding.join();
  }
}
