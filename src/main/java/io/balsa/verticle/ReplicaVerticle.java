package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.Replica;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.concurrent.TimeUnit;

/**
 * Runs the replica of one member on an event loop, and sends it ticks with the time. The
 * application's machines run on threads beside it. They hold the replica's lock only to read a key
 * or to hand in an outcome, never while the application's code runs.
 */
final class ReplicaVerticle extends VerticleBase {
  // From the start of a member's stop, for which a server has 10 s.
  private static final long LAST_SNAPSHOT_NANOS_MAX = TimeUnit.SECONDS.toNanos(7);

  private final Replica replica;
  private final Addresses addresses;
  private final Mailbox mailbox;
  private final long tickNanos;
  private final Handler<Throwable> failed;
  private Turns turns;
  private DeadlineTimer nextTick;
  private MachineExecutor machines;
  private volatile Long stopBegunNanos; // Null unless the member stops in order.
  private Promise<Void> stopping; // Null before a stop in order.

  ReplicaVerticle(
      Replica replica,
      Addresses addresses,
      Mailbox mailbox,
      long tickMillis,
      Handler<Throwable> failed) {
    this.replica = replica;
    this.addresses = addresses;
    this.mailbox = mailbox;
    this.tickNanos = TimeUnit.MILLISECONDS.toNanos(tickMillis);
    this.failed = failed;
  }

  @Override
  public Future<?> start() {
    turns = new Turns(context, this::flush, this::fail, System::nanoTime);
    machines =
        new MachineExecutor(
            addresses.prefix(),
            replica,
            () -> context.runOnContext(none -> turns.again()),
            this::fail);
    nextTick = new DeadlineTimer(context, () -> take(new ReplicaInput.Tick()));
    mailbox.consume(vertx, this::take);
    turns.again();
    return Future.succeededFuture();
  }

  private void take(ReplicaInput input) {
    turns.take(() -> handle(input));
  }

  private void handle(ReplicaInput input) {
    synchronized (replica) {
      replica.handle(input, System.nanoTime());
    }
  }

  private void flush() {
    synchronized (replica) {
      replica.flush();
      machines.flushed();
      nextTick.set(replica.nextTickNanos(tickNanos));
      if (replica.hasMoreWork()) {
        turns.again();
      }
      if (stopping != null && !replica.isStopping()) {
        stopping.tryComplete();
      }
    }
  }

  /** Any thread. */
  private void fail(Throwable cause) {
    turns.abandon(); // A machine's thread may have left the replica half changed.
    try {
      closeThreads();
    } finally {
      failed.handle(cause);
    }
  }

  private void closeThreads() {
    synchronized (replica) {
      machines.close();
    }
  }

  /** The writers of the disk will stop after this verticle; not so when Vert.x closes. */
  void stopsInOrder() {
    stopBegunNanos = System.nanoTime();
  }

  /** Gives a stop in order so much more time. */
  void prolongStop(long nanos) {
    Long begunNanos = stopBegunNanos;
    if (begunNanos != null) {
      stopBegunNanos = begunNanos + nanos;
    }
  }

  @Override
  public Future<?> stop() {
    if (stopBegunNanos == null || turns.isOver()) {
      return end();
    }
    stopping = Promise.promise();
    turns.takeNow(() -> handle(new ReplicaInput.StopInOrder()));
    long nanosLeft = stopBegunNanos + LAST_SNAPSHOT_NANOS_MAX - System.nanoTime();
    long millisLeft = Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanosLeft));
    long deadline = vertx.setTimer(millisLeft, timer -> stopping.tryComplete());
    Promise<Void> ended = Promise.promise();
    stopping
        .future()
        .onComplete(
            done -> {
              vertx.cancelTimer(deadline);
              context.runOnContext(none -> end().onComplete(ended)); // Not within a flush.
            });
    return ended.future();
  }

  private Future<Void> end() {
    take(new ReplicaInput.Stop());
    turns.end();
    nextTick.cancel();
    closeThreads();
    return Future.succeededFuture();
  }
}
