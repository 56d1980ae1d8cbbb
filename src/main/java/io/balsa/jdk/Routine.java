package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work that the client starts again and again, through any outage: that of {@link
 * Election#whileLeading} or {@link Job#schedule}. It is closed with its client, which waits for a
 * run in progress.
 *
 * <p>Each run has a daemon thread, which is interrupted when its scope is {@linkplain
 * Scope#isCancelled cancelled}. The runs of a routine never overlap.
 */
public class Routine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Routine.class);

  private final Loop loop;
  private final WorkThread thread;
  private final CompletableFuture<io.balsa.client.Routine> started;

  /** The function is called on the loop. */
  Routine(Loop loop, Function<WorkThread, io.balsa.client.Routine> start) {
    MachineThreads.refuseCall();
    if (loop.isClosed() && !loop.isIdle()) {
      throw Call.unchecked(loop.closedError(), new Throwable());
    }
    WorkThread own = new WorkThread(loop);
    this.loop = loop;
    this.thread = own;
    this.started =
        loop.read(
                () ->
                    Future.succeededFuture(own)
                        .map(start)
                        .onFailure(
                            why -> LOG.warn("routine not started reason=\"{}\"", why.getMessage())))
            .send();
  }

  /**
   * Stops the routine, cancels a run in progress, and waits until that has ended and its hold is
   * released. Called by the work itself, it does not wait. Idempotent.
   *
   * @throws io.balsa.client.BalsaException of the kind {@code timeout} if the run has not ended
   *     after 30 s; its hold is kept until it does
   */
  @Override
  public void close() {
    EventLoops.refuseToBlock();
    CompletableFuture<Void> closed = stop();
    if (!thread.isCurrent()) {
      Call.join(closed);
    }
  }

  /** Asynchronous variant of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    return loop.threads().stage(stop());
  }

  private CompletableFuture<Void> stop() {
    return started
        .exceptionally(clientClosed -> null)
        .thenCompose(
            routine ->
                routine == null
                    ? CompletableFuture.completedFuture(null)
                    : loop.releaseAfterWork(routine::close));
  }
}
