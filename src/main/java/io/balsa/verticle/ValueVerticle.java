package io.balsa.verticle;

import io.balsa.bus.LazyTimer;
import io.balsa.engine.ValueInput;
import io.balsa.engine.disk.ValueKeeper;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.MessageConsumer;

/**
 * Runs the value keeper of one member. A worker verticle with a pool of one thread, which may wait
 * for the disk: not that of the disk writer, for a value that is read must not hold up the log.
 */
final class ValueVerticle extends VerticleBase {
  private static final long TRY_AGAIN_MILLIS = 1_000;

  private final ValueKeeper keeper;
  private final Mailbox mailbox;
  private final StoreGate gate;
  private final Handler<Throwable> failed;
  private MessageConsumer<ValueInput> consumer;
  private LazyTimer retry;
  private boolean over;

  /** One step of the keeper. */
  private interface Step {
    void run() throws StorageException;
  }

  ValueVerticle(ValueKeeper keeper, Mailbox mailbox, StoreGate gate, Handler<Throwable> failed) {
    this.keeper = keeper;
    this.mailbox = mailbox;
    this.gate = gate;
    this.failed = failed;
  }

  @Override
  public Future<?> start() {
    retry = new LazyTimer(vertx, TRY_AGAIN_MILLIS).handler(() -> attempt(keeper::tryAgain));
    consumer = mailbox.consume(vertx, input -> attempt(() -> keeper.handle(input)));
    return Future.succeededFuture();
  }

  /**
   * Stops the member after an Error too: without its values a member would run on but answer
   * nothing.
   */
  private void attempt(Step step) {
    if (over || !gate.enter()) {
      return;
    }
    try {
      step.run();
      if (keeper.isWaiting()) {
        retry.schedule();
      }
    } catch (StorageException | RuntimeException | Error e) {
      over = true;
      failed.handle(e);
    } finally {
      gate.leave();
    }
  }

  /** Values that are not written yet are in the log. */
  @Override
  public Future<?> stop() {
    over = true;
    return consumer.unregister();
  }
}
