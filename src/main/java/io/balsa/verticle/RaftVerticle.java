package io.balsa.verticle;

import io.balsa.engine.RaftInput;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.engine.consensus.TickSchedule;
import io.balsa.raft.message.Message;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.concurrent.TimeUnit;

/** Runs the raft loop of one member on an event loop, and sends it ticks. */
final class RaftVerticle extends VerticleBase {
  private static final long HAND_OVER_LOOK_MILLIS = 10;

  private final RaftLoop raft;
  private final Mailbox mailbox;
  private final long tickMillis;
  private final Handler<Throwable> failed;
  private Turns turns;
  private TickSchedule ticks;
  private DeadlineTimer nextTick;
  private DeadlineTimer holdEnd;

  RaftVerticle(RaftLoop raft, Mailbox mailbox, long tickMillis, Handler<Throwable> failed) {
    this.raft = raft;
    this.mailbox = mailbox;
    this.tickMillis = tickMillis;
    this.failed = failed;
  }

  @Override
  public Future<?> start() {
    turns = new Turns(context, this::flush, failed, System::nanoTime);
    ticks = new TickSchedule(TimeUnit.MILLISECONDS.toNanos(tickMillis), System.nanoTime());
    nextTick = new DeadlineTimer(context, () -> turns.take(this::tick));
    holdEnd = new DeadlineTimer(context, () -> take(new RaftInput.HoldEnded()));
    mailbox.consume(vertx, this::take);
    turns.again();
    return Future.succeededFuture();
  }

  private void take(RaftInput input) {
    turns.take(
        () -> {
          tick();
          raft.handle(input);
        });
  }

  private void tick() {
    long nowNanos = System.nanoTime();
    ticks.pause(nowNanos).ifPresent(raft::handle);
    for (int due = ticks.take(nowNanos); due > 0; due--) {
      raft.handle(new RaftInput.Tick());
    }
  }

  private void flush() {
    raft.flush();
    nextTick.set(ticks.plan(raft.mayDeferTick()));
    if (!raft.isHolding()) {
      holdEnd.cancel();
    } else if (!holdEnd.isSet()) {
      holdEnd.set(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RaftLoop.HOLD_MILLIS));
    }
  }

  /** Hands leadership over first. Raft gives up on that after an election timeout. */
  @Override
  public Future<?> stop() {
    Promise<Void> handedOver = Promise.promise();
    turns.take(() -> raft.handle(new RaftInput.Stopping())); // Vert.x may close by itself.
    turns.takeNow(() -> raft.handle(new RaftInput.TransferLeader(Message.NOBODY)));
    vertx.runOnContext(none -> awaitHandOver(handedOver));
    return handedOver.future().andThen(done -> end());
  }

  private void end() {
    turns.end();
    nextTick.cancel();
    holdEnd.cancel();
  }

  private void awaitHandOver(Promise<Void> handedOver) {
    // A loop that failed gets no more ticks, so it would never give up.
    if (raft.isHandingOver() && !turns.isOver()) {
      vertx.setTimer(HAND_OVER_LOOK_MILLIS, timer -> awaitHandOver(handedOver));
    } else {
      handedOver.complete();
    }
  }
}
