package io.balsa.verticle.peer;

import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.TlsTransition;
import io.balsa.engine.membership.TlsTransition.Stage;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.function.Supplier;

/** Shows a transport's streams to a {@link TlsTransition}, until the member is sealed. */
final class TransitionWatch {
  private static final long LOOK_MILLIS = 200;

  private final Vertx vertx;
  private final SecretGuard guard;
  private final TlsTransition transition;
  private final Supplier<Map<Long, TlsTransition.Caller>> callers;
  private final Runnable tellPeers;
  private final long timer;
  private PeerInput.Members members; // Null until the log is read.

  /**
   * @param tellPeers called once the member is sealed: open streams do not carry the news
   */
  TransitionWatch(
      Vertx vertx,
      long self,
      SecretGuard guard,
      Supplier<Map<Long, TlsTransition.Caller>> callers,
      Runnable tellPeers) {
    this.vertx = vertx;
    this.guard = guard;
    this.transition = new TlsTransition(self, guard.stage());
    this.callers = callers;
    this.tellPeers = tellPeers;
    this.timer = vertx.setPeriodic(LOOK_MILLIS, id -> look());
  }

  void members(PeerInput.Members now) {
    members = now;
  }

  private void look() {
    if (guard.stage() == Stage.SEALED) {
      close();
    } else if (members != null) {
      TlsTransition.Progress progress = transition.look(members, callers.get(), System.nanoTime());
      guard.missing(progress.missing());
      if (progress.isComplete()) {
        guard.seal();
        tellPeers.run();
      }
    }
  }

  void close() {
    vertx.cancelTimer(timer);
  }
}
