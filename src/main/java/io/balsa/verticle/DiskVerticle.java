package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.bus.LazyTimer;
import io.balsa.bus.StopSteps;
import io.balsa.engine.DiskInput;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.eventbus.MessageConsumer;

/**
 * Runs the disk writer of one member on one worker thread, which may wait for the disk. A second
 * thread prepares the next log segment, so that appends do not wait for it.
 */
final class DiskVerticle extends VerticleBase {
  private static final long RETRY_MILLIS = 250;

  private final DiskWriter disk;
  private final Addresses addresses;
  private final Mailbox mailbox;
  private final StoreGate gate;
  private final Handler<Throwable> failed;
  private WorkerExecutor preparer;
  private MessageConsumer<DiskInput> consumer;
  private LazyTimer retry;
  private Future<Void> preparation = Future.succeededFuture();
  private boolean over;

  DiskVerticle(
      DiskWriter disk,
      Addresses addresses,
      Mailbox mailbox,
      StoreGate gate,
      Handler<Throwable> failed) {
    this.disk = disk;
    this.addresses = addresses;
    this.mailbox = mailbox;
    this.gate = gate;
    this.failed = failed;
  }

  @Override
  public Future<?> start() {
    preparer = vertx.createSharedWorkerExecutor(addresses.prefix() + ".prepare", 1);
    retry = new LazyTimer(vertx, RETRY_MILLIS).handler(this::prepare);
    consumer = mailbox.consume(vertx, this::take);
    return Future.succeededFuture();
  }

  private void take(DiskInput input) {
    handle(input);
    prepare();
  }

  private void handle(DiskInput input) {
    if (over || !gate.enter()) {
      return;
    }
    try {
      disk.handle(input);
    } catch (StorageException | RuntimeException | Error e) {
      fail(e);
    } finally {
      gate.leave();
    }
  }

  /**
   * Stops the member, for an Error too: without its disk a member would run on but acknowledge
   * nothing. Some errors, such as a lack of direct memory, are thrown by Java code, so no flag of
   * the JVM ends the process.
   */
  private void fail(Throwable cause) {
    if (!over) {
      over = true;
      failed.handle(cause);
    }
  }

  private void prepare() {
    if (over || retry.isScheduled() || !preparation.isComplete() || !disk.wantsPreparation()) {
      return;
    }
    preparation =
        preparer
            .executeBlocking(this::prepareStep)
            .map(
                step -> {
                  handle(step);
                  if (step.full() || step.failed()) {
                    retry.schedule();
                  } else {
                    vertx.runOnContext(none -> prepare());
                  }
                  return null;
                })
            .mapEmpty();
    preparation.onFailure(this::fail); // Not andThen: what it throws must reach the context.
  }

  private DiskInput.Prepared prepareStep() throws StorageException {
    if (!gate.enter()) {
      throw new StorageException("storage: closed");
    }
    try {
      return disk.prepare();
    } finally {
      gate.leave();
    }
  }

  /** First stops messages and finishes those received, then closes the thread and the disk. */
  @Override
  public Future<?> stop() {
    return consumer
        .unregister()
        .eventually(
            () -> {
              over = true;
              return preparation;
            })
        .eventually(
            () -> StopSteps.attempt("stop the thread that prepares the log", preparer::close))
        .eventually(() -> StopSteps.attempt("close the store", this::close));
  }

  private Future<Void> close() {
    if (!gate.enter()) {
      return Future.succeededFuture();
    }
    try {
      if (gate.claimClose()) {
        disk.close();
      }
      return Future.succeededFuture();
    } catch (StorageException | RuntimeException | Error e) {
      return Future.failedFuture(e);
    } finally {
      gate.leave();
    }
  }
}
