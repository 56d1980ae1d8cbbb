package io.balsa.verticle;

import io.balsa.engine.RaftInput;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.raft.message.Message;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.concurrent.ScheduledFuture;

/** Runs the raft loop of one member on an event loop, and sends it ticks. */
final class RaftVerticle extends VerticleBase {
  private static final long HAND_OVER_LOOK_MILLIS = 10;

  private final RaftLoop raft;
  private final Mailbox mailbox;
  private final long tickMillis;
  private final Handler<Throwable> failed;
  private Turns turns;
  private ScheduledFuture<?> holdEnd; // Null unless the loop holds messages back.

  RaftVerticle(RaftLoop raft, Mailbox mailbox, long tickMillis, Handler<Throwable> failed) {
    this.raft = raft;
    this.mailbox = mailbox;
    this.tickMillis = tickMillis;
    this.failed = failed;
  }

  @Override
  public Future<?> start() {
    turns = new Turns(context, this::flush, failed, System::nanoTime);
    mailbox.<RaftInput>consume(vertx, input -> turns.take(() -> raft.handle(input)));
    turns.again();
    tickLater();
    return Future.succeededFuture();
  }

  private void flush() {
    raft.flush();
    if (raft.isHolding() && holdEnd == null) {
      holdEnd = turns.takeLater(RaftLoop.HOLD_MILLIS, this::endHold);
    } else if (!raft.isHolding() && holdEnd != null) {
      holdEnd.cancel(false);
      holdEnd = null;
    }
  }

  private void endHold() {
    holdEnd = null;
    raft.handle(new RaftInput.HoldEnded());
  }

  // Not periodic: after a pause of the process, the missed ticks would arrive at once and before
  // the messages of the leader. This member would then start an election against a healthy leader.
  private void tickLater() {
    vertx.setTimer(
        tickMillis,
        timer -> {
          turns.take(() -> raft.handle(new RaftInput.Tick()));
          tickLater();
        });
  }

  /** Hands leadership over first. Raft gives up on that after an election timeout. */
  @Override
  public Future<?> stop() {
    Promise<Void> handedOver = Promise.promise();
    turns.take(() -> raft.handle(new RaftInput.Stopping())); // Vert.x may close by itself.
    turns.takeNow(() -> raft.handle(new RaftInput.TransferLeader(Message.NOBODY)));
    vertx.runOnContext(none -> awaitHandOver(handedOver));
    return handedOver.future().onComplete(done -> turns.end());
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
